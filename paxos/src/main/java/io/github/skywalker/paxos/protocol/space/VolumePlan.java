package io.github.skywalker.paxos.protocol.space;

import io.github.skywalker.machine.space.CompactionPlan;
import io.github.skywalker.paxos.protocol.heartbeats.FullDisks.Space;
import io.github.skywalker.paxos.protocol.space.Order.Action;
import io.github.skywalker.util.Invariant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Divides the space of a volume. As it fills, space is given up in this order:
 *
 * <ol>
 *   <li>old checkpoints, and the log behind the newest ones (Rule C13);
 *   <li>files that only a checkpoint still has (Rule C14);
 *   <li>events that no consumer holds, and states that are kept for an inspection (Rule C17);
 *   <li>the growth of the state: the groups refuse commands that add data (Rule C15);
 *   <li>the log, which takes only values for which the machines have space (Rule C16).
 * </ol>
 *
 * <p>The node calls {@link #divide} periodically. When it has {@link #measured} a nearly full disk,
 * it calls {@link #review}. Not thread-safe.
 */
public final class VolumePlan {

  static final long MIN_BYTES = CompactionPlan.MIN_FREED_BYTES;

  /* Each of these shares is one of so many bytes of the reserve. */

  /** The share that checkpoints and the values in the log leave free. */
  private static final int FLOOR_SHARE = 2;

  /** The share that the log leaves while growth is refused, so that it still takes deletions. */
  private static final int LAST_FLOOR_SHARE = 8;

  /** The headroom that a full disk needs before the state may grow again. */
  private static final int RECOVERY_SHARE = 8;

  /** The share that a received checkpoint leaves if it is smaller than the present state. */
  private static final int SMALLER_STATE_SHARE = 16;

  /** Obsolete files are freed when the spare space is less than this multiple of their size. */
  private static final int OBSOLETE_FACTOR = 8;

  /** The pause before each round in which a stuck node asks for the states of its groups. */
  private static final long ASK_PAUSE_NANOS = 5_000_000_000L;

  /** After this time, a refusal of growth is not expected to help a stuck node. */
  private static final long MAX_STUCK_NANOS = 30_000_000_000L;

  /** How a checkpoint of another node fits on the disk. */
  public enum Fit {
    BESIDE_STATE,
    /** It fits when other checkpoints have arrived, and have freed the states before them. */
    LATER,
    IN_PLACE_OF_STATE,
    NOWHERE
  }

  private final long reserveBytes;

  /* The last division. */
  private StateFiles files = StateFiles.NONE;
  private long roomBytes;
  private boolean isStuck;
  private long stuckSince;
  private boolean isLeftBehind;
  private long askAt;

  /** The group that has asked for a state last in the present round; -1 before the first one. */
  private int lastAsked = -1;

  /* The last measurement. */
  private long headroom;
  private long spareBytes;
  private boolean lacksRoom;
  private boolean isTight;
  private boolean isFull;

  /* The last review. */
  private String contents = "";
  private boolean wasShort;
  private long instanceSum;
  private long largeInstanceSum;

  public VolumePlan(long reserveBytes) {
    this.reserveBytes = reserveBytes;
  }

  /**
   * Decides whether a checkpoint of another node may be received. Rule C18.
   *
   * @param free the free space
   * @param arriving the size that other such checkpoints will still write
   * @param lacked the size of its files that this node does not have
   * @param total its size
   * @param linked the size of the files that the present state shares with its checkpoint
   * @param present the space that the deletion of the present state would free
   */
  public static Fit fit(
      long reserve, long free, long arriving, long lacked, long total, long linked, long present) {
    long room = free - reserve / (total < linked ? SMALLER_STATE_SHARE : 1);
    if (lacked <= room) {
      return lacked <= room - arriving ? Fit.BESIDE_STATE : Fit.LATER;
    }
    return total <= free + present - reserve - arriving ? Fit.IN_PLACE_OF_STATE : Fit.NOWHERE;
  }

  /** Returns whether the state must not grow on this disk. */
  public boolean isFull() {
    return isFull;
  }

  /** Returns whether the free space can change although the log is idle. */
  public boolean needsMeasurements() {
    return isFull || isTight || files.exist();
  }

  /** Returns whether machines have files, to which the log should leave its unused space. */
  public boolean hasFiles() {
    return files.exist();
  }

  /** Returns the space that the heartbeats report. Rule C15. */
  public Space space() {
    return isFull && !isLeftBehind ? Space.FULL : isFull || isTight ? Space.TIGHT : Space.AMPLE;
  }

  /** Names the contents of a nearly full disk; empty before the first review. */
  public String contents() {
    return contents;
  }

  /* The log. */

  /** Sets the limits of the log, and frees its space. Rules C13, C16. */
  public Division divide(Demands now) {
    List<GroupUsage> groups = now.groups();
    files = now.sums().files();
    roomBytes = now.sums().largestRoomBytes() + files.rewrittenBytes();
    long earlyBytes = neededBytes() + files.leadBytes() + now.arrivingBytes();
    long keptBytes =
        files.exist() || now.arrivingBytes() > 0
            ? files.owedBytes() + now.arrivingBytes() + floorBytes(groups)
            : 0;
    Invariant.check(
        !files.exist() || keptBytes <= earlyBytes,
        "The log must leave %d bytes, but is cleaned only below %d",
        keptBytes,
        earlyBytes);

    List<Order> orders = new ArrayList<>();
    if (now.isNearlyFull() || now.logLacksSpace() || isFull) {
      dropOld(groups, orders);
    }
    cleanLogs(now, orders);
    askForStates(now, orders);
    boolean isSettled = now.arrivingBytes() == 0 && !now.sums().isAnyBusy();
    return new Division(
        earlyBytes, keptBytes, now.logLacksSpace() && needsOnlyTheLog(now), isSettled, orders);
  }

  /** Returns the reserve and the room for the next checkpoint, which may use half of it. */
  private long neededBytes() {
    return Math.max(reserveBytes, reserveBytes / FLOOR_SHARE + roomBytes);
  }

  /**
   * Returns the space that stays free when the machines have stored all values. If all groups grow
   * without this node, it keeps more, for the checkpoints that arrive after a deletion.
   */
  private long floorBytes(List<GroupUsage> groups) {
    boolean awaitsDeletions =
        isFull
            && groups.stream()
                .anyMatch(each -> each.machines().haveFiles() && each.refusesGrowth());
    return reserveBytes / (awaitsDeletions ? LAST_FLOOR_SHARE : FLOOR_SHARE);
  }

  private void dropOld(List<GroupUsage> groups, List<Order> orders) {
    long bytes = sum(groups, each -> each.checkpoints().oldBytes());
    // The estimate for an old checkpoint from before the start is too low until a review has read
    // it.
    if (bytes >= MIN_BYTES || isFull) {
      groups.stream()
          .filter(each -> each.checkpoints().oldBytes() > 0)
          .forEach(each -> orders.add(Order.of(each, Action.DROP_OLD)));
    }
  }

  /** If the log waits, checkpoints also show how much space the machines still need. */
  private void cleanLogs(Demands now, List<Order> orders) {
    for (GroupUsage each : now.groups()) {
      if (now.logLacksSpace() && files.exist() && each.machines().unprovenBytes() > 0) {
        orders.add(Order.of(each, Action.CHECKPOINT));
      } else if (now.toClean().contains(each.id())) {
        orders.add(Order.of(each, Action.CLEAN_LOG));
      }
      if (each.needsState() && now.toClean().contains(each.id())) {
        orders.add(Order.of(each, Action.ASK_FOR_STATE));
      }
    }
  }

  /**
   * Returns whether a checkpoint waits for the log, and no group waits for its turn. A loan for
   * each turn would use up the reserve. Without a loan, the wait ends when the groups pause.
   */
  private static boolean needsOnlyTheLog(Demands now) {
    return now.groups().stream()
            .filter(each -> each.checkpoints().isRunning() || now.toClean().contains(each.id()))
            .anyMatch(each -> each.checkpoints().waitsForLog())
        && now.groups().stream()
            .filter(each -> now.toClean().contains(each.id()))
            .allMatch(each -> each.checkpoints().isRunning() || each.checkpoints().waitsForLog());
  }

  /** Asks for one group at a time, because each request can cause a checkpoint on another node. */
  private void askForStates(Demands now, List<Order> orders) {
    boolean wasStuck = isStuck;
    isStuck = isFull && (now.logLacksSpace() || now.lacksRoomForState());
    if (!isStuck || !wasStuck) {
      stuckSince = now.nanos();
      askAt = now.nanos() + ASK_PAUSE_NANOS;
      lastAsked = -1;
    }
    isLeftBehind = now.nanos() - stuckSince >= MAX_STUCK_NANOS;
    if (!now.logLacksSpace() || now.nanos() - askAt < 0) {
      return;
    }
    now.groups().stream()
        .filter(each -> each.id() > lastAsked && each.checkpoints().linkedBytes() > 0)
        .min(Comparator.comparingInt(GroupUsage::id))
        .ifPresentOrElse(
            next -> {
              lastAsked = next.id();
              orders.add(Order.of(next, Action.ASK_FOR_STATE));
            },
            () -> {
              lastAsked = -1;
              askAt = now.nanos() + ASK_PAUSE_NANOS;
            });
  }

  /* The state. */

  /**
   * Takes a measurement.
   *
   * @return the space for the checkpoints that may run at once
   */
  public long measured(Measurement disk) {
    long free = Math.min(disk.free(), Long.MAX_VALUE / 2);
    headroom = free + disk.cleanableLog() - neededBytes() - files.certainBytes();
    isTight = files.exist() && headroom < files.bytes() / 2;
    if (!disk.isNearlyFull()) {
      wasShort = false;
      isFull = false;
      return Long.MAX_VALUE;
    }
    spareBytes = free - reserveBytes / FLOOR_SHARE;
    // Checkpoints need free space to free more. Files that keep growing would take the last of it.
    lacksRoom = files.exist() && spareBytes - files.certainBytes() < (isFull ? recoveryBytes() : 0);
    isFull |= lacksRoom;
    return spareBytes / 2;
  }

  private long recoveryBytes() {
    return reserveBytes / RECOVERY_SHARE;
  }

  /** Frees the space of a nearly full disk, and decides whether it is full. Rules C14, C15, C17. */
  public List<Order> review(Measurement disk, List<GroupUsage> groups) {
    contents = disk.describe(groups);
    boolean isAccurate = noteCheckpoints(groups);
    List<GroupUsage> obsolete = worthwhile(groups, each -> each.freeable().obsoleteBytes());
    long obsoleteBytes = sum(obsolete, each -> each.freeable().obsoleteBytes());
    long certain = headroom + obsoleteBytes;
    long possible = certain;
    for (GroupUsage each : groups) {
      GroupUsage.Checkpoints kept = each.checkpoints();
      possible += kept.oldBytes() + (kept.isRunning() ? kept.roomBytes() : 0);
    }

    List<Order> orders = new ArrayList<>();
    long margin = Math.max(reserveBytes, files.leadBytes());
    possible += giveWay(groups, isFull ? Long.MAX_VALUE : margin - possible, orders);
    // A single review can be wrong, because checkpoints begin and end during it.
    isFull = lacksRoom || (isFull ? certain < recoveryBytes() : possible < 0 && wasShort);
    wasShort = possible < 0 && isAccurate;

    boolean isFreeing = !obsolete.isEmpty() && obsoleteBytes > spareBytes / OBSOLETE_FACTOR;
    if (isFreeing) {
      obsolete.forEach(each -> orders.add(Order.of(each, Action.CHECKPOINT)));
    }
    if (isFull) {
      // Groups with linked files leave their turns to the checkpoints that free space.
      List<GroupUsage> idle =
          groups.stream()
              .filter(each -> !isFreeing || each.checkpoints().linkedBytes() == 0)
              .toList();
      worthwhile(idle, each -> each.checkpoints().newestBytes())
          .forEach(each -> orders.add(Order.of(each, Action.MEASURE_STATE)));
    }
    return orders;
  }

  /**
   * Gives up the data that nobody needs, until the headroom is a second reserve, or holds the
   * growth during a checkpoint. The feeds with the most such events each give up half of them. Rule
   * C17.
   *
   * @return the size of all events that could be given up
   */
  private long giveWay(List<GroupUsage> groups, long lackedBytes, List<Order> orders) {
    List<GroupUsage> feeds =
        new ArrayList<>(worthwhile(groups, each -> each.freeable().unheldEventBytes()));
    feeds.sort(Comparator.comparingLong(each -> -each.freeable().unheldEventBytes()));
    long left = lackedBytes;
    for (int i = 0; i < feeds.size() && left > 0; i++) {
      GroupUsage feed = feeds.get(i);
      long unheld = feed.freeable().unheldEventBytes();
      long given = Math.min(left, isFull ? unheld : unheld - unheld / 2);
      orders.add(new Order(feed.id(), Action.TRIM_EVENTS, feed.eventBytes() - given));
      left -= given;
    }
    groups.stream()
        .filter(each -> lackedBytes > 0 && each.freeable().hasSuspect())
        .forEach(each -> orders.add(Order.of(each, Action.DROP_SUSPECT)));
    return sum(feeds, each -> each.freeable().unheldEventBytes());
  }

  /**
   * Returns whether this review is accurate. The obsolete files of a checkpoint in progress are
   * unknown, and are few only at its start.
   */
  private boolean noteCheckpoints(List<GroupUsage> groups) {
    List<GroupUsage> large =
        groups.stream().filter(each -> each.checkpoints().newestBytes() >= MIN_BYTES).toList();
    long all = sum(groups, each -> each.checkpoints().newest());
    long ofLarge = sum(large, each -> each.checkpoints().newest());
    boolean hasJustBegun = isAnyRunning(large) ? ofLarge != largeInstanceSum : all != instanceSum;
    instanceSum = all;
    largeInstanceSum = ofLarge;
    return hasJustBegun || !isAnyRunning(groups);
  }

  private static boolean isAnyRunning(List<GroupUsage> groups) {
    return groups.stream().anyMatch(each -> each.checkpoints().isRunning());
  }

  /** Drops the groups with a small size, unless these are large together. */
  private static List<GroupUsage> worthwhile(
      List<GroupUsage> groups, ToLongFunction<GroupUsage> size) {
    long smallBytes = groups.stream().mapToLong(size).filter(bytes -> bytes < MIN_BYTES).sum();
    long least = smallBytes >= MIN_BYTES ? 1 : MIN_BYTES;
    return groups.stream().filter(each -> size.applyAsLong(each) >= least).toList();
  }

  private static long sum(List<GroupUsage> groups, ToLongFunction<GroupUsage> size) {
    return groups.stream().mapToLong(size).sum();
  }
}
