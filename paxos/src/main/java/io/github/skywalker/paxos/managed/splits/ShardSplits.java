package io.github.skywalker.paxos.managed.splits;

import io.github.skywalker.api.Shard;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.feed.SentTable;
import io.github.skywalker.machine.feed.ShardSplit;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.checkpoint.CheckpointScheduler;
import io.github.skywalker.paxos.group.feed.GroupCalls;
import io.github.skywalker.paxos.managed.catalog.CatalogAccess;
import io.github.skywalker.paxos.managed.catalog.CatalogState;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.ShardNames;
import io.github.skywalker.paxos.managed.catalog.Tasks;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.paxos.runtime.changes.WorkList;
import io.github.skywalker.proto.Ancestor;
import io.github.skywalker.proto.CatalogCommand;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.FeedStep;
import io.github.skywalker.proto.SentMessages;
import io.github.skywalker.proto.SplitStage;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Makes the steps of splits for the replicas of this node. Each step follows from the catalog and
 * the replica, and can be repeated, so a crash needs no code of its own. Rules Z1, Z2, Z5.
 *
 * <p>When a shard has its turn, each member takes a checkpoint, so that the next one has little to
 * write. The master then proposes holds until the shard is sealed. Each member takes a further
 * checkpoint, asks the catalog for the children, and links that checkpoint for them.
 *
 * <p>Thread: management loop, unless a method says otherwise.
 */
public final class ShardSplits {

  /** The first hold. Each one that ends without a seal doubles the next, for distant targets. */
  private static final long HOLD_MILLIS = 400;

  private static final int MAX_DOUBLINGS = 3;

  /** Between two holds, the shard serves for this multiple of a hold. */
  private static final int PAUSE_FACTOR = 4;

  /** A replaced shard stays for so many leases, to answer the repetitions of its last proposals. */
  private static final int KEPT_LEASES = 30;

  private static final Duration RETRY = Duration.ofMillis(100);

  /** The progress of one replica in this process. */
  private static final class Progress {
    boolean isPrepared;
    int holds;
    long nextHoldAt;
    @Nullable Long replacedAt;

    /** For each target with waiting messages at the last look, the number of answered ones. */
    Map<String, Long> answered = Map.of();

    Progress(long now) {
      nextHoldAt = now;
    }
  }

  private final ClusterView view;
  private final CatalogAccess catalog;
  private final WorkList due;

  /** The id of a group is the key of its checkpoints, and its negative that of its proposals. */
  private final Tasks tasks;

  private final Map<Integer, Progress> replicas = new HashMap<>();

  /** Why the shards that have their turn are not sealed, by their ids. Thread: any. */
  private final SortedMap<Integer, String> waits = new ConcurrentSkipListMap<>();

  public ShardSplits(ClusterView view, CatalogAccess catalog) {
    this.view = view;
    this.catalog = catalog;
    this.due = view.subscribe("splits").withoutPeers().list(this::isDue);
    this.tasks = new Tasks(view.loop(), view::now, RETRY, this::checkSoon, view.labels());
  }

  /** Thread: any. */
  public void onSealed(int group) {
    due.changed(group);
    view.loop().execute(this::check);
  }

  /** A step that has ended may not be visible in its replica yet. */
  private void checkSoon() {
    view.after(TimeUnit.MILLISECONDS.toNanos(5), this::check);
  }

  public void stop() {
    tasks.stop();
  }

  /** Returns a sentence for each shard whose split waits at this node, by its id. Thread: any. */
  public SortedMap<Integer, String> warnings() {
    SortedMap<Integer, String> all = new TreeMap<>();
    tasks.failures().forEach((key, why) -> all.put(Math.abs(key), why));
    all.putAll(waits);
    return all;
  }

  private boolean isDue(int id) {
    CatalogGroup row = view.catalog().group(id);
    Group group = row == null ? null : view.local(id);
    return row != null
        && group != null
        && !group.isWitness()
        && (row.getSplit() != SplitStage.WHOLE
            || group.applier().feed().split().isSealed()
            || awaitsParent(row, group));
  }

