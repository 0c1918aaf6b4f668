package io.github.skywalker.paxos.managed.placement;

import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/** The limits for the witnesses among the members of a managed group. Rules W6, W7. */
public final class WitnessBounds {
  /** The number of full replicas that survives the loss of one. */
  private static final int LEAST_FULL = 2;

  private WitnessBounds() {}

  /** Returns the most witnesses among a number of members. */
  public static int most(int members) {
    return Math.max(0, Math.min(Majority.of(members) - 1, members - LEAST_FULL));
  }

  /** Returns the most members that a group can have on some nodes. */
  public static int largestGroup(Collection<Placement.Site> sites) {
    int full = (int) sites.stream().filter(site -> !site.isWitness()).count();
    return full < LEAST_FULL ? full : Math.min(sites.size(), 2 * full);
  }

  /**
   * Whether the members of a group may change.
   *
   * @param works whether a present member votes
   */
  public static <T> boolean allow(
      List<T> before, List<T> after, Predicate<T> isWitness, Predicate<T> works) {
    long former = before.stream().filter(isWitness).count();
    long witnesses = after.stream().filter(isWitness).count();
    if (former == 0 && witnesses == 0) {
      return true;
    }
    List<T> full = after.stream().filter(isWitness.negate()).toList();
    // A converted group may begin with too many witnesses.
    boolean isNoWorse = witnesses <= former && full.size() >= before.size() - former;
    if (witnesses > most(after.size()) && !isNoWorse) {
      return false;
    }
    boolean gainsFull = !before.containsAll(full);
    // A witness that votes may hold the only second copy of the newest values.
    boolean losesCopy =
        before.stream()
            .anyMatch(node -> !after.contains(node) && (!isWitness.test(node) || works.test(node)));
    return gainsFull
        || !losesCopy
        || full.stream().filter(works).count() >= Math.min(LEAST_FULL, after.size());
  }
}
