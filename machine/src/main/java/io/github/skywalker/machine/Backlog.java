package io.github.skywalker.machine;

import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.util.Invariant;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Chosen instances whose values are not kept in memory, because the machines are too far behind.
 *
 * <p>Stores only the range of the instances, the waiting callers, and the tasks to run between
 * instances. Each value is read from the log when the machines reach its instance. The verdicts on
 * its entries are then computed again, with a copy of the group state. Guarded by the lock of
 * {@link ApplyQueue}, except {@link #state}.
 */
final class Backlog {

  /** The callers that wait for the entries of one value, and the verdicts on these entries. */
  record Waiting(Callers callers, List<Verdict> verdicts) {
    static final Waiting NONE = new Waiting(Callers.NONE, List.of());
  }

  private record Task(long after, @Nullable Object kind, Runnable run) {}

  /** The group state after the last applied instance. Thread: apply loop. */
  final BuiltInState state;

  private final Map<Long, Waiting> waiting = new HashMap<>();
  private final ArrayDeque<Task> tasks = new ArrayDeque<>();

  private final long replayedUpTo;

  /** The next instance to apply. */
  private long next;

  /** The last instance that was added. */
  private long upTo;

  private long bytes;
  private long readableUpTo;
  private boolean covered;
  private boolean waitingForLog;

  /**
   * Creates a backlog that begins after the last instance that {@code state} has executed. The
   * backlog changes this state, so the caller must not use it any more.
   *
   * @param replayedUpTo the last instance that the backlog contains from the start
   */
  Backlog(BuiltInState state, long replayedUpTo) {
    this.state = state;
    this.next = state.executedUpTo() + 1;
    this.upTo = replayedUpTo;
    this.replayedUpTo = replayedUpTo;
  }

  void addInstance(long instance, int valueBytes, Waiting entries) {
    Invariant.check(instance == upTo + 1, "Instance %d cannot follow instance %d", instance, upTo);
    upTo = instance;
    bytes += valueBytes;
    if (entries.callers != Callers.NONE) {
      waiting.put(instance, entries);
    }
  }

  /** Whether {@link #bytes} has included the value of an instance. Thread: any. */
  boolean hasCounted(long instance) {
    return instance > replayedUpTo;
  }

  void applied(int valueBytes) {
    bytes -= valueBytes;
  }

  /** Returns the total size of the values that are not applied yet, in bytes. */
  long bytes() {
    return bytes;
  }

  /**
   * Adds a task that runs after all instances that were added before.
   *
   * @param kind the kind of the task, or null. The task replaces a waiting one of the same kind.
   */
  void addTask(@Nullable Object kind, Runnable task) {
    if (kind != null) {
      tasks.removeIf(other -> kind.equals(other.kind));
    }
    tasks.add(new Task(upTo, kind, task));
  }

  /**
   * Marks all instances as covered by a checkpoint that is loaded next. They are not applied, and
   * no further instance is added.
   */
  void markCovered() {
    covered = true;
  }

  boolean isCovered() {
    return covered;
  }

  boolean isEmpty() {
    return next > upTo && tasks.isEmpty();
  }

  /** Returns the next task; null if an instance must be applied first. */
  @Nullable Runnable peekTask() {
    Task first = tasks.peek();
    return first == null || first.after >= next ? null : first.run;
  }

  void removeTask() {
    tasks.remove();
  }

  /** Removes and returns the next instance; 0 if its value cannot be read from the log yet. */
  long pollInstance() {
    return covered || next <= readableUpTo ? next++ : 0;
  }

  /** Removes and returns the callers that wait for an instance. */
  Waiting takeWaiting(long instance) {
    return Objects.requireNonNullElse(waiting.remove(instance), Waiting.NONE);
  }

  void setReadableUpTo(long instance) {
    readableUpTo = Math.max(readableUpTo, instance);
  }

  /** Sets whether the next step must wait for the log. Returns the previous setting. */
  boolean setWaitingForLog(boolean now) {
    boolean before = waitingForLog;
    waitingForLog = now;
    return before;
  }
}
