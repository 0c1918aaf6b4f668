package io.github.skywalker.machine.feed;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.proto.EventBlock;
import io.github.skywalker.proto.EventPosition;
import io.github.skywalker.proto.FeedImage;
import io.github.skywalker.proto.StoredEvent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.StreamSupport;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The kept events of one replica: segments on disk, and a short tail in memory. Rules O1, O2.
 *
 * <p>Thread: any for the public methods, apply loop for the others. Guarded by this object, whose
 * lock is never held while the disk is used.
 */
public final class EventLog {
  private static final int BLOCK_BYTES = 16 << 10;
  private static final long MAX_SEGMENT_BYTES = 4 << 20;

  /** The kept size and the kept time are each divided into about this many segments. */
  private static final int SEGMENTS = 16;

  private static final int READ_AHEAD_BYTES = 128 << 10;

  private static final long CHECKSUM_FACTOR = 0x9E3779B97F4A7C15L;
  private static final Logger log = LoggerFactory.getLogger(EventLog.class);

  /** Null if all events stay in memory. */
  private final @Nullable FeedFiles files;

  private List<EventSegment> segments = new ArrayList<>(0);
  private long segmentBytes;
  private EventTail tail = new EventTail(EventPosition.getDefaultInstance());

  private boolean hasUnwritten;
  private boolean hasWarned;

  EventLog(@Nullable FeedFiles files) {
    this.files = files;
  }

  public static EventPosition positionOf(StoredEvent event) {
    return EventPosition.newBuilder()
        .setNumber(event.getNumber())
        .setChecksum(event.getChecksum())
        .build();
  }

  /** Returns the position before the oldest event. */
  public synchronized EventPosition oldest() {
    return segments.isEmpty() ? tail.after : segments.get(0).after;
  }

  /** Like {@link #oldest}, without the events that stay only for present subscribers. Rule O15. */
  synchronized EventPosition oldestOffered() {
    return segments.size() > 1 && segments.get(0).isOverdue ? segments.get(1).after : oldest();
  }

  public synchronized EventPosition newest() {
    return tail.newest();
  }

  public synchronized long bytes() {
    return segmentBytes + tail.bytes();
  }

  /* Writing. */

  /**
   * Gives an empty feed another first position than {@code START}, because earlier commands have no
   * events. Rule O1. Thread: apply loop.
   */
  public synchronized void beginLate() {
    setTail(
        EventPosition.newBuilder().setChecksum(FeedPosition.BEFORE_EVENTS.checksum()).build(),
        List.of());
  }

  synchronized void append(
      long instance,
      long millis,
      ByteString key,
      @Nullable ByteString ofEvent,
      FeedOptions options) {
    ByteString value = ofEvent == null ? ByteString.EMPTY : ofEvent; // A restore has none.
    EventPosition before = newest();
    CRC32C content = new CRC32C();
    content.update(key.toByteArray());
    content.update(value.toByteArray());
    long checksum =
        mix(
            mix(mix(before.getNumber() == 0 ? 0 : before.getChecksum(), instance), millis),
            (long) key.size() << Integer.SIZE | content.getValue());
    StoredEvent event =
        StoredEvent.newBuilder()
            .setNumber(before.getNumber() + 1)
            .setChecksum(checksum)
            .setInstance(instance)
            .setMillis(millis)
            .setKey(key)
            .setValue(value)
            .setIsRestore(ofEvent == null)
            .build();
    tail.add(event);
    if (tail.bytes() >= Math.min(BLOCK_BYTES, segmentLimit(options))) {
      cutTail(options);
    }
  }

  private static long mix(long checksum, long more) {
    long product = (checksum ^ more) * CHECKSUM_FACTOR;
    return product ^ (product >>> Integer.SIZE);
  }

  private long segmentLimit(FeedOptions options) {
    return Math.min(MAX_SEGMENT_BYTES, Math.max(options.keptBytes(), segmentBytes) / SEGMENTS);
  }

