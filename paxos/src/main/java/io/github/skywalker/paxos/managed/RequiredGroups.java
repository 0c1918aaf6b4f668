package io.github.skywalker.paxos.managed;

import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.moves.Outages;
import io.github.skywalker.proto.CatalogGroup;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** See {@link io.github.skywalker.api.ManagedOptions#requiredGroups}. Thread: any. */
record RequiredGroups(Collection<String> names, ClusterView view, Outages outages) {

  /** Returns why the node is not ready; null if all groups exist and have a majority. */
  @Nullable String obstacle() {
    for (String name : names) {
      CatalogGroup row = view.catalog().group(name);
      if (row == null) {
        return "the required group \"" + name + "\" is not created yet";
      }
      if (!view.hasMajority(row)) {
        List<Integer> missing =
            row.getMembersList().stream()
                .filter(node -> !view.replica(node, row.getId()).isVoting())
                .toList();
        return "the required group \""
            + name
            + "\" has no majority, because its members "
            + view.labels().ofNodes(missing)
            + " do not vote"
            + (outages.mayAdviseRecovery(missing)
                ? ". Start them. If they are lost for good, run \"skywalker recover-group\""
                : "");
      }
    }
    return null;
  }
}
