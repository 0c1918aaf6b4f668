package io.github.skywalker.examples.journey.server.managed;

import io.github.skywalker.api.Layout;
import io.github.skywalker.examples.journey.keyspace.Distribution;
import io.github.skywalker.examples.journey.keyspace.Migration;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.store.ManagedReplica;
import io.github.skywalker.examples.journey.store.SlotSteps;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/**
 * Converts the groups that were restored from the backup of a static cluster. If that cluster did
 * not use hash slots, each master first sends its keys to the groups of their slots. No server
 * serves a group before its conversion. Every step can be repeated. Thread: that of the plan.
 */
final class RestoredGroups {

  private final GroupDirectory cluster;
  private final SlotProposer proposer;
  private final int groups;

  RestoredGroups(GroupDirectory cluster, SlotProposer proposer, int groups) {
    this.cluster = cluster;
    this.proposer = proposer;
    this.groups = groups;
  }

  /** Whether this server knows that all groups have recorded their slots. */
  boolean areConverted() {
    SlotMap map = cluster.map();
    SlotPlan plan = map.plan();
    return plan != null
        && (plan.number() > 0
            || IntStream.range(0, groups).allMatch(group -> cluster.state(map.id(group)) != null));
  }

  void proceed() throws IOException, InterruptedException, ExecutionException, TimeoutException {
    List<Layout.Group> placed = new ArrayList<>();
    for (int group = 0; group < groups; group++) {
      String name = SlotPlan.firstName(group);
      cluster.placements().stream().filter(each -> each.name().equals(name)).forEach(placed::add);
    }
    if (placed.size() != groups) {
      return;
    }
    if (cluster.leads(placed.get(0).id()) && prepare(placed)) {
      for (Layout.Group group : placed) {
        proposer.change(group.id(), SlotSteps.convert(placed.get(0).wantedReplicas()));
      }
    }
    for (ManagedReplica replica : cluster.replicas().all()) {
      while (replica.database().distribution() == Distribution.MOVING
          && cluster.leads(replica.id())
          && !proposer.isClosed()) {
        Optional<Migration.Export> next = replica.database().export();
        if (next.isEmpty()) {
          break;
        }
        send(next.get(), placed);
        execute(List.of(proposer.propose(replica.id(), SlotSteps.releaseRows(next.get().end()))));
      }
    }
  }

  /** Returns whether all keys are in the groups of their slots. */
  private boolean prepare(List<Layout.Group> placed)
      throws InterruptedException, ExecutionException, TimeoutException {
    return execute(
        placed.stream().map(group -> proposer.propose(group.id(), SlotSteps.prepare())).toList());
  }

  private void send(Migration.Export export, List<Layout.Group> placed)
      throws InterruptedException, ExecutionException, TimeoutException {
    List<CompletableFuture<SlotSteps.Result>> results = new ArrayList<>();
    export
        .byGroup()
        .forEach((group, rows) ->
            results.add(proposer.propose(placed.get(group).id(), SlotSteps.receiveRows(rows))));
    if (!execute(results)) {
      throw new IllegalStateException("a restored group is still indexing its keys");
    }
  }

  /** Waits for some steps. Returns false if a group has refused one. */
  private boolean execute(List<CompletableFuture<SlotSteps.Result>> results)
      throws InterruptedException, ExecutionException, TimeoutException {
    boolean isAccepted = true;
    for (CompletableFuture<SlotSteps.Result> result : results) {
      isAccepted &= proposer.await(result).refusal().isEmpty();
    }
    return isAccepted;
  }
}
