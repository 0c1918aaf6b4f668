package io.github.skywalker.paxos;

import com.google.common.util.concurrent.Futures;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.codec.LogRecordCodec;
import io.github.skywalker.paxos.copy.GroupWriter;
import io.github.skywalker.paxos.copy.SavedGroup;
import io.github.skywalker.paxos.core.Event;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.GroupOpener;
import io.github.skywalker.paxos.group.NodeServices;
import io.github.skywalker.paxos.managed.HostedGroups;
import io.github.skywalker.paxos.monitoring.PeerGroups;
import io.github.skywalker.paxos.runtime.Loops;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.storage.LogRecord;
import io.github.skywalker.storage.LogStore;
import io.github.skywalker.storage.LogWriter;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.util.MemoryAlarm;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Opens and removes managed groups in the {@link GroupRegistry}. Unlike a static group, a managed
 * one can return to a node that has removed it. Rule D9.
 *
 * <p>Thread: any.
 */
final class ManagedRegistry implements HostedGroups {
  /** The longest wait for the log. A full log may itself wait for the loop of checkpoints. */
  private static final long WRITE_SECONDS = 60;

  private final GroupRegistry registry;
  private final NodeServices services;
  private final NodeResources resources;
  private final Loops loops;
  private final PeerGroups peers;

