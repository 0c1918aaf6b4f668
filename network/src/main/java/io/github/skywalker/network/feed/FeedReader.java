package io.github.skywalker.network.feed;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.FeedException;
import io.github.skywalker.api.FeedException.Reason;
import io.github.skywalker.api.Shard;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.Watches;
import io.github.skywalker.proto.FeedAnswer;
import io.github.skywalker.proto.FeedPoll;
import io.github.skywalker.proto.FeedResults.Result;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One subscription: finds its groups, and has a {@link GroupCursor} for each. Rule O3. Thread: the
 * loop.
 */
final class FeedReader {

  static final long RETRY_NANOS = 500_000_000;

  /** The least time between two listings, while groups are being created. */
  private static final long LISTING_PAUSE_NANOS = 50_000_000;

  final RoutedFeeds feeds;
  final Selection selection;
  final SubscriberQueue queue;
  final PageTurns pageTurns = new PageTurns();

  /** Null unless the subscriber is a named consumer. */
  final @Nullable NamedConsumer consumer;

  private final CompletableFuture<Void> started;
  private final Map<GroupKey, GroupCursor> cursors = new LinkedHashMap<>();
  final InheritedEvents inherited = new InheritedEvents(cursors.values());

  /** The first groups, until their positions are known. */
  private final Set<GroupCursor> starting = new HashSet<>();

  /** The groups that wait for room in the queue. */
  private final Set<GroupCursor> paused = new LinkedHashSet<>();

  /** The deletions since the last listing began. The listing may still have these groups. */
  private final Set<Integer> deleted = new HashSet<>();

  /** The deletions before the present listing began. Only a restore can put them into it. */
  private Set<Integer> deletedBefore = Set.of();

