package io.github.skywalker.examples.journey.server.groups;

import io.github.skywalker.api.ReadConsistency;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Lets the reads of all connections of an event loop share the read barriers of one group. A read
 * only uses a barrier that begins after the read has arrived. Thread: the event loop.
 */
public final class BarrierBatcher {

  /** A read that waits for a barrier. */
  public interface Reader {

    /**
     * Called once, in a later task.
     *
     * @param error null if the database now contains all writes that were acknowledged before the
     *     read arrived; otherwise the error for the client
     */
    void passed(@Nullable String error);
  }

  private final Groups groups;
  private final int group;
  private final Executor loop;
  private final BatchTrigger trigger;
  private List<Reader> waiting = new ArrayList<>();
  private boolean isRunning;

  BarrierBatcher(Groups groups, int group, EventExecutor loop) {
    this.groups = groups;
    this.group = group;
    this.loop = loop;
    this.trigger = new BatchTrigger(loop, this::flush);
  }

  public void add(Reader reader) {
    waiting.add(reader);
    trigger.added();
  }

  /** Begins the next barrier if it is due, or refuses its reads if the group has no majority. */
  void flush() {

    String refusal = groups.availability().refusal(group);
    if (waiting.isEmpty() || (isRunning && refusal == null)) {
      return;
    }
    List<Reader> readers = waiting;
    waiting = new ArrayList<>();
    if (refusal != null) {
      readers.forEach(reader -> reader.passed(refusal));
      return;
    }
    isRunning = true;
    var unused =
        groups
            .node()
            .readBarrier(group, ReadConsistency.LINEARIZABLE)
            .whenCompleteAsync((instance, failure) -> ended(readers, failure), loop);
  }

  private void ended(List<Reader> readers, @Nullable Throwable failure) {
    isRunning = false;
    String error = failure == null ? null : GroupErrors.ofRead(group, failure);
    readers.forEach(reader -> reader.passed(error));
    trigger.answered(readers.size());
  }
}
