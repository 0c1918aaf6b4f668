package io.github.skywalker.examples.benchmark.ycsb;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Chars;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A row in one array: the name and the value of each field, each after its length in two bytes. */
public final class RowBytes {
  private RowBytes() {}

  public static byte[] encode(Map<String, byte[]> fields) {
    List<byte[]> parts = new ArrayList<>(2 * fields.size());
    fields.forEach((name, value) -> {
      parts.add(name.getBytes(UTF_8));
      parts.add(value);
    });
    return join(parts.toArray(byte[][]::new));
  }

  public static Map<String, byte[]> decode(byte[] row) {
    Map<String, byte[]> fields = new HashMap<>();
    for (ByteBuffer in = ByteBuffer.wrap(row); in.hasRemaining(); ) {
      fields.put(new String(next(in), UTF_8), next(in));
    }
    return fields;
  }

  /** Returns a copy of a row in which one field has another value. It decodes no other field. */
  public static byte[] with(byte[] row, byte[] name, byte[] value) {
    ByteBuffer in = ByteBuffer.wrap(row);
    for (int start = 0; start < row.length; ) {
      int nameEnd = start + Character.BYTES + in.getChar(start);
      int end = nameEnd + Character.BYTES + in.getChar(nameEnd);
      if (Arrays.equals(row, start + Character.BYTES, nameEnd, name, 0, name.length)) {
        ByteBuffer out =
            ByteBuffer.allocate(nameEnd + Character.BYTES + value.length + row.length - end);
        return put(out.put(row, 0, nameEnd), value).put(row, end, row.length - end).array();
      }
      start = end;
    }
    return Bytes.concat(row, join(name, value));
  }

  /** Writes each part after its length. */
  static byte[] join(byte[]... parts) {
    int size = 0;
    for (byte[] part : parts) {
      size += Character.BYTES + part.length;
    }
    ByteBuffer out = ByteBuffer.allocate(size);
    for (byte[] part : parts) {
      put(out, part);
    }
    return out.array();
  }

  private static ByteBuffer put(ByteBuffer out, byte[] part) {
    return out.putChar(Chars.checkedCast(part.length)).put(part);
  }

  /** Reads the next part of {@link #join}. */
  static byte[] next(ByteBuffer in) {
    byte[] part = new byte[in.getChar()];
    in.get(part);
    return part;
  }
}
