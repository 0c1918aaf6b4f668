package io.github.skywalker.examples.journey.server.managed;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Sets;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.examples.journey.keyspace.GroupFacts;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.keyspace.SlotState;
import io.github.skywalker.examples.journey.keyspace.Usage;
import io.github.skywalker.examples.journey.store.EventTopic;
import io.github.skywalker.examples.journey.store.ManagedReplica;
import io.github.skywalker.examples.journey.store.ReplicaStatus;
import io.github.skywalker.examples.journey.store.Store;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The slots, groups and servers of a cluster, as one server knows them. Thread: any. */
public final class GroupDirectory implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(GroupDirectory.class);

  private static final long TICK_MILLIS = 10;

  /** The pause while the replicas on this server supply the events and states of all groups. */
  private static final long QUIET_TICK_MILLIS = 100;

  private static final long START_SECONDS = 15;
  private static final long LAYOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The least time between two questions for the status of a group that executes commands. */
  private static final long STATUS_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** That time grows by one step for each multiple of this many groups, except for group 0. */
  private static final int FEW_GROUPS = 16;

  /** How long a group can be without a majority before tracking clients empty their caches. */
  private static final long TRACKING_PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** How long a group can be without a majority before its commands are refused. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final Node node;
  private final HostedReplicas replicas;
  private final Resharder resharder;
  private final StaticLayout staticLayout;
  private final Map<Integer, GroupWatch> watches = new ConcurrentHashMap<>();

  /** For each group without a majority, the time at which it has lost that. */
  private final Map<Integer, Long> outages = new ConcurrentHashMap<>();

  private final ScheduledExecutorService monitor =
      new ScheduledThreadPoolExecutor(
          1,
          new DefaultThreadFactory("group-monitor", true),
          new ThreadPoolExecutor.DiscardPolicy());
  private final CompletableFuture<Void> started =
      new CompletableFuture<Void>().completeOnTimeout(null, START_SECONDS, TimeUnit.SECONDS);
  private volatile @Nullable Audience audience;
  private volatile @Nullable MessageOrder order;
  private volatile List<Layout.Host> hosts = List.of();
  private volatile Map<Integer, Layout.Group> placed = Map.of();
  private volatile boolean hasStaticGroups;
  private volatile SlotMap map = SlotMap.EMPTY;
  private long layoutNanos = System.nanoTime() - LAYOUT_NANOS;

  /**
   * Creates the view of a server.
   *
   * @param groups the number of groups, if this server founds the cluster
   */
  public GroupDirectory(
      Node node, HostedReplicas replicas, JoinOptions options, int groups, StaticOrigin origin) {
    this.node = node;
    this.replicas = replicas;
    this.resharder = new Resharder(this, replicas, groups, options.replicas(), origin);
    this.staticLayout =
        new StaticLayout(node, replicas, origin.opensStaticGroups() ? origin.groups() : 0);
  }

  /** Begins to follow the groups, and to move slots. */
  public void start(Audience clients) {
    audience = clients;
    order = new MessageOrder(new Followed(), clients, monitor);
    replicas.listen(new OwnReplicas(watches, clients));
    monitor.execute(this::tickAndRepeat);
    resharder.start();
  }

  private void tickAndRepeat() {
    tick();
    SlotPlan plan = map.plan();
    boolean isQuiet =
        plan != null
            && plan.isDone()
            && watches.entrySet().stream()
                .allMatch(
                    each -> each.getValue().hasFeed() && memberReplica(each.getKey()) != null);
    var _ =
        monitor.schedule(
            this::tickAndRepeat, isQuiet ? QUIET_TICK_MILLIS : TICK_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void tick() {
    try {
      long now = System.nanoTime();
      if (now - layoutNanos >= LAYOUT_NANOS) {
        layoutNanos = now;
        readLayout(now);
      }
      watches.forEach((id, watch) -> {
        Layout.Group group = requireNonNull(placed.get(id));
        long chosenUpTo =
            group.replicas().stream().mapToLong(Layout.Replica::chosenUpTo).max().orElse(0);
        watch.tick(now, chosenUpTo, statusPause(group));
      });
      order().tick(now);
    } catch (RuntimeException | Error failure) {
      if (!monitor.isShutdown()) {
        log.warn("Cannot determine the state of the groups", failure);
      }
    }
  }

  private long statusPause(Layout.Group group) {
    int steps = group.name().equals(SlotPlan.FIRST_NAME) ? 1 : 1 + watches.size() / FEW_GROUPS;
    // The status confirms the changed keys, so tracking needs it well within the patience.
    return STATUS_NANOS * (audience().wants(EventTopic.CHANGED_KEYS) ? Math.min(steps, 2) : steps);
  }

  private void readLayout(long now) {
    Layout ofCatalog = node.control().catalog().layout();
    Layout layout = staticLayout.addTo(ofCatalog, now);
    hasStaticGroups = layout.groups().size() > ofCatalog.groups().size();
    hosts = layout.nodes();
    Map<Integer, Layout.Group> found = new HashMap<>();
    for (Layout.Group group : layout.groups()) {
      if (group.type().equals(HostedReplicas.TYPE)) {
        found.put(group.id(), group);
        if (group.hasMajority()) {
          outages.remove(group.id());
        } else {
          outages.putIfAbsent(group.id(), now);
        }
      }
    }
    if (hasRecoveredGroup(found.values())) {
      audience().rolledBack();
    }
    placed = found;
    if (!watches.keySet().equals(found.keySet())) {
      for (int id : List.copyOf(Sets.difference(watches.keySet(), found.keySet()))) {
        GroupWatch deleted = requireNonNull(watches.remove(id));
        deleted.end();
        order().ended(deleted.state());
      }
      outages.keySet().retainAll(found.keySet());
      for (int id : found.keySet()) {
        watches.computeIfAbsent(
            id,
            added ->
                new GroupWatch(
                    node,
                    id,
                    audience(),
                    message -> order().publish(id, message),
                    this::rebuildMap));
      }
      rebuildMap();
    }
  }

  /** Whether a group has another id than in the last layout. */
  private boolean hasRecoveredGroup(Collection<Layout.Group> present) {
    return present.stream()
        .filter(group -> !placed.containsKey(group.id()))
        .anyMatch(
            added -> placed.values().stream().anyMatch(known -> known.name().equals(added.name())));
  }

  private synchronized void rebuildMap() {
    Map<Integer, SlotState> states = new HashMap<>();
    watches.forEach((id, watch) -> states.compute(id, (same, none) -> watch.state()));
    SlotPlan plan =
        states.values().stream()
            .map(SlotState::plan)
            .max(Comparator.comparingInt(SlotPlan::number).thenComparing(SlotPlan::isDone))
            .orElse(null);
    Map<String, Integer> ids = new HashMap<>();
    placed.forEach((id, group) -> ids.put(group.name(), id));
    List<String> names = plan == null ? List.of() : plan.names();
    map =
        new SlotMap(
            plan,
            names.stream().map(name -> ids.getOrDefault(name, SlotMap.NO_GROUP)).toList(),
            states);
    if (plan != null) {
      started.complete(null);
    }
  }

  public Node node() {
    return node;
  }

  public Audience audience() {
    return requireNonNull(audience);
  }

  private MessageOrder order() {
    return requireNonNull(order);
  }

  public HostedReplicas replicas() {
    return replicas;
  }

  public Resharder resharder() {
    return resharder;
  }

  public SlotMap map() {
    return map;
  }

  /** Whether a conversion is in progress, so that some servers may run with {@code --members}. */
  public boolean hasStaticGroups() {
    return hasStaticGroups;
  }

  /** Returns the servers, as they were at most a moment ago. */
  public List<Layout.Host> hosts() {
    return hosts;
  }

  /** Returns the members and the master of a group; null if the catalog has no such id. */
  public Layout.@Nullable Group placement(int id) {
    return placed.get(id);
  }

  /** Returns a group in the words of the library's log: by its name, if that is known. */
  public String describe(int id) {
    Layout.Group group = placed.get(id);
    return "group " + (group == null ? id : '"' + group.name() + '"');
  }

  Collection<Layout.Group> placements() {
    return placed.values();
  }

  /** Whether this server is master of a group at this moment. */
  public boolean leads(int id) {
    try {
      return replicas.get(id) != null && LocalReplica.of(node, id).isMaster();
    } catch (NodeException notOpen) {
      return false;
    }
  }

  /** Returns the error for commands of a group that has lost its majority; otherwise null. */
  public @Nullable String refusal(int id) {
    Long since = outages.get(id);
    return since == null || System.nanoTime() - since < PATIENCE_NANOS
        ? null
        : "CLUSTERDOWN The cluster is down: "
            + describe(id)
            + ": no majority of the members is available";
  }

  /** Notes that a group has executed a proposal. The layout shows its majority a moment later. */
  public void reached(int id) {
    outages.computeIfPresent(id, (same, since) -> System.nanoTime());
  }

  /** Whether tracking clients may have missed changes for some seconds. */
  public boolean isBehind() {
    long now = System.nanoTime();
    return outages.values().stream().anyMatch(since -> now - since > TRACKING_PATIENCE_NANOS)
        || watches.values().stream()
            .anyMatch(watch -> now - watch.confirmedNanos() > PATIENCE_NANOS);
  }

  /** Tracks the keys that a client has read at a position of a group. */
  public void track(int id, long position, List<byte[]> keys, long reader) {
    GroupWatch watch = watches.get(id);
    if (watch == null) {
      keys.forEach(key -> audience().invalidate(key, reader));
    } else {
      watch.track(keys, reader, position);
    }
  }

  /** Takes the state that a group has reached on this server, or returned with a refusal. */
  public void learn(int id, @Nullable SlotState state) {
    GroupWatch watch = watches.get(id);
    if (watch != null) {
      watch.learn(state);
    }
  }

  /** Asks the groups soon that may serve a {@link SlotScope}, because a command waits for it. */
  public void hurry(int scope) {
    SlotPlan plan = map.plan();
    watches
        .values()
        .forEach(watch -> {
          SlotState state = watch.state();
          if (plan == null
              || state == null
              || scope < 0
              || state.owns(scope)
              || state.group() == plan.rangeOf(scope).group()) {
            watch.hurry();
          }
        });
  }

  @Nullable SlotState state(int id) {
    GroupWatch watch = watches.get(id);
    return watch == null ? null : watch.state();
  }

  /** Returns the facts that a group of the plan has reported last. */
  public GroupFacts facts(int group) {
    GroupWatch watch = watches.get(map.id(group));
    return watch == null ? GroupFacts.NONE : watch.facts();
  }

  /** Returns the amounts of data that the groups have reported last. */
  public List<Usage> usages() {
    return IntStream.range(0, map.groups()).mapToObj(group -> facts(group).usage()).toList();
  }

  /** Completes when this server knows the plan, or has waited some seconds for it. */
  public CompletableFuture<Void> started() {
    return started;
  }

  /**
   * Asks each group that has a majority for its present status, and delivers its events up to it.
   *
   * @return whether all of them have answered; never fails
   */
  public CompletableFuture<Boolean> catchUp() {
    return catchUpWatches().thenCompose(all -> order().released().thenApply(delivered -> all));
  }

  private final class Followed implements MessageOrder.Groups {
    @Override
    public SlotMap map() {
      return map;
    }

    @Override
    public CompletableFuture<Boolean> catchUp() {
      return catchUpWatches();
    }

    @Override
    public boolean haveMajorities() {
      return outages.isEmpty();
    }
  }

  private CompletableFuture<Boolean> catchUpWatches() {
    List<CompletableFuture<?>> answers = new ArrayList<>();
    watches.forEach((id, watch) -> {
      if (refusal(id) == null) {
        answers.add(watch.catchUp());
      }
    });
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
        .handle((all, failure) -> failure == null);
  }

  /** Asks a majority of a group for an instance at or after each acknowledged command. */
  public CompletableFuture<Long> lastInstance(int id) {
    GroupWatch watch = watches.get(id);
    return watch == null
        ? CompletableFuture.failedFuture(new IllegalStateException("group " + id + " has ended"))
        : watch.ask(ReadConsistency.LINEARIZABLE).thenApply(ReplicaStatus::instance);
  }

  /** Returns the replica of a group if this server is a member that stays; otherwise null. */
  public @Nullable ManagedReplica memberReplica(int id) {
    Layout.Group group = placed.get(id);
    int self = node.self().nodeId();
    boolean stays =
        group != null
            && group.replicas().stream().anyMatch(replica -> replica.nodeId() == self)
            && group.move().filter(move -> move.from() == self).isEmpty();
    return stays ? replicas.get(id) : null;
  }

  /** Completes when {@link #state} is at least as new as the group was at the call. */
  CompletableFuture<?> confirm(int id) {
    GroupWatch watch = watches.get(id);
    return watch == null
        ? CompletableFuture.failedFuture(new IllegalStateException("group " + id + " has ended"))
        : watch.ask(ReadConsistency.LINEARIZABLE);
  }

  /** Asks a majority of group 0 for the plan. Fails during a conversion. */
  public CompletableFuture<SlotPlan> latestPlan() {
    if (resharder.isConverting()) {
      return CompletableFuture.failedFuture(new IllegalStateException(Resharder.CONVERTING));
    }
    GroupWatch first = watches.get(map.id(0));
    return first == null
        ? CompletableFuture.failedFuture(
            new IllegalStateException("group 0 " + Store.UNAVAILABLE + " yet"))
        : first
            .ask(ReadConsistency.LINEARIZABLE)
            .thenApply(status -> requireNonNull(first.state()).plan());
  }

  /** Ends the background work. Call it before the node is closed. */
  @Override
  public void close() {
    monitor.shutdownNow();
    watches.values().forEach(GroupWatch::close);
    started.complete(null);
    resharder.close();
  }
}
