package io.github.skywalker.paxos.protocol.space;

/**
 * The space that one group uses and needs. All sizes are in bytes.
 *
 * @param needsState whether only a checkpoint of another node lets it clean its log
 * @param refusesGrowth whether the group would refuse commands that add data if this node is full
 */
public record GroupUsage(
    int id,
    Checkpoints checkpoints,
    Machines machines,
    Freeable freeable,
    long eventBytes,
    boolean needsState,
    boolean refusesGrowth) {

  /** Returns whether the sizes can change although the log is idle. */
  public boolean isBusy() {
    return checkpoints.isRunning() || machines.unappliedBytes() > 0;
  }

  /**
   * The checkpoints of a group.
   *
   * @param newest the instance of the newest one
   * @param linkedBytes the part of {@code newestBytes} that it shares with the machines or the feed
   * @param eventBytes the part of {@code newestBytes} that consists of events
   * @param roomBytes the space that the next one needs for its copies
   * @param oldBytes the size of the older ones that could be deleted
   * @param waitsForLog whether the running or the next one needs writes of the log
   */
  public record Checkpoints(
      long newest,
      long newestBytes,
      long linkedBytes,
      long eventBytes,
      long roomBytes,
      long oldBytes,
      boolean isRunning,
      boolean waitsForLog) {}

  /**
   * The values that the machines of a group write to their own files. These can grow without a
   * write of the log.
   *
   * @param storedBytes the size of the values since the last capture
   * @param unprovenBytes the size of the values that no complete checkpoint shows to be in the
   *     files
   * @param unappliedBytes the size of the values that the machines have not executed
   */
  public record Machines(
      boolean haveFiles, long storedBytes, long unprovenBytes, long unappliedBytes) {}

  /**
   * The space that a group can give up. It is measured only for a {@link VolumePlan#review}.
   *
   * @param obsoleteBytes the size of the files that only the newest checkpoint still has
   * @param unheldEventBytes the size of the oldest events that no consumer needs
   * @param hasSuspect whether a replaced state is kept for an inspection
   */
  public record Freeable(long obsoleteBytes, long unheldEventBytes, boolean hasSuspect) {
    public static final Freeable UNKNOWN = new Freeable(0, 0, false);
  }
}
