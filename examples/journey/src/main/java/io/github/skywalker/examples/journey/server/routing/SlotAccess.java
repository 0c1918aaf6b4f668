package io.github.skywalker.examples.journey.server.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.ScanCursor;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.keyspace.Slots;
import io.github.skywalker.examples.journey.server.groups.CommandSink;
import io.github.skywalker.examples.journey.server.groups.DiskReaders;
import io.github.skywalker.examples.journey.server.groups.GroupAccess;
import io.github.skywalker.examples.journey.server.groups.Groups;
import io.github.skywalker.examples.journey.server.groups.LocalRead;
import io.github.skywalker.examples.journey.server.groups.ReadSource;
import io.github.skywalker.examples.journey.server.groups.Stay;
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
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Executes commands in the managed groups that serve their slots. Thread: the event loop. */
final class SlotAccess extends GroupAccess {
  private final GroupDirectory cluster;
  private final DiskReaders readers;
  private final SlotRouter router;
  private final SlotReader reader;

  /** The readers of the replicas on this server, by the ids of their groups. */
  private final Map<Integer, ReplicaReads> local = new HashMap<>();

  private SlotMap knownMap;

  /** The sources for the groups of {@link #knownMap}. They are chosen again at each flush. */
  private @Nullable ReadSource[] sources;

  SlotAccess(
      Groups groups, GroupDirectory cluster, DiskReaders readers, EventExecutor loop, Stay stay) {
    super(groups, loop, stay);
    this.cluster = cluster;
    this.readers = readers;
    this.router = new SlotRouter(cluster, loop, stay, groups.wantsRedirect());
    this.reader = new SlotReader(cluster, loop);
    this.knownMap = cluster.map();
    this.sources = new ReadSource[knownMap.groups()];
  }

  GroupDirectory cluster() {
    return cluster;
  }

  SlotRouter router() {
    return router;
  }

  SlotReader reader() {
    return reader;
  }

  @Override
  protected void flush() {
    router.flush();
    reader.flush();
    List.copyOf(local.values()).forEach(ReplicaReads::flush);
    local.entrySet().removeIf(each -> !each.getValue().reads(cluster.memberReplica(each.getKey())));
    Arrays.fill(sources, null);
  }

  @Override
  public CommandSink proposals(int group) {
    return router;
  }

  @Override
  public LocalRead prepare(
      int group, CommandSpec spec, Request.Call call, boolean resp3, boolean mayBeOld) {
    SlotMap map = cluster.map();
    int scope = map.isUndivided() ? SlotScope.ALL : SlotScope.of(spec, call.words());
    int home = map.serverOf(scope);
    ReadSource source = home == SlotMap.NO_GROUP ? reader : sourceOf(map, home);
    boolean needsBarrier = !source.equals(reader) && (!mayBeOld || cluster.leads(map.id(home)));
    return new LocalRead(spec, call, resp3, needsBarrier, source, scope);
  }

  private ReadSource sourceOf(SlotMap map, int home) {
    if (!map.equals(knownMap)) {
      knownMap = map;
      sources = new ReadSource[map.groups()];
    }
    ReadSource source = sources[home];
    if (source == null) {
      ManagedReplica replica = cluster.memberReplica(map.id(home));
      source =
          replica == null
              ? reader
              : local.compute(
                  replica.id(),
                  (id, known) ->
                      known != null && known.reads(replica)
                          ? known
                          : new ReplicaReads(this, readers, replica));
      sources[home] = source;
    }
    return source;
  }

  @Override
  public CompletableFuture<Optional<String>> barrier(int group) {
    return awaitEvents().thenApply(delivered -> Optional.empty());
  }

  @Override
  public CompletableFuture<?> awaitEvents() {
    return cluster.catchUp().thenApplyAsync(isComplete -> isComplete, loop());
  }

  @Override
  public CompletableFuture<Reply> watch(
      int database, List<byte[]> keys, Function<Proposal, Reply> toReply) {
    return reader
        .ask(
            new RoutedReads.Read(
                RoutedReads.Kind.WATCH, SlotScope.of(keys), database, keys.toArray(byte[][]::new)))
        .thenApply(reply -> {
          if (reply.isError()) {
            return reply;
          }
          Proposal watches = new Proposal().in(database);
          Iterator<EncodedReply> tokens = reply.elements().iterator();
          keys.forEach(key -> watches.watch(key, tokens.next().number()));
          return toReply.apply(watches);
        });
  }

  @Override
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

  @Override
  public int homeOf(int group, byte[][] command) {
    return Math.max(0, cluster.map().serverOf(SlotScope.of(command)));
  }

  @Override
  public boolean knowsScript(int home, String sha) {
    ManagedReplica replica = cluster.replicas().get(cluster.map().id(home));
    return replica != null && replica.database().knowsScript(sha);
  }

  @Override
  public CompletableFuture<Optional<byte[]>> script(int home, String sha) {
    int id = cluster.map().id(home);
    if (id == SlotMap.NO_GROUP) {
      return completedFuture(Optional.empty());
    }
    RoutedReads.Read read =
        new RoutedReads.Read(
            RoutedReads.Kind.SCRIPT, SlotScope.NONE, 0, new byte[][] {Bytes.of(sha)});
    return reader
        .readIn(id, List.of(read))
        .thenApply(answered ->
            answered.replies().stream()
                .filter(reply -> !reply.isError() && !reply.isNull())
                .findFirst()
                .map(EncodedReply::string));
  }

  /** The slots of a group can change, so each slot gets a part of its own. */
  @Override
  protected int partOf(byte[] key) {
    return Slots.of(key);
  }

  @Override
  protected CompletableFuture<List<EncodedReply>> broadcast(
      CommandSpec spec,
      Request.Call call,
      boolean resp3,
      boolean mayBeOld,
      List<Integer> listed,
      UnaryOperator<EncodedReply> limit) {
    if (spec.isReadOnly() && cluster.map().isUndivided() && !groups().wantsRedirect()) {
      return execute(0, spec, call, resp3, mayBeOld)
          .thenCompose(reply ->
              SlotRouter.isJustSharded(reply)
                  ? broadcast(spec, call, resp3, mayBeOld, listed, limit)
                  : completedFuture(List.of(reply)));
    }
    SlotBroadcast broadcast = new SlotBroadcast(this, call, resp3, spec.isReadOnly());
    CompletableFuture<List<EncodedReply>> replies =
        (groups().wantsRedirect() && spec.isReadOnly()
                ? broadcast.in(listed)
                : broadcast.everywhere())
            .thenApply(all -> all.stream().map(limit).toList());
    // The next CONFIG GET on this server must show the new settings.
    return spec.name().equals("config")
        ? replies.thenCompose(all -> awaitEvents().thenApply(delivered -> all))
        : replies;
  }

  /** The cursor names a slot. */
  @Override
  protected @Nullable Part nextScan(Request.Call scan, List<Integer> listed) {
    if (!groups().wantsRedirect()) {
      return new Part(0, scan);
    }
    int slot = ScanCursor.slotOf(scan.words()[1]);
    for (SlotPlan.Range range : cluster.map().ranges()) {
      if (range.last() >= slot && listed.contains(range.group())) {
        byte[] start = Bytes.of(Long.toString(ScanCursor.ofSlot(range.first())));
        return new Part(0, range.first() <= slot ? scan : scan.with(1, start));
      }
    }
    return null;
  }
}
