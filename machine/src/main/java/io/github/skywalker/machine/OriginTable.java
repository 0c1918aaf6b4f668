package io.github.skywalker.machine;

import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The table of origins: the last executed entry of every origin. It is part of the replicated state
 * of a group.
 *
 * <p>With this table, an entry that was proposed twice is executed once, and the entries of one
 * origin are executed in order. Rows are never deleted, because an old entry can arrive after its
 * origin was removed from the group and added again. Rules E1, E2.
 */
public final class OriginTable {

  /** The last executed entry of one origin. */
  public record Row(int boot, long sequence) {
    /** No entry of this origin was executed yet. */
    public static final Row NONE = new Row(0, 0);

    /**
     * Returns whether the entry with this boot count and number is the next one of the origin: the
     * next number of the same boot count, or number 1 of a higher one.
     */
    public boolean isFollowedBy(int nextBoot, long nextSequence) {
      return nextBoot == boot ? nextSequence == sequence + 1 : nextBoot > boot && nextSequence == 1;
    }
  }

  private static final int ROW_LONGS = 3;
  private static final long[] NO_ROWS = {};

  /** The node id, the boot count and the sequence number of each origin, ordered by node id. */
  private long[] rows = NO_ROWS;

  /** Returns the row of an origin, or {@link Row#NONE}. */
  public Row row(int node) {
    int at = find(node);
    return at < 0 ? Row.NONE : rowAt(at);
  }

  private Row rowAt(int at) {
    return new Row((int) rows[at + 1], rows[at + 2]);
  }

  /** Returns the index of a row, or else the complement of the index at which it belongs. */
  private int find(int node) {
    int low = 0;
    for (int high = rows.length / ROW_LONGS; low < high; ) {
      int middle = (low + high) >>> 1;
      long found = rows[middle * ROW_LONGS];
      if (found == node) {
        return middle * ROW_LONGS;
      }
      low = found < node ? middle + 1 : low;
      high = found < node ? high : middle;
    }
    return ~(low * ROW_LONGS);
  }

  /** Records an entry as executed if it is the next one of its origin. Returns whether it is. */
  boolean admit(Entry entry) {
    int at = find(entry.node());
    boolean isNext =
        at < 0
            ? Row.NONE.isFollowedBy(entry.boot(), entry.sequence())
            : rowAt(at).isFollowedBy(entry.boot(), entry.sequence());
    if (isNext) {
      put(at, entry.node(), entry.boot(), entry.sequence());
    }
    return isNext;
  }

  private void put(int found, int node, int boot, long sequence) {
    int at = found < 0 ? ~found : found;
    if (found < 0) {
      rows = Arrays.copyOf(rows, rows.length + ROW_LONGS);
      System.arraycopy(rows, at, rows, at + ROW_LONGS, rows.length - at - ROW_LONGS);
    }
    rows[at] = node;
    rows[at + 1] = boot;
    rows[at + 2] = sequence;
  }

  /** Replaces all rows by those of a checkpoint. */
  void restore(SortedMap<Integer, Row> others) {
    rows = NO_ROWS;
    others.forEach((node, row) -> put(find(node), node, row.boot, row.sequence));
  }

  public SortedMap<Integer, Row> rows() {
    SortedMap<Integer, Row> all = new TreeMap<>();
    for (int at = 0; at < rows.length; at += ROW_LONGS) {
      all.put((int) rows[at], rowAt(at));
    }
    return all;
  }
}
