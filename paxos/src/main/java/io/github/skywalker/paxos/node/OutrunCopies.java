package io.github.skywalker.paxos.node;

import io.github.skywalker.api.Health;
import io.github.skywalker.paxos.group.checkpoint.CheckpointPins;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.Labels;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The checkpoints that other nodes still copy, although this node has deleted the log after them.
 * Such a replica usually copies the next checkpoint too, and so never catches up. Rule C22.
 *
 * <p>Thread: any. Guarded by {@code this}.
 */
final class OutrunCopies {
  /** The least time over which the rates are measured. */
  private static final long MEASURE_NANOS = 5_000_000_000L;

  private record Receiver(int group, int node) {}

  /** The state when a piece was sent, with the bytes since the first one. */
  private record Point(long nanos, long bytes, long chosenUpTo) {}

  private record Copy(Point first, Point last) {
    long nanos() {
      return last.nanos - first.nanos;
    }
  }

  private final Clock clock;
  private final Labels labels;
  private final Map<Receiver, Copy> copies = new LinkedHashMap<>();

  OutrunCopies(Clock clock, Labels labels) {
    this.clock = clock;
    this.labels = labels;
  }

  /** Notes a piece of a checkpoint whose following log is deleted. */
  synchronized void sent(int group, int node, long bytes, long chosenUpTo) {
    long now = clock.nanos();
    forgetEnded(now);
    Point start = new Point(now, 0, chosenUpTo);
    copies.merge(
        new Receiver(group, node),
        new Copy(start, start),
        (known, fresh) ->
            new Copy(known.first, new Point(now, known.last.bytes + bytes, chosenUpTo)));
  }

  private void forgetEnded(long now) {
    copies.values().removeIf(copy -> now - copy.last.nanos > CheckpointPins.SENDING_NANOS);
  }

  synchronized List<Health.Problem> warnings() {
    forgetEnded(clock.nanos());
    return copies.entrySet().stream()
        .filter(each -> each.getValue().nanos() >= MEASURE_NANOS)
        .map(each -> warning(each.getKey(), each.getValue()))
        .toList();
  }

  private Health.Problem warning(Receiver receiver, Copy copy) {
    double seconds = copy.nanos() / 1e9;
    return Health.Problem.of(
        new TreeSet<>(Set.of(receiver.group)),
        String.format(
            Locale.ROOT,
            "node %s cannot catch up: it copies %.0f KiB of the state per second, while %.2f"
                + " instances are chosen, and this node had no room for the log of that time. Raise"
                + " NodeOptions.maxLogBytes or NodeOptions.catchUpBytesPerSecond, free disk space,"
                + " or write less",
            labels.ofNode(receiver.node),
            copy.last.bytes / 1024.0 / seconds,
            (copy.last.chosenUpTo - copy.first.chosenUpTo) / seconds));
  }
}
