package io.github.skywalker.network.feed;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedException;
import io.github.skywalker.api.FeedException.Reason;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.Shard;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.ShardSplitException;
import io.github.skywalker.network.requests.Watches;
import io.github.skywalker.proto.EventPosition;
import io.github.skywalker.proto.FeedAnswer;
import io.github.skywalker.proto.FeedCall;
import io.github.skywalker.proto.FeedPoll;
import io.github.skywalker.proto.FeedResults.Result;
import io.github.skywalker.proto.ShardOrigin;
import io.github.skywalker.proto.StoredEvent;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The place of a subscription in one group. Rule O3. Thread: the loop. */
final class GroupCursor {

  /** The pause between two checks of a group that is left out. */
  private static final long LEFT_OUT_NANOS = 2_000_000_000L;

  private enum Phase {
    FOLLOWED,
    /** The policy has refused the last watch, and the listener decides how to go on. */
    DENIED,
    /** The listener has left the group out, so only its deletion matters. */
    LEFT_OUT,
    /** The group is left out until the policy allows it again. */
    AWAITS_RIGHT
  }

  final GroupKey key;
  final FeedPoll.Watch.Builder watch = FeedPoll.Watch.newBuilder();

  private final FeedReader reader;
  private final SubscriberQueue queue;
  private final Watches<?>.Watcher watcher;

  /** Null unless the subscriber is a mirror. */
  private final @Nullable PageLoader pages;

  private String name;
  private Phase phase = Phase.FOLLOWED;
  private boolean isStopped;

  /** The keys of the group in the {@link ConsumerClaims}. */
  private List<GroupKey> claimed = List.of();

  /** Whether the listener has taken an error since the last events. */
  private boolean hasFailed;

  /** The position that the subscription has reached in an ancestor of the shard; null if none. */
  private @Nullable EventPosition reachedBefore;

  /** Null unless the shard comes from a split, and may have to wait for another one. */
  private @Nullable ShardOrigin origin;

  /** The first error after which the listener may have left out events; null if there was none. */
  InheritedEvents.@Nullable Gap gap;

  /** Whether a call has found that the shard is split. Thread: any. */
  private volatile boolean isSplit;

  GroupCursor(FeedReader reader, GroupKey key) {
    this.reader = reader;
    this.queue = reader.queue;
    this.key = key;
    this.name = key.name().isEmpty() ? Integer.toString(key.id()) : key.name();
    this.watcher = reader.feeds.watches.watcher(key, this::received);
    this.pages =
        reader.selection.start() instanceof Selection.OfMirror copy
            ? new PageLoader(reader, this, copy.mirror())
            : null;
    watch.setName(key.name()).setPrefix(reader.selection.prefix());
    if (key.name().isEmpty()) {
      watch.setGroup(key.id());
    }
  }

  String name() {
    return name;
  }

  void stop() {
    isStopped = true;
    cancel();
    if (pages != null) {
      pages.cancel();
    }
    claimed.forEach(each -> reader.feeds.claims.remove(each, requireNonNull(reader.consumer)));
  }

  /** Asks for no events until the next {@link #await}. */
  void cancel() {
    watcher.cancel();
    reader.unpause(this);
  }

  /** Makes a call in the group. Its refusal must go to {@link #refused}. */
  CompletableFuture<FeedAnswer> send(FeedCall.Builder call) {
    return reader
        .feeds
        .calls
        .call(key, call)
        .whenComplete((answer, failure) -> {
          if (failure != null && ShardSplitException.isCauseOf(failure)) {
            isSplit = true;
          }
        });
  }

  /** Returns the cursor that continues in a child of this shard. */
  GroupCursor continueIn(Shard child) {
    GroupCursor next = new GroupCursor(reader, GroupKey.of(child.group()));
    next.reachedBefore = watch.hasAfter() ? watch.getAfter() : reachedBefore;
    return next;
  }

