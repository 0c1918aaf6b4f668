package io.github.skywalker.paxos.protocol.heartbeats;

import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.Timestamp;
import io.github.skywalker.util.NodeIds;
import java.util.Arrays;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The time of day on this node and, as far as heartbeats have told it, on the other nodes. {@code
 * GroupTime} uses it to give groups a time that does not depend on a single clock: Rule T2.
 *
 * <p>All groups of a node share this object. Thread: any.
 */
public final class WallClocks {

  /**
   * Two clocks agree if they differ by at most this. A group's time can jump by as much when the
   * master changes.
   */
  public static final long MAX_DIFFERENCE_MILLIS = 1_000;

  /** The largest step of a clock that groups follow at once. A larger one is a jump: Rule T2. */
  public static final long MAX_STEP_MILLIS = 60_000;

  /** A reading of another clock is used for this long. */
  private static final long MAX_AGE_NANOS = 60_000_000_000L;

  private static final long NANOS_PER_MILLI = 1_000_000;

  /**
   * The time of day on another node.
   *
   * @param millis the time in milliseconds since 1970, at {@code atNanos} by this node's monotonic
   *     clock
   * @param errorMillis by how much the time may be wrong, because it is unknown how long the
   *     messages were on their way
   */
  private record Reading(long millis, long atNanos, long errorMillis) {}

  /** The clock of this node. Thread: any. */
  @FunctionalInterface
  public interface OwnClock {

    /**
     * Returns the time of day without the jumps that groups do not follow yet, in milliseconds
     * since 1970.
     */
    long millis();

    /** Returns how far the time of day is ahead of {@link #millis}; 0 unless it has jumped. */
    default long jumpMillis() {
      return 0;
    }

    /** Called when an operator has reset the time of a group to this time. */
    default void timeWasReset(long millis) {}
  }

  private final OwnClock clock;
  private final int maxDriftPpm;
  private final Map<Integer, Reading> others = new ConcurrentHashMap<>();

  /** The {@link OwnClock#jumpMillis} of the other nodes. Their readings do not contain it. */
  private final Map<Integer, Long> jumps = new ConcurrentHashMap<>();

  /**
   * Creates the clocks of a node, which knows no other clock yet.
   *
   * @param clock the time of day on this node
   * @param maxDriftPpm by how much the rates of two clocks may differ, in millionths
   */
  public WallClocks(OwnClock clock, int maxDriftPpm) {
    this.maxDriftPpm = maxDriftPpm;
    this.clock = clock;
  }

  /** See {@link OwnClock#millis}. */
  public long millis() {
    return clock.millis();
  }

  /** See {@link OwnClock#timeWasReset}. */
  public void timeWasReset(long millis) {
    clock.timeWasReset(millis);
  }

  /** Notes the {@link OwnClock#jumpMillis} of another node. */
  public void heardJump(int node, long millis) {
    jumps.put(node, Math.max(-Timestamp.MAX_MILLIS, Math.min(millis, Timestamp.MAX_MILLIS)));
  }

  /** Returns whether a clock with its jump agrees with a time. */
  private boolean shows(int node, long millis, long now) {
    Reading reading = others.get(node);
    return reading != null
        && Math.abs(aheadWithJump(node, reading, millis, now)) <= MAX_DIFFERENCE_MILLIS;
  }

  private long aheadWithJump(int node, Reading reading, long ownMillis, long now) {
    return ahead(reading, ownMillis - jumps.getOrDefault(node, 0L), now);
  }

  /**
   * Returns whether the clocks of a majority of the members, with their jumps, show the time of day
   * that this node reads.
   */
  public boolean isShownByMajority(int self, Membership members, long millis, long now) {
    long agreeing =
        members.members().stream()
            .filter(member -> member.nodeId() == self || shows(member.nodeId(), millis, now))
            .count();
    return agreeing >= members.majority();
  }

  /**
   * Returns whether a majority of the known clocks, or the only other one, shows a time of day
   * without their jumps.
   */
  public boolean isFollowedByMajority(long millis, long now) {
    int known = 1;
    int agreeing = Math.abs(millis() - millis) <= MAX_DIFFERENCE_MILLIS ? 1 : 0;
    for (Reading reading : others.values()) {
      long ahead = ahead(reading, millis, now);
      known += ahead == Long.MAX_VALUE ? 0 : 1;
      agreeing += Math.abs(ahead) <= MAX_DIFFERENCE_MILLIS ? 1 : 0;
    }
    return agreeing > known / 2 || (known == 2 && agreeing == 1);
  }

  /**
   * Notes the time that another node has returned with its answer.
   *
   * @param theirMillis the time of day on that node; 0 if it has not told it
   * @param sentNanos when the question was sent, by this node's monotonic clock
   * @return whether this is the first reading of that clock
   */
  public boolean heard(int node, long theirMillis, long sentNanos, long now) {
    if (theirMillis <= 0) {
      return false;
    }
    long way = Math.max(0, now - sentNanos) / 2;
    Reading reading = new Reading(theirMillis, now - way, way / NANOS_PER_MILLI + 1);
    return others.put(node, reading) == null;
  }

