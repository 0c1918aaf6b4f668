package io.github.skywalker.api;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of the feed of a group.
 *
 * @param oldest the position before the oldest event that is kept
 * @param newest the position of the newest event
 * @param bytes the size of the kept events
 * @param consumers the position of each named consumer
 * @param unanswered the number of sent messages without a reply, for each target that has any; the
 *     first 100 names
 */
public record FeedStatus(
    FeedPosition oldest,
    FeedPosition newest,
    long bytes,
    SortedMap<String, FeedPosition> consumers,
    SortedMap<String, Integer> unanswered) {
  /** Copies the maps. */
  public FeedStatus {
    consumers = Collections.unmodifiableSortedMap(new TreeMap<>(consumers));
    unanswered = Collections.unmodifiableSortedMap(new TreeMap<>(unanswered));
  }
}
