package io.github.skywalker.examples.journey.server.routing;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.examples.journey.commands.DataCommands;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.keyspace.CommandClient;
import io.github.skywalker.examples.journey.keyspace.Views;
import io.github.skywalker.examples.journey.server.groups.BarrierBatcher;
import io.github.skywalker.examples.journey.server.groups.BatchTrigger;
import io.github.skywalker.examples.journey.server.groups.GroupErrors;
import io.github.skywalker.examples.journey.server.groups.LocalRead;
import io.github.skywalker.examples.journey.server.groups.Patience;
import io.github.skywalker.examples.journey.server.groups.ReadSource;
import io.github.skywalker.examples.journey.server.managed.GroupDirectory;
import io.github.skywalker.examples.journey.server.managed.SlotMap;
import io.github.skywalker.examples.journey.server.wire.EncodedReply;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.Request;
import io.github.skywalker.examples.journey.store.CommandReport;
import io.github.skywalker.examples.journey.store.RoutedReads;
import io.github.skywalker.examples.journey.store.SlotScope;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes the reads of one event loop in the managed groups that serve their slots. Reads of many
 * connections share one linearizable question. Thread: the event loop, which also completes the
 * futures.
 */
final class SlotReader implements ReadSource {

  private static final int QUESTION_BYTES = 128 << 10;

  /**
   * The replies to the first reads of a series.
   *
   * @param reports a {@link CommandReport} for each reply; empty after a failure
   * @param owned see {@link RoutedReads.Answer}
   * @param id the group
   * @param position see {@link RoutedReads.Answer}
   */
  record Answered(
      List<EncodedReply> replies, List<byte[]> reports, BitSet owned, int id, long position) {}

  private record Series(List<RoutedReads.Read> reads, CompletableFuture<Answered> result) {}

  /** The reads for one group. */
  private final class Batcher {
    private final int id;
    private final BatchTrigger trigger = new BatchTrigger(loop, this::flush);
    private final Deque<Series> waiting = new ArrayDeque<>();
    private boolean isRunning;

    Batcher(int id) {
      this.id = id;
    }

    void flush() {
      String refusal = cluster.refusal(id);
      if (waiting.isEmpty() || (isRunning && refusal == null)) {
        return;
      }
      List<Series> batch = new ArrayList<>();
      for (int bytes = 0; !waiting.isEmpty() && (bytes < QUESTION_BYTES || refusal != null); ) {
        bytes += waiting.element().reads().stream().mapToInt(RoutedReads.Read::bytes).sum();
        batch.add(waiting.remove());
      }
      if (refusal != null) {
        fail(batch, List.of(EncodedReply.of(Reply.error(refusal))));
        return;
      }
      isRunning = true;
      var _ =
          query(RoutedReads.encode(Lists.transform(batch, Series::reads)))
              .whenCompleteAsync((answer, failure) -> ended(batch, answer, failure), loop);
    }

    /** Repeats a late question only once, when the group answers again: it may be the slow one. */
    private CompletableFuture<byte[]> query(byte[] question) {
      Supplier<CompletableFuture<byte[]>> attempt =
          () -> cluster.node().query(id, question, ReadConsistency.LINEARIZABLE);
      BooleanSupplier hasMajority = () -> cluster.refusal(id) == null;
      return attempt
          .get()
          .exceptionallyCompose(failure ->
              Patience.isTimeout(failure) && hasMajority.getAsBoolean()
                  ? Patience.read(
                          () ->
                              cluster
                                  .node()
                                  .query(
                                      id,
                                      RoutedReads.encode(List.of()),
                                      ReadConsistency.LINEARIZABLE),
                          hasMajority)
                      .thenCompose(empty -> attempt.get())
                  : CompletableFuture.failedFuture(failure));
    }

    private void ended(List<Series> batch, byte @Nullable [] encoded, @Nullable Throwable failure) {
      isRunning = false;
      trigger.answered(batch.size());
      if (failure != null) {
        boolean isDeleted =
            GroupErrors.cause(failure) instanceof NodeException known
                && known.status() == Status.INVALID_NODE;
        fail(
            batch,
            isDeleted
                ? List.of()
                : List.of(
                    EncodedReply.of(
                        Reply.error(GroupErrors.ofRead(cluster.describe(id), failure)))));
        return;
      }
      RoutedReads.Answer answer = RoutedReads.decode(requireNonNull(encoded));
      cluster.learn(id, answer.state());
      Lists.reverse(batch.subList(answer.series().size(), batch.size())).forEach(waiting::addFirst);
      for (int i = 0; i < answer.series().size(); i++) {
        Replies all = answer.series().get(i).replies();
        batch
            .get(i)
            .result()
            .complete(
                new Answered(
                    Views.of(all.count(), index -> EncodedReply.of(all, index)),
                    answer.series().get(i).reports(),
                    answer.owned(),
                    id,
                    answer.position()));
      }
    }

    private void fail(List<Series> batch, List<EncodedReply> replies) {
      batch.forEach(series ->
          series.result().complete(new Answered(replies, List.of(), new BitSet(), id, 0)));
    }
  }

  private final GroupDirectory cluster;
  private final EventExecutor loop;
  private final Map<Integer, Batcher> batchers = new HashMap<>();

