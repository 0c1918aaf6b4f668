package io.github.skywalker.examples.journey.server.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.journey.keyspace.ByteChunks;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.regex.Pattern;

/**
 * Writes replies in the protocol of a connection: RESP2, or RESP3 after {@code HELLO 3}. The
 * methods for arrays, maps and sets write only the number of elements. The elements follow.
 */
public final class ReplyWriter {

  /** The protocols. */
  public static final int RESP2 = 2;

  public static final int RESP3 = 3;

  private static final int LINE_END = '\r' << 8 | '\n';
  private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");

  private final ByteBuf to;
  private final boolean isResp3;

  public ReplyWriter(ByteBuf to, int protocol) {
    this.to = to;
    this.isResp3 = protocol == RESP3;
  }

  /** Writes a short text without control characters. */
  public void simple(String text) {
    line('+', text);
  }

  /**
   * Writes an error: a prefix in capitals, such as ERR, and then the message. Control characters
   * are replaced, because an error must be a single line and the text may contain input of a
   * client.
   */
  public void error(String text) {
    line('-', CONTROL.matcher(text).replaceAll(" "));
  }

  public void number(long value) {
    line(':', Long.toString(value));
  }

  public void bulk(byte[] value) {
    line('$', Integer.toString(value.length));
    to.writeBytes(value).writeShort(LINE_END);
  }

  public void bulk(String value) {
    bulk(value.getBytes(UTF_8));
  }

  /** Writes a text for display: a verbatim string in RESP3, a bulk string in RESP2. */
  public void text(String value) {
    if (!isResp3) {
      bulk(value);
      return;
    }
    byte[] bytes = ("txt:" + value).getBytes(UTF_8);
    line('=', Integer.toString(bytes.length));
    to.writeBytes(bytes).writeShort(LINE_END);
  }

  /** Writes a null in place of a string. */
  public void nothing() {
    line(isResp3 ? '_' : '$', isResp3 ? "" : "-1");
  }

  /** Writes a null in place of an array. */
  public void noArray() {
    line(isResp3 ? '_' : '*', isResp3 ? "" : "-1");
  }

  /** Copies bytes that are already encoded in the protocol of the connection. */
  public void encoded(ByteChunks bytes, int start, int end) {
    to.ensureWritable(end - start);
    bytes.copy(start, end, to::writeBytes);
  }

  /** Begins a message that is not the reply to a command. */
  public void push(int size) {
    line(isResp3 ? '>' : '*', Integer.toString(size));
  }

  public void array(int size) {
    line('*', Integer.toString(size));
  }

  /** Begins a map; each entry is a key and then a value. */
  public void map(int entries) {
    line(isResp3 ? '%' : '*', Integer.toString(isResp3 ? entries : 2 * entries));
  }

  public void set(int size) {
    line(isResp3 ? '~' : '*', Integer.toString(size));
  }

  private void line(char type, String text) {
    to.writeByte(type);
    ByteBufUtil.writeUtf8(to, text);
    to.writeShort(LINE_END);
  }
}
