package io.github.skywalker.examples.journey.script;

import static io.github.skywalker.examples.journey.script.Values.Nil.NIL;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The library {@code cmsgpack}. An object of this class serves one call. */
final class MessagePackLibrary {

  /** Tables that are nested this deeply are packed as nil, so that a cyclic table terminates. */
  private static final int PACKED_DEPTH = 16;

  private final Run run;
  private final StringBuilder bytes = new StringBuilder();
  private String input = "";
  private int at;

  private MessagePackLibrary(Run run) {
    this.run = run;
  }

  static Table create(boolean isV0) {
    OrderedTable table = new OrderedTable();
    table.define("pack", in -> new MessagePackLibrary(in.run()).pack(in));
    table.define("unpack", in -> new MessagePackLibrary(in.run()).unpack(in.text(0)));
    if (!isV0) {
      table.define(
          "unpack_one",
          in -> new MessagePackLibrary(in.run()).unpack(in.text(0), 1, in.integer(1, 0)));
      table.define(
          "unpack_limit",
          in ->
              new MessagePackLibrary(in.run()).unpack(in.text(0), in.integer(1), in.integer(2, 0)));
    }
    return table;
  }

  private Object pack(Arguments in) {
    in.check(in.size() > 0, -1, "MessagePack pack needs input.");
    Arrays.stream(in.values()).forEach(value -> write(value, 0));
    return run.string(bytes);
  }

  private void write(Object value, int depth) {
    switch (value) {
      case String text -> {
        if (text.length() >= 32 && text.length() < 256) {
          put(0xd9, text.length(), 1);
        } else {
          putLength(text.length(), 32, 0xa0, 0xda);
        }
        run.append(bytes, text);
      }
      case Double number -> writeNumber(number);
      case Table table when depth < PACKED_DEPTH -> {
        List<Object> keys = table.keys(run);
        boolean isArray = Table.highestIndex(keys) == keys.size();
        putLength(keys.size(), 16, isArray ? 0x90 : 0x80, isArray ? 0xdc : 0xde);
        for (int i = 0; i < keys.size(); i++) {
          if (!isArray) {
            write(keys.get(i), depth + 1);
          }
          write(isArray ? table.at(i + 1) : table.get(keys.get(i)), depth + 1);
        }
      }
      default -> put(value instanceof Boolean flag ? (flag ? 0xc3 : 0xc2) : 0xc0, 0, 0);
    }
  }

  private void writeNumber(double number) {
    long whole = Values.toLong(number);
    if ((double) whole != number && (float) number == number) {
      put(0xca, Float.floatToIntBits((float) number), 4);
    } else if ((double) whole != number) {
      put(0xcb, Double.doubleToLongBits(number), 8);
    } else if (whole >= -32 && whole < 128) {
      put((int) whole & 0xff, 0, 0);
    } else {
      int bits = 64 - Long.numberOfLeadingZeros(whole < 0 ? ~whole << 1 : whole);
      int scale = bits <= 8 ? 0 : bits <= 16 ? 1 : bits <= 32 ? 2 : 3;
      put((whole < 0 ? 0xd0 : 0xcc) + scale, whole, 1 << scale);
    }
  }

  private void putLength(int length, int shortLimit, int shortTag, int longTag) {
    if (length < shortLimit) {
      put(shortTag + length, 0, 0);
    } else if (length < 1 << 16) {
      put(longTag, length, 2);
    } else {
      put(longTag + 1, length, 4);
    }
  }

  private void put(int tag, long number, int size) {
    run.weigh(Steps.PACKED_VALUE);
    run.append(bytes, (char) tag + StructLibrary.encode(number, size, true));
  }

  private Object unpack(String packed) {
    run.step(1);
    run.allocate(2L * packed.length());
    input = packed;
    List<Object> values = new ArrayList<>();
    while (at < input.length()) {
      values.add(read(0));
    }
    return values.toArray();
  }

  /** Returns the offset of the rest, or -1 if there is none, and then the unpacked values. */
  private Object unpack(String packed, int limit, int offset) {
    if (limit == 0 && offset == 0) {
      return unpack(packed);
    } else if (offset < 0 || limit < 0) {
      throw run.error(
          "Invalid request to unpack with offset of "
              + offset
              + " and limit of "
              + packed.length()
              + ".");
    } else if (offset > packed.length()) {
      throw run.error(
          "Start offset " + offset + " greater than input length " + packed.length() + ".");
    }
    input = packed;
    at = offset;
    List<Object> values = new ArrayList<>();
    while (at < input.length() && values.size() < limit) {
      values.add(read(0));
    }
    values.add(0, at == input.length() ? -1.0 : at);
    return values.toArray();
  }

  private Object read(int depth) {
    int tag = (int) number(1);
    if (tag < 0x80 || tag >= 0xe0) {
      return (double) (byte) tag;
    } else if (tag < 0xc0) {
      return tag < 0xa0 ? readTable(tag & 15, tag >= 0x90, depth) : take(tag & 31);
    } else if (tag >= 0xcc && tag <= 0xd3) {
      int size = 1 << (tag & 3);
      return StructLibrary.integer(number(size), size, tag >= 0xd0);
    }
    return switch (tag) {
      case 0xc0 -> NIL;
      case 0xc2, 0xc3 -> tag == 0xc3;
      case 0xca -> (double) Float.intBitsToFloat((int) number(4));
      case 0xcb -> Double.longBitsToDouble(number(8));
      case 0xd9, 0xda, 0xdb -> take(number(1 << (tag - 0xd9)));
      case 0xdc, 0xdd, 0xde, 0xdf -> readTable(number(2 << (tag & 1)), tag < 0xde, depth);
      default -> throw run.error("Bad data format in input.");
    };
  }

  private Table readTable(long size, boolean isArray, int depth) {
    if (depth > Run.MAX_DEPTH) {
      throw run.overflow("stack overflow");
    }
    Table table = run.newTable();
    for (long i = 1; i <= size; i++) {
      table.set(run, isArray ? (Object) (double) i : read(depth + 1), read(depth + 1));
    }
    return table;
  }

  private long number(int size) {
    return StructLibrary.decode(take(size), true);
  }

  private String take(long size) {
    if (size > input.length() - at) {
      throw run.error("Missing bytes in input.");
    }
    at += (int) size;
    return run.string(input.substring(at - (int) size, at));
  }
}
