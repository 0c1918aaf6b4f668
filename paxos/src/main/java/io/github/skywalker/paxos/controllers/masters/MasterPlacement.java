package io.github.skywalker.paxos.controllers.masters;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * The masters of all balanced groups with the same members, as one node knows them. It computes
 * which masters should move: see {@link #moves}.
 *
 * <p>Nodes know the masters of such groups from the same logs. So they compute the same moves, and
 * each node carries out the moves of the groups that it leads.
 */
final class MasterPlacement {

  /** The members, in ascending order of their ids. */
  private final int[] members;

  /** The number of groups that each member leads. */
  private final int[] led;

  /**
   * Creates a placement without groups.
   *
   * @param members the ids of the members, in ascending order
   */
  MasterPlacement(List<Integer> members) {
    this.members = members.stream().mapToInt(Integer::intValue).toArray();
    this.led = new int[this.members.length];
  }

  /** Adds a group with a master. */
  void add(int master, int groups) {
    int at = Arrays.binarySearch(members, master);
    if (at >= 0) {
      led[at] += groups;
    }
  }

  /**
   * Returns the nodes to which a member should hand over one group each, in order.
   *
   * <p>The members with the highest priority lead all groups, and share them evenly: the numbers of
   * groups that they lead differ by at most one. A member with a lower priority leads only if none
   * with a higher one is available. A group moves only if that reduces a difference of at least
   * two, so a balanced placement stays as it is.
   *
   * @param from the member that hands over
   * @param priorities the priorities of the available members, by node id. Other members neither
   *     hand over nor take over.
   */
  List<Integer> moves(int from, Map<Integer, Integer> priorities) {
    int highest = Integer.MIN_VALUE;
    for (int member : members) {
      highest = Math.max(highest, priorities.getOrDefault(member, Integer.MIN_VALUE));
    }
    int[] now = led.clone();
    List<Integer> moves = new ArrayList<>();
    while (true) {
      int giver = -1;
      int taker = -1;
      boolean mustGive = false;
      for (int i = 0; i < members.length; i++) {
        Integer priority = priorities.get(members[i]);
        if (priority == null) {
          continue;
        }
        if (priority < highest) {
          if (now[i] > 0 && !mustGive) {
            mustGive = true;
            giver = i;
          }
          continue;
        }
        if (taker < 0 || now[i] < now[taker]) {
          taker = i;
        }
        if (!mustGive && (giver < 0 || now[i] > now[giver])) {
          giver = i;
        }
      }
      if (taker < 0 || (!mustGive && now[giver] - now[taker] < 2)) {
        return moves;
      }
      now[giver]--;
      now[taker]++;
      if (members[giver] == from) {
        moves.add(members[taker]);
      }
    }
  }
}