  private static boolean awaitsParent(CatalogGroup row, Group group) {
    return row.getAncestorsCount() > 0 && group.view().awaitsState();
  }

  /** Makes the next step in each replica that has one. */
  public void check() {
    Set<Integer> ids = due.nextRound();
    replicas.keySet().retainAll(ids);
    waits.keySet().retainAll(ids);
    Map<String, Integer> turns = new HashMap<>();
    for (int id : ids) {
      CatalogGroup row = view.catalog().group(id);
      Group group = view.local(id);
      if (row == null || group == null || group.checkpointing() == null) {
        continue;
      }
      Progress progress = replicas.computeIfAbsent(id, _ -> new Progress(view.now()));
      if (awaitsParent(row, group)) {
        install(row, group);
      } else if (group.applier().feed().split().isSealed()) {
        waits.remove(id);
        handOver(row, group, progress);
      } else if (row.getSplit() == SplitStage.ORDERED
          && turns.computeIfAbsent(shardsOf(row), this::nextOf) == id) {
        seal(row, group, progress);
      }
    }
  }

  private static String shardsOf(CatalogGroup row) {
    return ShardNames.shardOf(row).orElseThrow().name();
  }

  /** Returns the shard whose turn it is; 0 while the children of the last one do not serve. */
  private int nextOf(String name) {
    List<CatalogGroup> rows = view.catalog().servingShardsOf(name).toList();
    int next =
        rows.stream()
            .filter(row -> row.getSplit() == SplitStage.ORDERED)
            .mapToInt(CatalogGroup::getId)
            .min()
            .orElse(0);
    CatalogGroup newest = rows.isEmpty() ? null : rows.getLast();
    return newest != null && newest.getSplit() == SplitStage.WHOLE && view.leader(newest) == 0
        ? 0
        : next;
  }

  private static CheckpointScheduler checkpointsOf(Group group) {
    return Objects.requireNonNull(group.checkpointing()).checkpoints();
  }

  /* Before the seal. */

  private void seal(CatalogGroup row, Group group, Progress progress) {
    if (!progress.isPrepared && SplitObstacles.isIntact(group)) {
      tasks.run(
          row.getId(),
          "Taking a checkpoint before its split",
          () ->
              checkpointsOf(group)
                  .take()
                  .thenRunAsync(() -> progress.isPrepared = true, view.loop()));
    }
    long now = view.now();
    if (!group.view().leads()) {
      waits.remove(row.getId());
    } else if (now - progress.nextHoldAt >= 0) {
      Optional<String> obstacle = obstacle(row, group, progress);
      if (obstacle.isPresent()) {
        waits.put(
            row.getId(),
            "the split of \"" + row.getName() + "\" waits, because it " + obstacle.get());
        progress.nextHoldAt = now + TimeUnit.MILLISECONDS.toNanos(HOLD_MILLIS);
        return;
      }
      waits.remove(row.getId());
      if (progress.isPrepared) {
        hold(row, group, progress, now);
      }
    }
  }

  private Optional<String> obstacle(CatalogGroup row, Group group, Progress progress) {
    if (!view.hasCatalog()) {
      return Optional.of("needs a majority of the catalog");
    }
    return SplitObstacles.ofReplica(group)
        .or(() ->
            Optional.ofNullable(tasks.failures().get(row.getId()))
                .map(why -> "has no checkpoint. " + why))
        .or(() -> progress.isPrepared ? stalledTarget(group, progress) : Optional.empty());
  }

