package io.github.skywalker.api;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The voters of a group. Each membership change creates a new membership.
 *
 * @param version the instance of the change that created this membership, or 0 for the founding
 *     one. The protocol calls it the epoch.
 * @param members the voters, ordered by node id; immutable. It is empty on a node that joins the
 *     group and has not learned the voters yet.
 */
public record Membership(long version, SortedSet<Member> members) {

  /** The largest number of members. The protocol counts votes in the bits of a {@code long}. */
  public static final int MAX_MEMBERS = 63;

  /** Many groups have the same members. */
  private static final SharedValues<List<Member>, SortedSet<Member>> SETS =
      new SharedValues<>(members -> Collections.unmodifiableSortedSet(new TreeSet<>(members)));

  /**
   * Copies and checks the members.
   *
   * @throws IllegalArgumentException if there are more than {@link #MAX_MEMBERS}, the version is
   *     negative, or two members have the same node id
   */
  public Membership {
    Checks.atLeast("Membership.version", version, 0);
    int count = members.size();
    Checks.that(
        count <= MAX_MEMBERS,
        () -> "A membership can have at most " + MAX_MEMBERS + " members; got " + count);
    SortedMap<Integer, Member> byId = new TreeMap<>();
    for (Member member : members) {
      Member other = byId.put(member.nodeId(), member);
      Checks.that(
          other == null || other.equals(member),
          () -> "Two members of a membership have the same node id: " + other + " and " + member);
    }
    members = SETS.of(List.copyOf(byId.values()));
  }

  /**
   * Creates the founding membership of a group. All founding members must use the same one.
   *
   * @param members the founding members, at least one
   * @return the membership, with version 0
   * @throws IllegalArgumentException if there are no members, or two of them have the same node id
   */
  public static Membership founding(Collection<Member> members) {
    Checks.that(!members.isEmpty(), "A founding membership needs at least one member; got none");
    TreeSet<Member> sorted = new TreeSet<>(members);
    Checks.that(
        sorted.size() == members.size(),
        () -> "Two members of a membership have the same node id: " + members);
    return new Membership(0, sorted);
  }

  /** Whether a node is a member. Only members vote. */
  public boolean contains(int nodeId) {
    return find(nodeId).isPresent();
  }

  /** Returns the member with this node id, if there is one. */
  public Optional<Member> find(int nodeId) {
    for (Member member : members) {
      if (member.nodeId() == nodeId) {
        return Optional.of(member);
      }
    }
    return Optional.empty();
  }

  /** The number of members that form a majority. */
  public int majority() {
    return members.size() / 2 + 1;
  }

  /**
   * Whether the other object is a membership with the same version, and with the same members at
   * the same addresses.
   */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Membership that
        && version == that.version
        && List.copyOf(members).equals(List.copyOf(that.members));
  }

  @Override
  public int hashCode() {
    return Objects.hash(version, List.copyOf(members));
  }
}
