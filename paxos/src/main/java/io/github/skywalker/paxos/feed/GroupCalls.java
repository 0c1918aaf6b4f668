package io.github.skywalker.paxos.feed;

import com.google.protobuf.UnsafeByteOperations;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.MachineFeed;
import io.github.skywalker.machine.feed.FeedState;
import io.github.skywalker.network.feed.FeedCodec;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.proto.ConsumerPosition;
import io.github.skywalker.proto.EventPosition;
import io.github.skywalker.proto.FeedAnswer;
import io.github.skywalker.proto.FeedCall;
import io.github.skywalker.proto.FeedPoll;
import io.github.skywalker.proto.FeedStep;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Serves the calls to the feed of a replica. The futures are completed like library callbacks.
 * Thread: any.
 */
public final class GroupCalls {
  private final Group group;
  private final FeedState feed;
  private final MachineFeed machine;

  private GroupCalls(Group group) {
    this.group = group;
    this.feed = group.applier().feed();
    this.machine = group.applier().machineFeed();
    if (machine.machineId() == Entry.TOMBSTONE) {
      throw new IllegalArgumentException(
          "group " + group.id() + " has no feed. Override StateMachine.feedOptions in its machine");
    }
  }

  /**
   * Returns the function for the read of a query. Its result is an encoded {@link FeedAnswer}, so
   * that it can wait like any other answer.
   *
   * @param known the other fields of the answer
   * @throws IllegalArgumentException if the group has no feed
   */
  public static Supplier<byte[]> question(Group group, FeedCall call, FeedAnswer known) {
    GroupCalls calls = new GroupCalls(group);
    return calls.ifActive(
        () -> calls.answer(call.getQuery()).mergeFrom(known).build().toByteArray());
  }

  /**
   * Serves a call that is no query. The future fails with {@link Status#CONFLICT} if a repetition
   * is useless.
   */
  public static CompletableFuture<FeedAnswer> serve(Group group, FeedCall call) {
    try {
      return new GroupCalls(group).serve(call);
    } catch (IllegalArgumentException invalid) {
      return CompletableFuture.failedFuture(
          new NodeException(Status.CONFLICT, String.valueOf(invalid.getMessage())));
    } catch (NodeException failed) {
      return CompletableFuture.failedFuture(failed);
    }
  }

  private CompletableFuture<FeedAnswer> serve(FeedCall call) {
    return switch (call.getCallCase()) {
      case STATUS -> read(ReadConsistency.LINEARIZABLE, () -> FeedCodec.write(feed.status()));
      case REGISTER -> register(checkName(call.getRegister()));
      case COMMIT -> commit(call.getCommit());
      case REMOVE ->
          change(
              FeedStep.newBuilder().setRemove(checkName(call.getRemove())),
              FeedAnswer::getDefaultInstance);
      case TRIM ->
          change(FeedStep.newBuilder().setTrim(call.getTrim()), FeedAnswer::getDefaultInstance);
      case QUERY, LIST, CALL_NOT_SET ->
          throw new IllegalArgumentException("the kind of the call is unknown");
    };
  }

  private <T> CompletableFuture<T> read(ReadConsistency consistency, Supplier<T> function) {
    return group.reads().libraryRead(consistency, ifActive(function)::get);
  }

  private <T> Supplier<T> ifActive(Supplier<T> function) {
    return () -> {
      if (!group.applier().machineFeed().isActive()) {
        throw notActive(group);
      }
      return function.get();
    };
  }

  /** Returns the failure of a call to a feed that does not exist yet. */
  public static NodeException notActive(Group group) {
    return new NodeException(
        Status.UNAVAILABLE,
        "group " + group.id() + " has not started, or has not reached FeedOptions.sinceVersion");
  }

  private FeedAnswer.Builder answer(FeedCall.Query query) {
    byte[] value =
        group
            .reads()
            .question(OptionalInt.of(machine.machineId()), query.getQuestion().toByteArray())
            .get();
    return FeedAnswer.newBuilder()
        .setValue(UnsafeByteOperations.unsafeWrap(value))
        .setNewest(feed.events().newest());
  }

  /* Consumers. */

  private static String checkName(String consumer) {
    return Catalog.checkName("the name of a consumer", consumer);
  }

  private CompletableFuture<FeedAnswer> register(String name) {
    return read(ReadConsistency.LINEARIZABLE, () -> feed.consumer(name) != null)
        .thenCompose(
            exists -> {
              ConsumerPosition.Builder first = ConsumerPosition.newBuilder().setName(name);
              return exists
                  ? CompletableFuture.completedFuture(consumer(name))
                  : change(FeedStep.newBuilder().setRegister(first), () -> consumer(name));
            });
  }

  private CompletableFuture<FeedAnswer> commit(ConsumerPosition next) {
    String name = checkName(next.getName());
    FeedPosition position =
        new FeedPosition(next.getPosition().getNumber(), next.getPosition().getChecksum());
    EventCursor probe =
        new EventCursor(FeedPoll.Watch.newBuilder().setAfter(next.getPosition()).build());
    if (probe.read(feed.events(), event -> {}) == EventCursor.Stop.HISTORY_CHANGED) {
      return CompletableFuture.failedFuture(foreign(position));
    }
    return change(
        FeedStep.newBuilder().setCommit(next),
        () -> {
          EventPosition stored = feed.consumer(name);
          if (position.number() > (stored == null ? feed.events().newest() : stored).getNumber()) {
            throw foreign(position);
          }
          return consumer(name);
        });
  }

  private NodeException foreign(FeedPosition position) {
    return new NodeException(
        Status.CONFLICT,
        "the position "
            + position
            + " is not in the feed of group "
            + group.id()
            + ". It is from another group, or from before a restore or a recovery");
  }

  private FeedAnswer consumer(String name) {
    EventPosition position = feed.consumer(name);
    if (position == null) {
      throw new NodeException(
          Status.CONFLICT,
          "the consumer \""
              + name
              + "\" was just removed, or group "
              + group.id()
              + " has "
              + GroupFeed.MAX_CONSUMERS
              + " others. Remove unused ones");
    }
    return FeedAnswer.newBuilder()
        .addConsumers(ConsumerPosition.newBuilder().setName(name).setPosition(position))
        .build();
  }

  private CompletableFuture<FeedAnswer> change(FeedStep.Builder step, Supplier<FeedAnswer> answer) {
    // Before that version, a member may have a library that does not know the entry.
    return machine.isActiveIn(group.view().versions())
        ? propose(group, Entry.TOMBSTONE, List.of(step.build())).thenApply(executed -> answer.get())
        : CompletableFuture.failedFuture(notActive(group));
  }

  /** Proposes steps. The future completes when this replica has executed at least one of them. */
  public static CompletableFuture<Void> propose(Group group, int machine, List<FeedStep> steps) {
    return group
        .proposals()
        .proposeSteps(machine, steps)
        .thenAccept(
            result -> {
              if (result.status() != Status.OK) {
                throw new NodeException(result.status(), result.detail());
              }
            });
  }
}
