package io.github.skywalker.examples.journey.server.managed;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.keyspace.SlotState;
import io.github.skywalker.examples.journey.keyspace.Slots;
import io.github.skywalker.examples.journey.store.ManagedReplica;
import io.github.skywalker.examples.journey.store.SlotRepair;
import io.github.skywalker.examples.journey.store.SlotSteps;
import io.github.skywalker.examples.journey.store.Store;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Founds the cluster, and carries out the plan of group 0: creates the new groups, gives each group
 * the plan, and deletes the groups that have ended. It also starts a {@link SlotMover} for each
 * group that this server leads. Every step can be repeated, on any server. Thread: any.
 */
public final class Resharder {

  /** The beginning of the progress once all slots have moved. */
  public static final String DONE = "The cluster has";

  /** The reason for which a resharding or a backup cannot begin. */
  static final String CONVERTING =
      "the cluster is being converted. That ends some seconds after all its servers run with"
          + " --join.";

  private static final Logger log = LoggerFactory.getLogger(Resharder.class);

  private static final long PAUSE_MILLIS = 50;
  private static final long WARNING_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** A group is deleted this long after its end, when no server sends commands to it any more. */
  private static final long DELETION_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final GroupDirectory cluster;
  private final HostedReplicas replicas;
  private final int foundingGroups;
  private final int foundingReplicas;
  private final SlotProposer proposer;
  private final boolean wasStatic;
  private final Adoption adoption;
  private final RestoredGroups restored;
  private final RepairWatch repair;
  private final ExecutorService threads =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          0,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          new DefaultThreadFactory("journey-reshard", true));

  /** The groups for which a mover runs. */
  private final Set<Integer> moving = ConcurrentHashMap.newKeySet();

  /** The time at which this server has first seen each ended group. Thread: that of the plan. */
  private final Map<String, Long> ended = new HashMap<>();

  /** A round of background work. */
  private interface Work {
    void run() throws IOException, InterruptedException, ExecutionException, TimeoutException;
  }

  Resharder(
      GroupDirectory cluster,
      HostedReplicas replicas,
      int groups,
      int foundingReplicas,
      StaticOrigin origin) {
    this.cluster = cluster;
    this.replicas = replicas;
    this.foundingGroups = groups;
    this.foundingReplicas = foundingReplicas;
    this.proposer = new SlotProposer(cluster);
    this.wasStatic = origin.wasStatic();
    this.adoption = new Adoption(cluster.node(), proposer, origin);
    this.restored = new RestoredGroups(cluster, proposer, origin.groups());
    this.repair = new RepairWatch(cluster, proposer);
  }

  void start() {
    threads.execute(() -> repeat("The work on the groups", this::followPlan, () -> true));
    threads.execute(() -> repeat("The work on the replicas", this::serveReplicas, () -> true));
  }

  private void repeat(String what, Work work, BooleanSupplier isNeeded) {
    long quietSince = System.nanoTime();
    try {
      while (!proposer.isClosed() && isNeeded.getAsBoolean()) {
        try {
          work.run();
          quietSince = System.nanoTime();
        } catch (IOException | ExecutionException | TimeoutException | RuntimeException failure) {
          // A single failure is normal while a master changes.
          log.debug("{} has failed", what, failure);
          if (System.nanoTime() - quietSince > WARNING_NANOS && !proposer.isClosed()) {
            quietSince = System.nanoTime();
            log.warn(
                "{} fails, and is repeated: {}", what, Throwables.getRootCause(failure).toString());
          }
        }
        proposer.pause(PAUSE_MILLIS);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void serveReplicas() throws IOException {
    for (ManagedReplica replica : replicas.all()) {
      if (SlotMover.isNeeded(cluster, replica) && moving.add(replica.id())) {
        SlotMover mover = new SlotMover(cluster, proposer, replica);
        threads.execute(() -> {
          try {
            repeat(
                "Moving the slots of " + cluster.describe(replica.id()),
                mover::moveAll,
                () -> SlotMover.isNeeded(cluster, replica));
          } finally {
            moving.remove(replica.id());
          }
        });
      }
    }
    replicas.tidy();
  }

  /** Whether the cluster was static, and a group lacks its slots or its place in the catalog. */
  boolean isConverting() {
    return wasStatic
        && !(restored.areConverted()
            && Adoption.hasEnded(cluster.node().control().catalog().layout()));
  }

  private void followPlan()
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    adoption.proceed();
    if (wasStatic && !restored.areConverted()) {
      restored.proceed();
      return;
    }
    SlotMap map = cluster.map();
    SlotPlan plan = map.plan();
    Catalog catalog = cluster.node().control().catalog();
    if (plan == null) {
      if (!cluster.hosts().isEmpty()) {
        int id =
            proposer.await(
                catalog.createGroup(SlotPlan.FIRST_NAME, HostedReplicas.TYPE, foundingReplicas));
        proposer.change(id, foundingStep());
      }
    } else if (cluster.leads(map.id(0))) {
      if (plan.isDone()) {
        deleteEnded(plan, catalog);
      } else if (announce(plan, map, catalog)) {
        proposer.change(map.id(0), SlotSteps.plan(0, plan.done()));
        log.info("{}", progress());
      }
      repair.check(map, plan);
    }
  }

  private byte[] foundingStep() {
    return foundingGroups > 1
        ? SlotSteps.plan(0, SlotPlan.first(foundingGroups, foundingReplicas))
        : SlotSteps.found(foundingGroups, foundingReplicas);
  }

  /** Gives the plan to the groups that lack it. Returns whether all groups have fulfilled it. */
  private boolean announce(SlotPlan plan, SlotMap map, Catalog catalog)
      throws InterruptedException, ExecutionException, TimeoutException {
    boolean isDone = true;
    List<CompletableFuture<?>> results = new ArrayList<>();
    for (int group = 0; group < map.groups(); group++) {
      SlotState state = cluster.state(map.id(group));
      if (state == null || SlotRepair.isReadyFor(state, plan)) {
        byte[] value = SlotSteps.plan(group, plan);
        CompletableFuture<Integer> created =
            map.id(group) == SlotMap.NO_GROUP
                ? catalog.createGroup(plan.names().get(group), HostedReplicas.TYPE, plan.replicas())
                : CompletableFuture.completedFuture(map.id(group));
        results.add(created.thenCompose(id -> proposer.propose(id, value)));
        isDone = false;
      } else {
        isDone &= state.plan().number() == plan.number() && state.hasFulfilledPlan();
      }
    }
    proposer.await(CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new)));
    return isDone;
  }

  private void deleteEnded(SlotPlan plan, Catalog catalog)
      throws InterruptedException, ExecutionException, TimeoutException {
    long now = System.nanoTime();
    List<String> names =
        cluster.placements().stream().map(Layout.Group::name).filter(plan::hasEnded).toList();
    ended.keySet().retainAll(names);
    for (String name : names) {
      if (now - ended.computeIfAbsent(name, first -> now) > DELETION_NANOS) {
        proposer.await(catalog.deleteGroup(name));
      }
    }
  }

  /**
   * Begins to change the number of groups, unless that has begun or is done.
   *
   * @return the progress. The future fails with {@link IllegalArgumentException} if the cluster
   *     refuses, and with another exception if the call can be repeated.
   */
  public CompletableFuture<String> reshard(int groups) {
    SlotPlan.checkGroups(groups);
    SlotMap map = cluster.map();
    if (map.plan() == null) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("group 0 " + Store.UNAVAILABLE + " yet"));
    } else if (isConverting()) {
      return CompletableFuture.completedFuture("Waiting, because " + CONVERTING);
    }
    // A recovered group 0 may have forgotten a plan that only the unavailable group knows.
    if (map.plan().isDone() && map.plan().groups() != groups) {
      for (Layout.Group group : cluster.placements()) {
        if (cluster.refusal(group.id()) != null) {
          return CompletableFuture.failedFuture(
              new IllegalStateException(cluster.describe(group.id()) + " " + Store.UNAVAILABLE));
        }
      }
    }
    return proposer
        .propose(map.id(0), SlotSteps.request(groups))
        .thenApply(result -> {
          if (!result.refusal().isEmpty()) {
            throw new IllegalArgumentException(result.refusal());
          }
          return progress();
        });
  }

  private String progress() {
    SlotMap map = cluster.map();
    SlotPlan plan = requireNonNull(map.plan());
    if (plan.isDone()) {
      return DONE + " " + plan.groups() + (plan.groups() == 1 ? " group" : " groups");
    }
    int arrived = 0;
    for (int group = 0; group < map.groups(); group++) {
      SlotState state = cluster.state(map.id(group));
      BitSet slots = plan.slotsOf(group);
      slots.and(state == null ? new BitSet() : state.owned());
      arrived += slots.cardinality();
    }
    return String.format(Locale.ROOT, "Moving the slots: %,d are left", Slots.COUNT - arrived);
  }

  void close() {
    proposer.close();
    threads.shutdown();
    Uninterruptibles.awaitTerminationUninterruptibly(threads);
  }
}
