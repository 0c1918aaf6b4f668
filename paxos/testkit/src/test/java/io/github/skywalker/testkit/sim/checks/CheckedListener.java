package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedException;
import io.github.skywalker.api.FeedListener;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.testkit.sim.world.Figures;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Compares the events of one subscription with the {@link Bookings} of the groups that are not
 * deleted.
 */
@NullMarked
public final class CheckedListener implements FeedListener {

  public static final String NO_GAP = "events without gap or repetition";

  /** More than the size of an event in the feed, without its value. */
  private static final int EVENT_OVERHEAD_BYTES = 64;

  /** The promises of the library that depend on the kind of a subscription. */
  public interface Terms {
    /** Whether the subscription may begin after the event with this number. */
    boolean mayBegin(String group, long number);

    /** Whether the group must keep the events after this number for the subscriber. */
    default boolean holds(String group, long number) {
      return false;
    }

    /** Whether a newer subscription may have the same consumer. Rule O18. */
    default boolean mayBeReplaced() {
      return false;
    }

    /** Called for each position that the subscription reports. */
    default void reached(String group, FeedPosition position) {}
  }

  private final String description;
  private final Bookings bookings;
  private final Figures figures;
  private final String prefix;
  private final Terms terms;
  private final Map<String, FeedPosition> positions = new TreeMap<>();

  public CheckedListener(
      String description, Bookings bookings, Figures figures, String prefix, Terms terms) {
    this.description = description;
    this.bookings = bookings;
    this.figures = figures;
    this.prefix = prefix;
    this.terms = terms;
  }

  /** Whether the events after a number exceed a size, so that the first of them may be deleted. */
  public static boolean exceed(List<Booking> all, long number, long bytes) {
    return all.stream()
            .skip(number)
            .mapToLong(each -> each.encode().length + EVENT_OVERHEAD_BYTES)
            .sum()
        > bytes;
  }

  /** The last position in each group. */
  public Map<String, FeedPosition> positions() {
    return positions;
  }

  /** Returns the next booking that the subscriber must get; null if there is none yet. */
  public @Nullable Booking due(String group) {
    List<Booking> all = bookings.of(group);
    long passed = Math.min(all.size(), positions.getOrDefault(group, FeedPosition.START).number());
    return all.subList((int) passed, all.size()).stream()
        .filter(each -> each.kind().name().startsWith(prefix))
        .findFirst()
        .orElse(null);
  }

  @Override
  public void onEvent(FeedEvent event) {
    if (bookings.names().isDeleted(event.group())) {
      return;
    }
    figures.count("events delivered");
    Booking due = due(event.group());
    if (due == null
        || due.number() != event.position().number()
        || due.instance() != event.instance()
        || !Arrays.equals(due.kind().key(), event.key())
        || !Arrays.equals(due.encode(), event.value())) {
      fail(
          "gets %s at %s of %s; due is %s",
          CommandText.ofBytes(event.value()), event.position(), event.group(), due);
    }
    positions.put(event.group(), event.position());
  }

  @Override
  public void onProgress(String group, FeedPosition position) {
    if (bookings.names().isDeleted(group)) {
      return;
    }
    Booking due = due(group);
    FeedPosition last = positions.put(group, position);
    long number = position.number();
    boolean isRight =
        last == null
            ? terms.mayBegin(group, number)
            : position.equals(last)
                || (number > last.number() && (due == null || number < due.number()));
    if (!isRight || number > bookings.of(group).size()) {
      fail("moves from %s to %s in %s; due is %s", last, position, group, due);
    }
    terms.reached(group, position);
  }

  @Override
  public void onDeleted(String group) {
    figures.count("deletions told to subscribers");
    if (!bookings.names().isDeleted(group)) {
      fail("is told that %s is deleted", group);
    }
  }

  /**
   * Checks the reason for which the subscription has ended, on a node or client that is open.
   *
   * @param keptBytes see {@link FeedOptions#keptBytes}
   */
  public void failed(Throwable failure, long keptBytes) {
    if (!(failure instanceof FeedException end)) {
      fail("ends with %s", failure);
      return;
    }
    figures.count("subscription: " + end.reason());
    String group = end.group();
    long number = positions.getOrDefault(group, FeedPosition.START).number();
    boolean isBehind = exceed(bookings.of(group), number, keptBytes) && !terms.holds(group, number);
    boolean isTrue =
        switch (end.reason()) {
          case FELL_BEHIND -> isBehind || bookings.names().isDeleted(group);
          case NO_GROUP, HISTORY_CHANGED -> bookings.names().isDeleted(group);
          case REPLACED -> terms.mayBeReplaced();
          case REFUSED, CLOSED -> false;
        };
    if (!isTrue) {
      fail("ends after event %d of %s with %s: %s", number, group, end.reason(), end.getMessage());
    }
  }

  private void fail(String format, @Nullable Object... arguments) {
    bookings.judge.fail(NO_GAP, description + " " + format, arguments);
  }

  @Override
  public String toString() {
    return description;
  }
}
