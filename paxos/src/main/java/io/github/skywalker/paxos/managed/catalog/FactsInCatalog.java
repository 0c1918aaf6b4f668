package io.github.skywalker.paxos.managed.catalog;

import io.github.skywalker.machine.MachineVersions;
import io.github.skywalker.paxos.group.services.CatalogFacts;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.TypeMachines;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Answers the questions of groups from this node's copy of the catalog. Thread: any. */
public record FactsInCatalog(ClusterView view, IntConsumer sealed) implements CatalogFacts {

  @Override
  public void onSealed(int group) {
    sealed.accept(group);
  }

  @Override
  public List<String> consumersOf(int group) {
    CatalogGroup row = view.catalog().group(group);
    return row == null ? List.of() : row.getConsumersList();
  }

  @Override
  public boolean hasLostState(int node, boolean isMember) {
    CatalogNode row = view.catalog().node(node);
    return row != null
        && (row.getState() == CatalogNode.State.LOST || (row.getEphemeral() && !view.isUp(node)));
  }

  @Override
  public boolean isRemoved(int node) {
    CatalogNode row = view.catalog().node(node);
    return row != null && row.getState() == CatalogNode.State.REMOVED;
  }

  @Override
  public int predecessorOf(int node, int group) {
    CatalogGroup row = view.catalog().group(group);
    int from = row != null && row.getMove().getTo() == node ? row.getMove().getFrom() : 0;
    return from != 0 && view.drainsItself(from) ? from : 0;
  }

  @Override
  public boolean knowsVersions(int group) {
    return view.catalog().group(group) != null;
  }

  @Override
  public @Nullable MachineVersions lastVersions(int node, int group) {
    TypeMachines last = find(view.catalog().node(node), group);
    return last == null ? null : NodeMachines.supported(last);
  }

  @Override
  public MachineVersions reachedInType(int group) {
    MachineVersions highest = MachineVersions.NONE;
    for (CatalogNode node : view.catalog().allNodes()) {
      TypeMachines last = find(node, group);
      highest = last == null ? highest : highest.max(NodeMachines.reached(last));
    }
    return highest;
  }

  private @Nullable TypeMachines find(@Nullable CatalogNode node, int group) {
    CatalogGroup row = view.catalog().group(group);
    return node == null || row == null ? null : NodeMachines.find(node, row.getType());
  }
}
