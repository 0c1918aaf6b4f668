package io.github.skywalker.examples.journey.server.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.journey.commands.Replies;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A reply that is already encoded in RESP, as a database returns it.
 *
 * @param array contains the reply; must not be changed
 * @param start the index of the first byte
 * @param end the index after the last byte
 */
public record EncodedReply(byte[] array, int start, int end) implements Reply {

  /** Encodes a reply that is the same in both protocols. */
  public static EncodedReply of(Reply reply) {
    ByteBuf buffer = Unpooled.buffer(16);
    reply.write(new ReplyWriter(buffer, ReplyWriter.RESP2));
    return new EncodedReply(buffer.array(), 0, buffer.writerIndex());
  }

  /** Returns one of the replies of a database, without copying it. */
  public static EncodedReply of(Replies replies, int index) {
    return new EncodedReply(replies.array(), replies.start(index), replies.end(index));
  }

  @Override
  public void write(ReplyWriter to) {
    to.encoded(array, start, end);
  }

  public int length() {
    return end - start;
  }

  public boolean isError() {
    return array[start] == '-';
  }

  public boolean isNull() {
    return array[start] == '_' || (array[start] == '$' && array[start + 1] == '-');
  }

  /** Returns the first line without its type: an error, a number, or a length. */
  public String header() {
    return new String(array, start + 1, contentStart() - start - 3, UTF_8);
  }

  /** Returns the value of an integer, or the length of a string or an array. */
  public long number() {
    return Long.parseLong(header());
  }

  /** Returns the bytes of a string. */
  public byte[] string() {
    return Arrays.copyOfRange(array, contentStart(), end - 2);
  }

  /** Returns all elements of an array together, without its header. */
  public EncodedReply content() {
    return new EncodedReply(array, contentStart(), end);
  }

  /** Returns the elements of an array. Only the last element may itself be an array. */
  public List<EncodedReply> elements() {
    List<EncodedReply> elements = new ArrayList<>();
    EncodedReply rest = content();
    for (long left = number(); left > 1; left--) {
      boolean isString = array[rest.start] == '$' && !rest.isNull();
      int next = rest.contentStart() + (isString ? (int) rest.number() + 2 : 0);
      elements.add(new EncodedReply(array, rest.start, next));
      rest = new EncodedReply(array, next, end);
    }
    if (rest.length() > 0) {
      elements.add(rest);
    }
    return elements;
  }

  private int contentStart() {
    int at = start;
    while (array[at] != '\n') {
      at++;
    }
    return at + 1;
  }
}
