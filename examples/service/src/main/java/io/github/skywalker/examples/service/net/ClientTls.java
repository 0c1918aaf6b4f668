package io.github.skywalker.examples.service.net;

import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.api.TlsOptions;
import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS 1.2 and 1.3 for the client port. Changed certificate files are read again while the server
 * runs. A connection ends when the certificate of its client expires, is revoked, or loses its
 * authority. It outlasts a renewal of the server's certificate, because clients of other makers may
 * not repeat their calls.
 */
public final class ClientTls implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(ClientTls.class);

  private static final int REFRESH_SECONDS = 2;

  /**
   * The highest number of messages that are logged. Each message is logged only once, but clients
   * can cause any number of different messages.
   */
  private static final int MAX_LOGGED = 1000;

  private final TlsFiles files;
  private final ClientAuth certificates;
  private final Set<String> logged = ConcurrentHashMap.newKeySet();

  /** The open connections whose handshake is complete. */
  private final Map<Channel, SSLEngine> connections = new ConcurrentHashMap<>();

  private final ScheduledExecutorService reader =
      Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "tls-files");
        thread.setDaemon(true);
        return thread;
      });

  private ClientTls(TlsFiles files, ClientAuth certificates) {
    this.certificates = certificates;
    this.files = files;
    var _ =
        reader.scheduleWithFixedDelay(
            this::refresh, REFRESH_SECONDS, REFRESH_SECONDS, TimeUnit.SECONDS);
  }

  /** Reads the files, and reads them again after each change. Clients need a certificate. */
  public static ClientTls start(TlsOptions options) throws IOException {
    return start(options, ClientAuth.REQUIRE);
  }

  /**
   * Like {@link #start(TlsOptions)}, but {@code certificates} sets whether clients must present a
   * certificate.
   */
  public static ClientTls start(TlsOptions options, ClientAuth certificates) throws IOException {
    return new ClientTls(TlsFiles.read(options), certificates);
  }

  /** Reads changed files, and checks the certificates of all clients. */
  void refresh() {
    try {
      files.refresh();
    } catch (IOException invalid) {
      logOnce(
          "Cannot use the changed TLS files; the previous ones stay in use: "
              + invalid.getMessage());
    } catch (RuntimeException | Error failure) { // The executor would hide it, and end this task.
      log.error("Cannot check the TLS files for changes", failure);
    }
    connections.forEach(this::checkClient);
  }

  private void checkClient(Channel connection, SSLEngine engine) {
    try {
      files.checkPeer(engine);
    } catch (SSLPeerUnverifiedException none) {
      connections.remove(connection); // The handshake has allowed a client without a certificate.
    } catch (CertificateException invalid) {
      logOnce("Closed a connection whose certificate is no longer valid: " + invalid.getMessage());
      var _ = connection.close();
    }
  }

  /** Returns the handler that encrypts one connection. */
  public SslHandler handler() {
    SSLEngine engine = files.engine(false);
    engine.setEnabledProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
    if (certificates != ClientAuth.REQUIRE) {
      engine.setWantClientAuth(certificates == ClientAuth.OPTIONAL);
    }
    SslHandler handler = new SslHandler(engine);
    handler
        .handshakeFuture()
        .addListener(done -> {
          if (done.isSuccess()) {
            watch(handler.handshakeFuture().getNow(), engine);
          }
        });
    return handler;
  }

  private void watch(Channel connection, SSLEngine engine) {
    connections.put(connection, engine);
    connection.closeFuture().addListener(closed -> connections.remove(connection));
    checkClient(connection, engine); // TLS does not check the certificate of a resumed session.
  }

  /** Logs that the TLS handshake of a client has failed. */
  public void refused(String host, Throwable why) {
    logOnce("Refused a client from " + host + ": " + why.getMessage());
  }

  private void logOnce(String line) {
    if (logged.size() < MAX_LOGGED && logged.add(line)) {
      log.warn("{}", line);
    }
  }

  @Override
  public void close() {
    reader.shutdownNow();
  }
}
