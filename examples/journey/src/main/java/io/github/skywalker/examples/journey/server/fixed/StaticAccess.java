package io.github.skywalker.examples.journey.server.fixed;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.ScanCursor;
import io.github.skywalker.examples.journey.keyspace.Slots;
import io.github.skywalker.examples.journey.server.groups.CommandSink;
import io.github.skywalker.examples.journey.server.groups.DiskReaders;
import io.github.skywalker.examples.journey.server.groups.GroupAccess;
import io.github.skywalker.examples.journey.server.groups.LocalRead;
import io.github.skywalker.examples.journey.server.groups.Stay;
import io.github.skywalker.examples.journey.server.wire.EncodedReply;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.Request;
import io.github.skywalker.examples.journey.store.Proposal;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Executes commands in the static groups of this server. Thread: the event loop. */
final class StaticAccess extends GroupAccess {
  private final StaticGroups groups;
  private final List<ProposalBatcher> proposals = new ArrayList<>();
  private final List<GroupReads> reads = new ArrayList<>();

  StaticAccess(StaticGroups groups, DiskReaders readers, EventExecutor loop, Stay stay) {
    super(groups, loop, stay);
    this.groups = groups;
    for (int group : groups.all()) {
      proposals.add(new ProposalBatcher(groups, group, loop, stay));
      reads.add(new GroupReads(groups, group, this, readers));
    }
  }

  @Override
  protected void flush() {
    proposals.forEach(ProposalBatcher::flush);
    reads.forEach(GroupReads::flush);
  }

  @Override
  public CommandSink proposals(int group) {
    return proposals.get(group);
  }

  @Override
  public LocalRead prepare(
      int group, CommandSpec spec, Request.Call call, boolean resp3, boolean mayBeOld) {
    boolean needsBarrier = !mayBeOld || LocalReplica.of(groups.node(), group).isMaster();
    return new LocalRead(spec, call, resp3, needsBarrier, reads.get(group), group);
  }

  @Override
  public CompletableFuture<Optional<String>> barrier(int group) {
    return reads.get(group).barrier();
  }

  @Override
  public CompletableFuture<?> awaitEvents() {
    return completedFuture(null);
  }

  @Override
  public CompletableFuture<Reply> watch(
      int database, List<byte[]> keys, Function<Proposal, Reply> toReply) {
    return reads
        .get(partOf(keys.get(0)))
        .query(
            stored -> {
              Proposal watches = new Proposal().in(database);
              for (byte[] key : keys) {
                watches.watch(key, stored.watch(database, key));
              }
              return watches;
            },
            toReply);
  }

  @Override
  public CompletableFuture<Reply> keysInSlot(int slot, OptionalInt limit) {
    return reads
        .get(Slots.groupOf(slot, groups.count()))
        .query(
            database ->
                limit.isEmpty()
                    ? Reply.number(database.countKeysInSlot(slot))
                    : Reply.array(
                        database.keysInSlot(slot, limit.getAsInt()).stream()
                            .map(Reply::bulk)
                            .toList()),
            reply -> reply);
  }

  @Override
  public int homeOf(int group, byte[][] command) {
    return group;
  }

  @Override
  public boolean knowsScript(int home, String sha) {
    return groups.database(home).knowsScript(sha);
  }

  @Override
  public CompletableFuture<Optional<byte[]>> script(int home, String sha) {
    return reads
        .get(home)
        .ask(database -> Optional.ofNullable(database.script(sha)))
        .exceptionally(unreadable -> Optional.empty());
  }

  @Override
  protected int partOf(byte[] key) {
    return groups.groupOf(key);
  }

  @Override
  protected CompletableFuture<List<EncodedReply>> broadcast(
      CommandSpec spec,
      Request.Call call,
      boolean resp3,
      boolean mayBeOld,
      List<Integer> listed,
      UnaryOperator<EncodedReply> limit) {
    return all(
        (spec.isReadOnly() ? listed : groups.all())
            .stream()
                .map(group -> execute(group, spec, call, resp3, mayBeOld).thenApply(limit))
                .toList());
  }

  /** The cursor names the group, and after the last key of a group it points to the next group. */
  @Override
  protected @Nullable Part nextScan(Request.Call scan, List<Integer> listed) {
    int reached = ScanCursor.groupOf(scan.words()[1], groups.count());
    for (int group : listed) {
      if (group >= reached) {
        byte[] start = Bytes.of(Long.toString(ScanCursor.startOf(group)));
        return new Part(group, group == reached ? scan : scan.with(1, start));
      }
    }
    return null;
  }
}
