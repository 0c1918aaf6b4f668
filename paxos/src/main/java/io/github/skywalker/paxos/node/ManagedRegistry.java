package io.github.skywalker.paxos.node;

import static io.github.skywalker.util.CheckedTasks.call;

import com.google.common.util.concurrent.Futures;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.controllers.health.HostedReplica;
import io.github.skywalker.paxos.controllers.health.PeerGroups;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.GroupOpener;
import io.github.skywalker.paxos.group.copy.GroupWriter;
import io.github.skywalker.paxos.group.copy.SavedGroup;
import io.github.skywalker.paxos.group.copy.VoteMerge;
import io.github.skywalker.paxos.group.life.StoredLife;
import io.github.skywalker.paxos.group.services.CatalogFacts;
import io.github.skywalker.paxos.managed.catalog.HostedGroups;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.life.Decision;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.paxos.runtime.Loops;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.codec.LogRecordCodec;
import io.github.skywalker.proto.LoggedVotes;
import io.github.skywalker.storage.LogRecord;
import io.github.skywalker.storage.LogStore;
import io.github.skywalker.storage.LogWriter;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Opens and removes managed groups in the {@link GroupRegistry}. Unlike a static group, a managed
 * one can return to a node that has removed it. Rule D9.
 *
 * <p>Thread: any.
 */
public final class ManagedRegistry implements HostedGroups {
  /** The longest wait for the log. A full log may itself wait for the loop of checkpoints. */
  private static final long WRITE_SECONDS = 60;

  private final GroupRegistry registry;
  private final NodeResources resources;
  private final Loops loops;
  private final LogStore log;
  private final AtomicReference<CatalogFacts> catalog;
  private final PeerGroups peers;
  private final GroupHandlers handlers;

  /** The groups that are being closed. */
  private final Map<Integer, CompletableFuture<Void>> closing = new ConcurrentHashMap<>();

  public ManagedRegistry(NodeGroups groups, PeerGroups peers) {
    this.registry = groups.registry;
    this.resources = groups.services.resources();
    this.log = resources.storage().log();
    this.catalog = groups.services.catalog();
    this.loops = resources.loops();
    this.peers = peers;
    this.handlers = groups.handlers;
  }

  @Override
  public void use(CatalogFacts facts) {
    catalog.set(facts);
  }

  @Override
  public @Nullable Group getUnlessClosed(int group) {
    return registry.getUnlessClosed(group);
  }

  @Override
  public SortedSet<Integer> present() {
    SortedSet<Integer> ids = new TreeSet<>(registry.stored());
    registry.all().forEach(group -> ids.add(group.id()));
    return ids;
  }

  @Override
  public boolean contains(int group) {
    return registry.get(group) != null || registry.stored().contains(group);
  }

  @Override
  public CompletableFuture<Void> openManaged(
      int group, Callable<GroupOptions> options, Runnable cleanUp, boolean isCopy) {
    return call(
            loops.ofOpening(group),
            () -> {
              registry.requireOpenable(group);
              return registry.wasRemoved(group);
            })
        .thenCompose(returns ->
            returns
                ? openAgain(group, options, cleanUp)
                : openKept(group, options, cleanUp, isCopy));
  }

  private CompletableFuture<Void> openAgain(
      int group, Callable<GroupOptions> options, Runnable cleanUp) {
    Callable<GroupOptions> afterCleanUp =
        () -> {
          cleanUp.run();
          return options.call();
        };
    return erase(group, List.of())
        .thenCompose(nothing -> reserveBootCount())
        .thenCompose(boot -> open(group, afterCleanUp, opener -> opener.openAgain(boot)));
  }

  /** Deletes the files of machines that a skip has outdated first: Rule K4. */
  private CompletableFuture<Void> openKept(
      int group, Callable<GroupOptions> options, Runnable cleanUp, boolean isCopy) {
    AtomicReference<@Nullable GroupCheckpoints> listed = new AtomicReference<>();
    Callable<GroupOptions> afterSkip =
        () -> {
          GroupCheckpoints kept = resources.storage().checkpoints(group);
          if (kept != null && kept.markers().isLoading() && !StoredLife.readSkips(kept).isEmpty()) {
            cleanUp.run();
          }
          listed.set(kept);
          return options.call();
        };
    return isCopy
        ? reserveBootCount()
            .thenCompose(
                boot -> open(group, afterSkip, opener -> opener.with(listed.get()).openCopy(boot)))
        : open(group, afterSkip, opener -> opener.with(listed.get()).open(false));
  }

  private CompletableFuture<Integer> reserveBootCount() {
    return call(loops.background(), resources.storage().directory()::reserveBootCount);
  }

  private interface Opening {
    Group open(GroupOpener opener) throws IOException;
  }

  private CompletableFuture<Void> open(int group, Callable<GroupOptions> options, Opening opening) {
    Executor loop = loops.ofOpening(group);
    return CompletableFuture.completedFuture(options)
        .thenComposeAsync(
            // Both in one task, so that no other opening of the group comes between them.
            create -> call(Runnable::run, create).thenCompose(made -> open(made, opening)),
            loop);
  }

