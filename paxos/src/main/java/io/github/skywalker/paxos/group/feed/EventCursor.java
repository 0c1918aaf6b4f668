package io.github.skywalker.paxos.group.feed;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.machine.feed.EventLog;
import io.github.skywalker.proto.EventBlock;
import io.github.skywalker.proto.EventPosition;
import io.github.skywalker.proto.FeedPoll;
import io.github.skywalker.proto.StoredEvent;
import java.util.function.Consumer;

/**
 * The position of one watch in the feed of a replica. Rule O3. Thread: the loop of the {@link
 * WatchServer}.
 */
final class EventCursor {
  /** A read ends after this many bytes, whether their events are selected or not. */
  private static final int MAX_READ_BYTES = 64 << 10;

  /** The reason for which a read has ended. */
  enum Stop {
    /** At the newest event. */
    END,
    /** After the most bytes. */
    LIMIT,
    /** The next event is only on disk. */
    COLD,
    /** This replica has not reached the position. */
    AHEAD,
    /** The next event is deleted, or the group had commands before its feed. */
    FELL_BEHIND,
    /** The position has another checksum in this replica. */
    HISTORY_CHANGED
  }

  private final ByteString prefix;
  private long number;
  private long checksum;
  private int readBytes;

  EventCursor(FeedPoll.Watch watch) {
    this.prefix = watch.getPrefix();
    this.number = watch.getAfter().getNumber();
    this.checksum = watch.getAfter().getChecksum();
  }

  long number() {
    return number;
  }

  EventPosition position() {
    return EventPosition.newBuilder().setNumber(number).setChecksum(checksum).build();
  }

  /** The size of the events that the last read has passed. */
  int readBytes() {
    return readBytes;
  }

  /** Moves forward over the events in memory, and passes the selected ones on. */
  Stop read(EventLog log, Consumer<StoredEvent> selected) {
    readBytes = 0;
    while (readBytes < MAX_READ_BYTES) {
      EventBlock block = log.blockAfter(number);
      if (block == null) {
        return number < log.oldest().getNumber() ? Stop.FELL_BEHIND : Stop.COLD;
      }
      long passed = number - block.getAfter().getNumber();
      if (passed > block.getEventsCount()) {
        return Stop.AHEAD;
      }
      long expected =
          passed == 0
              ? block.getAfter().getChecksum()
              : block.getEvents((int) passed - 1).getChecksum();
      boolean fitsAnyFeed = number == 0 && checksum == FeedPosition.BEFORE_EVENTS.checksum();
      if (checksum != expected && !fitsAnyFeed) {
        return number == 0 && checksum == 0 ? Stop.FELL_BEHIND : Stop.HISTORY_CHANGED;
      }
      if (passed == block.getEventsCount()) {
        return Stop.END;
      }
      for (int i = (int) passed; i < block.getEventsCount(); i++) {
        StoredEvent event = block.getEvents(i);
        number = event.getNumber();
        checksum = event.getChecksum();
        readBytes += event.getSerializedSize();
        if (prefix.isEmpty() || event.getIsRestore() || event.getKey().startsWith(prefix)) {
          selected.accept(event);
        }
      }
    }
    return Stop.LIMIT;
  }
}
