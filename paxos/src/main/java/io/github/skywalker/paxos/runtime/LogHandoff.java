package io.github.skywalker.paxos.runtime;

import io.github.skywalker.storage.LogRecord;
import io.github.skywalker.storage.LogWriter;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.FaultReport;
import io.github.skywalker.util.NotInlined;
import io.github.skywalker.util.TaskLoop;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the records of all groups of one loop to the log writer, and their completions back. Many
 * appends share one wake-up of the writer. After each sync, many completions share one task of the
 * loop.
 */
public final class LogHandoff {
  /** The most completions in one task, so that incoming votes are handled between the tasks. */
  static final int MAX_COMPLETIONS = 64;

  /** The number of appends after which the writer is woken, even if the loop has more to do. */
  static final int MAX_GATHERED = 64;

  private static final Logger log = LoggerFactory.getLogger(LogHandoff.class);

  private final TaskLoop loop;
  private final Clock clock;
  private final BackgroundWork work;

  /** The number of appends since the last task that woke the writer. Thread: group loop. */
  private int gathered;

  /** The completions that the loop has not received yet. Thread: log loop. */
  private List<Runnable> completions = new ArrayList<>();

  LogHandoff(TaskLoop loop, Clock clock, BackgroundWork work) {
    this.loop = loop;
    this.clock = clock;
    this.work = work;
  }

  /**
   * Appends records. An idle writer is woken only after the loop has run its waiting tasks, or
   * after {@link #MAX_GATHERED} appends. So messages are sent first, and the records of other
   * groups join the batch. Thread: group loop.
   */
  @NotInlined
  public void append(LogWriter writer, List<LogRecord> records, LogWriter.Completion completion) {
    writer.gather(records, completion);
    gathered++;
    if (gathered == 1) {
      loop.execute(() -> {
        gathered = 0;
        writer.wake();
      });
    } else if (gathered % MAX_GATHERED == 0) {
      writer.wake();
    }
  }

  /** Collects a completion, which {@link #batchSynced} passes to the loop. Thread: log loop. */
  public void complete(Runnable completion) {
    if (completions.size() == MAX_COMPLETIONS) {
      loop.gather(takeCompletions());
    }
    completions.add(completion);
  }

  /**
   * Passes the remaining completions of a synced batch to the loop, and wakes it. Thread: log loop.
   */
  void batchSynced() {
    if (!completions.isEmpty()) {
      loop.execute(takeCompletions());
    }
  }

  private Runnable takeCompletions() {
    List<Runnable> taken = completions;
    completions = new ArrayList<>();
    long due = clock.nanos();
    return () -> {
      work.ranTaskDueAt(due);
      runAll(taken);
    };
  }

  private static void runAll(List<Runnable> completions) {
    for (Runnable completion : completions) {
      try {
        completion.run();
      } catch (RuntimeException | Error fault) {
        FaultReport.report(log, fault); // The other groups continue.
      }
    }
  }
}
