package io.github.skywalker.examples.journey.server.cluster;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.server.groups.Groups;
import io.github.skywalker.examples.journey.server.managed.GroupDirectory;
import io.github.skywalker.examples.journey.store.Maintenance;
import io.github.skywalker.examples.service.net.Addresses;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The servers as cluster clients see them: their addresses, and the slots that each is master of. A
 * server announces its client port in the log of group 0. Thread: any.
 */
public final class Topology {

  private static final String PORT_NOTE = "client-port-";

  private final Groups groups;
  private final SlotPlacement placement;
  private final Node node;
  private final int ownPort;
  private final AtomicBoolean isAnnouncing = new AtomicBoolean();

  /**
   * Creates the view of a server.
   *
   * @param ownPort the port at which clients reach this server
   */
  public Topology(Groups groups, int ownPort) {
    this.groups = groups;
    GroupDirectory managed = groups.managed();
    this.placement = managed == null ? new StaticPlacement(groups) : new ManagedPlacement(managed);
    this.node = groups.node();
    this.ownPort = ownPort;
  }

  /**
   * Proposes the port of this server if the other servers assume a different port. Call it
   * periodically.
   */
  public void announce() {
    OptionalInt first = placement.id(0);
    if (first.isPresent()
        && groups.hasSlots()
        && (!hasAnnounced(node.self()) || announcedPort(node.self()) != ownPort)
        && !isAnnouncing.getAndSet(true)) {
      node.propose(
          first.getAsInt(),
          Maintenance.note(PORT_NOTE + node.self().nodeId(), Integer.toString(ownPort)),
          result -> isAnnouncing.set(false));
    }
  }

  /** In a static cluster, a server with the default port announces nothing, as in version 0.2.0. */
  private boolean hasAnnounced(Member server) {
    return groups.managed() == null || placement.notes(0).containsKey(PORT_NOTE + server.nodeId());
  }

  private boolean hasKnownPort(Member server) {
    return isSelf(server) || hasAnnounced(server);
  }

  /** Whether clients may be sent to a server. */
  boolean isReachable(Member server) {
    return placement.answers(server) && hasKnownPort(server);
  }

  private int announcedPort(Member server) {
    String port = placement.notes(0).get(PORT_NOTE + server.nodeId());
    return port == null ? server.port() + Addresses.CLIENT_PORT_OFFSET : Integer.parseInt(port);
  }

  public SlotPlacement placement() {
    return placement;
  }

  int port(Member server) {
    return isSelf(server) ? ownPort : announcedPort(server);
  }

  /** Returns the client address as Redis writes it, without brackets around an IPv6 address. */
  String address(Member server) {
    return server.host() + ":" + port(server);
  }

  boolean isSelf(Member server) {
    return server.nodeId() == node.self().nodeId();
  }

  /** Returns a node id in the format of Redis: 40 hexadecimal digits. */
  static String name(Member server) {
    return String.format("%040x", server.nodeId());
  }

  /** Returns the members and followers of all groups. */
  SortedSet<Member> servers() {
    SortedSet<Member> servers = new TreeSet<>(placement.servers());
    servers.removeIf(server -> !hasKnownPort(server));
    servers.addAll(rangesByOwner().keySet());
    return servers;
  }

  /**
   * Returns the owner of a group, which is normally its master. During an election the owner is the
   * first member that answers, so that all slots stay covered. That member forwards the commands.
   */
  Member owner(int group) {
    return placement
        .master(group)
        .filter(this::isReachable)
        .or(() -> placement.members(group).stream().filter(this::isReachable).findFirst())
        .orElse(node.self());
  }

  /** Returns the owner of a group, and then its other members that answer. */
  List<Member> replicas(int group) {
    Member owner = owner(group);
    return Stream.concat(
            Stream.of(owner),
            placement.members(group).stream()
                .filter(member -> member.nodeId() != owner.nodeId() && isReachable(member)))
        .toList();
  }

  /** Returns the slots of each owner, in ascending order. */
  SortedMap<Member, List<SlotPlan.Range>> rangesByOwner() {
    Map<Integer, Member> owners = new HashMap<>();
    return placement.ranges().stream()
        .collect(
            Collectors.groupingBy(
                range -> owners.computeIfAbsent(range.group(), this::owner),
                TreeMap::new,
                Collectors.toList()));
  }
}
