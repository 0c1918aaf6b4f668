package io.github.skywalker.storage.index;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stores the positions of the records of sealed segments, outside the journal and outside the heap.
 *
 * <p>The log does not depend on it: lost entries are rebuilt from the journal. The caller adds a
 * checksum to each entry. Thread: any.
 */
public interface SegmentIndex extends Closeable {

  /** The data about one group in one segment. */
  record Entry(int group, byte[] bytes) {}

  /**
   * Stores the entries of a segment, and then its summary. They need not be durable when this
   * method returns.
   */
  void put(long segment, List<Entry> entries, byte[] summary) throws IOException;

  /** Returns the entry of a group in a segment; null if there is none. */
  byte @Nullable [] entry(long segment, int group) throws IOException;

  /** Returns the summary of a segment; null if there is none. */
  byte @Nullable [] summary(long segment) throws IOException;

  /** Returns the segments with a summary. */
  List<Long> segments() throws IOException;

  void remove(long segment) throws IOException;
}
