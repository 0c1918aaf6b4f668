package io.github.skywalker.examples.saber.server;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.github.skywalker.api.Node;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finalizes the upgrade of the cluster, for the setting {@code finalizeUpgrade}. An attempt fails
 * while a server is down or runs an older version, so it is repeated. Thread: any.
 */
final class UpgradeFinalizer implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(UpgradeFinalizer.class);
  private static final Executor AFTER_A_PAUSE = CompletableFuture.delayedExecutor(2, SECONDS);

  private final Node node;
  private volatile boolean closed;

  /** The reason of the last failure. Each reason is logged once. */
  private volatile String reason = "";

  UpgradeFinalizer(Node node) {
    this.node = node;
  }

  /** Begins when the node is ready, because it must know the present members. */
  void start() {
    var _ = node.ready().thenRun(this::attempt);
  }

  private void attempt() {
    if (!closed && !node.formats().isFinalized()) {
      var _ =
          node.control()
              .finalizeUpgrade()
              .whenComplete((formats, failure) -> {
                if (failure != null) {
                  repeat(String.valueOf(failure.getMessage()));
                }
              });
    }
  }

  private void repeat(String newReason) {
    if (!closed && !newReason.equals(reason)) {
      reason = newReason;
      LOG.warn("{}. This server keeps trying.", newReason);
    }
    AFTER_A_PAUSE.execute(this::attempt);
  }

  @Override
  public void close() {
    closed = true;
  }
}
