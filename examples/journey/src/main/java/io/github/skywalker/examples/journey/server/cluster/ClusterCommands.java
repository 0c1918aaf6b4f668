package io.github.skywalker.examples.journey.server.cluster;

import com.google.common.primitives.Ints;
import io.github.skywalker.api.Member;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.keyspace.Slots;
import io.github.skywalker.examples.journey.server.groups.GroupAccess;
import io.github.skywalker.examples.journey.server.groups.Groups;
import io.github.skywalker.examples.journey.server.groups.SlotPlacement;
import io.github.skywalker.examples.journey.server.wire.ErrorMessages;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.ReplyWriter;
import io.github.skywalker.examples.journey.server.wire.Request;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;

/**
 * Answers the command CLUSTER. A server can be master of some groups and a replica of the others.
 * SLOTS can express that. NODES and SHARDS have one role for each server, so they show all servers
 * as masters, with the slots of the groups that they lead.
 */
public final class ClusterCommands {

  /** The error for all cluster commands while keys are not assigned by their slots. */
  public static final Reply DISABLED =
      Reply.error("ERR This instance has cluster support disabled");

  private final Groups groups;
  private final Topology topology;
  private final Discovery options;
  private final SlotPlacement placement;

  public ClusterCommands(Groups groups, Topology topology, Discovery options) {
    this.options = options;
    this.groups = groups;
    this.topology = topology;
    this.placement = topology.placement();
  }

  /** Answers a command. Thread: the event loop of {@code access}. */
  public CompletableFuture<Reply> answer(Request.Call call, GroupAccess access) {
    String subcommand = call.keyword(1);
    // StackExchange.Redis takes a server that answers NODES for a cluster, also in Sentinel mode.
    boolean hidesNodes = options.hasSentinelPort() && !groups.reportsCluster();
    if (!groups.hasSlots() || (hidesNodes && subcommand.equals("nodes"))) {
      return CompletableFuture.completedFuture(DISABLED);
    }
    int words =
        switch (subcommand) {
          case "info", "myid", "nodes", "slots", "shards", "help" -> 2;
          case "keyslot", "countkeysinslot", "replicas", "slaves" -> 3;
          case "getkeysinslot" -> 4;
          default -> call.size();
        };
    if (call.size() != words) {
      return error(ErrorMessages.wrongArity("cluster|" + subcommand));
    }
    return switch (subcommand) {
      case "countkeysinslot", "getkeysinslot" -> keysInSlot(call, access);
      default -> CompletableFuture.completedFuture(describe(subcommand, call));
    };
  }

  private static CompletableFuture<Reply> error(String text) {
    return CompletableFuture.completedFuture(Reply.error(text));
  }

  private Reply describe(String subcommand, Request.Call call) {
    return switch (subcommand) {
      case "info" -> to -> to.text(info());
      case "myid" -> to -> to.bulk(Topology.name(groups.node().self()));
      case "nodes" -> to -> to.text(nodes());
      case "slots" -> this::writeSlots;
      case "shards" -> this::writeShards;
      case "keyslot" -> Reply.number(Slots.of(call.words()[2]));
      case "replicas", "slaves" ->
          topology.servers().stream().map(Topology::name).anyMatch(call.text(2)::equals)
              ? Reply.lines(List.of())
              : Reply.error("ERR Unknown node " + call.text(2));
      case "help" ->
          Reply.help(
              "CLUSTER",
              "COUNTKEYSINSLOT <slot>",
              "GETKEYSINSLOT <slot> <count>",
              "INFO",
              "KEYSLOT <key>",
              "MYID",
              "NODES",
              "REPLICAS <node-id>",
              "SHARDS",
              "SLOTS");
      default -> Reply.error(ErrorMessages.unknownSubcommand("cluster", call.text(1)));
    };
  }

