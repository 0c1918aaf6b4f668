package io.github.skywalker.machine.feed;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.WireFormat;
import io.github.skywalker.proto.FeedImage;
import io.github.skywalker.proto.MessageImage;
import io.github.skywalker.proto.MessageResult;
import io.github.skywalker.proto.ReceivedMessages;
import io.github.skywalker.proto.SentMessages;
import io.github.skywalker.proto.WaitingMessage;
import io.github.skywalker.util.Checksum;
import io.github.skywalker.util.HeldBytes;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * The sent and the received messages of a group at one instance. Their commands and outputs stay in
 * their store, and this object owns them until it is closed. Rule Q12.
 *
 * <p>Thread: one at a time.
 */
public final class HeldMessages implements AutoCloseable {
  /** The tables, without commands and outputs. */
  final MessageImage.Builder bare = MessageImage.newBuilder();

  /** The command of each waiting message, in the order of {@link #bare}. */
  final List<HeldBytes> commands = new ArrayList<>();

  /** The output of each result, in the order of {@link #bare}. */
  final List<HeldBytes> outputs = new ArrayList<>();

  /** Where the rows of a table, their elements, and the bytes of an element are in the encoding. */
  private record Fields(int row, int element, int bytes) {
    static final Fields SENT =
        new Fields(
            MessageImage.SENT_FIELD_NUMBER,
            SentMessages.WAITING_FIELD_NUMBER,
            WaitingMessage.COMMAND_FIELD_NUMBER);
    static final Fields RECEIVED =
        new Fields(
            MessageImage.RECEIVED_FIELD_NUMBER,
            ReceivedMessages.RESULTS_FIELD_NUMBER,
            MessageResult.OUTPUT_FIELD_NUMBER);
  }

  /** The messages to one target, or of one sender. */
  private record Row(
      Fields fields,
      MessageLite state,
      List<? extends MessageLite> elements,
      List<HeldBytes> bytes) {

    long size() {
      long size = state.getSerializedSize();
      for (int i = 0; i < elements.size(); i++) {
        size += fieldSize(fields.element, elementSize(i));
      }
      return size;
    }

    private long elementSize(int i) {
      int length = bytes.get(i).length();
      return elements.get(i).getSerializedSize()
          + (length == 0 ? 0 : fieldSize(fields.bytes, length));
    }

    void writeTo(CodedOutputStream out) throws IOException {
      beginField(out, fields.row, size());
      state.writeTo(out);
      for (int i = 0; i < elements.size(); i++) {
        beginField(out, fields.element, elementSize(i));
        elements.get(i).writeTo(out);
        if (bytes.get(i).length() > 0) {
          out.writeByteArray(fields.bytes, bytes.get(i).read());
        }
      }
    }
  }

  HeldMessages() {}

  boolean isEmpty() {
    return bare.getSentCount() + bare.getReceivedCount() == 0 && !bare.getHasDeletedTarget();
  }

  /** Returns the tables with checksums in place of the commands, and without outputs. */
  public MessageImage outline() throws IOException {
    MessageImage.Builder outline = bare.clone();
    Iterator<HeldBytes> command = commands.iterator();
    for (SentMessages.Builder sent : outline.getSentBuilderList()) {
      for (WaitingMessage.Builder message : sent.getWaitingBuilderList()) {
        message.setChecksum(Checksum.of(command.next().read()));
      }
    }
    return outline.build();
  }

  /** Writes the field {@code messages} of a {@link FeedImage}, one command or output at a time. */
  public void writeTo(OutputStream stream) throws IOException {
    if (isEmpty()) {
      return;
    }
    List<Row> rows = rows();
    ByteString rest = bare.clone().clearSent().clearReceived().build().toByteString();
    long size = rest.size();
    for (Row row : rows) {
      size += fieldSize(row.fields.row, row.size());
    }
    if (size > FeedStateReader.MAX_MESSAGES_BYTES) {
      throw new IOException(
          "its messages and their outputs have "
              + size
              + " bytes, which is too much for a checkpoint. Wait until the senders have taken"
              + " their replies");
    }
    CodedOutputStream out = CodedOutputStream.newInstance(stream);
    beginField(out, FeedImage.MESSAGES_FIELD_NUMBER, size);
    for (Row row : rows) {
      row.writeTo(out);
    }
    out.writeRawBytes(rest);
    out.flush();
  }

  private List<Row> rows() {
    List<Row> rows = new ArrayList<>();
    int at = 0;
    for (SentMessages sent : bare.getSentList()) {
      int end = at + sent.getWaitingCount();
      MessageLite state = sent.toBuilder().clearWaiting().build();
      rows.add(new Row(Fields.SENT, state, sent.getWaitingList(), commands.subList(at, end)));
      at = end;
    }
    at = 0;
    for (ReceivedMessages received : bare.getReceivedList()) {
      int end = at + received.getResultsCount();
      MessageLite state = received.toBuilder().clearResults().build();
      rows.add(
          new Row(Fields.RECEIVED, state, received.getResultsList(), outputs.subList(at, end)));
      at = end;
    }
    return rows;
  }

  private static long fieldSize(int field, long length) {
    return CodedOutputStream.computeTagSize(field)
        + CodedOutputStream.computeUInt64SizeNoTag(length)
        + length;
  }

  private static void beginField(CodedOutputStream out, int field, long length) throws IOException {
    out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
    out.writeUInt64NoTag(length);
  }

  @Override
  public void close() {
    commands.forEach(HeldBytes::release);
    commands.clear();
    outputs.forEach(HeldBytes::release);
    outputs.clear();
  }
}
