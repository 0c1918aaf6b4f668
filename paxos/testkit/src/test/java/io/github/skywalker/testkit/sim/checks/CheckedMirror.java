package io.github.skywalker.testkit.sim.checks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.Mirror;
import io.github.skywalker.testkit.sim.world.Figures;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A copy of the {@link Bookings} of groups, with one row for each kind of booking. A row has the
 * number up to which it contains the bookings of its kind. Each event must be the next one that its
 * row lacks. Rule O13.
 */
@NullMarked
public final class CheckedMirror implements Mirror {

  private static final String EXACT = "a mirror gets exactly the events that its pages lack";
  private static final int PAGE_ROWS = 4;
  private static final List<String> KEYS =
      Stream.of(Booking.Kind.values()).map(Enum::name).sorted().toList();

  /** The copy of one group. */
  private static final class Copy {
    final Map<String, Integer> rows = new TreeMap<>();

    /** The last booking of the complete copy; null while it is being loaded, or has none. */
    @Nullable Booking last;

    /** Whether a restore has taken the group back, so that the copy may have lost bookings. */
    boolean isInDoubt;
  }

  private final String description;
  private final Bookings bookings;
  private final Figures figures;
  private final Map<String, Copy> copies = new TreeMap<>();

  public CheckedMirror(String description, Bookings bookings, Figures figures) {
    this.description = description;
    this.bookings = bookings;
    this.figures = figures;
  }

  @Override
  public void clear(String group) {
    if (copies.put(group, new Copy()) != null) {
      figures.count("copies of mirrors begun again");
    }
  }

  /** The machine answers each such question with the number of its bookings. */
  @Override
  public byte[] question(String group, byte[] from) {
    return new byte[1];
  }

  @Override
  public Optional<byte[]> load(String group, byte[] page) {
    figures.count("pages of mirrors");
    Map<String, Integer> rows = copyOf(group).rows;
    int end = Math.min(KEYS.size(), rows.size() + PAGE_ROWS);
    KEYS.subList(rows.size(), end).forEach(key -> rows.put(key, ByteBuffer.wrap(page).getInt()));
    return KEYS.stream().skip(end).findFirst().map(key -> key.getBytes(UTF_8));
  }

  private Copy copyOf(String group) {
    return Objects.requireNonNull(copies.get(group), "A page or an event precedes clear");
  }

  private boolean isChecked(String group) {
    return !bookings.names().isDeleted(group)
        && !(copyOf(group).isInDoubt && hasLostBookings(group));
  }

  private boolean hasLostBookings(String group) {
    Booking last = copyOf(group).last;
    List<Booking> all = bookings.of(group);
    return last != null && (last.number() > all.size() || !last.equals(all.get(last.number() - 1)));
  }

  /** Returns the number of the first booking that a row lacks. */
  private long firstLacked(String group, String key, int upTo) {
    List<Booking> all = bookings.of(group);
    return all.subList(Math.min(upTo, all.size()), all.size()).stream()
        .filter(each -> each.kind().name().equals(key))
        .mapToLong(Booking::number)
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }

  @Override
  public void onEvent(FeedEvent event) {
    String key = new String(event.key(), UTF_8);
    long number = event.position().number();
    Integer before = copyOf(event.group()).rows.put(key, (int) number);
    if (isChecked(event.group())
        && (before == null || firstLacked(event.group(), key, before) != number)) {
      bookings.judge.fail(
          EXACT,
          "%s gets %s %d of %s; its row is at %s",
          description,
          key,
          number,
          event.group(),
          before);
    }
  }

  @Override
  public void onProgress(String group, FeedPosition position) {
    if (!isChecked(group)) {
      return;
    }
    Copy copy = copyOf(group);
    int number = (int) position.number();
    boolean isEqual =
        copy.rows.size() == KEYS.size()
            && copy.rows.entrySet().stream()
                .allMatch(row ->
                    row.getValue() <= number
                        && firstLacked(group, row.getKey(), row.getValue()) > number);
    if (!isEqual) {
      bookings.judge.fail(
          EXACT, "%s has the rows %s of %s at %s", description, copy.rows, group, position);
    } else if (number > 0) {
      copy.last = bookings.of(group).get(number - 1);
    }
  }

  /** Notes that the groups are taken back to a backup. All copies must be complete. */
  public void noteRestore() {
    copies.values().forEach(copy -> copy.isInDoubt = true);
  }

  /** Returns whether the copy of a group has exactly its bookings. */
  public boolean hasAll(String group) {
    List<Booking> all = bookings.of(group);
    Copy copy = copies.get(group);
    return copy != null
        && Objects.equals(copy.last, all.isEmpty() ? null : all.get(all.size() - 1));
  }

  @Override
  public String toString() {
    return description;
  }
}
