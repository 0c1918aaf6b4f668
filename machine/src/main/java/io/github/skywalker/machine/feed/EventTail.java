package io.github.skywalker.machine.feed;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.proto.EventBlock;
import io.github.skywalker.proto.EventPosition;
import io.github.skywalker.proto.StoredEvent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The newest events of a replica, which do not fill a block yet. They are kept encoded, because the
 * objects of small events take several times their size, and each of thousands of groups has a
 * tail. The objects stay until the garbage collector needs their memory.
 *
 * <p>Guarded by the {@link EventLog}.
 */
final class EventTail {
  /** The events as objects. */
  private static final class Decoded {
    final List<StoredEvent> events = new ArrayList<>();

    /** A copy for all readers; null if the tail has changed since the last one. */
    @Nullable EventBlock block;
  }

  /** The position before the first event. */
  final EventPosition after;

  private EventPosition newest;
  private long firstMillis;
  private int bytes;

  /** The field {@code events} of an {@link EventBlock}, up to {@link #length}. */
  private byte[] encoded = new byte[0];

  private int length;
  private WeakReference<Decoded> decoded = new WeakReference<>(new Decoded());

  /** Creates an empty tail that follows a position. */
  EventTail(EventPosition after) {
    this.after = after;
    this.newest = after;
  }

  EventPosition newest() {
    return newest;
  }

  int bytes() {
    return bytes;
  }

  /** Returns the first time that an event has; {@link Long#MAX_VALUE} if none has one. */
  long firstTime() {
    return firstMillis == 0 ? Long.MAX_VALUE : firstMillis;
  }

  void add(StoredEvent event) {
    int size = CodedOutputStream.computeMessageSize(EventBlock.EVENTS_FIELD_NUMBER, event);
    if (size > encoded.length - length) {
      encoded = Arrays.copyOf(encoded, size + length + length / 4);
    }
    try {
      CodedOutputStream.newInstance(encoded, length, size)
          .writeMessage(EventBlock.EVENTS_FIELD_NUMBER, event);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    length += size;
    bytes += event.getSerializedSize();
    newest = EventLog.positionOf(event);
    firstMillis = firstMillis == 0 ? event.getMillis() : firstMillis;
    Decoded objects = decoded.get();
    if (objects != null) {
      objects.events.add(event);
      objects.block = null;
    }
  }

  EventBlock block() {
    Decoded objects = decoded.get();
    if (objects == null) {
      objects = new Decoded();
      objects.events.addAll(decode());
      decoded = new WeakReference<>(objects);
    }
    if (objects.block == null) {
      objects.block = EventBlock.newBuilder().setAfter(after).addAllEvents(objects.events).build();
    }
    return objects.block;
  }

  private List<StoredEvent> decode() {
    try {
      return EventBlock.parser().parseFrom(encoded, 0, length).getEventsList();
    } catch (InvalidProtocolBufferException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }
}