  private void cutTail(FeedOptions options) {
    EventBlock block = tail.block();
    long millis = block.getEvents(0).getMillis();
    EventSegment last = segments.isEmpty() ? null : segments.getLast();
    // The count bounds the small files while a consumer holds old events back.
    if (last == null
        || last.bytes >= segmentLimit(options)
        || (millis - last.firstMillis > options.keptTime().toMillis() / SEGMENTS
            && segments.size() < 4 * SEGMENTS)) {
      last = new EventSegment(tail.after, millis);
      segments.add(last);
    }
    last.add(block);
    segmentBytes += block.getSerializedSize();
    hasUnwritten = true;
    setTail(newest(), List.of());
  }

  private void setTail(EventPosition after, List<StoredEvent> events) {
    tail = new EventTail(after);
    events.forEach(tail::add);
  }

  /**
   * Writes the complete blocks. A full disk must not halt the group, which can still delete data.
   */
  void write() throws IOException {
    if (!hasUnwritten || files == null) {
      return;
    }
    try {
      for (EventSegment segment : segments) {
        if (segment.unwrittenBytes() > 0) {
          segment.write(files);
        }
      }
      hasUnwritten = false;
      hasWarned = false;
      files.cache().unwritten.release(this);
    } catch (IOException failed) {
      long waiting = segments.stream().mapToLong(EventSegment::unwrittenBytes).sum();
      if (!files.cache().unwritten.hold(this, waiting)) {
        throw failed;
      }
      if (!hasWarned) {
        log.warn(
            "Events cannot be written, and wait in memory. Check the disk: {}", failed.toString());
        hasWarned = true;
      }
    }
  }

  /** Deletes the events that need not be kept. */
  void trim(FeedOptions options, long millis, Iterable<EventPosition> consumers) {
    for (EventSegment old = takeOld(options, millis, consumers);
        old != null;
        old = takeOld(options, millis, consumers)) {
      old.release(files);
    }
  }

  private synchronized @Nullable EventSegment takeOld(
      FeedOptions options, long millis, Iterable<EventPosition> consumers) {
    long expiry = millis - options.keptTime().toMillis();
    if (expiry > 0 && tail.firstTime() < expiry) {
      cutTail(options);
    }
    if (segments.isEmpty()) {
      return null;
    }
    EventSegment first = segments.get(0);
    long rest = bytes() - first.bytes;
    first.isOverdue = false;
    if (!isDue(0, rest, options, expiry)
        || (rest < options.heldBytes() && isHeld(first.after, first.last(), consumers))) {
      return null;
    }
    // A subscriber that reads faster than the group writes leaves a segment before the next is due.
    first.isOverdue =
        first.isRead
            && segments.size() > 1
            && !isDue(1, rest - segments.get(1).bytes, options, expiry);
    return first.isOverdue ? null : removeFirst();
  }

  private boolean isDue(int index, long laterBytes, FeedOptions options, long expiry) {
    return laterBytes >= options.keptBytes() || (expiry > 0 && firstEndFrom(index) < expiry);
  }

  private EventSegment removeFirst() {
    segmentBytes -= segments.get(0).bytes;
    return segments.remove(0);
  }

  /** A consumer that has lost events holds none back: it must read the state again. */
  private static boolean isHeld(EventPosition after, long last, Iterable<EventPosition> consumers) {
    return StreamSupport.stream(consumers.spliterator(), false)
        .anyMatch(each -> each.getNumber() >= after.getNumber() && each.getNumber() < last);
  }

  /** Returns the size of the oldest segments that no consumer needs. Thread: any. */
  synchronized long unheldBytes(Iterable<EventPosition> consumers) {
    return segments.stream()
        .takeWhile(segment -> !isHeld(segment.after, segment.last(), consumers))
        .mapToLong(segment -> segment.bytes)
        .sum();
  }

  /**
   * Deletes the oldest events that no consumer needs, whatever the options keep. Rule C17.
   *
   * @param upTo no later event is deleted
   * @param keptBytes the deletion ends when no more than this size remains
   */
  void giveUp(long upTo, long keptBytes, Iterable<EventPosition> consumers) {
    for (EventSegment old = takeUnheld(upTo, keptBytes, consumers);
        old != null;
        old = takeUnheld(upTo, keptBytes, consumers)) {
      old.release(files);
    }
  }

