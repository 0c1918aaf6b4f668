package io.github.skywalker.network;

import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.api.TlsOptions;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.security.cert.PKIXReason;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS for the connections of one node. It presents the certificate of the node, and checks that the
 * certificate of a peer names the node that the peer claims to be. The cryptography of handshakes
 * and the reading of files run on separate threads, so that many new connections do not delay
 * votes.
 */
final class Tls implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Tls.class);

  private static final int MAX_THREADS = 2;
  private static final int IDLE_SECONDS = 10;

  /** Part of the message of an exception, if the other end has reported the failure. */
  static final String ALERT = "Received fatal alert";

  static final String PLAINTEXT = "it does not speak TLS";
  static final String EXPIRED = "its certificate has expired, or is not valid yet";
  static final String INVALID = "its certificate is not valid for this connection: ";
  static final String UNKNOWN_AUTHORITY = "its certificate was issued by an untrusted authority";

  /**
   * The extended key usages of the two ends of a connection (RFC 5280, 4.2.1.12), and any usage.
   */
  private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";

  private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
  private static final String ANY_USAGE = "2.5.29.37.0";

  private final TlsFiles files;
  private final Path certificate;
  private final String clusterName;
  private final String ownUri;
  private final Reporter reporter;
  private final ThreadPoolExecutor threads;

  private Tls(TlsFiles files, Path certificate, NodeOptions options, Reporter reporter) {
    this.files = files;
    this.certificate = certificate;
    this.clusterName = options.clusterName();
    this.ownUri = TlsOptions.nodeUri(clusterName, options.self().nodeId());
    this.reporter = reporter;
    this.threads =
        new ThreadPoolExecutor(
            MAX_THREADS,
            MAX_THREADS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new DefaultThreadFactory("skywalker-tls-" + options.self().nodeId(), true));
    threads.allowCoreThreadTimeOut(true);
  }

  /**
   * Reads the TLS files of a node.
   *
   * @return null if the node does not use TLS
   * @throws IOException if the files cannot be used, or belong to another node
   */
  static @Nullable Tls start(NodeOptions options, Reporter reporter) throws IOException {
    if (options.tls().isEmpty()) {
      return null;
    }
    TlsOptions where = options.tls().get();
    Tls tls = new Tls(TlsFiles.read(where), where.certificate(), options, reporter);
    if (!tls.isOwnCertificate()) {
      throw new IOException(tls.wrongCertificate());
    }
    tls.checkUsages();
    return tls;
  }

  TlsFiles files() {
    return files;
  }

  private boolean isOwnCertificate() {
    return TlsFiles.uris(files.certificate()).contains(ownUri);
  }

  private String wrongCertificate() {
    return certificate
        + " is not the certificate of this node: its subject alternative names do not contain the"
        + " URI "
        + ownUri;
  }

  /**
   * Logs a warning if the certificate of this node allows only one end of a connection. A node is
   * the client on the connections that it opens, and the server on the others.
   */
  private void checkUsages() {
    List<String> allowed;
    try {
      allowed = files.certificate().getExtendedKeyUsage();
    } catch (CertificateParsingException unreadable) {
      allowed = List.of();
    }
    if (allowed != null
        && !allowed.contains(ANY_USAGE)
        && !allowed.containsAll(List.of(SERVER_AUTH, CLIENT_AUTH))) {
      reporter.once(
          "Other nodes will refuse connections with this node, because the extended key usage of "
              + certificate
              + " does not allow both serverAuth and clientAuth. Issue a certificate that allows"
              + " both, or one without this restriction.");
    }
  }

  /** Checks the files for changes periodically. */
  void watch(EventLoop loop, int periodMillis) {
    var unused =
        loop.scheduleWithFixedDelay(
            () -> {
              try {
                threads.execute(this::refresh);
              } catch (RejectedExecutionException closed) {
                // The network is closed.
              }
            },
            periodMillis,
            periodMillis,
            TimeUnit.MILLISECONDS);
  }

  private void refresh() {
    try {
      if (files.refresh()) {
        log.info("The TLS files have changed. New connections use their new contents.");
        if (!isOwnCertificate()) {
          reporter.once(
              "Other nodes will refuse connections with this node: " + wrongCertificate());
        }
        checkUsages();
      }
    } catch (IOException invalid) {
      reporter.once(
          "The TLS files have changed and cannot be used. Their previous contents stay in use."
              + " Reason: "
              + invalid.getMessage());
    }
  }

  /**
   * Creates the handler that encrypts one connection.
   *
   * @param client whether this node has opened the connection
   */
  SslHandler handler(boolean client) {
    return new SslHandler(files.engine(client), threads);
  }

  /**
   * Returns the reason why the other end of a connection is not the given node; null if its
   * certificate names that node.
   */
  @Nullable String flaw(Channel channel, int node) {
    try {
      SslHandler handler = channel.pipeline().get(SslHandler.class);
      X509Certificate certificate =
          (X509Certificate) handler.engine().getSession().getPeerCertificates()[0];
      // If a connection resumes an earlier session, TLS does not check the certificate again.
      certificate.checkValidity();
      return TlsFiles.uris(certificate).contains(TlsOptions.nodeUri(clusterName, node))
          ? null
          : "its certificate does not name node " + node + " of this cluster";
    } catch (SSLPeerUnverifiedException none) {
      return "it has no certificate";
    } catch (CertificateException outOfTime) {
      return EXPIRED;
    }
  }

  /** Returns the reason why TLS failed on a connection; null if the failure has another cause. */
  static @Nullable String reason(Throwable failure) {
    String reason = null;
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof NotSslRecordException) {
        return PLAINTEXT;
      }
      if (cause instanceof CertificateExpiredException
          || cause instanceof CertificateNotYetValidException) {
        return EXPIRED;
      }
      if (cause instanceof CertificateException) {
        // The JDK first looks for a trusted authority; only that failure has a cause. Then it
        // checks the certificate itself, for example its extended key usage.
        reason = cause.getCause() == null ? INVALID + cause.getMessage() : UNKNOWN_AUTHORITY;
      } else if (cause instanceof CertPathValidatorException invalid
          && (invalid.getReason() == BasicReason.ALGORITHM_CONSTRAINED
              || invalid.getReason() instanceof PKIXReason)) {
        // The authority is known, but may not have issued this certificate.
        reason = INVALID + invalid.getMessage();
      } else if (cause instanceof SSLException && reason == null) {
        reason = "the TLS handshake failed: " + cause.getMessage();
      }
    }
    return reason;
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