  private final Watches<?>.Watcher newGroups;
  private final Runnable resume;
  private boolean isListing;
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
                fail(new FeedException(Reason.REFUSED, "", result.getDetail()));
              } else {
                listAgain();
              }
            });
    this.resume = () -> onLoop(this::resumePaused);
    this.consumer =
        selection.start() instanceof Selection.OfConsumer named
            ? new NamedConsumer(this, named.name())
            : null;
  }

  void start() {
    if (selection.group() instanceof GroupFinder.Fixed fixed) {
      start(fixed.group());
    } else if (selection.group() instanceof GroupFinder.OfKey key) {
      call(
          key.lookup(),
          this::start,
          (reason, detail) -> fail(new FeedException(reason, "", detail)));
    } else {
      list(true);
    }
  }

  private void start(GroupKey only) {
    GroupCursor cursor = new GroupCursor(this, only);
    cursors.put(only, cursor);
    starting.add(cursor);
    cursor.findStart();
  }

  void end() {
    hasEnded = true;
    newGroups.cancel();
    cursors.values().forEach(GroupCursor::stop);
    paused.clear();
  }

  void fail(Throwable why) {
    end();
    queue.fail(why);
  }

  /* Calls and tasks. None of them continues after the end. */

  /** Repeats a call until it has an answer, or a refusal that would stay. */
  <T> void call(
      Supplier<CompletableFuture<T>> call, Consumer<T> then, BiConsumer<Reason, String> refused) {
    attempt(call.get(), then, refused, () -> later(RETRY_NANOS, () -> call(call, then, refused)));
  }

  /** Takes the end of a call. */
  <T> void attempt(
      CompletableFuture<T> call,
      Consumer<T> then,
      BiConsumer<Reason, String> refused,
      Runnable mayWorkLater) {
    var _ =
        call.whenComplete((answer, failure) ->
            onLoop(() -> {
              if (failure == null) {
                then.accept(answer);
                return;
              }
              ControlResult why = ControlResult.ofFailure(failure);
              switch (why.status()) {
                case INVALID_NODE -> refused.accept(Reason.NO_GROUP, why.detail());
                case CONFLICT, TOO_LARGE -> refused.accept(Reason.REFUSED, why.detail());
                default -> mayWorkLater.run();
              }
            }));
  }

  /** Thread: any. */
  void onLoop(Runnable task) {
    feeds.onLoop(unlessEnded(task));
  }

  void later(long nanos, Runnable task) {
    feeds.loop.at(feeds.clock.nanos() + nanos, unlessEnded(task));
  }

  private Runnable unlessEnded(Runnable task) {
    return () -> {
      if (!hasEnded) {
        task.run();
      }
    };
  }

  /* The groups of a type. */

  private void list(boolean isFirst) {
    isListing = true;
    isListingDue = false;
    deletedBefore = Set.copyOf(deleted);
    call(
        () -> feeds.calls.list(selection.type()),
        all -> {
          if (consumer == null) {
            listed(all, isFirst);
          } else {
            consumer.tellDeletions(all, isFirst, () -> listed(all, isFirst));
          }
        },
        (reason, detail) -> fail(new FeedException(Reason.REFUSED, "", detail)));
  }

  /** One listing runs at a time, so that no new group overtakes the deletion of its namesake. */
  private void listAgain() {
    if (!isListing) {
      isListing = true;
      later(LISTING_PAUSE_NANOS, () -> list(false));
    } else {
      isListingDue = true;
    }
  }

  private void listed(FeedAnswer all, boolean isFirst) {
    deleted.removeAll(deletedBefore);
    List<GroupCursor> added = new ArrayList<>();
    for (FeedAnswer.Listed group : all.getGroupsList()) {
      GroupKey key = GroupKey.of(group.getName());
      boolean awaitsSplit = // The cursor of the ancestor will pass its position on.
          group.getAncestorsList().stream().map(GroupKey::of).anyMatch(cursors::containsKey);
      if (!cursors.containsKey(key) && !deleted.contains(group.getId()) && !awaitsSplit) {
        GroupCursor cursor = new GroupCursor(this, key);
        cursor.watch.setGroup(group.getId());
        cursors.put(key, cursor);
        added.add(cursor);
      }
    }
    if (isFirst) {
      if (selection.start() instanceof Selection.After after) {
        Set<String> ancestors = new HashSet<>();
        all.getGroupsList().forEach(group -> ancestors.addAll(group.getAncestorsList()));
        after.named().keySet().stream()
            .filter(name -> !cursors.containsKey(GroupKey.of(name)) && !ancestors.contains(name))
            .forEach(queue::addDeletion);
      }
      starting.addAll(added);
      tellIfStarted();
    }
    added.forEach(GroupCursor::findStart);
    newGroups.await(FeedPoll.Watch.newBuilder().setAdditions(all.getAdditions()));
    isListing = false;
    if (isListingDue) {
      listAgain();
    }
  }

  /** Tells the subscriber of a deleted group of the type, unless it knows that. */
  void noteDeletion(String name, int id) {
    if (deleted.add(id)) {
      queue.addDeletion(name);
      GroupCursor cursor = cursors.remove(GroupKey.of(name));
      if (cursor != null) {
        cursor.stop();
        noteStarted(cursor);
        inherited.check();
      }
      listAgain();
    }
  }

  /* The cursors. */

  /** Replaces the cursor of a shard by those of its children. Rule Z6. */
  void split(GroupCursor parent, Shard shard) {
    cursors.remove(parent.key);
    parent.stop();
    deleted.add(parent.watch.getGroup());
    List<GroupCursor> added = new ArrayList<>();
    for (Shard child :
        selection.group() instanceof GroupFinder.OfKey key
            ? List.of(shard.childOf(key.hash()))
            : shard.children()) {
      if (!cursors.containsKey(GroupKey.of(child.group()))) {
        GroupCursor cursor = parent.continueIn(child);
        cursors.put(cursor.key, cursor);
        added.add(cursor);
      }
    }
    if (isStarting(parent)) {
      starting.addAll(added);
      noteStarted(parent);
    }
    added.forEach(GroupCursor::findStart);
  }

  boolean isStarting(GroupCursor cursor) {
    return starting.contains(cursor);
  }

  void noteStarted(GroupCursor cursor) {
    if (starting.remove(cursor)) {
      tellIfStarted();
    }
  }

  private void tellIfStarted() {
    if (starting.isEmpty()) {
      queue.add(() -> started.complete(null));
    }
  }

  /**
   * Returns whether the queue takes events. If not, the cursor asks for them again when it does.
   */
  boolean hasRoomFor(GroupCursor cursor) {
    boolean hasRoom = queue.hasRoom(resume);
    if (!hasRoom) {
      paused.add(cursor);
    }
    return hasRoom;
  }

  /** Whether a cursor waits until the subscriber has taken earlier events. */
  boolean isPaused(GroupCursor cursor) {
    return paused.contains(cursor);
  }

  /** Notes that a cursor wants no events for now. */
  void unpause(GroupCursor cursor) {
    paused.remove(cursor);
  }

  private void resumePaused() {
    List<GroupCursor> waiting = List.copyOf(paused);
    paused.clear();
    waiting.forEach(GroupCursor::await);
  }
}
