package io.github.skywalker.paxos.admin.http;

import io.github.skywalker.api.TlsFiles;
import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificate of the server, which follows its files. A connection ends when its certificate is
 * replaced or expires. Thread: any, but one refresh at a time.
 */
final class PortCertificate {
  private static final Logger log = LoggerFactory.getLogger(PortCertificate.class);

  private final String server;
  private final TlsFiles files;
  private final ChannelGroup connections;
  private @Nullable String loggedProblem;

  PortCertificate(String server, TlsFiles files, ChannelGroup connections) {
    this.server = server;
    this.files = files;
    this.connections = connections;
  }

  /** Encrypts a new connection, or closes it if the certificate has expired. */
  void encrypt(Channel connection) {
    if (hasExpired()) {
      var _ = connection.close();
      return;
    }
    SSLEngine engine = files.engine(false);
    engine.setNeedClientAuth(false);
    connection.pipeline().addFirst(new SslHandler(engine));
  }

  void refresh() {
    X509Certificate before = files.certificate();
    String problem = null;
    try {
      files.refresh();
    } catch (IOException invalid) {
      problem = "keeps its previous certificate: " + invalid.getMessage();
    }
    if (hasExpired()) {
      problem = "refuses all callers: " + files.expiryWarning(Instant.now()).orElse("");
    }
    if (problem != null && !Objects.equals(problem, loggedProblem)) {
      log.warn("T{} {}", server.substring(1), problem);
    }
    loggedProblem = problem;
    if (hasExpired() || !files.certificate().equals(before)) {
      var _ = connections.close();
    }
  }

  private boolean hasExpired() {
    return Instant.now().isAfter(files.expiry());
  }
}
