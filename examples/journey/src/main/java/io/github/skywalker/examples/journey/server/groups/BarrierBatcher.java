package io.github.skywalker.examples.journey.server.groups;

import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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

  /** The group whose barriers a batcher requests. */
  public interface Group {
    /** Returns the error for reads while the group has no majority; otherwise null. */
    @Nullable String refusal();

    /** Requests a barrier. The result has the error for its reads, if any, and never fails. */
    CompletableFuture<Optional<String>> barrier();
  }

  private final Group group;
  private final Executor loop;
  private final BatchTrigger trigger;
  private List<Reader> waiting = new ArrayList<>();
  private boolean isRunning;

  public BarrierBatcher(Group group, EventExecutor loop) {
    this.group = group;
    this.loop = loop;
    this.trigger = new BatchTrigger(loop, this::flush);
  }

  public void add(Reader reader) {
    waiting.add(reader);
    trigger.added();
  }

  /** Begins the next barrier if it is due, or refuses its reads if the group has no majority. */
  public void flush() {

    String refusal = group.refusal();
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
    var _ = group.barrier().thenAcceptAsync(error -> ended(readers, error.orElse(null)), loop);
  }

  private void ended(List<Reader> readers, @Nullable String error) {
    isRunning = false;
    readers.forEach(reader -> reader.passed(error));
    trigger.answered(readers.size());
  }
}