  /**
   * Returns how far another clock is ahead of this node's; never more than the reading proves, and
   * {@link Long#MAX_VALUE} if there is no recent reading.
   */
  private long ahead(@Nullable Reading reading, long ownMillis, long now) {
    if (reading == null || now - reading.atNanos > MAX_AGE_NANOS) {
      return Long.MAX_VALUE;
    }
    long age = now - reading.atNanos;
    long difference = reading.millis + age / NANOS_PER_MILLI - ownMillis;
    long proved = Math.max(0, Math.abs(difference) - reading.errorMillis);
    return difference < 0 ? -proved : proved;
  }

  /** Returns whether this node's clock agrees with those of a majority of the voters. */
  public boolean agree(int self, int[] voters, long ownMillis, long now) {
    int count = 0;
    for (int i = 0; i < voters.length && count <= voters.length / 2; i++) {
      Reading reading = voters[i] == self ? null : others.get(NodeIds.boxed(voters[i]));
      boolean isNear = Math.abs(ahead(reading, ownMillis, now)) <= MAX_DIFFERENCE_MILLIS;
      count += voters[i] == self || isNear ? 1 : 0;
    }
    return count > voters.length / 2;
  }

  /**
   * Returns the earliest time that any of the voters' clocks shows; 0 if less than a majority of
   * them is known.
   */
  public long earliest(int self, int[] voters, long ownMillis, long now) {
    LongSummaryStatistics known =
        Arrays.stream(voters)
            .mapToLong(node -> node == self ? 0 : ahead(others.get(node), ownMillis, now))
            .filter(ahead -> ahead != Long.MAX_VALUE)
            .summaryStatistics();
    return known.getCount() > voters.length / 2 ? ownMillis + known.getMin() : 0;
  }

  /**
   * Returns how far this node's clock is ahead of a majority of clocks that agree with each other,
   * in milliseconds; negative if it is behind. Returns 0 if it agrees with them, or if there is no
   * such majority among the clocks that are known.
   *
   * @param wasWrong whether the clock has differed before. It then agrees again only at half the
   *     difference. Without such a majority, it is compared with the nearest other clock.
   */
  public long deviationMillis(long now, boolean wasWrong) {
    long own = millis() + clock.jumpMillis();
    long[] ahead =
        others.entrySet().stream()
            .mapToLong(each -> aheadWithJump(each.getKey(), each.getValue(), own, now))
            .filter(each -> each != Long.MAX_VALUE)
            .toArray();
    int clocks = ahead.length + 1;
    long[] all = Arrays.copyOf(ahead, clocks); // The last element is this node's clock.
    Arrays.sort(all);
    long middle = all[clocks / 2];
    long agreeing =
        Arrays.stream(all).filter(each -> Math.abs(each - middle) <= MAX_DIFFERENCE_MILLIS).count();
    long most = wasWrong ? MAX_DIFFERENCE_MILLIS / 2 : MAX_DIFFERENCE_MILLIS;
    if (wasWrong && agreeing <= clocks / 2) {
      long nearest =
          Arrays.stream(ahead).reduce((a, b) -> Math.abs(a) <= Math.abs(b) ? a : b).orElse(0);
      return Math.abs(nearest) > most ? -nearest : 0;
    }
    boolean differs = Math.abs(middle) > most && agreeing > clocks / 2;
    return differs && (wasWrong || differingAtAnyRate(own, now) > clocks / 2) ? -middle : 0;
  }

  /** Returns whether at least half of the known clocks differ from that of this node. */
  public boolean lacksMajority(long now) {
    long own = millis() + clock.jumpMillis();
    long known =
        1 + others.values().stream().filter(each -> now - each.atNanos <= MAX_AGE_NANOS).count();
    return 2L * differingAtAnyRate(own, now) >= known;
  }

  /**
   * Counts the clocks that differ from a time even if this node's monotonic clock has run as slow
   * or as fast as it may. That clock measures the way and the age of each reading.
   */
  private int differingAtAnyRate(long ownMillis, long now) {
    int count = 0;
    for (Map.Entry<Integer, Reading> each : others.entrySet()) {
      Reading reading = each.getValue();
      long ahead = aheadWithJump(each.getKey(), reading, ownMillis, now);
      long sinceQuestion = (now - reading.atNanos) / NANOS_PER_MILLI + reading.errorMillis;
      long most = MAX_DIFFERENCE_MILLIS + sinceQuestion * maxDriftPpm / 1_000_000;
      count += ahead != Long.MAX_VALUE && Math.abs(ahead) > most ? 1 : 0;
    }
    return count;
  }
}
