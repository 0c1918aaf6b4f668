package io.github.skywalker.examples.journey.server.groups;

import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.ScanCursor;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.server.managed.GroupDirectory;
import io.github.skywalker.examples.journey.server.managed.SlotMap;
import io.github.skywalker.examples.journey.server.wire.EncodedReply;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.Request;
import io.github.skywalker.examples.journey.store.ManagedReplica;
import io.github.skywalker.examples.journey.store.Proposal;
import io.github.skywalker.examples.journey.store.RoutedReads;
import io.github.skywalker.examples.journey.store.SlotScope;
import io.netty.util.concurrent.EventExecutor;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Executes commands in managed groups, for all connections of one event loop.
 *
 * <p>The rest of the server sees a managed cluster as one group 0, because the group of a key can
 * change while a connection has commands in progress. This class finds the real groups. Thread: the
 * event loop, which also completes the futures.
 */
public final class SlotAccess {

  private final GroupDirectory cluster;
  private final EventExecutor loop;
  private final SlotRouter router;
  private final SlotReader reader;

  SlotAccess(GroupDirectory cluster, EventExecutor loop, boolean isClusterMode) {
    this.cluster = cluster;
    this.loop = loop;
    this.router = new SlotRouter(cluster, loop, isClusterMode);
    this.reader = new SlotReader(cluster, loop);
  }

  GroupDirectory cluster() {
    return cluster;
  }

  EventExecutor loop() {
    return loop;
  }

  SlotRouter router() {
    return router;
  }

  SlotReader reader() {
    return reader;
  }

  void flush() {
    router.flush();
    reader.flush();
  }

  /** Adds watched keys to a transaction. The receiver is not called if the reply is an error. */
  public CompletableFuture<Reply> watch(
      int database, List<byte[]> keys, Function<Proposal, Reply> toReply) {
    return reader
        .ask(
            new RoutedReads.Read(
                RoutedReads.Kind.WATCH, SlotScope.of(keys), database, keys.toArray(byte[][]::new)))
        .thenApply(
            reply -> {
              if (reply.isError()) {
                return reply;
              }
              Proposal watches = new Proposal().in(database);
              Iterator<EncodedReply> tokens = reply.elements().iterator();
              keys.forEach(key -> watches.watch(key, tokens.next().number()));
              return toReply.apply(watches);
            });
  }

  /** Answers CLUSTER COUNTKEYSINSLOT, or with a limit CLUSTER GETKEYSINSLOT. */
  public CompletableFuture<Reply> keysInSlot(int slot, OptionalInt limit) {
    byte[][] words = {Bytes.of(Integer.toString(limit.orElse(0)))};
    return reader
        .ask(
            new RoutedReads.Read(
                limit.isEmpty() ? RoutedReads.Kind.COUNT_KEYS : RoutedReads.Kind.LIST_KEYS,
                slot,
                0,
                words))
        .thenApply(reply -> reply);
  }

  /** Whether the group of a command is known to have a script. */
  public boolean knowsScript(byte[][] command, String sha) {
    SlotMap map = cluster.map();
    int group = map.serverOf(SlotScope.of(command));
    ManagedReplica replica =
        group == SlotMap.NO_GROUP ? null : cluster.replicas().get(map.id(group));
    return !map.isSharded() || (replica != null && replica.database().knowsScript(sha));
  }

  /** Searches the groups for a script, beginning with that of a command. */
  public CompletableFuture<Optional<byte[]>> findScript(byte[][] command, String sha) {
    SlotMap map = cluster.map();
    return findScript(map, Math.max(0, map.serverOf(SlotScope.of(command))), 0, sha);
  }

  private CompletableFuture<Optional<byte[]>> findScript(
      SlotMap map, int first, int done, String sha) {
    if (done == map.groups()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    int id = map.id((first + done) % map.groups());
    if (id == SlotMap.NO_GROUP) {
      return findScript(map, first, done + 1, sha);
    }
    RoutedReads.Read read =
        new RoutedReads.Read(
            RoutedReads.Kind.SCRIPT, SlotScope.NONE, 0, new byte[][] {Bytes.of(sha)});
    return reader
        .readIn(id, List.of(read))
        .thenCompose(
            answered ->
                answered.replies().stream()
                    .filter(reply -> !reply.isError() && !reply.isNull())
                    .findFirst()
                    .map(text -> CompletableFuture.completedFuture(Optional.of(text.string())))
                    .orElseGet(() -> findScript(map, first, done + 1, sha)));
  }

  /**
   * Executes a command without keys in several groups.
   *
   * @param listed the groups for a read, if not all; see {@code KeyRouter.listedGroups}
   */
  CompletableFuture<List<EncodedReply>> broadcast(
      CommandSpec spec, Request.Call call, boolean resp3, @Nullable List<Integer> listed) {
    SlotBroadcast broadcast = new SlotBroadcast(this, call, resp3, spec.isReadOnly());
    CompletableFuture<List<EncodedReply>> replies =
        listed != null && spec.isReadOnly() ? broadcast.in(listed) : broadcast.everywhere();
    // The next CONFIG GET on this server must show the new settings.
    return spec.name().equals("config")
        ? replies.thenCompose(all -> cluster.catchUp().thenApplyAsync(instances -> all, loop))
        : replies;
  }

  /** Moves the cursor of SCAN to the next slot of some groups. Returns null if there is none. */
  Request.@Nullable Call skipOtherGroups(Request.Call scan, List<Integer> listed) {
    int slot = ScanCursor.slotOf(scan.words()[1]);
    for (SlotPlan.Range range : cluster.map().ranges()) {
      if (range.last() >= slot && listed.contains(range.group())) {
        return range.first() <= slot
            ? scan
            : scan.with(1, Bytes.of(Long.toString(ScanCursor.ofSlot(range.first()))));
      }
    }
    return null;
  }
}
