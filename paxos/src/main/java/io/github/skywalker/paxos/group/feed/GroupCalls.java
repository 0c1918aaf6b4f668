package io.github.skywalker.paxos.group.feed;

import com.google.protobuf.UnsafeByteOperations;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.MachineFeed;
import io.github.skywalker.machine.feed.FeedState;
import io.github.skywalker.network.feed.FeedCodec;
import io.github.skywalker.network.requests.ShardSplitException;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.reads.DeferredRead;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.proto.ConsumerPosition;
import io.github.skywalker.proto.EventPosition;
import io.github.skywalker.proto.FeedAnswer;
import io.github.skywalker.proto.FeedCall;
import io.github.skywalker.proto.FeedPoll;
import io.github.skywalker.proto.FeedStep;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Serves the calls to the feed of a replica. The futures are completed like library callbacks.
 * Thread: any.
 */
public final class GroupCalls {
  static final int FORMAT_WITH_CLAIMS = 9;

  private final Group group;
  private final FeedState feed;
  private final MachineFeed machine;

  private GroupCalls(Group group) {
    this.group = group;
    this.feed = group.applier().feed();
    this.machine = group.applier().machines().feed();
    if (machine.machineId() == Entry.TOMBSTONE) {
      throw new IllegalArgumentException(
          "group "
              + group.readOnly().label()
              + " has no feed. Override StateMachine.feedOptions in its machine");
    }
  }

  /**
   * Returns the function for the read of a query. Its result is an encoded {@link FeedAnswer}, so
   * that it can wait like any other answer.
   *
   * @param known the other fields of the answer
   * @throws IllegalArgumentException if the group has no feed
   */
  public static Supplier<DeferredRead<byte[]>> question(
      Group group, FeedCall call, FeedAnswer known) {
    GroupCalls calls = new GroupCalls(group);
    return calls.ifActive(() -> calls.ask(call.getQuery(), known));
  }

  /**
   * Serves a call that is no query. The future fails with {@link Status#CONFLICT} if a repetition
   * is useless.
   *
   * @param history is stored with the position of a consumer; 0 for none. Rule O12.
   */
  public static CompletableFuture<FeedAnswer> serve(Group group, FeedCall call, long history) {
    return call(group, calls -> calls.serve(call, history));
  }

  /** Reads {@link FeedState#rowOf}. */
  public static CompletableFuture<ConsumerPosition> rowOf(Group group, String consumer) {
    return call(group, calls -> calls.read(() -> calls.feed.rowOf(consumer)));
  }

  /** Returns the answer to a consumer whose data may be from another history. Rule O12. */
  public static CompletableFuture<FeedAnswer> historyChanged(String change) {
    return CompletableFuture.completedFuture(
        FeedAnswer.newBuilder()
            .setHistoryChanged(
                "the group was "
                    + change
                    + ", and the consumer has not committed a position since then. Discard the data"
                    + " from the group, read its state again, and commit the position of that"
                    + " answer")
            .build());
  }

  /** Fails with {@link Status#CONFLICT} if a consumer belongs to another key of shards. */
  public static CompletableFuture<Boolean> checkOwner(Group group, String consumer, long owner) {
    return call(
        group,
        calls ->
            calls.read(() -> {
              calls.requireOwner(consumer, owner);
              return true;
            }));
  }

  private static <T> CompletableFuture<T> call(
      Group group, Function<GroupCalls, CompletableFuture<T>> call) {
    try {
      return call.apply(new GroupCalls(group));
    } catch (IllegalArgumentException invalid) {
      return Completions.failed(Status.CONFLICT, String.valueOf(invalid.getMessage()));
    } catch (NodeException failed) {
      return CompletableFuture.failedFuture(failed);
    }
  }

