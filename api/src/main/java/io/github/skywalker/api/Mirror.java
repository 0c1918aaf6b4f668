package io.github.skywalker.api;

import java.util.Optional;

/**
 * A copy of the state of groups, such as a cache or an index. See {@link Feed#mirror}.
 *
 * <p>The state consists of rows in the order of their keys, compared as unsigned bytes. Each event
 * changes only the row with its key; a state that is read in a single page may have any events.
 * {@link #onEvent} gets exactly the changes that the loaded pages lack. {@link #onProgress} is
 * called only while the copy of a group is complete, and equals its state at that position. {@link
 * #onError} gets only {@code REFUSED}. In place of {@link #onRestored}, the group is loaded again.
 *
 * <p>Thread: one call at a time. A call may block. An exception ends the subscription.
 */
public interface Mirror extends FeedListener {

  /** Discards all data of a group. Called before its first page, and when it was deleted. */
  void clear(String group) throws Exception;

  /**
   * Returns the query for one page of rows, for the machine that has the feed.
   *
   * @param from the lowest key of the page; for the first one, the prefix of the feed
   */
  byte[] question(String group, byte[] from) throws Exception;

  /**
   * Adds the rows in the answer to a {@link #question}. Rows beyond the prefix of the feed get no
   * events, so drop them, and return empty.
   *
   * @return the key at which the next page begins. This page has all rows below it. Empty after the
   *     last page.
   */
  Optional<byte[]> load(String group, byte[] page) throws Exception;

  @Override
  default void onDeleted(String group) throws Exception {
    clear(group);
  }
}
