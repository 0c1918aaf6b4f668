package io.github.skywalker.machine.history;

import io.github.skywalker.api.HistoryPage;
import io.github.skywalker.api.HistoryPage.Piece;
import io.github.skywalker.api.HistoryPage.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Builds one {@link HistoryPage} from records that come in reverse order. It takes only the record
 * that precedes the last taken one. So it passes over those that a start has written again, and
 * those of an execution that has failed. Not thread-safe.
 */
final class HistoryScan {
  private static final int PAGE_BYTES = 384 << 10;

  /** Each piece counts with this size for its other fields. */
  private static final int PIECE_BYTES = 32;

  /** Stands for the last part of an instance, whose number is not known yet. */
  private static final int LAST_PART = -1;

  private final int group;
  private final byte[] key;
  private final long wantedMillis;
  private final List<Piece> pieces = new ArrayList<>();

  private long instance;
  private int part;
  private long bytes;
  private OptionalLong since = OptionalLong.empty();

  HistoryScan(int group, byte[] key, Position from, long wantedMillis) {
    this.group = group;
    this.key = key;
    this.wantedMillis = wantedMillis;
    this.instance = from.instance();
    this.part = from.part();
  }

  void take(HistoryRecord record) {
    if (record.group() != group
        || (record.instance() != instance && instance != Position.NEWEST.instance())
        || !(part == LAST_PART ? record.isLastPart() : record.part() == part)) {
      return;
    }
    instance = record.instance();
    for (byte[] note : record.notes(key).reversed()) {
      pieces.add(new Piece(instance, record.millis(), note));
      bytes += PIECE_BYTES + note.length;
    }
    part = record.part() - 1;
    if (part == LAST_PART) {
      instance--;
      long before = record.millisBefore();
      long known = before != 0 ? before : record.millis() - 1;
      since = known > 0 ? OptionalLong.of(known) : since;
    }
  }

  /** Returns whether no earlier instance is wanted. */
  boolean isComplete() {
    return instance <= 0 || (since.isPresent() && since.getAsLong() < wantedMillis);
  }

  boolean isFull() {
    return bytes >= PAGE_BYTES;
  }

  /** Returns the page. The next one reads the records before a place. */
  HistoryPage end(long file, int offset, boolean hasMoreRecords) {
    return new HistoryPage(
        pieces, new Position(instance, part, file, offset), since, isComplete() || !hasMoreRecords);
  }
}
