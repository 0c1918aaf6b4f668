package io.github.skywalker.examples.journey.server.cluster;

import io.github.skywalker.api.Master;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.examples.journey.server.groups.Availability;
import io.github.skywalker.examples.journey.server.groups.Groups;
import io.github.skywalker.examples.journey.store.Maintenance;
import io.github.skywalker.examples.service.net.Addresses;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The servers as cluster clients see them: their addresses, and the slots that each is master of. A
 * server whose client port is not the default one announces it in the log of group 0. Thread: any.
 */
public final class Topology {

  private static final String PORT_NOTE = "client-port-";

  private final Groups groups;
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
    this.node = groups.node();
    this.ownPort = ownPort;
  }

  /**
   * Proposes the port of this server if the other servers assume a different port. Call it
   * periodically.
   */
  public void announce() {
    if (groups.hasSlots()
        && announcedPort(node.self()) != ownPort
        && !isAnnouncing.getAndSet(true)) {
      node.propose(
          0,
          Maintenance.note(PORT_NOTE + node.self().nodeId(), Integer.toString(ownPort)),
          result -> isAnnouncing.set(false));
    }
  }

  private int announcedPort(Member server) {
    String port = groups.database(0).notes().get(PORT_NOTE + server.nodeId());
    return port == null ? server.port() + Addresses.CLIENT_PORT_OFFSET : Integer.parseInt(port);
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
    SortedSet<Member> servers = new TreeSet<>(node.control().nodes());
    groups.all().forEach(group -> servers.add(owner(group)));
    return servers;
  }

  /**
   * Returns the owner of a group, which is normally its master. During an election the owner is the
   * first member that answers, so that all slots stay covered. That member forwards the commands.
   */
  Member owner(int group) {
    Availability availability = groups.availability();
    return node.master(group)
        .map(Master::member)
        .filter(availability::answers)
        .or(
            () ->
                node.membership(group).members().stream().filter(availability::answers).findFirst())
        .orElse(node.self());
  }

  /** Returns the owner of a group, and then its other members that answer. */
  List<Member> replicas(int group) {
    Member owner = owner(group);
    return Stream.concat(
            Stream.of(owner),
            node.membership(group).members().stream()
                .filter(
                    member ->
                        member.nodeId() != owner.nodeId() && groups.availability().answers(member)))
        .toList();
  }

  /** Returns the groups of each owner, in ascending order. */
  SortedMap<Member, List<Integer>> groupsByOwner() {
    return groups.all().stream()
        .collect(Collectors.groupingBy(this::owner, TreeMap::new, Collectors.toList()));
  }

  /** Returns a number that rises with each change of a master. */
  long epoch() {
    return groups.all().stream()
        .mapToLong(group -> node.master(group).map(Master::version).orElse(0L))
        .sum();
  }
}
