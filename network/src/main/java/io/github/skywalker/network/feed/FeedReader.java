package io.github.skywalker.network.feed;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.FeedException;
import io.github.skywalker.api.FeedException.Reason;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.Watches;
import io.github.skywalker.proto.EventPosition;
import io.github.skywalker.proto.FeedAnswer;
import io.github.skywalker.proto.FeedCall;
import io.github.skywalker.proto.FeedPoll;
import io.github.skywalker.proto.FeedResults.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One subscription: finds its groups, and holds its position in each. Rule O3. Thread: the loop.
 */
final class FeedReader {
  private static final long RETRY_NANOS = 500_000_000;

  /** The least time between two listings, while groups are being created. */
  private static final long LISTING_PAUSE_NANOS = 50_000_000;

  private final RoutedFeeds feeds;
  private final Selection selection;
  private final SubscriberQueue queue;
  private final CompletableFuture<Void> started;
  private final Map<GroupKey, Cursor> cursors = new LinkedHashMap<>();

  /** The first groups, until their positions are known. */
  private final Set<Cursor> starting = new HashSet<>();

  /** The groups that wait for room in the queue. */
  private final ArrayDeque<Cursor> paused = new ArrayDeque<>();

  /** A node with an old catalog may still list these groups. */
  private final Set<Integer> deleted = new HashSet<>();

  private final Watches<?>.Watcher newGroups;
  private final Runnable resume;
  private boolean isListingDue;
  private boolean hasEnded;

  FeedReader(
      RoutedFeeds feeds,
      Selection selection,
      SubscriberQueue queue,
      CompletableFuture<Void> started) {
    this.feeds = feeds;
    this.selection = selection;
    this.queue = queue;
    this.started = started;
    this.newGroups =
        feeds.watches.watcher(
            FeedCalls.ANY_NODE,
            result -> {
              if (result.getKind() == Result.Kind.REFUSED) {
                fail(Reason.REFUSED, "", result.getDetail());
              } else {
                listAgain();
              }
            });
    this.resume = () -> feeds.onLoop(this::resumePaused);
  }

  void start() {
    GroupKey only = selection.group();
    if (only == null) {
      list(true);
    } else {
      Cursor cursor = new Cursor(only);
      cursors.put(only, cursor);
      starting.add(cursor);
      cursor.findStart();
    }
  }

  void end() {
    hasEnded = true;
    newGroups.cancel();
    cursors.values().forEach(cursor -> cursor.watcher.cancel());
    paused.clear();
  }

  private void fail(Reason reason, String group, String detail) {
    end();
    queue.fail(new FeedException(reason, group, detail));
  }

  /** Repeats a call until it has an answer, or a refusal that would stay. */
  private void call(
      Supplier<CompletableFuture<FeedAnswer>> call,
      Consumer<FeedAnswer> then,
      BiConsumer<Reason, String> refused) {
    var unused =
        call.get()
            .whenComplete(
                (answer, failure) ->
                    feeds.onLoop(
                        () -> {
                          if (hasEnded) {
                            return;
                          }
                          if (failure == null) {
                            then.accept(answer);
                            return;
                          }
                          ControlResult why = ControlResult.ofFailure(failure);
                          switch (why.status()) {
                            case INVALID_NODE -> refused.accept(Reason.NO_GROUP, why.detail());
                            case CONFLICT, TOO_LARGE ->
                                refused.accept(Reason.REFUSED, why.detail());
                            default -> later(RETRY_NANOS, () -> call(call, then, refused));
                          }
                        }));
  }

  private void later(long nanos, Runnable task) {
    feeds.loop.at(
        feeds.clock.nanos() + nanos,
        () -> {
          if (!hasEnded) {
            task.run();
          }
        });
  }

  private void list(boolean isFirst) {
    isListingDue = false;
    call(
        () -> feeds.calls.list(selection.type()),
        all -> listed(all, isFirst),
        (reason, detail) -> fail(Reason.REFUSED, "", detail));
  }

  private void listAgain() {
    if (!isListingDue) {
      isListingDue = true;
      later(LISTING_PAUSE_NANOS, () -> list(false));
    }
  }

