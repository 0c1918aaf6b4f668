package io.github.skywalker.machine.feed;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.WireFormat;
import io.github.skywalker.proto.FeedImage;
import io.github.skywalker.proto.MessageImage;
import io.github.skywalker.proto.ReceivedMessages;
import io.github.skywalker.proto.SentMessages;
import io.github.skywalker.util.Checksum;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/**
 * The sent and the received messages of a group at one instance. Their commands and outputs stay in
 * their store, and this object owns them until it is closed. Rule Q12.
 *
 * <p>Thread: one at a time.
 */
public final class HeldMessages implements AutoCloseable {
  /** The tables, without waiting messages and results. */
  final MessageImage.Builder bare = MessageImage.newBuilder();

  /** The {@link QueuedMessage}s with their instances, for each row of sent messages. */
  final List<PackedQueue> commands = new ArrayList<>();

  /** The encoded results, for each row of received messages. */
  final List<PackedQueue> results = new ArrayList<>();

  /**
   * The messages to one target, or the results for one sender, with the numbers of their fields.
   */
  private record Row(
      int field,
      MessageLite state,
      int elementField,
      PackedQueue elements,
      BiFunction<Long, byte[], byte[]> encoder) {

    long size() throws IOException {
      long[] size = {state.getSerializedSize()};
      elements.forEach(
          (label, array) -> size[0] += fieldSize(elementField, encoder.apply(label, array).length));
      return size[0];
    }

    void writeTo(CodedOutputStream out, long size) throws IOException {
      beginField(out, field, size);
      state.writeTo(out);
      elements.forEach(
          (label, array) -> out.writeByteArray(elementField, encoder.apply(label, array)));
    }
  }

  HeldMessages() {}

  boolean isEmpty() {
    return bare.getSentCount() + bare.getReceivedCount() + bare.getRoutesCount() == 0
        && !bare.getHasDeletedTarget();
  }

  /** Returns the tables with checksums in place of the commands, and without outputs. */
  public MessageImage outline() throws IOException {
    MessageImage.Builder outline = bare.clone();
    for (int row = 0; row < commands.size(); row++) {
      SentMessages.Builder sent = outline.getSentBuilder(row);
      PackedQueue waiting = commands.get(row);
      waiting.forEach((instance, queued) ->
          sent.addWaitingBuilder()
              .setInstance(instance)
              .setChecksum(Checksum.of(QueuedMessage.command(queued))));
    }
    for (int row = 0; row < results.size(); row++) {
      ReceivedMessages.Builder received = outline.getReceivedBuilder(row);
      PackedQueue encoded = results.get(row);
      encoded.forEach((_, result) -> received.addResultsBuilder().mergeFrom(result).clearOutput());
    }
    return outline.build();
  }

  /**
   * Writes the field {@code messages} of a {@link FeedImage}, with one pack at a time on the heap.
   */
  public void writeTo(OutputStream stream) throws IOException {
    if (isEmpty()) {
      return;
    }
    List<Row> rows = rows();
    ByteString rest = bare.clone().clearSent().clearReceived().build().toByteString();
    long size = rest.size();
    long[] sizes = new long[rows.size()];
    for (int i = 0; i < sizes.length; i++) {
      sizes[i] = rows.get(i).size();
      size += fieldSize(rows.get(i).field, sizes[i]);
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
    for (int i = 0; i < sizes.length; i++) {
      rows.get(i).writeTo(out, sizes[i]);
    }
    out.writeRawBytes(rest);
    out.flush();
  }

  private List<Row> rows() {
    List<Row> rows = new ArrayList<>();
    for (int row = 0; row < commands.size(); row++) {
      rows.add(
          new Row(
              MessageImage.SENT_FIELD_NUMBER,
              bare.getSent(row),
              SentMessages.WAITING_FIELD_NUMBER,
              commands.get(row),
              (instance, queued) -> QueuedMessage.toProto(instance, queued).build().toByteArray()));
    }
    for (int row = 0; row < results.size(); row++) {
      rows.add(
          new Row(
              MessageImage.RECEIVED_FIELD_NUMBER,
              bare.getReceived(row),
              ReceivedMessages.RESULTS_FIELD_NUMBER,
              results.get(row),
              (label, result) -> result));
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
    commands.forEach(PackedQueue::release);
    results.forEach(PackedQueue::release);
  }
}
