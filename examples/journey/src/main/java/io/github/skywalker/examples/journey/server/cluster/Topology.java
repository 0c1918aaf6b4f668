package io.github.skywalker.examples.journey.server.cluster;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.examples.journey.keyspace.ScriptMemory;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.server.groups.Groups;
import io.github.skywalker.examples.journey.server.groups.SlotPlacement;
import io.github.skywalker.examples.journey.store.Maintenance;
import io.github.skywalker.examples.journey.store.MemoryBudget;
import io.github.skywalker.examples.service.net.Addresses;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The servers as cluster clients see them: their addresses, and the slots that each is master of. A
 * server announces its address in the log of group 0. Thread: any.
 */
public final class Topology {

  private static final String PORT_NOTE = "client-port-";
  private static final String HOST_NOTE = "client-host-";

  private final Groups groups;
  private final SlotPlacement placement;
  private final Node node;
  private final int ownPort;
  private final String ownHost;
  private final AtomicBoolean isAnnouncing = new AtomicBoolean();

  /**
   * Creates the view of a server.
   *
   * @param clientPort the port on which this server listens
   */
  public Topology(Groups groups, Discovery options, int clientPort) {
    this.groups = groups;
    this.placement = groups.placement();
    this.node = groups.node();
    this.ownPort = options.port() == 0 ? clientPort : options.port();
    this.ownHost = options.host();
  }

  /**
   * Proposes the address of this server, and its offer of {@link ScriptMemory}, if the other
   * servers assume different ones. Call it periodically.
   */
  public void announce() {
    if (!announcedHost(node.self()).equals(ownHost)) {
      announce(HOST_NOTE, ownHost);
    } else if ((placement.announcesDefaultPort() && !hasAnnounced(node.self()))
        || announcedPort(node.self()) != ownPort) {
      announce(PORT_NOTE, Integer.toString(ownPort));
    } else if (ScriptMemory.read(notes(), ScriptMemory.OFFER_NOTE + node.self().nodeId())
        != MemoryBudget.SCRIPT_BYTES) {
      announce(ScriptMemory.OFFER_NOTE, Long.toString(MemoryBudget.SCRIPT_BYTES));
    }
  }

  private void announce(String prefix, String value) {
    if (groups.hasSlots() && !isAnnouncing.getAndSet(true)) {
      var _ =
          note(prefix + node.self().nodeId(), value)
              .whenComplete((result, failure) -> isAnnouncing.set(false));
    }
  }

  /** Proposes a text for {@link #notes}. */
  public CompletableFuture<ProposeResult> note(String name, String value) {
    OptionalInt first = placement.id(0);
    // A note would end format 1 in group 0 before the other groups.
    return first.isPresent() && !groups.isLoading()
        ? node.propose(first.getAsInt(), Maintenance.note(name, value))
        : CompletableFuture.completedFuture(
            ProposeResult.of(Status.UNAVAILABLE, "group 0 is not known yet"));
  }

  /** Returns the texts that the servers share, as far as this one has learned them. */
  public Map<String, String> notes() {
    return placement.notes(0);
  }

  /** Returns the node ids of the servers that answer. */
  public List<Integer> liveServers() {
    return placement.servers().stream().filter(placement::answers).map(Member::nodeId).toList();
  }

  /** Returns the sum of the positions in the logs of all groups, as far as this server knows. */
  public long offset() {
    return placement.offset();
  }

  private boolean hasAnnounced(Member server) {
    return placement.notes(0).containsKey(PORT_NOTE + server.nodeId());
  }

  private boolean hasKnownPort(Member server) {
    return isSelf(server) || !placement.allAnnounceTheirPorts() || hasAnnounced(server);
  }

  /** Whether clients may be sent to a server. */
  boolean isReachable(Member server) {
    return placement.answers(server) && hasKnownPort(server);
  }

  private int announcedPort(Member server) {
    String port = placement.notes(0).get(PORT_NOTE + server.nodeId());
    return port == null ? server.port() + Addresses.CLIENT_PORT_OFFSET : Integer.parseInt(port);
  }

  private String announcedHost(Member server) {
    return placement.notes(0).getOrDefault(HOST_NOTE + server.nodeId(), "");
  }

  String host(Member server) {
    String announced = isSelf(server) ? ownHost : announcedHost(server);
    return announced.isEmpty() ? server.host() : announced;
  }

  public SlotPlacement placement() {
    return placement;
  }

  int port(Member server) {
    return isSelf(server) ? ownPort : announcedPort(server);
  }

  /** Returns the client address as Redis writes it, without brackets around an IPv6 address. */
  String address(Member server) {
    return host(server) + ":" + port(server);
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
