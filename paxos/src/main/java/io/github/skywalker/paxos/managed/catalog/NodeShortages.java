package io.github.skywalker.paxos.managed.catalog;

import java.util.List;
import java.util.stream.Stream;

/** Describes the nodes that get no further replicas. Rule G14. */
final class NodeShortages {

  private NodeShortages() {}

  /** Returns one sentence for each cause. */
  static List<String> describe(CatalogState state) {
    return Stream.concat(
            describe(state, false, "their disks are full"),
            describe(state, true, "they are near their limit of open files"))
        .toList();
  }

  private static Stream<String> describe(CatalogState state, boolean lacksFiles, String cause) {
    List<Integer> nodes =
        state
            .nodes()
            .filter(node -> node.getLacksSpace() && node.getLacksFiles() == lacksFiles)
            .map(node -> node.getMember().getNode())
            .toList();
    return nodes.isEmpty()
        ? Stream.empty()
        : Stream.of(
            String.format(
                "the nodes %s get no further replicas, because %s",
                state.labels().ofNodes(nodes), cause));
  }
}