  /** Opens a group. Thread: the loop that opens it. */
  private CompletableFuture<Void> open(GroupOptions options, Opening opening) {
    return registry.open(
        options,
        () -> opening.open(registry.opener(options)),
        group -> {
          loops.ofHeartbeats().execute(() -> repeatHeartbeats(group));
          loops.ofGroup(group.id()).execute(() -> handlers.started(group));
        });
  }

  /**
   * Tells a new replica the reports of the peers, which they repeat only rarely. Thread: heartbeat
   * loop.
   */
  private void repeatHeartbeats(Group group) {
    for (int node : peers.nodes()) {
      HostedReplica hosted = peers.find(node, group.id());
      if (hosted != null && !group.view().hasOtherFounders(hosted.state().founders())) {
        var state = hosted.state();
        int boot = peers.bootOf(node);
        group
            .groupLoop()
            .post(
                new Event.PeerChosen(
                    node, boot, hosted.chosenUpTo(), state.participation(), state.fastFailover()));
      }
    }
  }

  @Override
  public CompletableFuture<Boolean> removeFollower(int id, Decision known) {
    // On the group's loop, so that the node cannot become a member between the check and the
    // removal.
    return CompletableFuture.completedFuture(id)
        .thenComposeAsync(_ -> removeNow(id, known), loops.ofGroup(id));
  }

  private CompletableFuture<Boolean> removeNow(int id, Decision known) {
    Group group = registry.getUnlessClosed(id);
    int self = resources.nodeId();
    if (group == null
        || group.view().membership().contains(self)
        || group.view().needs(self)
        || mayBeNamed(group.life().view(), known)
        || !registry.forget(group)) {
      return CompletableFuture.completedFuture(false);
    }
    return group.shutdown().dropNow().thenApply(nothing -> true);
  }

  /** The survey that has allowed a removal may be older than a dispute or decision. Rule I6. */
  private static boolean mayBeNamed(LifeView now, Decision known) {
    return now.isPinned() || now.isInDispute() || now.dispute().decision().supersedes(known);
  }

  @Override
  public CompletableFuture<Void> delete(int id) {
    Group group = registry.getUnlessClosed(id);
    if (group != null && registry.forget(group)) {
      return group.shutdown().drop();
    }
    CompletableFuture<Void> closed = closing.get(id);
    if (closed != null) {
      return closed.thenCompose(nothing -> delete(id));
    }
    if (registry.isClosed()) {
      return Completions.failed(Status.STOPPED, "the node was closed");
    }
    return call(loops.slowTasks(), () -> LogRecordCodec.dropped(id, log.state(id), log.last(id)))
        .thenCompose(state -> erase(id, List.of(state)))
        .thenRun(() -> {
          registry.stored().remove(id);
          resources.changes().publish(id);
        });
  }

  /**
   * Deletes the values and the checkpoints of a group that is not open. The tasks of an earlier
   * replica on the loop of checkpoints end first.
   */
  private CompletableFuture<Void> erase(int group, List<LogRecord> state) {
    List<LogRecord> records = new ArrayList<>(state);
    records.add(new LogRecord(group, LogRecord.Kind.DROP, 0, LogRecord.EMPTY, LogRecord.EMPTY));
    return CompletableFuture.completedFuture(records)
        .thenComposeAsync(this::append, loops.ofCheckpoints(group))
        .thenCompose(
            nothing -> Completions.run(loops.ofCheckpoints(group), () -> deleteCheckpoints(group)));
  }

  private void deleteCheckpoints(int group) throws IOException {
    GroupCheckpoints checkpoints = resources.storage().checkpoints(group);
    if (checkpoints != null) {
      checkpoints.deleteAll();
    }
  }

  private interface CheckpointTask<T> {
    /** Gets null on a node that keeps its data in memory. */
    T run(@Nullable GroupCheckpoints checkpoints) throws IOException;
  }

  /** Runs a task on the loop of a group's checkpoints. */
  private <T> CompletableFuture<T> withCheckpoints(int group, CheckpointTask<T> task) {
    return call(loops.ofCheckpoints(group), () -> task.run(resources.storage().checkpoints(group)));
  }

  private CompletableFuture<Void> append(List<LogRecord> records) {
    CompletableFuture<Void> synced = new CompletableFuture<>();
    resources
        .writer()
        .append(
            records,
            new LogWriter.Completion() {
              @Override
              public void synced() {
                synced.complete(null);
              }

              @Override
              public void failed(IOException why) {
                synced.completeExceptionally(why);
              }
            });
    return synced;
  }

