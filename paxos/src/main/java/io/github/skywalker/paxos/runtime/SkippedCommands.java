package io.github.skywalker.paxos.runtime;

import io.github.skywalker.api.Health;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.ExceptionText;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/** Counts the skipped commands of a node, and warns of the recent ones. Rule K8. Thread: any. */
@NullMarked
public final class SkippedCommands {

  /** The time for which a group has a warning after its last skip. */
  private static final long WARNING_NANOS = Duration.ofMinutes(10).toNanos();

  private static final int MAX_GROUPS = 10;

  private record Recent(long count, long nanos, long instance, String problem) {}

  private final Clock clock;

  /** By group, the oldest first. */
  private final SequencedMap<Integer, Recent> recent = new LinkedHashMap<>();

  private long count;

  SkippedCommands(Clock clock) {
    this.clock = clock;
  }

  synchronized void add(int group, long instance, String problem) {
    count++;
    forgetOld();
    Recent before = recent.remove(group);
    recent.put(
        group, new Recent(before == null ? 1 : before.count + 1, clock.nanos(), instance, problem));
    if (recent.size() > MAX_GROUPS) {
      recent.pollFirstEntry();
    }
  }

  private void forgetOld() {
    long now = clock.nanos();
    recent.values().removeIf(each -> now - each.nanos > WARNING_NANOS);
  }

  /** Returns the number since the start of the node. */
  public synchronized long count() {
    return count;
  }

  /** Returns a warning for each of the last groups that have skipped a command. */
  public synchronized List<Health.Problem> warnings() {
    forgetOld();
    return recent.entrySet().stream()
        .map(each ->
            Health.Problem.of(new TreeSet<>(List.of(each.getKey())), describe(each.getValue())))
        .toList();
  }

  private static String describe(Recent skips) {
    return (skips.count == 1
            ? "1 command has thrown and was skipped, at instance "
            : skips.count + " commands have thrown and were skipped, the last one at instance ")
        + skips.instance
        + ": "
        + ExceptionText.quote(skips.problem)
        + ". Correct the machine; the log has the stack trace";
  }
}