  private void call(FeedCall.Builder question, Consumer<FeedAnswer> then) {
    reader.call(
        () ->
            isStopped
                ? CompletableFuture.completedFuture(FeedAnswer.getDefaultInstance())
                : send(question),
        answer -> {
          if (answer.getIsReplaced()) {
            requireNonNull(reader.consumer).replaced();
          } else if (answer.getNextClaim() != 0) { // Rule O18.
            question.getClaimBuilder().setSince(answer.getNextClaim());
            call(question, then);
          } else if (!isStopped) {
            then.accept(answer);
          }
        },
        this::refused);
  }

  /* The start. */

  void findStart() {
    // A running subscription has seen the former groups with this name itself.
    call(
        reader.consumer == null
            ? FeedCall.newBuilder().setStatus(true)
            : registration().setAsksForNamesake(!isLater()),
        this::found);
  }

  private FeedCall.Builder registration() {
    return requireNonNull(reader.consumer).registration(isLater());
  }

  /** Whether the subscription has found this group after its start. */
  private boolean isLater() {
    return !reader.isStarting(this);
  }

  private void found(FeedAnswer answer) {
    if (answer.getMayHaveNamesake()) {
      // The registration comes second, so that a consumer which crashes here is told again.
      queue.addDeletion(answer.getGroup().getName());
      queue.add(() -> reader.onLoop(() -> call(registration(), this::found)));
      return;
    }
    if (answer.hasGroup()) {
      name = answer.getGroup().getName();
      // A listed id stays, so that a group which has taken the name counts as a later one.
      watch.setGroup(watch.hasGroup() ? watch.getGroup() : answer.getGroup().getId());
    }
    origin =
        answer.hasOrigin() && pages == null && !reader.selection.isOfKey()
            ? answer.getOrigin()
            : null;
    if (pages != null) {
      pages.restart(0);
    } else if (!answer.getHistoryChanged().isEmpty()) {
      refused(Reason.HISTORY_CHANGED, answer.getHistoryChanged());
    } else if (beginsInFormerShards(answer.getGroup().getAncestorsList())) {
      refused(
          Reason.HISTORY_CHANGED,
          "the positions belong to shards that were deleted, and created again with another"
              + " number");
    } else {
      claim(answer);
      EventPosition first = firstPosition(answer);
      boolean isInherited = origin != null && first.getNumber() < origin.getOwnAfter().getNumber();
      attach(answer, origin != null && isInherited ? origin.getOwnAfter() : first);
    }
  }

  /** Whether the subscriber has no position in this shard, but one in a shard that it replaces. */
  private boolean beginsInFormerShards(List<String> ancestors) {
    return !reader.selection.isOfType() // A subscriber of a type gets the deletions.
        && reader.selection.start() instanceof Selection.After after
        && !after.named().containsKey(name)
        && after.named().keySet().stream()
            .anyMatch(other ->
                ShardSuccession.replaces(name, other)
                    && ancestors.stream().allMatch(each -> ShardSuccession.replaces(each, other)));
  }

  private EventPosition firstPosition(FeedAnswer answer) {
    Selection.Start start = reader.selection.start();
    if (reachedBefore != null) {
      return reachedBefore;
    } else if (!reader.isStarting(this)) {
      return EventPosition.getDefaultInstance();
    } else if (start instanceof Selection.After after) {
      FeedPosition newest = after.other();
      for (String ancestor : answer.getGroup().getAncestorsList()) {
        newest = after.named().getOrDefault(ancestor, newest);
      }
      return FeedCodec.write(after.named().getOrDefault(name, newest));
    } else if (start instanceof Selection.OfConsumer) {
      return answer.getConsumers(0).getPosition();
    }
    return start == Selection.End.OLDEST ? answer.getOldest() : answer.getNewest();
  }

  /** Passes on all selected events after a position. */
  void followFrom(EventPosition position) {
    if (!isStopped) {
      watch.setAfter(position).setPrefix(reader.selection.prefix());
      queue.add(name, List.of(), position);
      reader.noteStarted(this);
      await();
      reader.inherited.check();
    }
  }

  /* The events. */

  void await() {
    if ((origin == null || reader.inherited.admits(this, origin)) && reader.hasRoomFor(this)) {
      watcher.await(watch);
    }
  }

