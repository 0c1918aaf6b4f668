package io.github.skywalker.api;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The nodes and groups of a managed cluster, as one node knows them. See {@link Catalog#layout}.
 *
 * @param clusterId the random id that the cluster got when it was founded; empty while the node has
 *     not joined it
 * @param nodes the nodes, ordered by zone and address
 * @param groups the groups, ordered by id. The catalog is one of them, with the id {@link
 *     Catalog#GROUP} and an empty name and type.
 * @param isPaused whether moves are paused
 * @param notes the reasons why the node has not joined, why replicas are not moved, and which
 *     replicas have failed
 * @param roundTrips the round trip for each pair of zones in which it is measured, ordered by zones
 */
public record Layout(
    String clusterId,
    List<Host> nodes,
    List<Group> groups,
    boolean isPaused,
    List<String> notes,
    List<RoundTrip> roundTrips) {
  /** Orders names as people do: {@code tenant-2} comes before {@code tenant-10}. */
  public static final Comparator<String> NAME_ORDER = NameOrder::compare;

  /** Copies the lists. */
  public Layout {
    nodes = List.copyOf(nodes);
    groups = List.copyOf(groups);
    notes = List.copyOf(notes);
    roundTrips = List.copyOf(roundTrips);
  }

  /**
   * The round trip between two zones, or between the nodes of one zone.
   *
   * @param zone the zone whose name comes first
   * @param time the median, over the pairs of running nodes, of their shortest round trip in the
   *     last minutes. It follows only changes of more than a fifth.
   */
  public record RoundTrip(String zone, String otherZone, Duration time) {}

  /**
   * A layout that may lack groups, with sums over all of them. See {@link Catalog#excerpt}.
   *
   * @param groups the number of all groups, with the catalog
   * @param masters for each node that leads groups, their number
   */
  public record Excerpt(Layout layout, int groups, Map<Integer, Integer> masters) {
    /** Copies the map. */
    public Excerpt {
      masters = Map.copyOf(masters);
    }

    /** Returns the excerpt that contains all groups of a complete layout. */
    public static Excerpt of(Layout whole) {
      Map<Integer, Integer> masters = new HashMap<>();
      whole.groups.forEach(group -> masters.merge(group.master, 1, Integer::sum));
      masters.remove(0);
      return new Excerpt(whole, whole.groups.size(), masters);
    }
  }

  /** Whether a node gets replicas. */
  public enum State {
    /** The node gets its share. */
    ACTIVE,
    /** The replicas leave the node, because of {@link Catalog#drain}. */
    DRAINING,
    /** The replicas leave the node, because a new node runs at its address. */
    LOST
  }

  /**
   * A node.
   *
   * @param isUp whether it has been heard from within the lease
   * @param replicas the number of groups that it is a member of or gets at present, with the
   *     catalog
   * @param volume its disk; empty if it has not reported one
   * @param isWitness whether it only votes; see {@link NodeOptions#witness}
   * @param absence present while it is down
   */
  public record Host(
      Member member,
      String zone,
      State state,
      boolean isUp,
      int replicas,
      Optional<Volume> volume,
      boolean isWitness,
      Optional<Absence> absence) {}

  /**
   * The time for which a node has been down, as this node has seen it since its own start.
   *
   * @param untilReplacement the time until the cluster stops waiting for the node; zero if it has.
   *     Its replicas then move to the nodes that can take them. Empty while too many nodes are down
   *     for that; see {@link Layout#notes}.
   * @param mayBeOlder whether the node was already down when this one started. The cluster may then
   *     stop waiting for it earlier.
   */
  public record Absence(
      Duration duration, Optional<Duration> untilReplacement, boolean mayBeOlder) {}

  /**
   * The volume of a node's data directory.
   *
   * @param freeBytes the free space, to within 1 % of the capacity
   * @param groupBytes the sum of the sizes of the groups that the node is a member of; 0 on a
   *     witness
   * @param isFillingUp whether so little is free that groups leave for nodes with room
   */
  public record Volume(long capacityBytes, long freeBytes, long groupBytes, boolean isFillingUp) {}

  /**
   * A member of a group.
   *
   * @param isVoting whether its node is up, and has reported that it votes in the group
   * @param chosenUpTo the last instance that it has reported as chosen
   */
  public record Replica(int nodeId, boolean isVoting, long chosenUpTo) {}

  /**
   * A move in progress.
   *
   * @param from the member that leaves; 0 if one is only added
   * @param to the new member; 0 if one is only removed
   * @param learnedUpTo the last instance that the new member has reported
   * @param chosenUpTo the last instance that any member has reported
   */
  public record Move(int from, int to, long learnedUpTo, long chosenUpTo) {}

  /**
   * A group.
   *
   * @param wantedReplicas the number of members that the group should have
   * @param master the id of the node that leads; 0 if none is known
   * @param bytes the approximate size of one replica: that of its newest checkpoint, or of its log
   *     before the first one. 0 if none was reported, as is usual below 1 MiB.
   * @param isPinned whether it is not moved for balance, because of {@link Catalog#moveReplica}
   * @param preferredZone the zone for its master; see {@link Catalog#preferZone}
   */
  public record Group(
      int id,
      String name,
      String type,
      int wantedReplicas,
      List<Replica> replicas,
      int master,
      Optional<Move> move,
      long bytes,
      boolean isPinned,
      Optional<String> preferredZone) {
    /** Copies the list. */
    public Group {
      replicas = List.copyOf(replicas);
    }

    /** Whether fewer members vote than the group should have. */
    public boolean lacksReplicas() {
      return replicas.stream().filter(Replica::isVoting).count() < wantedReplicas;
    }

    /** Whether more than half of the members vote. */
    public boolean hasMajority() {
      return 2 * replicas.stream().filter(Replica::isVoting).count() > replicas.size();
    }

    /** Whether a node is a member. */
    public boolean hasMember(int nodeId) {
      return replicas.stream().anyMatch(replica -> replica.nodeId() == nodeId);
    }
  }

  /** Whether a node is a witness. False for an unknown id. */
  public boolean isWitness(int nodeId) {
    return nodes.stream().anyMatch(host -> host.isWitness && host.member.nodeId() == nodeId);
  }

  /** Returns the group with a name. */
  public Optional<Group> group(String name) {
    return groups.stream().filter(group -> group.name.equals(name)).findFirst();
  }
}
