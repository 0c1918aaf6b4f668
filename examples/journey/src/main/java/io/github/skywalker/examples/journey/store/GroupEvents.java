package io.github.skywalker.examples.journey.store;

import com.google.common.io.ByteArrayDataInput;
import com.google.common.io.ByteArrayDataOutput;
import io.github.skywalker.examples.journey.keyspace.KeyspaceListener;
import java.util.ArrayList;
import java.util.List;

/**
 * The events that some consecutive instances of a managed group have caused. Positions count the
 * proposals of the database, because the other instances of the log never cause events.
 *
 * @param upTo the position after these instances
 * @param messagesAfter the replica has no messages up to this position
 * @param keysAfter the same for the events of keys
 */
public record GroupEvents(List<Event> events, long upTo, long messagesAfter, long keysAfter) {

  /** The first four kinds are methods of {@link KeyspaceListener}. */
  public enum Kind {
    MESSAGE,
    SHARD_MESSAGE,
    READY,
    FLUSHED,
    /** The message is a {@link KeyChanges}. */
    CHANGES,
    /** The message is a {@link CommandReport}, and the name is {@link CommandReport#serverOf}. */
    REPORT,
    /** The message is the number of expired keys that were removed. */
    EXPIRED;

    boolean isMessage() {
      return this == MESSAGE || this == SHARD_MESSAGE;
    }

    /** Whether each server gets these events, although no client waits for them. */
    public boolean isStatistics() {
      return this == REPORT || this == EXPIRED;
    }
  }

  /**
   * One event.
   *
   * @param name the key or channel
   * @param message empty for {@link Kind#READY} and {@link Kind#FLUSHED}
   */
  public record Event(long position, Kind kind, byte[] name, byte[] message) {

    private static final int OVERHEAD_BYTES = 80;

    /** The memory that the event counts. */
    public int bytes() {
      return OVERHEAD_BYTES + name.length + message.length;
    }
  }

  /** Whether the replica has left out later events because of the size. */
  public boolean isPartial() {
    return events.stream().mapToLong(Event::bytes).sum() > EventLog.ANSWER_BYTES;
  }

  void writeTo(ByteArrayDataOutput out) {
    out.writeInt(events.size());
    for (Event event : events) {
      out.writeLong(event.position());
      out.writeUTF(event.kind().name());
      Encoding.write(out, event.name());
      Encoding.write(out, event.message());
    }
    out.writeLong(upTo);
    out.writeLong(messagesAfter);
    out.writeLong(keysAfter);
  }

  static GroupEvents read(ByteArrayDataInput in) {
    List<Event> events = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      events.add(
          new Event(
              in.readLong(), Kind.valueOf(in.readUTF()), Encoding.read(in), Encoding.read(in)));
    }
    return new GroupEvents(events, in.readLong(), in.readLong(), in.readLong());
  }
}
