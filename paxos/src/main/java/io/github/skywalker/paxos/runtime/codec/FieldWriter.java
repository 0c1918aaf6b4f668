package io.github.skywalker.paxos.runtime.codec;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.github.skywalker.network.EncodedEnvelope;

/**
 * Writes a short message of Protocol Buffers from its last field to its first one, so that the
 * length of a nested message is known when it is needed. Field numbers are below 16.
 */
final class FieldWriter {
  /** Enough for most messages of Phase 2. */
  private static final int FIRST_HEAD_BYTES = 40;

  private final byte[] body;
  private byte[] head = new byte[FIRST_HEAD_BYTES];
  private int start = FIRST_HEAD_BYTES;

  /**
   * Begins at the end of a message.
   *
   * @param body the last bytes of the message; not copied
   */
  FieldWriter(byte[] body) {
    this.body = body;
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
    int bytes = CodedOutputStream.computeUInt64SizeNoTag(number);
    if (start <= bytes) {
      byte[] longer = new byte[2 * head.length];
      System.arraycopy(head, 0, longer, head.length, head.length);
      start += head.length;
      head = longer;
    }
    int last = start - 1;
    start = last - bytes;
    head[start] = (byte) tag;
    long rest = number;
    for (int at = start + 1; at < last; at++) {
      head[at] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    head[last] = (byte) rest;
  }
}
