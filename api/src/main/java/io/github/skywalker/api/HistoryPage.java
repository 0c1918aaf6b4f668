package io.github.skywalker.api;

import java.util.List;
import java.util.OptionalLong;

/**
 * A result of {@link ClusterControl#readHistory}: the notes with one key in consecutive instances.
 *
 * @param pieces the newest one first. The note of an instance can have several, also across pages.
 * @param next continues after this page. Its instance is the newest one that is not read
 *     completely.
 * @param sinceMillis the time of the group at the instance of {@code next}, or the time of its
 *     first instance with a time if it had none; empty if this page has completed no instance
 * @param isLast whether the node lacks that instance, or the requested time is reached
 */
public record HistoryPage(
    List<Piece> pieces, Position next, OptionalLong sinceMillis, boolean isLast) {

  /** Some bytes of the note of an instance, with the time of the group at that instance. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record Piece(long instance, long millis, byte[] bytes) {}

  /** A place in the history of one node. Only its instance has a meaning on other nodes. */
  public record Position(long instance, int part, long file, int offset) {
    /** The newest instance that the node has. */
    public static final Position NEWEST = at(Long.MAX_VALUE);

    /** Returns the position at which reading begins with an instance. */
    public static Position at(long instance) {
      return new Position(instance, -1, Long.MAX_VALUE, Integer.MAX_VALUE);
    }
  }
}
