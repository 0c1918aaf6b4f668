package io.github.skywalker.paxos.codec;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.github.skywalker.network.EncodedEnvelope;

/**
 * Writes a short message of Protocol Buffers from its last field to its first one, so that the
 * length of a nested message is known when it is needed. Field numbers are below 16.
 */
final class FieldWriter {
  private final byte[] head;
  private final byte[] body;
  private int start;

  /**
   * Begins at the end of a message.
   *
   * @param maxHeadBytes the most bytes that will be written
   * @param body the last bytes of the message; not copied
   */
  FieldWriter(int maxHeadBytes, byte[] body) {
    this.head = new byte[maxHeadBytes];
    this.body = body;
    this.start = maxHeadBytes;
  }

  /** The number of bytes so far. */
  int size() {
    return head.length - start + body.length;
  }

  /** Puts a field of the type int32 or int64 before the others. */
  void number(int field, long number) {
    prepend(field << 3 | WireFormat.WIRETYPE_VARINT, number);
  }

  /**
   * Prepends a tag and a length. The field contains all bytes that were added since {@link #size}
   * returned {@code before}.
   */
  void enclose(int field, int before) {
    prepend(field << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED, size() - before);
  }

  EncodedEnvelope finish() {
    return new EncodedEnvelope(head, start, body);
  }

  private void prepend(int tag, long number) {
    int last = start - 1;
    start = last - CodedOutputStream.computeUInt64SizeNoTag(number);
    head[start] = (byte) tag;
    long rest = number;
    for (int at = start + 1; at < last; at++) {
      head[at] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    head[last] = (byte) rest;
  }
}
