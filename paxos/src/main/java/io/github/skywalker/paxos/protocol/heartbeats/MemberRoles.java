package io.github.skywalker.paxos.protocol.heartbeats;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * A membership, divided into full members and witnesses. A member whose role is not known yet
 * counts as a full one. Rule W1.
 *
 * @param full the ids of the members that have machines, in the order of the membership
 * @param witnesses the ids of the other members
 */
public record MemberRoles(List<Integer> full, List<Integer> witnesses) {

  /** Divides a membership. */
  public static MemberRoles of(Membership membership, IntPredicate isWitness) {
    List<Integer> ids = new ArrayList<>(membership.members().size());
    for (Member member : membership.members()) {
      ids.add(member.nodeId());
    }
    return of(ids, isWitness);
  }

  /** Divides the members with these ids. */
  public static MemberRoles of(List<Integer> members, IntPredicate isWitness) {
    List<Integer> full = new ArrayList<>(members.size());
    List<Integer> witnesses = new ArrayList<>(0);
    for (Integer node : members) {
      (isWitness.test(node) ? witnesses : full).add(node);
    }
    return new MemberRoles(List.copyOf(full), List.copyOf(witnesses));
  }

  public boolean hasWitness() {
    return !witnesses.isEmpty();
  }

  /** Returns whether a node is a member with machines. */
  public boolean isFull(int node) {
    return full.contains(node);
  }

  /** Returns the full members that can hold the state for a node. */
  public List<Integer> fullExcept(int node) {
    return full.stream().filter(member -> member != node).toList();
  }

  public int size() {
    return full.size() + witnesses.size();
  }
}
