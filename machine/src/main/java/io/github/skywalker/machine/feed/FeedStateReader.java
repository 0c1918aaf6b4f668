package io.github.skywalker.machine.feed;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import io.github.skywalker.proto.FeedImage;
import io.github.skywalker.proto.MessageImage;
import io.github.skywalker.proto.MessageResult;
import io.github.skywalker.proto.ReceivedMessages;
import io.github.skywalker.proto.SentMessages;
import io.github.skywalker.proto.WaitingMessage;
import io.github.skywalker.storage.disk.SpillStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;

/**
 * Reads the state of a feed in a checkpoint, with few commands or outputs of messages at a time on
 * the heap. Rule Q12.
 */
public final class FeedStateReader {
  /** A protobuf message has at most 2 GiB, and the events need a part of that. */
  static final long MAX_MESSAGES_BYTES = 1792L << 20;

  /** Takes the elements of the tables. The end of a row follows its elements. */
  private interface Elements {
    void add(WaitingMessage message, SentMessages.Builder row);

    void add(MessageResult result, ReceivedMessages.Builder row);

    default void endSent() throws IOException {}

    default void endReceived() throws IOException {}
  }

  /** Leaves the elements in their rows, without their bytes. */
  private static final class Outline implements Elements {
    @Override
    public void add(WaitingMessage message, SentMessages.Builder row) {
      row.addWaiting(
          message.toBuilder()
              .setChecksum(MessageResults.checksumOf(message.getCommand()))
              .clearCommand()
              .clearKey()
              .clearSenderKey());
    }

    @Override
    public void add(MessageResult result, ReceivedMessages.Builder row) {
      row.addResults(result.toBuilder().clearOutput());
    }
  }

  /** Puts the elements of each row into a queue. */
  private static final class Queues implements Elements, AutoCloseable {
    private final SpillStore store;
    private final HeldMessages into;
    private PackedQueue present;

    Queues(SpillStore store, HeldMessages into) {
      this.store = store;
      this.into = into;
      this.present = new PackedQueue(store);
    }

    @Override
    public void add(WaitingMessage message, SentMessages.Builder row) {
      present.add(message.getInstance(), QueuedMessage.of(message));
    }

    @Override
    public void add(MessageResult result, ReceivedMessages.Builder row) {
      present.add(0, result.toByteArray());
    }

    @Override
    public void endSent() throws IOException {
      end(into.commands);
    }

    @Override
    public void endReceived() throws IOException {
      end(into.results);
    }

    private void end(List<PackedQueue> rows) throws IOException {
      present.requireKept();
      rows.add(present);
      present = new PackedQueue(store);
    }

    @Override
    public void close() {
      present.release();
    }
  }

  private interface Nested {
    void read() throws IOException;
  }

  private final CodedInputStream in;
  private final MessageImage.Builder tables;
  private final Elements elements;

  private FeedStateReader(InputStream in, MessageImage.Builder tables, Elements elements) {
    this.in = CodedInputStream.newInstance(in);
    this.tables = tables;
    this.elements = elements;
  }

  /** Returns the messages in a state, like {@link HeldMessages#outline}. */
  public static MessageImage outline(InputStream state) throws IOException {
    MessageImage.Builder tables = MessageImage.newBuilder();
    new FeedStateReader(state, tables, new Outline()).readState();
    return tables.build();
  }

  /** Reads the messages of a state into a store, and returns the other parts of the state. */
  static FeedImage read(InputStream state, SpillStore store, HeldMessages into) throws IOException {
    try (Queues queues = new Queues(store, into)) {
      return new FeedStateReader(state, into.bare, queues).readState();
    }
  }

  private FeedImage readState() throws IOException {
    return FeedImage.parseFrom(
        readFields(Map.of(FeedImage.MESSAGES_FIELD_NUMBER, this::readTables)));
  }

  private void readTables() throws IOException {
    tables.mergeFrom(
        readFields(
            Map.of(
                MessageImage.SENT_FIELD_NUMBER, this::readSent,
                MessageImage.RECEIVED_FIELD_NUMBER, this::readReceived)));
  }

  private void readSent() throws IOException {
    SentMessages.Builder row = SentMessages.newBuilder();
    Nested element = () -> elements.add(WaitingMessage.parseFrom(in), row);
    tables.addSent(row.mergeFrom(readFields(Map.of(SentMessages.WAITING_FIELD_NUMBER, element))));
    elements.endSent();
  }

  private void readReceived() throws IOException {
    ReceivedMessages.Builder row = ReceivedMessages.newBuilder();
    Nested element = () -> elements.add(MessageResult.parseFrom(in), row);
    tables.addReceived(
        row.mergeFrom(readFields(Map.of(ReceivedMessages.RESULTS_FIELD_NUMBER, element))));
    elements.endReceived();
  }

  /** Reads a message. Passes the given fields to their readers, and returns the other fields. */
  private ByteString readFields(Map<Integer, Nested> readers) throws IOException {
    UnknownFieldSet.Builder others = UnknownFieldSet.newBuilder();
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      Nested reader = readers.get(WireFormat.getTagFieldNumber(tag));
      if (reader != null
          && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        int outerLimit = in.pushLimit(in.readRawVarint32());
        reader.read();
        if (in.getBytesUntilLimit() != 0) {
          throw new InvalidProtocolBufferException("the state of the feed is incomplete");
        }
        in.popLimit(outerLimit);
      } else if (!others.mergeFieldFrom(tag, in)) {
        throw new InvalidProtocolBufferException("the state of the feed has an invalid tag");
      }
    }
    return others.build().toByteString();
  }
}