  private CompletableFuture<FeedAnswer> serve(FeedCall call, long history) {
    return switch (call.getCallCase()) {
      case STATUS -> read(() -> FeedCodec.write(feed.status()));
      case REGISTER -> register(rowFor(call, call.getRegister(), history).build());
      case COMMIT ->
          commit(
              rowFor(call, call.getCommit().getName(), history)
                  .setPosition(call.getCommit().getPosition())
                  .build());
      case REMOVE ->
          change(
              FeedStep.newBuilder().setRemove(checkName(call.getRemove())),
              FeedAnswer::getDefaultInstance);
      case TRIM -> trim(call.getTrim());
      case QUERY, LIST, CONSUMER, CALL_NOT_SET ->
          throw new IllegalArgumentException("the kind of the call is unknown");
    };
  }

  private <T> CompletableFuture<T> read(Supplier<T> function) {
    return group.reads().libraryRead(ReadConsistency.LINEARIZABLE, ifActive(function)::get);
  }

  private <T> Supplier<T> ifActive(Supplier<T> function) {
    return () -> {
      if (!group.applier().machines().feed().isActive()) {
        throw notActive(group);
      }
      return unlessSealed(function);
    };
  }

  /** A sealed shard ignores the steps of its consumers, and has old events. Rule Z6. */
  private <T> T unlessSealed(Supplier<T> function) {
    if (feed.split().isSealed()) {
      throw new ShardSplitException();
    }
    return function.get();
  }

  /** Returns the failure of a call to a feed that does not exist yet. */
  public static NodeException notActive(Group group) {
    return new NodeException(
        Status.UNAVAILABLE,
        "group "
            + group.readOnly().label()
            + " has not started, or has not reached FeedOptions.sinceVersion");
  }

  /** Thread: apply loop, so that the position belongs to the state that is asked. */
  private DeferredRead<byte[]> ask(FeedCall.Query query, FeedAnswer known) {
    FeedAnswer.Builder answer = known.toBuilder().setNewest(feed.events().newest());
    return group
        .reads()
        .question(OptionalInt.of(machine.machineId()), query.getQuestion().toByteArray())
        .get()
        .then(value ->
            answer.setValue(UnsafeByteOperations.unsafeWrap(value.get())).build().toByteArray());
  }

  /* Consumers. */

  private static String checkName(String consumer) {
    return Catalog.checkName("the name of a consumer", consumer);
  }

  private ConsumerPosition.Builder rowFor(FeedCall call, String name, long history) {
    ConsumerPosition.Builder row =
        ConsumerPosition.newBuilder()
            .setName(checkName(name))
            .setHistory(history)
            .setOwner(call.getOwner());
    if (call.hasKeyHash() && group.finalizedFormat() >= FORMAT_WITH_CLAIMS) {
      row.setKeyHash(call.getKeyHash());
    }
    return call.getClaim().getSubscriber() != 0 && group.finalizedFormat() >= FORMAT_WITH_CLAIMS
        ? row.setClaim(call.getClaim())
        : row;
  }

  private CompletableFuture<FeedAnswer> register(ConsumerPosition first) {
    return read(() -> feed.rowOf(first.getName()))
        .thenCompose(stored -> {
          if (first.hasClaim() && first.getClaim().getSince() == 0) {
            return CompletableFuture.completedFuture(nextClaim(stored));
          }
          return stored.hasPosition()
                  && (first.getHistory() == 0 || stored.getHistory() != 0)
                  && (first.getOwner() == 0 || stored.getOwner() != 0)
                  && !first.hasClaim()
              ? CompletableFuture.completedFuture(consumer(first))
              : store(first);
        });
  }

  /** The subscriber sends the number itself, so a late copy of its call replaces no newer claim. */
  private FeedAnswer nextClaim(ConsumerPosition stored) {
    long since = Math.max(stored.getClaim().getSince() + 1, group.clock().wallMillis());
    return FeedAnswer.newBuilder().setNextClaim(since).build();
  }

  private CompletableFuture<FeedAnswer> store(ConsumerPosition first) {
    return change(FeedStep.newBuilder().setRegister(first), () -> consumer(first));
  }

