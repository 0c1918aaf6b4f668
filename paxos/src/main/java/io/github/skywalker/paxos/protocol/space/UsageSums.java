package io.github.skywalker.paxos.protocol.space;

import java.util.List;
import java.util.TreeMap;

/** The figures of all groups that each division of the volume needs. Not thread-safe. */
public final class UsageSums {
  private long linked;
  private long copied;
  private long events;
  private long stored;
  private long unproven;
  private long unapplied;
  private int withFiles;
  private int busy;

  /** The number of groups for each size of the room for a checkpoint. */
  private final TreeMap<Long, Integer> rooms = new TreeMap<>();

  /** Returns the sums of some groups. */
  public static UsageSums of(List<GroupUsage> groups) {
    UsageSums sums = new UsageSums();
    groups.forEach(each -> sums.count(each, 1));
    return sums;
  }

  /** Adds a group if the sign is 1, and takes it away again if the sign is -1. */
  public void count(GroupUsage each, int sign) {
    linked += sign * each.checkpoints().linkedBytes();
    copied += sign * (each.checkpoints().newestBytes() - each.checkpoints().linkedBytes());
    events += sign * Math.min(each.checkpoints().linkedBytes(), each.checkpoints().eventBytes());
    stored += sign * each.machines().storedBytes();
    unproven += sign * each.machines().unprovenBytes();
    unapplied += sign * each.machines().unappliedBytes();
    withFiles += each.machines().haveFiles() ? sign : 0;
    busy += each.isBusy() ? sign : 0;
    rooms.merge(
        each.checkpoints().roomBytes(),
        sign,
        (count, more) -> count + more == 0 ? null : count + more);
  }

  /** Returns the size of the newest checkpoints, without the files that they have linked. */
  public long copiedBytes() {
    return copied;
  }

  StateFiles files() {
    return new StateFiles(linked, events, stored, unproven, unapplied, withFiles);
  }

  long largestRoomBytes() {
    return rooms.isEmpty() ? 0 : rooms.lastKey();
  }

  boolean isAnyBusy() {
    return busy > 0;
  }
}