  boolean isLeftOut() {
    return phase == Phase.LEFT_OUT || phase == Phase.AWAITS_RIGHT;
  }

  private void received(Result result) {
    if (result.getKind() == Result.Kind.SPLIT) {
      isSplit = true;
      refused(Reason.NO_GROUP, result.getDetail());
      return;
    }
    boolean isLeftOut = isLeftOut();
    if (result.getIsDenial()) {
      phase = isLeftOut ? Phase.AWAITS_RIGHT : Phase.DENIED;
    } else if (!isLeftOut) {
      phase = Phase.FOLLOWED;
    }
    if (isLeftOut
        && result.getKind() != Result.Kind.NO_GROUP
        && result.getKind() != Result.Kind.REPLACED) {
      reader.later(LEFT_OUT_NANOS, this::checkLeftOut);
      return;
    }
    switch (result.getKind()) {
      case EVENTS -> {
        // Many groups can answer at once. Their events are asked for again if there is no room.
        if (reader.hasRoomFor(this)) {
          pass(result);
        }
      }
      case FELL_BEHIND -> refused(Reason.FELL_BEHIND, result.getDetail());
      case HISTORY_CHANGED -> refused(Reason.HISTORY_CHANGED, result.getDetail());
      case NO_GROUP -> refused(Reason.NO_GROUP, result.getDetail());
      case REPLACED -> requireNonNull(reader.consumer).replaced();
      default -> refused(Reason.REFUSED, result.getDetail());
    }
  }

  private void pass(Result events) {
    hasFailed = false;
    watch.setGroup(events.getGroup());
    if (pages != null && pages.isLoading()) {
      pages.received(events);
      return;
    }
    for (int i = 0; i < events.getEventsCount(); i++) {
      if (events.getEvents(i).getIsRestore()) {
        passRestore(events.getEventsList().subList(0, i), events.getEvents(i));
        return;
      }
    }
    watch.setAfter(events.getUpTo());
    queue.add(name, events.getEventsList(), events.getUpTo());
    await();
    reader.inherited.check();
  }

  /** Passes on the restore of a key. The later events are asked for again. */
  private void passRestore(List<StoredEvent> earlier, StoredEvent restore) {
    if (pages != null) {
      pages.restart(0);
      return;
    } else if (!earlier.isEmpty()) {
      watch.setAfter(FeedCodec.positionOf(earlier.getLast()));
      queue.add(name, earlier, watch.getAfter());
    }
    ByteString prefix = reader.selection.prefix();
    boolean isSelected = prefix.startsWith(restore.getKey()) || restore.getKey().startsWith(prefix);
    FeedEvent event = FeedCodec.read(name, restore);
    queue.add(() -> {
      boolean continues = queue.listener.onRestored(event) || !isSelected;
      reader.onLoop(() -> {
        if (continues) {
          followFrom(FeedCodec.positionOf(restore));
        } else {
          refused(
              Reason.HISTORY_CHANGED,
              "an operator has restored a key at the position "
                  + event.position()
                  + ". Read the state again, or implement FeedListener.onRestored");
        }
      });
    });
  }

  /* Errors. */

  /** Takes the error of the shard from which this one would have got its inherited events. */
  void refuseFrom(InheritedEvents.Gap ofSource) {
    gap = ofSource;
    refused(ofSource.reason(), ofSource.detail());
  }

  void refused(Reason reason, String detail) {
    if (isStopped) {
      return;
    }
    Shard shard = isSplit ? Shard.ofGroup(name).orElse(null) : null;
    if (shard != null) {
      if (pages != null) {
        queue.addDeletion(name); // A mirror loads the children.
      }
      reader.split(this, shard);
      return;
    }
    if (gap == null
        && watch.hasAfter()
        && (reason == Reason.FELL_BEHIND || reason == Reason.HISTORY_CHANGED)) {
      gap = new InheritedEvents.Gap(watch.getAfter().getNumber(), reason, detail);
    }
    FeedException error =
        new FeedException(reason, name, "The subscription to " + key + " has ended: " + detail);
    if (reason == Reason.NO_GROUP) {
      gone(error);
    } else if (pages != null && reason != Reason.REFUSED) {
      pages.restart(FeedReader.RETRY_NANOS);
    } else {
      if (pages != null) {
        pages.cancel();
      }
      queue.add(() -> {
        Optional<FeedPosition> next = queue.listener.onError(error);
        reader.onLoop(() -> resume(next, error));
      });
    }
  }

