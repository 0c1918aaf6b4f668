package io.github.skywalker.api;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A place in the feed of a group: after an event, and before the next one. It is the same on all
 * replicas.
 *
 * @param number the number of the event; the events of a group have the numbers 1, 2, 3, …
 * @param checksum covers all events up to this one. It tells a position from one with the same
 *     number in a group that was restored, recovered or created again.
 */
public record FeedPosition(long number, long checksum) {
  /** The position before the first command of each group. */
  public static final FeedPosition START = new FeedPosition(0, 0);

  /**
   * The position before the first event, also in a group that had commands below {@link
   * FeedOptions#sinceVersion}.
   */
  public static final FeedPosition BEFORE_EVENTS = new FeedPosition(0, 1);

  private static final Pattern TEXT = Pattern.compile("(\\d{1,18})-(\\p{XDigit}{16})");

  /**
   * Checks the number.
   *
   * @throws IllegalArgumentException if it is negative
   */
  public FeedPosition {
    if (number < 0) {
      throw new IllegalArgumentException("FeedPosition.number must be at least 0; got " + number);
    }
  }

  /**
   * Reads the result of {@link #toString}.
   *
   * @throws IllegalArgumentException if the text has another form
   */
  public static FeedPosition parse(String text) {
    Matcher parts = TEXT.matcher(text.strip());
    Checks.that(
        parts.matches(),
        "A position has the form 17-0123456789abcdef. Copy it from an event or a query");
    return new FeedPosition(
        Long.parseLong(parts.group(1)), HexFormat.fromHexDigitsToLong(parts.group(2)));
  }

  @Override
  public String toString() {
    return number + "-" + HexFormat.of().toHexDigits(checksum);
  }
}
