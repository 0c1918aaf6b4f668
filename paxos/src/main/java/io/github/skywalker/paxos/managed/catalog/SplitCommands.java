package io.github.skywalker.paxos.managed.catalog;

import static io.github.skywalker.paxos.managed.catalog.CatalogCommands.DONE;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Status;
import io.github.skywalker.proto.Ancestor;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogResult;
import io.github.skywalker.proto.CreateGroup;
import io.github.skywalker.proto.FirstState;
import io.github.skywalker.proto.Purpose;
import io.github.skywalker.proto.SplitOrder;
import io.github.skywalker.proto.SplitStage;
import java.util.List;
import java.util.Optional;

/**
 * The commands of the catalog that split shards. Each can be repeated. Rules Z2, Z5. Deterministic.
 * Thread: apply loop.
 */
record SplitCommands(CatalogState state) {

  CatalogResult order(SplitOrder order) {
    if (!ShardNames.countsOf(state, order.getName()).equals(List.of(order.getCount()))) {
      return DONE; // Another call has been faster.
    }
    int added = 2 * order.getCount();
    if (state.namedGroups() + added > Catalog.MAX_GROUPS
        || state.nextGroup() > Integer.MAX_VALUE - added) {
      return CatalogCommands.refusal(
          Status.UNAVAILABLE,
          "the cluster has " + state.namedGroups() + " groups, and cannot have " + added + " more");
    }
    orderAll(order.getName(), order.getCount());
    return DONE;
  }

  private void orderAll(String name, int count) {
    for (CatalogGroup row : state.servingShardsOf(name).toList()) {
      if (ShardNames.shardOf(row).orElseThrow().count() == count) {
        state.put(row.toBuilder().setSplit(SplitStage.ORDERED).build());
      }
    }
  }

  /** Creates the children of a sealed shard, on its members. */
  CatalogResult sealed(Ancestor sealed) {
    CatalogGroup parent = state.group(sealed.getId());
    if (parent == null || parent.getSplit() == SplitStage.REPLACED) {
      return DONE;
    }
    Shard shard = ShardNames.shardOf(parent).orElseThrow();
    if (parent.getSplit() == SplitStage.WHOLE) { // A restored catalog can be older than the order.
      orderAll(shard.name(), shard.count());
    }
    for (Shard child : shard.children()) { // First, so that no node sees only the replacement.
      CatalogGroup.Builder row =
          CatalogGroup.newBuilder()
              .setId(state.nextGroup())
              .setName(child.group())
              .setType(parent.getType())
              .setPurpose(Purpose.SHARD)
              .setReplicas(parent.getReplicas())
              .setPreferredZone(parent.getPreferredZone())
              .addAllFounders(parent.getMembersList())
              .addAllMembers(parent.getMembersList())
              .addAllConsumers(state.consumers().of(parent.getType()))
              .addAllAncestors(parent.getAncestorsList())
              .addAncestors(sealed.toBuilder().setName(parent.getName()))
              .setFirstState(FirstState.getDefaultInstance());
      state.add(row.build());
    }
    state.put(parent.toBuilder().setSplit(SplitStage.REPLACED).clearConsumers().build());
    return DONE;
  }

  CatalogResult retire(int id) {
    CatalogGroup parent = state.group(id);
    if (parent != null && parent.getSplit() == SplitStage.REPLACED) {
      for (CatalogGroup row :
          state.shardsOf(ShardNames.shardOf(parent).orElseThrow().name()).toList()) {
        CatalogGroup.Builder next = row.toBuilder();
        for (Ancestor.Builder ancestor : next.getAncestorsBuilderList()) {
          if (ancestor.getId() == id) {
            ancestor.setIsSettled(true);
            state.put(next.build());
          }
        }
      }
      state.remove(parent);
    }
    return DONE;
  }

  /**
   * Returns a shard that stands for those of a creation, if these are being split or were split.
   * Programs repeat the creation at each start, and it must not add the former shards again.
   */
  Optional<CatalogGroup> successorOf(CreateGroup asked) {
    Shard shard = Shard.ofGroup(asked.getName()).orElse(null);
    if (shard == null || asked.getImportedCount() > 0) {
      return Optional.empty();
    }
    List<CatalogGroup> rows = state.servingShardsOf(shard.name()).toList();
    boolean isSplitting = rows.stream().anyMatch(row -> row.getSplit() == SplitStage.ORDERED);
    return rows.stream()
        .filter(row -> row.getType().equals(asked.getType()))
        .filter(row ->
            (isSplitting && hasCount(row.getName(), shard.count()))
                || row.getAncestorsList().stream()
                    .anyMatch(each -> hasCount(each.getName(), shard.count())))
        .findFirst();
  }

  private static boolean hasCount(String shard, int count) {
    return Shard.ofGroup(shard).orElseThrow().count() == count;
  }
}