  SlotReader(GroupDirectory cluster, EventExecutor loop) {
    this.cluster = cluster;
    this.loop = loop;
  }

  static RoutedReads.Read toRead(Request.Call call, boolean resp3, int scope) {
    return new RoutedReads.Read(
        resp3 ? RoutedReads.Kind.RESP3 : RoutedReads.Kind.RESP2,
        scope,
        call.database(),
        call.words());
  }

  /** Each question has its own barrier. */
  @Override
  public void awaitBarrier(BarrierBatcher.Reader reader) {
    loop.execute(() -> reader.passed(null));
  }

  @Override
  public @Nullable EncodedReply readNow(LocalRead read) {
    return null;
  }

  /** A read of a moving slot gets no reply, so it is proposed, and waits in the router. */
  @Override
  public CompletableFuture<List<EncodedReply>> readLater(List<LocalRead> reads) {
    SlotMap map = cluster.map();
    List<Integer> order = new ArrayList<>();
    Map<Integer, List<RoutedReads.Read>> byGroup = new HashMap<>();
    for (LocalRead read : reads) {
      int scope = SlotScope.of(read.spec(), read.call().words());
      int group = map.serverOf(scope);
      if (group == SlotMap.NO_GROUP) {
        break;
      }
      order.add(group);
      byGroup
          .computeIfAbsent(group, first -> new ArrayList<>())
          .add(toRead(read.call(), read.resp3(), scope));
    }
    if (order.isEmpty()) {
      return CompletableFuture.supplyAsync(List::of, loop);
    }
    Map<Integer, Answered> answers = new HashMap<>();
    List<CompletableFuture<?>> parts = new ArrayList<>();
    byGroup.forEach((group, own) ->
        parts.add(readIn(map.id(group), own).thenAccept(answered -> answers.put(group, answered))));
    return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> merge(reads, order, answers));
  }

  /** Returns the replies up to the first read without one. The later reads are repeated. */
  private List<EncodedReply> merge(
      List<LocalRead> reads, List<Integer> groups, Map<Integer, Answered> answers) {
    List<EncodedReply> replies = new ArrayList<>();
    Multiset<Integer> taken = HashMultiset.create();
    for (int group : groups) {
      Answered answered = requireNonNull(answers.get(group));
      int index = taken.add(group, 1);
      if (index == answered.replies().size()) {
        break;
      }
      replies.add(take(answered, index, reads.get(replies.size()).call()));
    }
    return replies;
  }

  /** Returns a reply for its client, and passes the read to the statistics and the tracking. */
  EncodedReply take(Answered answered, int index, Request.Call call) {
    CommandClient caller = call.caller();
    if (caller != null && !answered.reports().isEmpty()) {
      CommandReport.decode(
          answered.reports().get(index), caller.id(), cluster.audience().statistics());
      if (cluster.audience().tracks(caller.id())) {
        List<byte[]> keys = requireNonNull(DataCommands.find(call.words()[0])).keys(call.words());
        cluster.track(answered.id(), answered.position(), keys, caller.id());
      }
    }
    return answered.replies().get(index);
  }

  CompletableFuture<Answered> readIn(int id, List<RoutedReads.Read> reads) {
    Series series = new Series(reads, new CompletableFuture<>());
    Batcher batcher = batchers.computeIfAbsent(id, Batcher::new);
    batcher.waiting.add(series);
    batcher.trigger.added();
    return series.result();
  }

  /** Executes a read that is no command, and waits while its slot moves. */
  CompletableFuture<EncodedReply> ask(RoutedReads.Read read) {
    CompletableFuture<EncodedReply> reply = new CompletableFuture<>();
    ask(read, System.nanoTime() + SlotRouter.PATIENCE_NANOS, reply);
    return reply;
  }

  private void ask(RoutedReads.Read read, long deadline, CompletableFuture<EncodedReply> reply) {
    SlotMap map = cluster.map();
    int group = map.serverOf(read.scope());
    Runnable retry =
        () -> {
          cluster.hurry(read.scope());
          var _ =
              loop.schedule(
                  () -> ask(read, deadline, reply), SlotRouter.RETRY_MILLIS, TimeUnit.MILLISECONDS);
        };
    if (System.nanoTime() - deadline > 0) {
      reply.complete(EncodedReply.of(Reply.error(SlotRouter.NOT_SERVED)));
    } else if (group != SlotMap.NO_GROUP) {
      var _ =
          readIn(map.id(group), List.of(read))
              .thenAccept(answered ->
                  answered.replies().stream().findFirst().ifPresentOrElse(reply::complete, retry));
    } else if (read.scope() == SlotScope.ALL && map.isSharded()) {
      reply.complete(EncodedReply.of(Reply.error(SlotRouter.JUST_SHARDED)));
    } else {
      retry.run();
    }
  }

  /** Refuses the reads for groups without a majority, and forgets deleted groups. */
  void flush() {
    List.copyOf(batchers.values()).forEach(Batcher::flush);
    batchers
        .values()
        .removeIf(each ->
            each.waiting.isEmpty() && !each.isRunning && cluster.placement(each.id) == null);
  }
}