  private void listed(FeedAnswer all, boolean isFirst) {
    List<Cursor> added = new ArrayList<>();
    for (FeedAnswer.Listed group : all.getGroupsList()) {
      GroupKey key = GroupKey.of(group.getName());
      if (!cursors.containsKey(key) && !deleted.contains(group.getId())) {
        Cursor cursor = new Cursor(key);
        cursor.watch.setGroup(group.getId());
        cursors.put(key, cursor);
        added.add(cursor);
      }
    }
    if (isFirst) {
      if (selection.start() instanceof Selection.After after) {
        after.named().keySet().stream()
            .filter(name -> !cursors.containsKey(GroupKey.of(name)))
            .forEach(queue::addDeletion);
      }
      starting.addAll(added);
      tellIfStarted();
    }
    added.forEach(Cursor::findStart);
    newGroups.await(FeedPoll.Watch.newBuilder().setAdditions(all.getAdditions()));
  }

  private void tellIfStarted() {
    if (starting.isEmpty()) {
      queue.add(() -> started.complete(null));
    }
  }

  private void resumePaused() {
    for (int left = paused.size(); left > 0; left--) {
      paused.remove().await();
    }
  }

  /** The place of the subscription in one group. */
  private final class Cursor {
    final Watches<?>.Watcher watcher;
    final FeedPoll.Watch.Builder watch = FeedPoll.Watch.newBuilder();
    private final GroupKey key;
    private String name;

    Cursor(GroupKey key) {
      this.key = key;
      this.name = key.name().isEmpty() ? Integer.toString(key.id()) : key.name();
      this.watcher = feeds.watches.watcher(key, this::received);
      watch.setName(key.name()).setPrefix(selection.prefix());
      if (key.name().isEmpty()) {
        watch.setGroup(key.id());
      }
    }

    void findStart() {
      FeedCall.Builder question =
          selection.start() instanceof Selection.OfConsumer consumer
              ? FeedCall.newBuilder().setRegister(consumer.name())
              : FeedCall.newBuilder().setStatus(true);
      call(() -> feeds.calls.call(key, question), this::begin, this::refused);
    }

    private void begin(FeedAnswer answer) {
      if (answer.hasGroup()) {
        name = answer.getGroup().getName();
        // A listed id stays, so that a group which has taken the name counts as a later one.
        watch.setGroup(watch.hasGroup() ? watch.getGroup() : answer.getGroup().getId());
      }
      watch.setAfter(
          starting.contains(this) ? firstPosition(answer) : EventPosition.getDefaultInstance());
      queue.add(name, List.of(), watch.getAfter());
      noteStarted();
      await();
    }

    private EventPosition firstPosition(FeedAnswer answer) {
      if (selection.start() instanceof Selection.After after) {
        return FeedCodec.write(after.named().getOrDefault(name, after.other()));
      }
      if (selection.start() instanceof Selection.OfConsumer) {
        return answer.getConsumers(0).getPosition();
      }
      return selection.start() == Selection.End.OLDEST ? answer.getOldest() : answer.getNewest();
    }

    private void noteStarted() {
      if (starting.remove(this)) {
        tellIfStarted();
      }
    }

    void await() {
      if (queue.hasRoom(resume)) {
        watcher.await(watch);
      } else {
        paused.add(this);
      }
    }

    private void received(Result result) {
      switch (result.getKind()) {
        case EVENTS -> {
          // Many groups can answer at once. Their events are asked for again if there is no room.
          if (queue.hasRoom(resume)) {
            watch.setAfter(result.getUpTo()).setGroup(result.getGroup());
            queue.add(name, result.getEventsList(), result.getUpTo());
          }
          await();
        }
        case FELL_BEHIND -> refused(Reason.FELL_BEHIND, result.getDetail());
        case HISTORY_CHANGED -> refused(Reason.HISTORY_CHANGED, result.getDetail());
        case NO_GROUP -> refused(Reason.NO_GROUP, result.getDetail());
        default -> refused(Reason.REFUSED, result.getDetail());
      }
    }

    private void refused(Reason reason, String detail) {
      if (reason != Reason.NO_GROUP || selection.group() != null) {
        fail(reason, name, "The subscription to " + key + " has ended: " + detail);
        return;
      }
      cursors.remove(key);
      deleted.add(watch.getGroup());
      queue.addDeletion(name);
      noteStarted();
      listAgain();
    }
  }
}
