package io.github.skywalker.paxos.controllers.health;

import io.github.skywalker.api.Health;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.paxos.runtime.NodeResources;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of a certificate that expires soon, and of an unfinished change to TLS: in {@link Health},
 * and once a day in the log. Thread: heartbeat loop, unless a method says otherwise.
 */
public final class CertificateCheck {

  private static final Logger log = LoggerFactory.getLogger(CertificateCheck.class);

  private static final long REPETITION_NANOS = TimeUnit.DAYS.toNanos(1);

  private final NodeResources resources;
  private List<String> logged = List.of();
  private long loggedAt;

  public CertificateCheck(NodeResources resources) {
    this.resources = resources;
  }

  /** Logs the warnings if they have changed, or were logged a day ago. */
  public void check() {
    List<String> texts = texts();
    long now = resources.clock().nanos();
    if (!texts.equals(logged) || now - loggedAt >= REPETITION_NANOS) {
      texts.forEach(text -> log.warn("Node {}: {}.", resources.selfLabel(), text));
      loggedAt = now;
    }
    logged = texts;
  }

  /** See {@link Health#warnings}. Thread: any. */
  public List<Health.Problem> warnings() {
    return texts().stream().map(Health.Problem::ofNode).toList();
  }

  /** See {@link TlsFiles#expiry}. Thread: any. */
  Optional<Instant> expiry() {
    return resources.address().tlsFiles().map(TlsFiles::expiry);
  }

  private List<String> texts() {
    Optional<String> expiry =
        resources
            .address()
            .tlsFiles()
            .flatMap(
                files -> files.expiryWarning(Instant.ofEpochMilli(resources.clock().wallMillis())));
    return Stream.concat(expiry.stream(), resources.address().plainWarning().stream()).toList();
  }
}
