package io.github.skywalker.paxos.node.calls;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.group.checkpoint.CheckpointWithLog;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The logs that the backups through this node have asked to keep. A backup cannot renew its
 * requests while it waits for a long checkpoint, so this class repeats them. Rule G22.
 *
 * <p>Thread: any. The logs are used only on the loop.
 */
final class KeptLogs {
  private static final long KEPT_NANOS = CheckpointWithLog.KEPT_TIME.toNanos();

  /** The log after a checkpoint of a group. */
  record Log(int group, Catalog.Taken checkpoint) {}

  private final RunLoop loop;
  private final Clock clock;
  private final Consumer<Log> renew;

  /** The time of the last request for each log. */
  private final Map<Log, Long> askedAt = new LinkedHashMap<>();

  KeptLogs(RunLoop loop, Clock clock, Consumer<Log> renew) {
    this.loop = loop;
    this.clock = clock;
    this.renew = renew;
  }

  /** Notes the request of a backup. */
  void asked(Log log) {
    loop.execute(() -> {
      if (askedAt.isEmpty()) {
        forgetLater();
      }
      askedAt.put(log, clock.nanos());
    });
  }

  private void forgetLater() {
    loop.at(
        clock.nanos() + KEPT_NANOS,
        () -> {
          askedAt.values().removeIf(time -> clock.nanos() - time >= KEPT_NANOS);
          if (!askedAt.isEmpty()) {
            forgetLater();
          }
        });
  }

  /** Renews the present logs until a checkpoint has ended. */
  void renewUntil(CompletableFuture<?> checkpoint) {
    later(checkpoint, () -> renewAll(List.copyOf(askedAt.keySet()), checkpoint));
  }

  private void renewAll(List<Log> logs, CompletableFuture<?> checkpoint) {
    logs.forEach(renew);
    later(checkpoint, () -> renewAll(logs, checkpoint));
  }

  private void later(CompletableFuture<?> checkpoint, Runnable task) {
    RunLoop.Timer timer = loop.at(clock.nanos() + KEPT_NANOS / 4, task);
    var _ = checkpoint.whenComplete((instance, failure) -> timer.cancel());
  }
}
