package io.github.skywalker.network.feed;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.FeedException.Reason;
import io.github.skywalker.api.Mirror;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.proto.EventPosition;
import io.github.skywalker.proto.FeedAnswer;
import io.github.skywalker.proto.FeedCall;
import io.github.skywalker.proto.FeedResults.Result;
import io.github.skywalker.proto.StoredEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the state of one group into a mirror. The pages come from different positions, so each one
 * waits until the earlier pages have got the events up to its position. The loaded rows are thus
 * always a part of one state, and the group must keep its events only for one page. Rule O13.
 *
 * <p>Thread: the loop.
 */
final class PageLoader {

  /**
   * A page whose events stop arriving may be of a history that the group has lost. They may also be
   * slow, so the time doubles with each repetition of a page.
   */
  private static final long PATIENCE_NANOS = 5_000_000_000L;

  private static final long MAX_PATIENCE_NANOS = 128 * PATIENCE_NANOS;

  private final FeedReader reader;
  private final GroupCursor cursor;
  private final Mirror mirror;

  /** The rows below this key are loaded. */
  private ByteString from = ByteString.EMPTY;

  /** The page that waits for events; null if none does. */
  private @Nullable FeedAnswer waiting;

  /** Counts the pages and the restarts, so that outdated tasks have no effect. */
  private int step;

  private long patienceNanos = PATIENCE_NANOS;
  private boolean isLoading;
  private boolean isFirstPage;

  PageLoader(FeedReader reader, GroupCursor cursor, Mirror mirror) {
    this.reader = reader;
    this.cursor = cursor;
    this.mirror = mirror;
  }

  boolean isLoading() {
    return isLoading;
  }

  /** Drops the present page. */
  void cancel() {
    step++;
    waiting = null;
    cursor.cancel();
    reader.pageTurns.release(this);
  }

  /** Reads the whole state, after a pause. */
  void restart(long pauseNanos) {
    isLoading = true;
    isFirstPage = true;
    patienceNanos = PATIENCE_NANOS;
    from = reader.selection.prefix();
    // A node reports the progress past other prefixes only once a second.
    cursor.watch.clearPrefix();
    askAfter(pauseNanos);
  }

  private Runnable ifCurrent(Runnable task) {
    int present = step;
    return () -> {
      if (step == present) {
        task.run();
      }
    };
  }

  private void askAfter(long pauseNanos) {
    cancel();
    reader.later(pauseNanos, ifCurrent(() -> reader.pageTurns.take(this, this::ask)));
  }

  private void ask() {
    int present = step;
    String name = cursor.name();
    byte[] key = from.toByteArray();
    reader.queue.add(() -> {
      ByteString question = ByteString.copyFrom(mirror.question(name, key));
      reader.onLoop(() -> query(question, present));
    });
  }

  private void query(ByteString question, int present) {
    if (step != present) {
      return;
    }
    FeedCall.Builder call = FeedCall.newBuilder();
    call.getQueryBuilder()
        .setQuestion(question)
        .setConsistency(ReadConsistency.LINEARIZABLE.name());
    reader.attempt(
        cursor.send(call),
        page -> {
          if (step == present) {
            answered(page);
          }
        },
        (reason, detail) -> {
          if (step == present) {
            cursor.refused(reason, detail);
          }
        },
        ifCurrent(() -> askAfter(FeedReader.RETRY_NANOS)));
  }

  private void answered(FeedAnswer page) {
    EventPosition reached = cursor.watch.getAfter();
    if (reader.selection.isOfType() && !page.getGroup().getType().equals(reader.selection.type())) {
      cursor.refused(Reason.NO_GROUP, "its name belongs to a group of another type");
    } else if (isFirstPage) {
      if (page.hasGroup()) {
        cursor.watch.setGroup(page.getGroup().getId());
      }
      load(page);
    } else if (page.hasGroup() && page.getGroup().getId() != cursor.watch.getGroup()) {
      restart(0);
    } else if (page.getNewest().equals(reached)) {
      load(page);
    } else if (page.getNewest().getNumber() <= reached.getNumber()) {
      restart(0);
    } else {
      waiting = page;
      cursor.await();
      checkProgress(reached);
    }
  }

  private void checkProgress(EventPosition before) {
    reader.later(
        patienceNanos,
        ifCurrent(() -> {
          if (waiting != null
              && cursor.watch.getAfter().equals(before)
              && !reader.isPaused(cursor)) {
            patienceNanos = Math.min(MAX_PATIENCE_NANOS, 2 * patienceNanos);
            askAfter(0);
          } else if (waiting != null) {
            checkProgress(cursor.watch.getAfter());
          }
        }));
  }

  /** Passes on the events that precede the waiting page, and concern loaded rows. */
  void received(Result events) {
    FeedAnswer page = Objects.requireNonNull(waiting);
    EventPosition wanted = page.getNewest();
    List<StoredEvent> due = new ArrayList<>();
    for (StoredEvent event : events.getEventsList()) {
      if ((event.getNumber() == wanted.getNumber() && event.getChecksum() != wanted.getChecksum())
          || (event.getNumber() <= wanted.getNumber() && event.getIsRestore())) {
        restart(0);
        return;
      } else if (event.getNumber() <= wanted.getNumber() && isLoaded(event.getKey())) {
        due.add(event);
      }
    }
    reader.queue.add(cursor.name(), due);
    if (events.getUpTo().getNumber() >= wanted.getNumber()) {
      load(page);
    } else {
      cursor.watch.setAfter(events.getUpTo());
      cursor.await();
    }
  }

  private boolean isLoaded(ByteString key) {
    return key.startsWith(reader.selection.prefix()) && isBelow(key, from);
  }

  private static boolean isBelow(ByteString key, ByteString limit) {
    return ByteString.unsignedLexicographicalComparator().compare(key, limit) < 0;
  }

  private void load(FeedAnswer page) {
    waiting = null;
    cursor.watch.setAfter(page.getNewest());
    int present = step;
    String name = cursor.name();
    boolean clears = isFirstPage;
    isFirstPage = false;
    reader.queue.add(() -> {
      if (clears) {
        mirror.clear(name);
      }
      Optional<ByteString> next =
          mirror.load(name, page.getValue().toByteArray()).map(ByteString::copyFrom);
      reader.onLoop(() -> loaded(next, present));
    });
  }

  private void loaded(Optional<ByteString> next, int present) {
    if (step != present) {
      return;
    } else if (next.isEmpty()) {
      cancel();
      isLoading = false;
      cursor.followFrom(cursor.watch.getAfter());
    } else if (isBelow(from, next.get())) {
      from = next.get();
      askAfter(0);
    } else {
      reader.fail(
          new IllegalStateException(
              "Mirror.load must return a key above the first one of its page, or empty after the"
                  + " last page"));
    }
  }
}
