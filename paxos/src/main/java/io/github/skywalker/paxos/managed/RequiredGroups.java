package io.github.skywalker.paxos.managed;

import io.github.skywalker.api.Shard;
import io.github.skywalker.paxos.managed.catalog.CatalogState;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.moves.Outages;
import io.github.skywalker.proto.CatalogGroup;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** See {@link io.github.skywalker.api.ManagedOptions#requiredGroups}. Thread: any. */
record RequiredGroups(ClusterView view, Outages outages) {

  /** Returns why the node is not ready; null if all groups exist and have a majority. */
  @Nullable String obstacle() {
    return view.options().requiredGroups().stream()
        .map(this::obstacleOf)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  private @Nullable String obstacleOf(String name) {
    CatalogState state = view.catalog();
    List<String> groups =
        state.group(name) != null
            ? List.of(name)
            : state
                .shardsOf(name)
                .findAny()
                .flatMap(any -> Shard.ofGroup(any.getName()))
                .map(Shard::allGroups)
                .orElse(List.of(name));
    for (String group : groups) {
      CatalogGroup row = state.group(group);
      if (row == null) {
        return "the required group \"" + group + "\" is not created yet";
      }
      if (!view.facts(row).hasMajority()) {
        return lackOfMajority(row);
      }
    }
    return null;
  }

  private String lackOfMajority(CatalogGroup row) {
    List<Integer> missing =
        row.getMembersList().stream()
            .filter(node -> !view.replica(node, row.getId()).votes())
            .toList();
    return "the required group \""
        + row.getName()
        + "\" has no majority, because its members "
        + view.labels().ofNodes(missing)
        + " do not vote"
        + (outages.mayAdviseRecovery(missing)
            ? ". Start them. If they are lost for good, run \"skywalker recover-group\""
            : "");
  }
}