  @Override
  public CompletableFuture<Void> close(int id) {
    Group group = registry.getUnlessClosed(id);
    CompletableFuture<Void> closed = new CompletableFuture<>();
    if (group == null || closing.putIfAbsent(id, closed) != null) {
      return closing.getOrDefault(id, CompletableFuture.completedFuture(null));
    }
    registry.stored().add(id);
    var _ = registry.forget(group);
    var _ =
        group
            .shutdown()
            .close("the replica was replaced")
            .thenRun(() -> {
              closing.remove(id);
              closed.complete(null);
            });
    return closed;
  }

  @Override
  public CompletableFuture<Long> copyableUpTo(int group) {
    return withCheckpoints(
        group, kept -> isUsable(group, kept) ? SavedGroup.stored(kept, log, group).upTo() : 0);
  }

  private boolean isUsable(int group, @Nullable GroupCheckpoints checkpoints) throws IOException {
    // A copy that a crash has interrupted lacks the state record.
    return log.state(group) != null
        && log.damageOf(group) == null
        && !registry.wasRemoved(group)
        && (checkpoints == null || checkpoints.markers().disagreementInstance() == 0);
  }

  @Override
  public CompletableFuture<LoggedVotes> votes(int group, long after) {
    LoggedVotes none = LoggedVotes.getDefaultInstance();
    if (!contains(group)) {
      return CompletableFuture.completedFuture(none);
    }
    int most = resources.options().maxFrameBytes() / 2;
    CheckpointTask<LoggedVotes> read =
        kept -> isUsable(group, kept) ? VoteMerge.read(log, group, after, most) : none;
    return close(group).thenCompose(closed -> withCheckpoints(group, read));
  }

  @Override
  public CompletableFuture<Long> lastInstance(int group) {
    return withCheckpoints(
        group, kept -> Math.max(log.last(group), kept == null ? 0 : kept.newest()));
  }

  @Override
  public CompletableFuture<Void> copy(int from, int group, Membership founding, OtherVotes others) {
    return call(loops.slowTasks(), () -> isCopied(log, from, group))
        .thenCompose(exists ->
            exists
                ? CompletableFuture.completedFuture(null)
                : copyNow(from, group, founding, others));
  }

  private CompletableFuture<Void> copyNow(
      int from, int group, Membership founding, OtherVotes others) {
    return close(from)
        .thenCompose(
            closed -> call(loops.ofCheckpoints(from), () -> VoteMerge.knownChosen(log, from)))
        .thenCompose(known ->
            others
                .after(known)
                .thenCompose(votes ->
                    rewrite(
                        group,
                        to -> to.write(merged(from, known, votes), group, founding, _ -> {}))));
  }

  private SavedGroup merged(int group, long knownChosen, List<List<LoggedVotes>> others)
      throws IOException {
    VoteMerge merge = new VoteMerge();
    for (List<LoggedVotes> ofNode : others) {
      merge.add(group, ofNode);
    }
    return merge.complete(
        SavedGroup.stored(resources.storage().checkpoints(group), log, group), log, knownChosen);
  }

  /** Whether a group must be opened without making its copy. Throws if neither is safe. */
  public static boolean isCopied(LogStore log, int from, int group) throws IOException {
    if (log.state(group) != null || log.damageOf(group) == null) {
      return log.state(group) != null;
    }
    // A damaged log may have lost the state record of a copy that has voted since, so the copy
    // must not be repeated. Once the source is deleted, the group has other members to learn from.
    LogRecord source = log.state(from);
    if (source != null && !LogRecordCodec.isDropped(source)) {
      throw new IOException(
          "the log is damaged, so this node cannot copy group "
              + from
              + " into group "
              + group
              + ". Keep its data directory, stop it, and recover the group again or restore a"
              + " backup");
    }
    return true;
  }

  @Override
  public CompletableFuture<Void> replaceCatalog(Membership founding, String file, byte[] image) {
    return rewrite(
        Catalog.GROUP,
        writer ->
            writer.write(Catalog.GROUP, founding, StateMachine.FIRST_USER_MACHINE_ID, file, image));
  }

  /** Appends one batch while the next one is being read. Thread: the loop of checkpoints. */
  private final class Appending implements GroupWriter.Appender {
    private volatile CompletableFuture<Void> lastBatch = CompletableFuture.completedFuture(null);

    @Override
    public void append(List<LogRecord> records) throws IOException {
      Futures.getChecked(lastBatch, IOException.class, WRITE_SECONDS, TimeUnit.SECONDS);
      lastBatch = ManagedRegistry.this.append(records);
    }
  }

  /** Erases a group that is not open, and writes it again on the loop of checkpoints. */
  private CompletableFuture<Void> rewrite(int group, GroupWriter.Content content) {
    Appending batches = new Appending();
    Path directory = resources.options().dataDirectory();
    GroupWriter writer = new GroupWriter(resources.world().disk(), directory, log, batches, 0);
    Completions.FileTask write =
        () -> {
          content.writeTo(writer);
          writer.flush();
        };
    return erase(group, List.of())
        .thenCompose(nothing -> Completions.run(loops.ofCheckpoints(group), write))
        .thenCompose(written -> batches.lastBatch);
  }
}