  private CompletableFuture<Reply> keysInSlot(Request.Call call, GroupAccess access) {
    boolean isCount = call.size() == 3;
    if (call.integer(2).isEmpty() || (!isCount && call.integer(3).isEmpty())) {
      return error(ErrorMessages.NO_INTEGER);
    }
    long slot = call.integer(2).getAsLong();
    long most = isCount ? 0 : call.integer(3).getAsLong();
    if (slot < 0 || slot >= Slots.COUNT || most < 0) {
      return error(isCount ? "ERR Invalid slot" : "ERR Invalid slot or number of keys");
    }
    return access.keysInSlot(
        (int) slot, isCount ? OptionalInt.empty() : OptionalInt.of(Ints.saturatedCast(most)));
  }

  private String info() {
    int failed = 0;
    int suspected = 0;
    for (SlotPlan.Range range : placement.ranges()) {
      int slots = range.last() - range.first() + 1;
      if (placement.isDown(range.group())) {
        failed += slots;
      } else if (!placement.isHealthy(range.group())) {
        suspected += slots;
      }
    }
    return String.join(
        "\r\n",
        "cluster_state:" + (failed == 0 ? "ok" : "fail"),
        "cluster_slots_assigned:" + Slots.COUNT,
        "cluster_slots_ok:" + (Slots.COUNT - failed - suspected),
        "cluster_slots_pfail:" + suspected,
        "cluster_slots_fail:" + failed,
        "cluster_known_nodes:" + topology.servers().size(),
        "cluster_size:" + topology.rangesByOwner().size(),
        "cluster_current_epoch:" + placement.epoch(),
        "cluster_my_epoch:" + placement.epoch(),
        "");
  }

  private String nodes() {
    SortedMap<Member, List<SlotPlan.Range>> owned = topology.rangesByOwner();
    StringBuilder text = new StringBuilder();
    for (Member server : topology.servers()) {
      boolean answers = placement.answers(server);
      text.append(
          String.join(
              " ",
              Topology.name(server),
              topology.address(server) + "@" + server.port(),
              (topology.isSelf(server) ? "myself," : "") + (answers ? "master" : "master,fail"),
              "- 0 0", // The id of its master, and the last ping and pong times.
              Long.toString(placement.epoch()),
              answers ? "connected" : "disconnected"));
      for (SlotPlan.Range range : owned.getOrDefault(server, List.of())) {
        text.append(' ').append(range.first()).append('-').append(range.last());
      }
      text.append('\n');
    }
    return text.toString();
  }

  private void writeSlots(ReplyWriter to) {
    List<SlotPlan.Range> ranges = placement.ranges();
    to.array(ranges.size());
    for (SlotPlan.Range range : ranges) {
      List<Member> replicas = topology.replicas(range.group());
      to.array(2 + replicas.size());
      to.number(range.first());
      to.number(range.last());
      for (Member server : replicas) {
        to.array(4);
        to.bulk(topology.host(server));
        to.number(topology.port(server));
        to.bulk(Topology.name(server));
        to.map(0);
      }
    }
  }

  private void writeShards(ReplyWriter to) {
    SortedMap<Member, List<SlotPlan.Range>> owned = topology.rangesByOwner();
    SortedSet<Member> servers = topology.servers();
    to.array(servers.size());
    for (Member server : servers) {
      List<SlotPlan.Range> own = owned.getOrDefault(server, List.of());
      to.map(2);
      to.bulk("slots");
      to.array(2 * own.size());
      for (SlotPlan.Range range : own) {
        to.number(range.first());
        to.number(range.last());
      }
      to.bulk("nodes");
      to.array(1);
      to.map(7);
      List.of("id", Topology.name(server), "port").forEach(to::bulk);
      to.number(topology.port(server));
      List.of("ip", topology.host(server), "endpoint", topology.host(server), "role", "master")
          .forEach(to::bulk);
      to.bulk("replication-offset");
      to.number(0);
      to.bulk("health");
      to.bulk(placement.answers(server) ? "online" : "fail");
    }
  }
}
