package io.github.skywalker.paxos.protocol.space;

import java.util.List;
import java.util.Locale;

/**
 * A look at the disk. All sizes are in bytes.
 *
 * @param capacity the size of the volume; 0 if it is unknown
 * @param free the free space, without the blocks that the files of the log will still use
 * @param log the size of the files of the log
 * @param cleanableLog the part of it that cleaning can free
 * @param isNearlyFull whether the free space is near {@link Division#earlyBytes}
 */
public record Measurement(
    long capacity, long free, long log, long cleanableLog, boolean isNearlyFull) {

  /** Names the contents of the disk, for a refusal. Rule C15. */
  String describe(List<GroupUsage> groups) {
    long state = 0;
    long events = 0;
    long unheld = 0;
    GroupUsage largest = null;
    for (GroupUsage each : groups) {
      state += stateBytes(each);
      events += each.eventBytes();
      unheld += each.freeable().unheldEventBytes();
      boolean isLarger = largest == null || totalBytes(each) > totalBytes(largest);
      largest = isLarger ? each : largest;
    }
    long other = capacity - free - log - state - events;
    String text =
        "state %s, events %s (%s held by consumers), log %s"
            .formatted(
                mebibytes(state), mebibytes(events), mebibytes(events - unheld), mebibytes(log));
    text += (capacity > 0 ? ", other files " + mebibytes(other) : "") + ", free " + mebibytes(free);
    return largest == null
        ? text
        : text + "; the largest group is " + largest.id() + ", " + mebibytes(totalBytes(largest));
  }

  private static long stateBytes(GroupUsage group) {
    return group.checkpoints().newestBytes() - group.checkpoints().eventBytes();
  }

  private static long totalBytes(GroupUsage group) {
    return stateBytes(group) + group.eventBytes();
  }

  private static String mebibytes(long bytes) {
    return String.format(Locale.ROOT, "%,d MiB", Math.max(0, bytes) >> 20);
  }
}
