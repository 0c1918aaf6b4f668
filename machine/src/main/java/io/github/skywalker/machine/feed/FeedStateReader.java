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
import io.github.skywalker.util.HeldBytes;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;

/**
 * Reads the state of a feed in a checkpoint, with one command or output of a message at a time on
 * the heap. Rule Q12.
 */
public final class FeedStateReader {
  /** A protobuf message has at most 2 GiB, and the events need a part of that. */
  static final long MAX_MESSAGES_BYTES = 1792L << 20;

  /** Takes the bytes out of an element of a table, and returns the rest. */
  private interface Stripper<T> {
    T strip(T element) throws IOException;
  }

  /** Reads a nested message. */
  private interface Nested {
    void read() throws IOException;
  }

  private final CodedInputStream in;
  private final Stripper<WaitingMessage> messages;
  private final Stripper<MessageResult> results;
  private final MessageImage.Builder tables;

  private FeedStateReader(
      InputStream in,
      MessageImage.Builder tables,
      Stripper<WaitingMessage> messages,
      Stripper<MessageResult> results) {
    this.in = CodedInputStream.newInstance(in);
    this.tables = tables;
    this.messages = messages;
    this.results = results;
  }

  /** Returns the messages in a state, like {@link HeldMessages#outline}. */
  public static MessageImage outline(InputStream state) throws IOException {
    MessageImage.Builder tables = MessageImage.newBuilder();
    new FeedStateReader(
            state,
            tables,
            message ->
                message.toBuilder()
                    .setChecksum(MessageResults.checksumOf(message.getCommand()))
                    .clearCommand()
                    .build(),
            result -> result.toBuilder().clearOutput().build())
        .readState();
    return tables.build();
  }

  /** Reads the messages of a state into a store, and returns the other parts of the state. */
  static FeedImage read(InputStream state, SpillStore store, HeldMessages into) throws IOException {
    return new FeedStateReader(
            state,
            into.bare,
            message -> {
              hold(message.getCommand(), store, into.commands);
              return message.toBuilder().clearCommand().build();
            },
            result -> {
              hold(result.getOutput(), store, into.outputs);
              return result.toBuilder().clearOutput().build();
            })
        .readState();
  }

  private static void hold(ByteString bytes, SpillStore store, List<HeldBytes> owner)
      throws IOException {
    HeldBytes held = store.hold(bytes.toByteArray());
    owner.add(held);
    SpillStore.requireKept(held);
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
    Nested element = () -> row.addWaiting(messages.strip(WaitingMessage.parseFrom(in)));
    tables.addSent(row.mergeFrom(readFields(Map.of(SentMessages.WAITING_FIELD_NUMBER, element))));
  }

  private void readReceived() throws IOException {
    ReceivedMessages.Builder row = ReceivedMessages.newBuilder();
    Nested element = () -> row.addResults(results.strip(MessageResult.parseFrom(in)));
    tables.addReceived(
        row.mergeFrom(readFields(Map.of(ReceivedMessages.RESULTS_FIELD_NUMBER, element))));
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
