package io.github.skywalker.examples.benchmark.system;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** The groups of a load in a managed cluster. Each group has a replica on each node. */
final class ManagedGroups {
  private static final String TYPE = "counter";

  /** More creations at once can miss their deadline on a slow machine. */
  private static final int CREATIONS_AT_ONCE = 100;

  private ManagedGroups() {}

  /** Returns the options of a node. Its zone tells its number among the members. */
  static ManagedOptions options(Member self, List<Member> members, GroupType type) {
    return ManagedOptions.builder()
        .address(addressOf(self))
        .zone(zoneOf(self.nodeId()))
        .join(members.stream().map(ManagedGroups::addressOf).toArray(String[]::new))
        .maxClients(1)
        .groupType(TYPE, type)
        .build();
  }

  static String addressOf(Member member) {
    return member.host() + ":" + member.port();
  }

  private static String zoneOf(int number) {
    return "zone-" + number;
  }

  /** Returns the id that the cluster has given to the node with a number; 0 if there is none. */
  static int nodeId(Node node, int number) {
    return node.control().catalog().layout().nodes().stream()
        .filter(host -> host.zone().equals(zoneOf(number)))
        .mapToInt(host -> host.member().nodeId())
        .findFirst()
        .orElse(0);
  }

  /** Waits for all nodes, and creates the groups. */
  static void create(Node node, int nodes, int groups) throws IOException {
    Catalog catalog = node.control().catalog();
    ManagedNodes.await(
        "the nodes have not joined",
        () -> catalog.layout().nodes().stream().filter(Layout.Host::isUp).count() == nodes);
    for (int first = 0; first < groups; first += CREATIONS_AT_ONCE) {
      IntStream.range(first, Math.min(groups, first + CREATIONS_AT_ONCE))
          .mapToObj(group -> catalog.createGroup(ManagedNodes.nameOf(group), TYPE, nodes))
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  /** Waits until a node has opened all groups, and returns their ids. */
  static int[] awaitIds(Node node, int groups) throws IOException {
    int[] ids = new int[groups];
    ManagedNodes.await(
        "a node has not opened its groups",
        () -> {
          Map<String, Integer> found = new HashMap<>();
          for (var group : node.control().catalog().layout().groups()) {
            found.put(group.name(), group.id());
          }
          Arrays.setAll(ids, group -> found.getOrDefault(ManagedNodes.nameOf(group), 0));
          return node.groups().containsAll(Arrays.stream(ids).boxed().toList());
        });
    return ids;
  }
}
