package io.github.skywalker.examples.journey.server.managed;

import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.keyspace.SlotState;
import io.github.skywalker.examples.journey.store.SlotRepair;
import io.github.skywalker.examples.journey.store.SlotSteps;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes the steps of {@link SlotRepair} on the master of group 0. Thread: that of the plan in
 * the {@link Resharder}.
 */
final class RepairWatch {

  private static final Logger log = LoggerFactory.getLogger(RepairWatch.class);

  private final GroupDirectory cluster;
  private final SlotProposer proposer;

  /** The last map that has needed no step. Each change of a group makes a new map. */
  private @Nullable SlotMap sound;

  private String lastEffect = "";

  RepairWatch(GroupDirectory cluster, SlotProposer proposer) {
    this.cluster = cluster;
    this.proposer = proposer;
  }

  /** Takes one step if one is needed. */
  @SuppressWarnings("ReferenceEquality")
  void check(SlotMap map, SlotPlan plan)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (map == sound) {
      return;
    }
    List<Integer> ids = IntStream.range(0, map.groups()).mapToObj(map::id).toList();
    List<Long> versions = new ArrayList<>();
    Optional<SlotRepair.Step> step = nextStep(plan, ids, versions);
    if (step.isEmpty()) {
      sound = map;
      return;
    }
    // The known states may be old. If a majority of each group confirms them now, they were all
    // true at one moment.
    proposer.await(
        CompletableFuture.allOf(
            ids.stream().map(cluster::confirm).toArray(CompletableFuture<?>[]::new)));
    if (versions.equals(ids.stream().map(id -> versionOf(cluster.state(id))).toList())
        && plan.equals(cluster.map().plan())) {
      take(step.get(), map.id(step.get().group()));
    }
  }

  /** Finds a step in the known states, and adds the versions of these states to a list. */
  private Optional<SlotRepair.Step> nextStep(
      SlotPlan plan, List<Integer> ids, List<Long> versions) {
    List<SlotState> states = new ArrayList<>();
    int empty = -1;
    for (int group = 0; group < ids.size(); group++) {
      if (ids.get(group) == SlotMap.NO_GROUP && plan.isDone()) {
        throw new IllegalStateException(
            "the catalog lacks the group "
                + plan.names().get(group)
                + ". If a recovery has lost it, restore a backup.");
      }
      SlotState state = cluster.state(ids.get(group));
      versions.add(versionOf(state));
      if (state == null) {
        empty = group;
      } else {
        states.add(state);
      }
    }
    if (empty < 0) {
      return SlotRepair.next(plan, states);
    }
    return plan.isDone()
        ? Optional.of(
            new SlotRepair.Step(
                empty, SlotSteps.plan(empty, plan), "Group " + empty + " begins without keys"))
        : Optional.empty();
  }

  private static long versionOf(@Nullable SlotState state) {
    return state == null ? -1 : state.version();
  }

  private void take(SlotRepair.Step step, int id)
      throws InterruptedException, ExecutionException, TimeoutException {
    proposer.change(id, step.value());
    if (!step.effect().equals(lastEffect)) {
      lastEffect = step.effect();
      log.warn("Repair after a recovery: {}.", lastEffect);
    }
  }
}
