package io.github.skywalker.examples.journey.server.cluster;

import io.github.skywalker.api.Member;
import io.github.skywalker.examples.journey.server.groups.Groups;
import io.github.skywalker.examples.journey.server.groups.SlotPlacement;
import io.github.skywalker.examples.journey.server.wire.ErrorMessages;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.ReplyWriter;
import io.github.skywalker.examples.journey.server.wire.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the command SENTINEL, and announces changes of the master.
 *
 * <p>Every server executes all commands, so any live one could be named. The servers name the
 * master of group 0, because they agree on it, and because it answers soonest. A server that has
 * lost the majority names none, so that its clients ask another server. Thread: any.
 */
public final class Sentinel {

  public static final String CHANNEL = "+switch-master";

  private static final Reply UNKNOWN_NAME = Reply.error("ERR No such master with that name");

  private static final Reply NOT_KNOWN =
      Reply.error("IDONTKNOW This server knows no master at present; ask another one");

  private final Groups groups;
  private final Topology topology;
  private final SlotPlacement placement;
  private final BooleanSupplier isCutOff;
  private final Discovery options;
  private final String name;
  private final BiConsumer<String, String> publish;

  /** The last known master, with its announced host and port. Guarded by {@code this}. */
  private @Nullable Member lastMaster;

  private String lastAddress = "";

  /**
   * Creates the sentinel of a server.
   *
   * @param publish sends a message to the subscribers of this server; takes the channel first
   */
  public Sentinel(
      Groups groups,
      Topology topology,
      BooleanSupplier isCutOff,
      Discovery options,
      BiConsumer<String, String> publish) {
    this.groups = groups;
    this.topology = topology;
    this.placement = topology.placement();
    this.isCutOff = isCutOff;
    this.options = options;
    this.name = options.sentinelName();
    this.publish = publish;
  }

  /** Announces the master if it has changed. Call it periodically. */
  public synchronized void refresh() {
    Optional<Member> master = groups.wantsRedirect() ? Optional.empty() : elected();
    if (master.isPresent()) {
      String address = topology.host(master.get()) + " " + topology.port(master.get());
      if (lastMaster != null && !lastAddress.equals(address)) {
        publish.accept(CHANNEL, name + " " + lastAddress + " " + address);
      }
      lastMaster = master.get();
      lastAddress = address;
    }
  }

  /** Whether this server has not reached a majority of group 0 for a lease, or some seconds. */
  public boolean isDown() {
    return isCutOff.getAsBoolean() || placement.isDown(0);
  }

  private Optional<Member> elected() {
    return isDown()
        ? Optional.empty()
        : placement
            .master(0)
            .filter(master -> topology.isSelf(master) ? placement.leads(0) : isUp(master));
  }

  /**
   * Returns the server for clients. Some clients never ask again, so each change of this server is
   * announced. During an election it stays the former master, because a server that is just being
   * cut off could otherwise attract the clients of all others.
   */
  private synchronized Optional<Member> named() {
    refresh();
    return isDown() ? Optional.empty() : Optional.ofNullable(lastMaster);
  }

  private boolean isUp(Member server) {
    return topology.isReachable(server);
  }

  /** Returns the role of this server on its client port, or on its Sentinel port. */
  public Role role(boolean onSentinelPort) {
    if (!options.hasSentinelPort()) {
      return new Role.Master();
    }
    Optional<Member> named = named();
    Member master = named.orElse(groups.node().self());
    if (onSentinelPort) {
      return new Role.Watcher(
          name, topology.address(master), named.isPresent(), topology.servers().size());
    }
    return named.filter(topology::isSelf).isPresent()
        ? new Role.Master()
        : new Role.Replica(
            topology.host(master), topology.port(master), named.isPresent(), topology.offset());
  }

  /** Answers SENTINEL. The other sentinels are listed with the kind of port that was asked. */
  public Reply answer(Request.Call call, boolean onSentinelPort) {
    if (groups.wantsRedirect()) {
      return Reply.error("ERR this server was started with --redirect; use a cluster client");
    }
    Optional<Member> named = named();
    Member master = named.orElse(groups.node().self());
    Member self = groups.node().self();
    return switch (call.keyword(1)) {
      case "get-master-addr-by-name" -> withArguments(call, 1, () -> address(call, named));
      case "masters" -> withArguments(call, 0, () -> Reply.array(List.of(describeMaster(named))));
      case "master" -> withName(call, () -> describeMaster(named));
      case "replicas", "slaves" ->
          withName(
              call,
              () ->
                  named.isEmpty() && understandsNotKnown(call)
                      ? NOT_KNOWN
                      : allExcept(master, replica -> describeReplica(replica, master)));
      case "sentinels" ->
          withName(call, () -> allExcept(self, other -> describeSentinel(other, onSentinelPort)));
      case "ckquorum" -> withName(call, () -> quorum(named.isPresent()));
      case "myid" -> withArguments(call, 0, () -> to -> to.bulk(Topology.name(self)));
      case "help" ->
          Reply.help(
              "SENTINEL",
              "CKQUORUM <master-name>",
              "GET-MASTER-ADDR-BY-NAME <master-name>",
              "MASTER <master-name>",
              "MASTERS",
              "MYID",
              "REPLICAS <master-name>",
              "SENTINELS <master-name>");
      default -> Reply.error(ErrorMessages.unknownSubcommand("sentinel", call.text(1)));
    };
  }