  private void gone(FeedException error) {
    if (reader.selection.isOfType()) {
      reader.noteDeletion(name, watch.getGroup());
    } else if (reader.consumer != null && !key.name().isEmpty()) {
      reader.consumer.toldOfDeletion(name, () -> reader.fail(error));
    } else {
      if (pages != null) {
        queue.addDeletion(name);
      }
      reader.fail(error);
    }
  }

  /** Continues as the listener has decided. An error that recurs at once is followed by a pause. */
  private void resume(Optional<FeedPosition> next, FeedException error) {
    long pause = hasFailed ? FeedReader.RETRY_NANOS : 0;
    hasFailed = true;
    if (next.isPresent()) {
      reader.later(pause, () -> continueAfter(FeedCodec.write(next.get())));
    } else if (!reader.selection.isOfType()) {
      reader.fail(error);
    } else {
      phase =
          phase == Phase.DENIED || phase == Phase.AWAITS_RIGHT
              ? Phase.AWAITS_RIGHT
              : Phase.LEFT_OUT;
      if (pages != null) {
        queue.addDeletion(name); // The copy would stay incomplete.
      }
      reader.noteStarted(this);
      checkLeftOut();
      reader.inherited.check();
    }
  }

  /** Waits for the deletion of the group, or for the return of the right to follow it. */
  private void checkLeftOut() {
    if (isStopped) {
      return;
    } else if (phase != Phase.AWAITS_RIGHT) {
      watcher.await(watch);
      return;
    }
    // A watch that is allowed again has no result until the group has an event.
    reader.call(
        () -> send(FeedCall.newBuilder().setStatus(true)),
        this::readmit,
        (reason, detail) -> {
          if (reason == Reason.NO_GROUP) {
            refused(reason, detail);
          } else {
            reader.later(LEFT_OUT_NANOS, this::checkLeftOut);
          }
        });
  }

  private void readmit(FeedAnswer status) {
    phase = Phase.FOLLOWED;
    if (isStopped) {
      return;
    } else if (pages != null) {
      pages.restart(FeedReader.RETRY_NANOS);
    } else {
      reader.later(FeedReader.RETRY_NANOS, () -> followFrom(watch.getAfter()));
    }
  }

  private void continueAfter(EventPosition position) {
    if (isStopped) {
      return;
    } else if (pages != null) {
      pages.restart(FeedReader.RETRY_NANOS);
    } else if (reader.consumer == null) {
      followFrom(position);
    } else {
      call(
          reader.consumer.commit(position).setClaim(watch.getClaim()),
          done -> committed(done, position));
    }
  }

  /** A registration that has met another history has claimed nothing, so it is repeated. */
  private void committed(FeedAnswer answer, EventPosition position) {
    if (watch.hasClaim()) {
      attach(answer, position);
      return;
    }
    call(
        registration(),
        registered -> {
          claim(registered);
          attach(answer, position);
        });
  }

  /** Lets the watches and the commits of a named consumer carry its claim. Rule O18. */
  private void claim(FeedAnswer registered) {
    NamedConsumer consumer = reader.consumer;
    if (consumer != null && registered.getConsumersCount() > 0) {
      watch.setConsumer(consumer.name).setClaim(consumer.claimIn(registered));
      claimed = List.of(GroupKey.of(name), GroupKey.of(watch.getGroup()));
      claimed.forEach(each -> reader.feeds.claims.put(each, consumer, watch.getClaim()));
    }
  }

  /** Lists a named consumer in the catalog if necessary, and then follows the group. */
  private void attach(FeedAnswer answer, EventPosition position) {
    if (answer.getNeedsCatalog() && reader.consumer != null) {
      reader.consumer.attach(answer.getGroup().getId(), () -> followFrom(position));
    } else {
      followFrom(position);
    }
  }
}
