package io.github.skywalker.paxos.protocol.life;

import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts.Presence;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts.Tenure;

/**
 * The next step of an operator that leads a group back to service, or out of a dispute. Rule I9.
 */
public enum Remedy {
  /** The group serves, or will do so by itself. */
  NONE(""),
  REPAIR_MEMBERS(
      "Start the members that are down, and correct the faults that the others report. If they are"
          + " lost for good, recover the group; if the catalog lacks its majority too, recover that"
          + " first"),
  NAME_STATE(
      "See \"skywalker dispute GROUP\", and name the right one with \"skywalker resolve-dispute"
          + " GROUP NODE\""),
  CORRECT_MACHINE(
      "Deploy a corrected machine, because the members wait at a command or hang. \"skywalker"
          + " failed-command GROUP\" shows a command that throws"),
  AWAIT_NAMED_STATE(
      "The members wait for the state that a decision has named. If its node is down, start it. If"
          + " that state is lost or does not catch up, name another one with \"skywalker"
          + " resolve-dispute GROUP NODE\""),
  RECOVER_GROUP(
      "The missing members are not expected to return. Start their nodes, or run"
          + " \"skywalker recover-group\""),
  RECOVER_CLUSTER(
      "The catalog lacks its majority too. Check the links of this node. If the other nodes are"
          + " lost, recover the catalog, or restore a backup"),
  RESTORE("No member has a usable state. Restore a backup, or delete the group");

  public final String advice;

  Remedy(String advice) {
    this.advice = advice;
  }

  /**
   * Returns a step that would be accepted now.
   *
   * @param hasCatalog false if a managed node reaches no majority of the catalog
   */
  public static Remedy of(GroupFacts group, boolean hasCatalog) {
    return of(group, hasCatalog, 0);
  }

  /**
   * Like {@link #of(GroupFacts, boolean)}, on a node that knows the instance of the last decision.
   * The named replica serves and offers nothing before it, and may lack the log that leads there.
   */
  public static Remedy of(GroupFacts group, boolean hasCatalog, long decidedAt) {
    if (group.members().isEmpty()) {
      return NONE;
    } else if (group.hasMajority()) {
      boolean isAwaited = group.has(each -> each.copy().condition() == StateCondition.OVERRULED);
      long needed = isAwaited ? decidedAt : 0;
      if (group.has(ReplicaFacts::canBeNamed)) {
        return NAME_STATE;
      } else if (group.has(
          each -> each.works() && each.hasState() && each.chosenUpTo() >= needed)) {
        return NONE;
      } else if (group.has(each -> each.hasState() && each.hasStopped())) {
        return CORRECT_MACHINE;
      } else if (group.has(each -> !each.isWitness() && isComing(each))) {
        return NONE;
      } else if (isAwaited) {
        return AWAIT_NAMED_STATE;
      }
    } else if (group.most(each -> each.votes() || isComing(each))) {
      return NONE;
    } else if (group.most(Remedy::mayReturn)) {
      return REPAIR_MEMBERS;
    } else if (!hasCatalog) {
      return RECOVER_CLUSTER;
    } else if (group.has(each -> each.votes() && each.hasState())) {
      return RECOVER_GROUP;
    }
    return group.has(each -> !each.isWitness() && !each.votes() && mayReturn(each))
        ? REPAIR_MEMBERS
        : RESTORE;
  }

  private static boolean isComing(ReplicaFacts member) {
    return member.isUp() && (member.presence() == Presence.UNREPORTED || member.isAbsent());
  }

  /** A restart cures a failed replica only if its disk lasts. */
  private static boolean mayReturn(ReplicaFacts member) {
    return member.isOpen() || isComing(member) || member.tenure() == Tenure.LASTING;
  }
}