  private Reply address(Request.Call call, Optional<Member> named) {
    if (!call.text(2).equals(name)) {
      return ReplyWriter::noArray;
    }
    return named
        .map(master -> Reply.lines(List.of(topology.host(master), "" + topology.port(master))))
        .orElse(understandsNotKnown(call) ? NOT_KNOWN : ReplyWriter::noArray);
  }

  /**
   * Whether a client asks the next server after {@link #NOT_KNOWN}. Redisson and Predis give up
   * after null, and redis-rb 4 gives up after any error. Only the spelling of the command tells
   * them apart. The other libraries continue after both replies.
   */
  private static boolean understandsNotKnown(Request.Call call) {
    return !call.text(0).equals("sentinel");
  }

  private static Reply withArguments(Request.Call call, int count, Supplier<Reply> reply) {
    return call.size() == 2 + count
        ? reply.get()
        : Reply.error(ErrorMessages.wrongArity("sentinel|" + call.keyword(1)));
  }

  private Reply withName(Request.Call call, Supplier<Reply> reply) {
    return withArguments(call, 1, () -> call.text(2).equals(name) ? reply.get() : UNKNOWN_NAME);
  }

  private Reply allExcept(Member omitted, Function<Member, Reply> describe) {
    return Reply.array(
        topology.servers().stream()
            .filter(server -> server.nodeId() != omitted.nodeId())
            .map(describe)
            .toList());
  }

  private Reply quorum(boolean hasMaster) {
    String usable = topology.liveServers().size() + " usable Sentinels. ";
    return hasMaster
        ? Reply.simple("OK " + usable + "Quorum and failover authorization can be reached")
        : Reply.error("NOQUORUM " + usable + "This server does not reach a majority");
  }

  private Reply describeMaster(Optional<Member> named) {
    String others = Integer.toString(Math.max(0, topology.servers().size() - 1));
    Member shown = named.orElse(groups.node().self());
    return describe(
        shown,
        topology.port(shown),
        name,
        named.map(master -> flags(master, "master")).orElse("s_down,o_down,master,disconnected"),
        List.of(
            "role-reported",
            "master",
            "config-epoch",
            Long.toString(placement.epoch()),
            "num-slaves",
            others,
            "num-other-sentinels",
            others,
            "quorum",
            Integer.toString(placement.members(0).size() / 2 + 1)));
  }

  private Reply describeReplica(Member replica, Member master) {
    return describe(
        replica,
        topology.port(replica),
        topology.address(replica),
        flags(replica, "slave"),
        List.of(
            "role-reported",
            "slave",
            "master-link-down-time",
            "0",
            "master-link-status",
            isUp(replica) ? "ok" : "err",
            "master-host",
            topology.host(master),
            "master-port",
            Integer.toString(topology.port(master)),
            "slave-priority",
            "100",
            "slave-repl-offset",
            Long.toString(topology.offset())));
  }

  private Reply describeSentinel(Member server, boolean onSentinelPort) {
    int port = onSentinelPort ? options.sentinelPort(topology.port(server)) : topology.port(server);
    return describe(server, port, Topology.name(server), flags(server, "sentinel"), List.of());
  }

  private String flags(Member server, String role) {
    return isUp(server) ? role : "s_down," + role + ",disconnected";
  }

  /** Returns a map of the fields that all kinds of instances have, and of further ones. */
  private Reply describe(
      Member server, int port, String shownName, String flags, List<String> further) {
    List<String> fields = new ArrayList<>(List.of("name", shownName));
    fields.addAll(List.of("ip", topology.host(server), "port", "" + port));
    fields.addAll(List.of("runid", Topology.name(server), "flags", flags));
    fields.addAll(further);
    return to -> {
      to.map(fields.size() / 2);
      fields.forEach(to::bulk);
    };
  }
}