  ManagedRegistry(NodeGroups groups, PeerGroups peers) {
    this.registry = groups.registry;
    this.services = groups.services;
    this.resources = services.resources();
    this.loops = resources.loops();
    this.peers = peers;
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
            loops.slowTasks(),
            () -> {
              registry.requireOpenable(group);
              return registry.wasRemoved(group);
            })
        .thenCompose(
            returns ->
                returns
                    ? erase(group, List.of())
                        .thenCompose(
                            nothing ->
                                call(
                                    loops.background(),
                                    resources.storage().directory()::reserveBootCount))
                        .thenCompose(
                            boot ->
                                call(
                                    loops.slowTasks(),
                                    () -> {
                                      cleanUp.run();
                                      return open(options.call(), opener -> opener.openAgain(boot));
                                    }))
                    : openKept(options, isCopy))
        .thenAccept(opened -> {});
  }

  private CompletableFuture<Group> openKept(Callable<GroupOptions> options, boolean isCopy) {
    return isCopy
        ? call(loops.background(), resources.storage().directory()::reserveBootCount)
            .thenCompose(
                boot ->
                    call(
                        loops.slowTasks(),
                        () -> open(options.call(), opener -> opener.openCopy(boot))))
        : call(loops.slowTasks(), () -> open(options.call(), opener -> opener.open(false)));
  }

  private interface Opening {
    Group open(GroupOpener opener) throws IOException;
  }

  /** Opens a group. Thread: the loop of slow tasks. */
  private Group open(GroupOptions options, Opening opening) throws IOException {
    registry.requireOpenable(options.id());
    Group group = opening.open(new GroupOpener(options, services));
    registry.takePart(
        group, options, () -> loops.ofHeartbeats().execute(() -> repeatHeartbeats(group)));
    return group;
  }

  /**
   * Tells a new replica the reports of the peers, which they repeat only rarely. Thread: heartbeat
   * loop.
   */
  private void repeatHeartbeats(Group group) {
    for (int node : peers.nodes()) {
      PeerGroups.Hosted hosted = peers.find(node, group.id());
      if (hosted != null && !group.view().hasOtherFounders(hosted.founders())) {
        group
            .groupLoop()
            .post(
                new Event.PeerChosen(
                    node,
                    peers.bootOf(node),
                    hosted.chosenUpTo(),
                    hosted.participation(),
                    hosted.fastFailover()));
      }
    }
  }

  @Override
  public CompletableFuture<Boolean> removeFollower(int id) {
    // On the group's loop, so that the node cannot become a member between the check and the
    // removal.
    return CompletableFuture.completedFuture(id)
        .thenComposeAsync(this::removeNow, loops.ofGroup(id));
  }

  private CompletableFuture<Boolean> removeNow(int id) {
    Group group = registry.getUnlessClosed(id);
    int self = resources.nodeId();
    if (group == null
        || group.view().membership().contains(self)
        || group.view().needs(self)
        || !registry.forget(group)) {
      return CompletableFuture.completedFuture(false);
    }
    return group.shutdown().dropNow().thenApply(nothing -> true);
  }

  @Override
  public CompletableFuture<Void> delete(int id) {
    Group group = registry.getUnlessClosed(id);
    if (group != null && registry.forget(group)) {
      return group.shutdown().drop();
    }
    if (registry.isClosed()) {
      return CompletableFuture.failedFuture(
          new NodeException(Status.STOPPED, "the node was closed"));
    }
    return call(
            loops.slowTasks(),
            () ->
                LogRecordCodec.dropped(
                    id, resources.storage().log().state(id), resources.storage().log().last(id)))
        .thenCompose(state -> erase(id, List.of(state)))
        .thenRun(() -> registry.stored().remove(id));
  }

  /**
   * Deletes the values and the checkpoints of a group that is not open. The tasks of an earlier
   * replica on the loop of checkpoints end first.
   */
  private CompletableFuture<Void> erase(int group, List<LogRecord> state) {
    List<LogRecord> records = new ArrayList<>(state);
    records.add(new LogRecord(group, LogRecord.Kind.DROP, 0, LogRecord.EMPTY, LogRecord.EMPTY));
    return CompletableFuture.completedFuture(records)
        .thenComposeAsync(this::append, loops.ofCheckpoints())
        .thenCompose(
            nothing ->
                call(
                    loops.ofCheckpoints(),
                    () -> {
                      GroupCheckpoints checkpoints = resources.storage().checkpoints(group);
                      if (checkpoints != null) {
                        checkpoints.deleteAll();
                      }
                      return group;
                    }))
        .thenAccept(erased -> {});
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
  public CompletableFuture<Void> copy(int from, int group, Membership founding) {
    LogStore log = resources.storage().log();
    return call(loops.slowTasks(), () -> isCopied(log, from, group))
        .thenCompose(
            exists ->
                exists
                    ? CompletableFuture.completedFuture(null)
                    : rewrite(
                        group,
                        writer ->
                            writer.write(
                                SavedGroup.stored(resources.options().dataDirectory(), log, from),
                                group,
                                founding,
                                copied -> {})));
  }

  private static boolean isCopied(LogStore log, int from, int group) throws IOException {
    if (log.state(group) != null || log.damageOf(group) == null) {
      return log.state(group) != null;
    }
    // A damaged log may have lost the state record of a copy that has voted since, so the copy
    // must not be repeated. Opening the group without it would let this node delete the source.
    if (log.state(from) != null) {
      throw new IOException(
          "the log is damaged, so this node cannot copy group "
              + from
              + " into group "
              + group
              + ". Keep its data directory, which may hold the last replica, and restore a backup");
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

  private interface Writing {
    void write(GroupWriter writer) throws IOException;
  }

  /** Erases a group that is not open, and writes it again on the loop of checkpoints. */
  private CompletableFuture<Void> rewrite(int group, Writing writing) {
    GroupWriter writer =
        new GroupWriter(
            resources.world().disk(),
            resources.options().dataDirectory(),
            new GroupWriter.Log() {
              @Override
              public void append(List<LogRecord> records) throws IOException {
                Futures.getChecked(
                    ManagedRegistry.this.append(records),
                    IOException.class,
                    WRITE_SECONDS,
                    TimeUnit.SECONDS);
              }

              @Override
              public long newestBatch() {
                return resources.storage().log().newestBatch();
              }
            });
    return erase(group, List.of())
        .thenCompose(
            nothing ->
                call(
                    loops.ofCheckpoints(),
                    () -> {
                      writing.write(writer);
                      writer.flush();
                      return group;
                    }))
        .thenAccept(written -> {});
  }

  private static <T> CompletableFuture<T> call(Executor loop, Callable<T> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    loop.execute(
        () -> {
          try {
            result.complete(task.call());
          } catch (Exception | Error failed) {
            MemoryAlarm.check(failed);
            result.completeExceptionally(failed);
          }
        });
    return result;
  }
}