  private CompletableFuture<FeedAnswer> commit(ConsumerPosition next) {
    String name = next.getName();
    FeedPosition position =
        new FeedPosition(next.getPosition().getNumber(), next.getPosition().getChecksum());
    if (probe(next.getPosition()) == EventCursor.Stop.HISTORY_CHANGED) {
      return CompletableFuture.failedFuture(foreign(position));
    }
    return change(
        FeedStep.newBuilder().setCommit(next),
        () -> {
          requireOwner(name, next.getOwner());
          EventPosition stored = feed.consumer(name);
          if (position.number() > (stored == null ? feed.events().newest() : stored).getNumber()
              && !feed.isReplaced(name, next.getClaim())) {
            throw foreign(position);
          }
          return consumer(next);
        });
  }

  /** Compares a position with the events that are in memory. */
  private EventCursor.Stop probe(EventPosition position) {
    return new EventCursor(FeedPoll.Watch.newBuilder().setAfter(position).build())
        .read(feed.events(), event -> {});
  }

  /** A position from another history would delete events that nobody has read. */
  private CompletableFuture<FeedAnswer> trim(EventPosition upTo) {
    return read(() -> probe(upTo))
        .thenCompose(found -> {
          if (found == EventCursor.Stop.HISTORY_CHANGED || found == EventCursor.Stop.AHEAD) {
            throw foreign(new FeedPosition(upTo.getNumber(), upTo.getChecksum()));
          }
          return change(
              FeedStep.newBuilder().setTrim(upTo.getNumber()), FeedAnswer::getDefaultInstance);
        });
  }

  private NodeException foreign(FeedPosition position) {
    return new NodeException(
        Status.CONFLICT,
        "the position "
            + position
            + " is not in the feed of group "
            + group.readOnly().label()
            + ". It is from another group, or from before a restore or a recovery");
  }

  private void requireOwner(String name, long owner) {
    if (feed.hasOtherOwner(name, owner)) {
      throw new NodeException(
          Status.CONFLICT,
          String.format(
              "the consumer \"%s\" belongs to another key in group %s. Give the consumer of each"
                  + " key its own name, or follow whole shards with Shards.all",
              name, group.readOnly().label()));
    }
  }

  /** Returns the answer to a step that has been executed. */
  private FeedAnswer consumer(ConsumerPosition asked) {
    String name = asked.getName();
    requireOwner(name, asked.getOwner());
    ConsumerPosition stored = feed.rowOf(name);
    if (!stored.hasPosition()) {
      throw new NodeException(
          Status.CONFLICT,
          String.format(
              "the consumer \"%s\" was just removed, or group %s has %s others. Remove unused ones",
              name, group.readOnly().label(), GroupFeed.MAX_CONSUMERS));
    }
    if (feed.isReplaced(name, asked.getClaim())) {
      return FeedAnswer.newBuilder().setIsReplaced(true).build();
    }
    ConsumerPosition.Builder row =
        ConsumerPosition.newBuilder().setName(name).setPosition(stored.getPosition());
    if (asked.hasClaim()) {
      row.setClaim(asked.getClaim().toBuilder().setSince(stored.getClaim().getSince()));
    }
    return FeedAnswer.newBuilder().addConsumers(row).build();
  }

  private CompletableFuture<FeedAnswer> change(FeedStep.Builder step, Supplier<FeedAnswer> answer) {
    // Before that version, a member may have a library that does not know the entry.
    return machine.isActiveIn(group.view().versions())
        ? propose(group, Entry.TOMBSTONE, List.of(step.build()))
            .thenApply(executed -> unlessSealed(answer))
        : CompletableFuture.failedFuture(notActive(group));
  }

  /** Proposes steps. The future completes when this replica has executed at least one of them. */
  public static CompletableFuture<Void> propose(Group group, int machine, List<FeedStep> steps) {
    return propose(group, machine, steps, ProposeOptions.DEFAULT);
  }

  /** Like the other method, for steps that rely on a mastership. */
  public static CompletableFuture<Void> propose(
      Group group, int machine, List<FeedStep> steps, ProposeOptions how) {
    return group
        .proposals()
        .proposeSteps(machine, steps, how)
        .thenAccept(result -> {
          if (result.status() != Status.OK) {
            throw new NodeException(result.status(), result.detail());
          }
        });
  }
}
