package io.github.skywalker.paxos.controllers.health;

import io.github.skywalker.api.Health;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.Labels;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of a certificate that expires soon: in {@link Health}, and once a day in the log. Thread:
 * heartbeat loop, unless a method says otherwise.
 */
public final class CertificateCheck {

  private static final Logger log = LoggerFactory.getLogger(CertificateCheck.class);

  private static final long REPETITION_NANOS = TimeUnit.DAYS.toNanos(1);

  private final int self;
  private final Labels labels;
  private final @Nullable TlsFiles files;
  private final Clock clock;
  private String logged = "";
  private long loggedAt;

  /**
   * Creates the check of a node.
   *
   * @param files null if the node does not use TLS
   */
  public CertificateCheck(int self, @Nullable TlsFiles files, Clock clock, Labels labels) {
    this.self = self;
    this.labels = labels;
    this.files = files;
    this.clock = clock;
  }

  /** Logs the warning if it has changed, or was logged a day ago. */
  public void check() {
    String warning = warning().orElse("");
    long now = clock.nanos();
    if (!warning.isEmpty() && (!warning.equals(logged) || now - loggedAt >= REPETITION_NANOS)) {
      log.warn("Node {}: {}.", labels.ofNode(self), warning);
      loggedAt = now;
    }
    logged = warning;
  }

  /** See {@link Health#warnings}. Thread: any. */
  public List<Health.Problem> warnings() {
    return warning().map(Health.Problem::ofNode).stream().toList();
  }

  /** See {@link TlsFiles#expiry}. Thread: any. */
  Optional<Instant> expiry() {
    return Optional.ofNullable(files).map(TlsFiles::expiry);
  }

  private Optional<String> warning() {
    return files == null
        ? Optional.empty()
        : files.expiryWarning(Instant.ofEpochMilli(clock.wallMillis()));
  }
}
