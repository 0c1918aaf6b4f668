package io.github.skywalker.examples.journey.script;

import com.google.common.primitives.UnsignedLong;
import java.util.ArrayList;
import java.util.List;

/**
 * The library {@code struct}, with the sizes and the byte order of x86-64. An object of this class
 * interprets one format string.
 */
final class StructLibrary {

  private final Arguments in;
  private final String format;
  private int next;
  private boolean isBigEndian;
  private int alignment = 1;

  /** The format letter and the size of the current field. */
  private char kind;

  private int size;

  private StructLibrary(Arguments in) {
    this.in = in;
    this.format = in.text(0);
    in.run().step(format.length());
  }

  static Table create() {
    OrderedTable table = new OrderedTable();
    table.define("pack", in -> new StructLibrary(in).pack());
    table.define("unpack", in -> new StructLibrary(in).unpack());
    table.define("size", in -> new StructLibrary(in).totalSize());
    return table;
  }

  /** Returns the lowest bytes of a number. */
  static String encode(long bits, int size, boolean isBigEndian) {
    char[] bytes = new char[size];
    for (int i = 0; i < size; i++) {
      bytes[isBigEndian ? size - 1 - i : i] = (char) ((bits >>> (8 * i)) & 0xff);
    }
    return new String(bytes);
  }

  static long decode(String bytes, boolean isBigEndian) {
    long bits = 0;
    for (int i = 0; i < bytes.length(); i++) {
      bits = (bits << 8) | bytes.charAt(isBigEndian ? i : bytes.length() - 1 - i);
    }
    return bits;
  }

  static double integer(long bits, int size, boolean isSigned) {
    int unused = 64 - 8 * size;
    return isSigned
        ? (double) ((bits << unused) >> unused)
        : UnsignedLong.fromLongBits(bits).doubleValue();
  }

  private boolean nextField() {
    while (next < format.length()) {
      kind = format.charAt(next++);
      switch (kind) {
        case ' ' -> {}
        case '<', '>' -> isBigEndian = kind == '>';
        case '!' -> {
          alignment = number(8);
          in.check(Integer.bitCount(alignment) == 1, 0, "alignment is not a power of 2");
        }
        default -> {
          size = sizeOfField();
          in.check(isText() || (size >= 1 && size <= 8), 0, "integral size is not between 1 and 8");
          return true;
        }
      }
    }
    return false;
  }

  private int sizeOfField() {
    return switch (kind) {
      case 's' -> 0;
      case 'b', 'B', 'x' -> 1;
      case 'h', 'H' -> 2;
      case 'f' -> 4;
      case 'l', 'L', 'T', 'd' -> 8;
      case 'i', 'I' -> number(4);
      case 'c' -> number(1);
      default -> throw in.bad(0, "invalid format option '" + kind + "'");
    };
  }

  private int number(int otherwise) {
    int start = next;
    while (next < format.length() && Character.isDigit(format.charAt(next))) {
      next++;
    }
    in.check(next - start < 10, 0, "integral size overflow");
    return next == start ? otherwise : Integer.parseInt(format, start, next, 10);
  }

  private boolean isText() {
    return kind == 'c' || kind == 's';
  }

  private int padding(long offset) {
    return isText() ? 0 : Math.floorMod(-offset, Math.min(size, alignment));
  }

  private Object totalSize() {
    long total = 0;
    while (nextField()) {
      in.check(size > 0, 0, "options 'c0' - 's' have undefined sizes");
      total += (long) padding(total) + size;
    }
    return (double) total;
  }

  private Object pack() {
    StringBuilder packed = new StringBuilder();
    int argument = 1;
    while (nextField()) {
      in.run().append(packed, "\0".repeat(padding(packed.length())));
      in.run().append(packed, kind == 'x' ? "\0" : packField(argument++));
    }
    return in.run().string(packed);
  }

  private String packField(int argument) {
    if (isText()) {
      String text = in.text(argument);
      in.check(text.length() >= size, argument, "string too short");
      return kind == 's' ? text + '\0' : size == 0 ? text : text.substring(0, size);
    }
    double number = in.number(argument);
    long bits =
        switch (kind) {
          case 'f' -> Float.floatToIntBits((float) number);
          case 'd' -> Double.doubleToLongBits(number);
          default -> (long) (number < 0x1p63 ? number : number - 0x1p64);
        };
    return encode(bits, size, isBigEndian);
  }

  private Object unpack() {
    String data = in.text(1);
    in.check(in.integer(2, 1) >= 1, 2, "offset must be 1 or greater");
    int at = Math.min(in.integer(2, 1) - 1, data.length() + 1);
    List<Object> values = new ArrayList<>();
    while (nextField()) {
      at += padding(at);
      if (kind == 's') {
        size = data.indexOf(0, at) + 1 - at;
        in.run().step(size > 0 ? 0 : data.length() / 64);
        in.check(size > 0, 1, "unfinished string in data");
      } else if (size == 0) {
        if (values.isEmpty() || !(values.remove(values.size() - 1) instanceof Double length)) {
          throw in.run().error("format 'c0' needs a previous size");
        }
        size = length.intValue();
      }
      in.check(size >= 0 && size <= data.length() - at, 1, "data string too short");
      if (kind != 'x') {
        values.add(unpackField(in.run().string(data.substring(at, at + size))));
      }
      at += size;
    }
    values.add(at + 1.0);
    return values.toArray();
  }

  private Object unpackField(String bytes) {
    return switch (kind) {
      case 'c' -> bytes;
      case 's' -> bytes.substring(0, size - 1);
      case 'f' -> (double) Float.intBitsToFloat((int) decode(bytes, isBigEndian));
      case 'd' -> Double.longBitsToDouble(decode(bytes, isBigEndian));
      default -> integer(decode(bytes, isBigEndian), size, Character.isLowerCase(kind));
    };
  }
}
