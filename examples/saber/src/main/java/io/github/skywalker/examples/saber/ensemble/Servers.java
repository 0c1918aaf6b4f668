package io.github.skywalker.examples.saber.ensemble;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.examples.saber.config.ServerLine;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** Finds servers among nodes. */
public final class Servers {

  /** Only servers with a lower id can have later nodes. See {@link ServerLine#idOf}. */
  static final int REPLACEABLE_IDS = 1000;

  private static final int LATER_NODES =
      (Integer.MAX_VALUE - ServerLine.NODE_OF_ZERO) / REPLACEABLE_IDS;

  private Servers() {}

  /** Whether a server with this id can join its ensemble with an empty data directory. */
  public static boolean joinsByItself(int server) {
    return server < REPLACEABLE_IDS;
  }

  /** Returns a random node id that no founder has. Its last three digits are the server's id. */
  static int drawNodeId(int server, RandomGenerator random) {
    return ServerLine.NODE_OF_ZERO + random.nextInt(1, LATER_NODES) * REPLACEABLE_IDS + server;
  }

  /** Returns the {@code myid} of the server that runs a node. */
  public static int idOf(Member node) {
    return ServerLine.idOf(node.nodeId());
  }

  /** Returns the {@code myid} of each node's server. */
  public static SortedSet<Integer> idsOf(Collection<Member> nodes) {
    return nodes.stream().map(Servers::idOf).collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns a node of a server. */
  public static Optional<Member> find(Collection<Member> nodes, int server) {
    return nodes.stream().filter(node -> idOf(node) == server).findFirst();
  }

  /** Returns a node with this id, at the address of another one. */
  public static Member at(Member place, int nodeId) {
    return new Member(nodeId, place.host(), place.port());
  }

  /** Returns the changes after which exactly these nodes are members, at these addresses. */
  public static List<MembershipChange> changes(Membership present, Collection<Member> wanted) {
    List<MembershipChange> changes = new ArrayList<>();
    for (Member node : wanted) {
      if (!present.contains(node.nodeId())) {
        changes.add(new MembershipChange.Add(node));
      } else if (!present.find(node.nodeId()).equals(Optional.of(node))) {
        changes.add(new MembershipChange.Replace(node.nodeId(), node));
      }
    }
    for (Member member : present.members()) {
      if (wanted.stream().noneMatch(node -> node.nodeId() == member.nodeId())) {
        changes.add(new MembershipChange.Remove(member.nodeId()));
      }
    }
    return changes;
  }
}