  private synchronized @Nullable EventSegment takeUnheld(
      long upTo, long keptBytes, Iterable<EventPosition> consumers) {
    long last = segments.isEmpty() ? newest().getNumber() : segments.get(0).last();
    if (bytes() <= keptBytes || last > upTo || isHeld(oldest(), last, consumers)) {
      return null;
    } else if (!segments.isEmpty()) {
      return removeFirst();
    }
    setTail(newest(), List.of());
    return null;
  }

  /**
   * Returns the first time at which a segment ends, or the highest number if there is none. So
   * events from before the group had a time expire together with the next ones.
   */
  private long firstEndFrom(int index) {
    for (int i = index; i < segments.size(); i++) { // It runs after each instance.
      if (segments.get(i).lastMillis != 0) {
        return segments.get(i).lastMillis;
      }
    }
    return Long.MAX_VALUE;
  }

  /* Reading. */

  /**
   * Returns the block with the event after a number, or the tail if there is no such event yet.
   * Returns null if the event is deleted, or {@link #load} must be called first.
   */
  public synchronized @Nullable EventBlock blockAfter(long number) {
    if (number >= tail.after.getNumber()) {
      return tail.block();
    }
    EventSegment segment = segmentAfter(number);
    if (segment == null) {
      return null;
    }
    segment.isRead |= segments.size() > 2 && number < segments.get(1).last();
    EventSegment.Block block =
        segment.blocks.get(firstAbove(number, segment.blocks, each -> each.image.getLast()));
    EventBlock unwritten = block.unwritten;
    return unwritten != null ? unwritten : requireNonNull(files).cache().get(block);
  }

  private @Nullable EventSegment segmentAfter(long number) {
    return number < oldest().getNumber() || number >= tail.after.getNumber()
        ? null
        : segments.get(firstAbove(number, segments, EventSegment::last));
  }

  private static <T> int firstAbove(long number, List<T> sorted, ToLongFunction<T> last) {
    int low = 0;
    for (int high = sorted.size() - 1; low < high; ) {
      int middle = (low + high) >>> 1;
      if (last.applyAsLong(sorted.get(middle)) > number) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /** Reads some events after a number into the cache, if they are kept. Waits for the disk. */
  public void load(long number) throws IOException {
    EventSegment segment;
    List<EventSegment.Block> later;
    synchronized (this) {
      segment = segmentAfter(number);
      if (segment == null || files == null) {
        return;
      }
      segment.hold();
      later = segment.blocks.stream().filter(block -> block.image.getLast() > number).toList();
    }
    try {
      for (EventSegment.Block block : later) {
        if (block.offset - later.get(0).offset < READ_AHEAD_BYTES) {
          files.cache().put(block, EventBlock.parseFrom(segment.read(files, block)));
        }
      }
    } finally {
      segment.release(files);
    }
  }

  /* Checkpoints. */

  /** Captures the events, together with the other parts of the state. */
  synchronized FeedSnapshot capture(FeedImage.Builder image, HeldMessages messages) {
    segments.forEach(segment -> image.addSegments(segment.image()));
    if (!newest().equals(EventPosition.getDefaultInstance())) {
      image.setTail(tail.block());
    }
    return new FeedSnapshot(files, image.build(), messages, segments);
  }

  /** Replaces all events. A log without files takes only the tail. */
  void restore(FeedImage image, Path checkpoint) throws IOException {
    List<EventSegment> loaded = new ArrayList<>();
    for (int i = 0; files != null && i < image.getSegmentsCount(); i++) {
      loaded.add(
          EventSegment.load(
              files, image.getSegments(i), i + 1 < image.getSegmentsCount(), checkpoint));
    }
    replace(loaded, image.getTail());
  }

  void clear() {
    replace(new ArrayList<>(0), EventBlock.getDefaultInstance());
  }

  private void replace(List<EventSegment> next, EventBlock nextTail) {
    List<EventSegment> former = segments;
    synchronized (this) {
      segments = next;
      segmentBytes = next.stream().mapToLong(segment -> segment.bytes).sum();
      setTail(nextTail.getAfter(), nextTail.getEventsList());
    }
    former.forEach(segment -> segment.release(files));
    if (files != null) {
      files.cache().unwritten.release(this);
    }
  }
}
