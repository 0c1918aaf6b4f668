package io.github.skywalker.paxos.managed.placement;

import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import io.github.skywalker.paxos.protocol.life.Copy;
import java.util.List;
import java.util.function.IntPredicate;

/** The loss of a group if its closing ephemeral members ended now, the worst first. Rule G25. */
public enum Danger {
  /** No running replica would remain whose state may be right. */
  STATE,

  /** A state would remain, but no majority. */
  MAJORITY,

  NONE;

  /** Returns the danger of a group with these members, of which some may drain themselves. */
  public static Danger of(List<Copy> members, IntPredicate drainsItself) {
    List<Copy> staying = members.stream().filter(each -> !drainsItself.test(each.node())).toList();
    if (staying.size() == members.size()) {
      return NONE;
    } else if (staying.stream().noneMatch(Copy::mayBeRight)) {
      return STATE;
    }
    long votes = staying.stream().filter(Copy::votes).count();
    return Majority.isReached(votes, members.size()) ? NONE : MAJORITY;
  }

  boolean isWorseThan(Danger other) {
    return compareTo(other) < 0;
  }
}