  /** A hold would be useless while a target has answered nothing since the last look. */
  private static Optional<String> stalledTarget(Group group, Progress progress) {
    Map<String, Long> before = progress.answered;
    Map<String, Long> answered = new HashMap<>();
    Optional<String> stalled = Optional.empty();
    for (String target : group.applier().feed().unanswered().keySet()) {
      SentTable sent = group.applier().feed().sent();
      SentMessages state = sent.first(target, 0, 0);
      answered.put(target, state == null ? 0 : state.getAnswered());
      if (Objects.equals(answered.get(target), before.get(target))) {
        stalled =
            Optional.of(
                "has messages to \"" + target.replaceAll("\\p{Cc}", "?") + "\" that get no reply");
      }
    }
    progress.answered = answered;
    return stalled;
  }

  private void hold(CatalogGroup row, Group group, Progress progress, long now) {
    long millis = HOLD_MILLIS << Math.min(progress.holds, MAX_DOUBLINGS);
    FeedStep.Builder step = FeedStep.newBuilder();
    step.getHoldBuilder().setName(row.getName()).setMillis(millis);
    tasks.run(
        -row.getId(),
        "Sealing \"" + row.getName() + "\" for its split",
        () -> {
          progress.holds++;
          progress.nextHoldAt = now + TimeUnit.MILLISECONDS.toNanos((1 + PAUSE_FACTOR) * millis);
          return GroupCalls.propose(group, Entry.TOMBSTONE, List.of(step.build()));
        });
  }

  /* After the seal. */

  private void handOver(CatalogGroup row, Group group, Progress progress) {
    if (!SplitObstacles.isIntact(group)) {
      return;
    }
    if (!hasSealedCheckpoint(group)) {
      tasks.run(row.getId(), "Taking the checkpoint for its children", checkpointsOf(group)::take);
    }
    if (CatalogState.serves(row)) {
      Ancestor.Builder sealed =
          Ancestor.newBuilder()
              .setId(row.getId())
              .setSealedAt(group.applier().feed().split().state().getSealedAt());
      tasks.run(
          -row.getId(),
          "Creating the children of \"" + row.getName() + "\"",
          () -> catalog.run(CatalogCommand.newBuilder().setSealed(sealed)));
      return;
    }
    long now = view.now();
    progress.replacedAt = Objects.requireNonNullElse(progress.replacedAt, now);
    if (now - progress.replacedAt >= KEPT_LEASES * view.leaseNanos()
        && group.view().leads()
        && !isNeeded(row, group)) {
      tasks.run(
          -row.getId(),
          "Deleting \"" + row.getName() + "\" after its split",
          () -> catalog.run(CatalogCommand.newBuilder().setRetire(row.getId())));
    }
  }

  private static boolean hasSealedCheckpoint(Group group) {
    ShardSplit split = group.applier().feed().split();
    return split.isSealed() && checkpointsOf(group).newest() >= split.state().getSealedAt();
  }

  private void install(CatalogGroup row, Group child) {
    Group parent = view.local(row.getAncestorsList().getLast().getId());
    // Without its parent, the replica fetches the state from another member.
    if (parent != null
        && !parent.isWitness()
        && SplitObstacles.isIntact(parent)
        && hasSealedCheckpoint(parent)) {
      ChildState state = new ChildState(view, row, child, parent);
      Executor files = view.resources().loops().ofCheckpoints(row.getId());
      tasks.run(
          row.getId(),
          "Taking over the state of its parent",
          () -> Completions.run(files, state::install));
    }
  }

  /**
   * Whether a child lacks a majority with its state, or a sender lacks the result of a message.
   * Rule Z5.
   */
  private boolean isNeeded(CatalogGroup row, Group group) {
    CatalogState state = view.catalog();
    for (Shard shard : ShardNames.shardOf(row).orElseThrow().children()) {
      CatalogGroup child = state.group(shard.group());
      if (child != null && CatalogState.serves(child) && view.leader(child) == 0) {
        return true;
      }
    }
    // A sender that is split itself had all its replies at its seal.
    return group.applier().feed().received().sendersWithResults().stream()
        .anyMatch(
            id -> !state.isSplit(id) && (!state.isDeleted(id) || state.copiedFrom(id) != null));
  }
}
