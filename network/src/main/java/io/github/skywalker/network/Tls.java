package io.github.skywalker.network;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.api.TlsProvider;
import io.github.skywalker.util.ExceptionText;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.security.cert.PKIXReason;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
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
 *
 * <p>An open connection is closed when the certificate of either end is no longer valid. Links and
 * clients then connect again, with the present files.
 */
final class Tls implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Tls.class);

  private static final int MAX_THREADS = 2;

  static final String PLAINTEXT = "it does not speak TLS";
  static final String EXPIRED = "its certificate has expired, or is not valid yet";
  static final String REVOKED = "its certificate is revoked";
  static final String INVALID = "its certificate is not valid for this connection: ";
  static final String UNKNOWN_AUTHORITY = "its certificate was issued by an untrusted authority";

  /**
   * The extended key usages of the two ends of a connection (RFC 5280, 4.2.1.12), and any usage.
   */
  private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";

  private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
  private static final String ANY_USAGE = "2.5.29.37.0";

  /** Null if the application provides the engines. Then each peer that they trust is a node. */
  final @Nullable TlsFiles files;

  private final TlsProvider engines;
  private final @Nullable Path certificate;
  private final String clusterName;
  private final ClientNames clientNames;
  private final IntUnaryOperator certifiedId;

  /** The certificate of this program must contain one of these. */
  private final List<String> ownUris;

  /** Whether certificates without the id of a node are accepted. */
  private final boolean isManaged;

  private final Reporter reporter;
  private final ThreadPoolExecutor threads;

  /** Null unless connections without TLS are allowed. */
  final @Nullable PlainConnections plain;

  /** The open connections whose TLS handshake is complete. */
  private final Map<Channel, SSLEngine> connections = new ConcurrentHashMap<>();

  private Tls(
      @Nullable TlsOptions where,
      @Nullable TlsProvider provider,
      String clusterName,
      List<String> ownUris,
      boolean isManaged,
      @Nullable PlainConnections plain,
      Reporter reporter,
      String threadName)
      throws IOException {
    TlsFiles read = where == null ? null : TlsFiles.read(where);
    this.files = read;
    this.engines = read == null ? requireNonNull(provider) : (client, peer) -> read.engine(client);
    this.certificate = where == null ? null : where.certificate();
    this.clusterName = clusterName;
    this.clientNames = new ClientNames(clusterName);
    this.certifiedId = where == null ? IntUnaryOperator.identity() : where.certifiedId();
    this.ownUris = ownUris;
    this.isManaged = isManaged;
    this.plain = plain;
    this.reporter = reporter;
    this.threads = Resolver.newThreads(MAX_THREADS, threadName);
    if (!isOwnCertificate()) {
      throw new IOException(wrongCertificate());
    }
  }

  /**
   * Reads the TLS files of a node.
   *
   * @return null if the node does not use TLS
   * @throws IOException if the files cannot be used, or belong to another node
   */
  static @Nullable Tls start(NodeOptions options, Reporter reporter) throws IOException {
    if (options.tls().isEmpty() && options.tlsProvider().isEmpty()) {
      return null;
    }
    String name = options.tlsClusterName();
    int self = options.self().nodeId();
    int certified = options.tls().map(files -> files.certifiedId().applyAsInt(self)).orElse(self);
    boolean isManaged = options.managed().isPresent();
    List<String> uris =
        isManaged
            ? List.of(TlsOptions.nodeUri(name), TlsOptions.nodeUri(name, certified))
            : List.of(TlsOptions.nodeUri(name, certified));
    Tls tls =
        new Tls(
            options.tls().orElse(null),
            options.tlsProvider().orElse(null),
            name,
            uris,
            isManaged,
            options.tlsAllowPlain() ? new PlainConnections() : null,
            reporter,
            "skywalker-tls-" + self);
    tls.checkUsages();
    return tls;
  }

  static Tls ofClient(TlsOptions where, String clusterName) throws IOException {
    return new Tls(
        where,
        null,
        clusterName,
        List.of(TlsOptions.clientUri(clusterName)),
        true,
        null,
        new Reporter(NodeObserver.NONE),
        "skywalker-client-tls");
  }

  private boolean isClient() {
    return ownUris.contains(TlsOptions.clientUri(clusterName));
  }

  private boolean isOwnCertificate() {
    return files == null
        || TlsFiles.uris(files.certificate()).stream()
            .anyMatch(isClient() ? clientNames::isOfClient : ownUris::contains);
  }

  private String wrongCertificate() {
    return certificate
        + " is not the certificate of this "
        + (isClient() ? "client" : "node")
        + ": its subject alternative names do not contain the URI "
        + ownUris.get(0);
  }

  /**
   * Logs a warning if the certificate of this node allows only one end of a connection. A node is
   * the client on the connections that it opens, and the server on the others.
   */
  private void checkUsages() {
    List<String> allowed;
    try {
      allowed = files == null ? null : files.certificate().getExtendedKeyUsage();
    } catch (CertificateParsingException unreadable) {
      allowed = List.of();
    }
    if (!isClient()
        && allowed != null
        && !allowed.contains(ANY_USAGE)
        && !allowed.containsAll(List.of(SERVER_AUTH, CLIENT_AUTH))) {
      reporter.once(
          "Other nodes will refuse connections with this node, because the extended key usage of "
              + certificate
              + " does not allow both serverAuth and clientAuth. Issue a certificate that allows"
              + " both, or one without this restriction.");
    }
  }

  /** Checks the files for changes, and the certificates of the open connections, periodically. */
  void watch(EventLoop loop, int periodMillis) {
    var _ =
        loop.scheduleWithFixedDelay(
            () -> Dialer.executeUnlessClosed(threads, this::refresh),
            periodMillis,
            periodMillis,
            TimeUnit.MILLISECONDS);
  }

  private void refresh() {
    try {
      if (files != null && files.refresh()) {
        log.info("The TLS files have changed. Their new contents are in use.");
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
              + ExceptionText.rawMessage(invalid));
    }
    if (files != null) {
      closeOutdated(files);
    }
  }

  private void closeOutdated(TlsFiles present) {
    // Otherwise, the certificate of another program would end all connections for good.
    boolean isUsable = isOwnCertificate();
    connections.forEach((channel, engine) -> {
      String flaw = flawOfTrust(present, engine);
      if (flaw != null) {
        reporter.refused(Party.of("the open connection with " + hostOf(channel)), flaw);
      }
      if (flaw != null || (isUsable && present.isReplaced(engine))) {
        var _ = channel.close();
      }
    });
  }

  /** Returns the IP address of the other end. */
  static String hostOf(Channel channel) {
    return channel.remoteAddress() instanceof InetSocketAddress peer
        ? peer.getAddress().getHostAddress()
        : "an unknown host";
  }

  /** Adds TLS to a connection that the other end has opened. */
  void accept(Channel channel) {
    Supplier<SslHandler> server =
        () -> handler(channel, false, (InetSocketAddress) channel.remoteAddress());
    channel.pipeline().addLast(plain == null ? server.get() : plain.detector(server));
  }

  SslHandler handler(Channel channel, boolean isClient, InetSocketAddress peer) {
    SslHandler handler = new SslHandler(engines.engine(isClient, peer), threads);
    handler
        .handshakeFuture()
        .addListener(done -> {
          if (done.isSuccess()) {
            connections.put(channel, handler.engine());
            channel.closeFuture().addListener(closed -> connections.remove(channel));
          }
        });
    return handler;
  }

  /** Whether a connection is allowed to be without TLS, and is so. */
  boolean isPlain(Channel channel) {
    return plain != null && channel.pipeline().get(SslHandler.class) == null;
  }

  /** Returns a warning if connections without TLS are allowed. Thread: any. */
  Optional<String> plainWarning() {
    return Optional.ofNullable(plain).map(PlainConnections::warning);
  }

  /**
   * Returns the reason why the other end of a connection is not the given node; null if its
   * certificate names that node.
   */
  @Nullable String flaw(Channel channel, int node) {
    String own = TlsOptions.nodeUri(clusterName, certifiedId.applyAsInt(node));
    return flaw(
        channel,
        uri -> uri.equals(own) || (isManaged && uri.equals(TlsOptions.nodeUri(clusterName))),
        "node " + reporter.labels.ofNode(node));
  }

  /** Like {@link #flaw}, for any node of the cluster. */
  @Nullable String flawOfAnyNode(Channel channel) {
    String any = TlsOptions.nodeUri(clusterName);
    return flaw(channel, uri -> uri.equals(any) || uri.startsWith(any + "/"), "a node");
  }

  /** Like {@link #flaw}, for a client. */
  @Nullable String flawOfClient(Channel channel, boolean hasPolicy) {
    if (files == null) {
      return "this node takes no clients";
    }
    if (isPlain(channel)) {
      return null;
    }
    String flaw = flaw(channel, clientNames::isOfClient, "a client");
    return flaw != null ? flaw : clientNames.flaw(urisOf(channel), hasPolicy);
  }

  /** Returns the name of a client without a {@linkplain #flawOfClient flaw}; empty for none. */
  String nameOfClient(Channel channel) {
    return isPlain(channel) ? "" : clientNames.nameIn(urisOf(channel));
  }

  private static SSLEngine engineOf(Channel channel) {
    return channel.pipeline().get(SslHandler.class).engine();
  }

  private static Collection<String> urisOf(Channel channel) {
    try {
      return TlsFiles.uris(
          (X509Certificate) engineOf(channel).getSession().getPeerCertificates()[0]);
    } catch (SSLPeerUnverifiedException none) {
      throw new IllegalStateException("The certificate was checked before", none);
    }
  }

  private @Nullable String flaw(Channel channel, Predicate<String> accepted, String expected) {
    if (files == null || isPlain(channel)) {
      return null;
    }
    // If a connection resumes an earlier session, TLS does not check the certificate again.
    String flaw = flawOfTrust(files, engineOf(channel));
    return flaw != null || urisOf(channel).stream().anyMatch(accepted)
        ? flaw
        : "its certificate does not name " + expected + " of this cluster";
  }

  private static @Nullable String flawOfTrust(TlsFiles present, SSLEngine connection) {
    try {
      present.checkPeer(connection);
      return null;
    } catch (SSLPeerUnverifiedException none) {
      return "it has no certificate";
    } catch (CertificateException invalid) {
      return requireNonNull(reason(invalid));
    }
  }

  /**
   * Returns whether this end has found the fault: in the certificate or in the protocol of the
   * other end.
   */
  static boolean isOwnRefusal(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .anyMatch(cause ->
            cause instanceof CertificateException || cause instanceof NotSslRecordException);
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
      if (cause instanceof CertPathValidatorException invalid
          && invalid.getReason() == BasicReason.REVOKED) {
        return REVOKED;
      }
      if (cause instanceof CertificateException) {
        // The JDK first looks for a trusted authority; only that failure has a cause. Then it
        // checks the certificate itself, for example its extended key usage.
        reason =
            cause.getCause() == null
                ? INVALID + ExceptionText.rawMessage(cause)
                : UNKNOWN_AUTHORITY;
      } else if (cause instanceof CertPathValidatorException invalid
          && (invalid.getReason() == BasicReason.ALGORITHM_CONSTRAINED
              || invalid.getReason() instanceof PKIXReason)) {
        // The authority is known, but may not have issued this certificate.
        reason = INVALID + ExceptionText.rawMessage(invalid);
      } else if (cause instanceof SSLException && reason == null) {
        reason = "the TLS handshake failed: " + ExceptionText.rawMessage(cause);
      }
    }
    return reason;
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
