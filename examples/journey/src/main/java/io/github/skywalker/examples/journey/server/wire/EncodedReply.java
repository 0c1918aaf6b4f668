package io.github.skywalker.examples.journey.server.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.keyspace.ByteChunks;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;

/**
 * A reply that is already encoded in RESP, as a database returns it.
 *
 * @param bytes contains the reply; must not be changed
 * @param start the index of the first byte
 * @param end the index after the last byte
 */
public record EncodedReply(ByteChunks bytes, int start, int end) implements Reply {

  /** Encodes a reply that is the same in both protocols. */
  public static EncodedReply of(Reply reply) {
    ByteBuf buffer = Unpooled.buffer(16);
    reply.write(new ReplyWriter(buffer, ReplyWriter.RESP2));
    ByteChunks bytes = new ByteChunks();
    bytes.put(buffer.array(), 0, buffer.writerIndex());
    return new EncodedReply(bytes, 0, bytes.size());
  }

  public static EncodedReply of(byte[] encoded) {
    ByteChunks bytes = new ByteChunks();
    bytes.put(encoded, 0, encoded.length);
    return new EncodedReply(bytes, 0, bytes.size());
  }

  /** Returns one of the replies of a database, without copying it. */
  public static EncodedReply of(Replies replies, int index) {
    return new EncodedReply(replies.bytes(), replies.start(index), replies.end(index));
  }

  @Override
  public void write(ReplyWriter to) {
    to.encoded(bytes, start, end);
  }

  /** Returns the reply in a buffer of its own. */
  public EncodedReply copy() {
    ByteChunks copy = new ByteChunks();
    bytes.copy(start, end, copy::put);
    return new EncodedReply(copy, 0, copy.size());
  }

  public int length() {
    return end - start;
  }

  public boolean isError() {
    return bytes.get(start) == '-';
  }

  public boolean isNull() {
    return bytes.get(start) == '_' || (bytes.get(start) == '$' && bytes.get(start + 1) == '-');
  }

  /** Returns the first line without its type: an error, a number, or a length. */
  public String header() {
    return new String(bytes.read(start + 1, contentStart() - 2), UTF_8);
  }

  /** Returns the value of an integer, or the length of a string or an array. */
  public long number() {
    return Long.parseLong(header());
  }

  /** Returns the bytes of a string. */
  public byte[] string() {
    return bytes.read(contentStart(), end - 2);
  }

  /** Returns all elements of an array together, without its header. */
  public EncodedReply content() {
    return new EncodedReply(bytes, contentStart(), end);
  }

  /** Returns the elements of an array. Only the last element may itself be an array. */
  public List<EncodedReply> elements() {
    List<EncodedReply> elements = new ArrayList<>();
    EncodedReply rest = content();
    for (long left = number(); left > 1; left--) {
      boolean isString = bytes.get(rest.start) == '$' && !rest.isNull();
      int next = rest.contentStart() + (isString ? (int) rest.number() + 2 : 0);
      elements.add(new EncodedReply(bytes, rest.start, next));
      rest = new EncodedReply(bytes, next, end);
    }
    if (rest.length() > 0) {
      elements.add(rest);
    }
    return elements;
  }

  private int contentStart() {
    int at = start;
    while (bytes.get(at) != '\n') {
      at++;
    }
    return at + 1;
  }
}
