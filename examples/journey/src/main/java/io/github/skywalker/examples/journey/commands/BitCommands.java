package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.EventClass;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.StringValue;
import java.util.Locale;
import java.util.Set;

/** The commands that treat a string as bits. Bit 0 is the highest bit of the first byte. */
final class BitCommands {

  private static final String BAD_OFFSET = "ERR bit offset is not an integer or out of range";

  /** Strings are read in pieces of this size. */
  private static final int PIECE_BYTES = 64 << 10;

  /** A range of bits; {@code to} is exclusive. */
  private record BitRange(long from, long to) {}

  private BitCommands() {}

  static void define(DataCommands table) {
    table.read("getbit", 3, BitCommands::getBit);
    table.write("setbit", 4, BitCommands::setBit);
    table.read("bitcount", -2, BitCommands::count);
    table.read("bitpos", -3, BitCommands::position);
    table.write("bitop", -4, BitCommands::combine).keysAt(2, -1, 1).readsFrom(1);
  }

  /** Parses an offset that counts fields of {@code unit} bits, and returns the offset in bits. */
  static long offset(Call call, byte[] word, int unit) {
    long offset = Numbers.integer(word, BAD_OFFSET);
    call.require(offset >= 0 && offset <= 0xffff_ffffL / unit, BAD_OFFSET);
    return offset * unit;
  }

  static int bit(byte[] value, long offset) {
    return (value[(int) (offset / 8)] >> (7 - offset % 8)) & 1;
  }

  static void putBit(byte[] value, long offset, long bit) {
    int index = (int) (offset / 8);
    int mask = 0x80 >> (offset % 8);
    value[index] = (byte) (bit == 0 ? value[index] & ~mask : value[index] | mask);
  }

  private static void getBit(Call call) {
    long offset = offset(call, call.words[2], 1);
    int index = (int) (offset / 8);
    call.out.integer(bit(StringCommands.orEmpty(call, 1).read(index, index + 1), offset % 8));
  }

  private static void setBit(Call call) {
    long offset = offset(call, call.words[2], 1);
    call.require(call.has(3, "0") || call.has(3, "1"), "ERR bit is not an integer or out of range");
    int index = (int) (offset / 8);
    boolean grows = StringCommands.orEmpty(call, 1).size() <= index;
    StringValue value = StringCommands.padded(call, index + 1L);
    byte[] changed = value.read(index, index + 1);
    long old = bit(changed, offset % 8);
    call.out.integer(old);
    putBit(changed, offset % 8, call.integer(3));
    value.write(index, changed);
    call.keys.updateString(call.key(), value);
    if (grows || old != call.integer(3)) {
      call.report(EventClass.STRING, "setbit", call.key());
    }
  }

  private static void count(Call call) {
    StringValue value = call.keys.string(call.key());
    if (value == null) {
      call.out.integer(0);
      return;
    }
    call.syntax(call.size() != 3 && call.size() <= 5);
    long first = call.size() > 2 ? call.integer(2) : 0;
    long last = call.size() > 2 ? call.integer(3) : -1;
    long count = 0;
    if (first >= 0 || first <= last) {
      BitRange range = bitRange(call, value, first, last, unit(call, 4));
      for (long start = range.from() / 8 * 8; start < range.to(); start += 8L * PIECE_BYTES) {
        for (byte bits : matches(value, range, start, 1)) {
          count += Integer.bitCount(bits & 0xff);
        }
      }
    }
    call.out.integer(count);
  }

  private static void position(Call call) {
    long wanted = call.integer(2);
    call.require(wanted == 0 || wanted == 1, "ERR The bit argument must be 1 or 0.");
    StringValue value = call.keys.string(call.key());
    if (value == null) {
      call.out.integer(-wanted);
      return;
    }
    call.syntax(call.size() <= 6);
    long first = call.size() > 3 ? call.integer(3) : 0;
    int unit = unit(call, 5);
    boolean hasEnd = call.size() > 4;
    BitRange range = bitRange(call, value, first, hasEnd ? call.integer(4) : -1, unit);
    for (long start = range.from() / 8 * 8; start < range.to(); start += 8L * PIECE_BYTES) {
      byte[] piece = matches(value, range, start, wanted);
      for (int i = 0; i < piece.length; i++) {
        if (piece[i] != 0) {
          call.out.integer(start + 8L * i + Integer.numberOfLeadingZeros(piece[i] << 24));
          return;
        }
      }
    }
    boolean findsPadding = wanted == 0 && !hasEnd && range.from() < range.to();
    call.out.integer(findsPadding ? range.to() : -1);
  }

  /**
   * Returns the piece that begins at the bit {@code start}, with a 1 for each bit that is in the
   * range and has the wanted value.
   */
  private static byte[] matches(StringValue value, BitRange range, long start, long wanted) {
    long end = Math.min(range.to(), start + 8L * PIECE_BYTES);
    byte[] piece = value.read((int) (start / 8), (int) ((end + 7) / 8));
    for (int i = 0; wanted == 0 && i < piece.length; i++) {
      piece[i] = (byte) ~piece[i];
    }
    for (long before = start; before < range.from(); before++) {
      putBit(piece, before - start, 0);
    }
    for (long after = end; after % 8 != 0; after++) {
      putBit(piece, after - start, 0);
    }
    return piece;
  }

  private static int unit(Call call, int index) {
    return index < call.size() && call.either(index, "bit", "byte") ? 1 : 8;
  }

  private static BitRange bitRange(Call call, StringValue value, long first, long last, int unit) {
    long units = value.size() * 8L / unit;
    long from = first < 0 ? Math.max(0, first + units) : first;
    long to = Math.min(last < 0 ? Math.max(0, last + units) : last, units - 1) + 1;
    if (from >= to) {
      return new BitRange(0, 0);
    }
    call.keys.countWork((to - from) * unit / 8 / Keyspace.BYTES_PER_STEP);
    return new BitRange(from * unit, to * unit);
  }

  private enum Operator {
    AND,
    OR,
    XOR,
    NOT
  }

  private static void combine(Call call) {
    call.syntax(Set.of("and", "or", "xor", "not").contains(call.option(1)));
    Operator operator = Operator.valueOf(call.option(1).toUpperCase(Locale.ROOT));
    call.require(
        operator != Operator.NOT || call.size() == 4,
        "ERR BITOP NOT must be called with a single source key.");
    int length = 0;
    for (int source = 3; source < call.size(); source++) {
      int next = StringCommands.orEmpty(call, source).size();
      StringCommands.prepareGrowth(call, length, next);
      length = Math.max(length, next);
      call.keys.countWork(length / Keyspace.BYTES_PER_STEP);
    }
    call.keys.limits().checkProcessed((long) length * (call.size() - 3));
    StringValue result = call.keys.newString(Bytes.EMPTY);
    result.pad(length);
    for (int from = 0; from < length; from += StringValue.SHORT_BYTES) {
      result.write(
          from, combine(call, operator, from, Math.min(length, from + StringValue.SHORT_BYTES)));
    }
    if (length == 0) {
      call.delete(call.words[2]);
    } else {
      call.keys.setString(call.words[2], result, Keyspace.NEVER);
      call.report(EventClass.STRING, "set", call.words[2]);
    }
    call.out.integer(length);
  }

  private static byte[] combine(Call call, Operator operator, int from, int to) {
    byte[] result = StringCommands.orEmpty(call, 3).read(from, to);
    for (int source = operator == Operator.NOT ? 3 : 4; source < call.size(); source++) {
      byte[] next = StringCommands.orEmpty(call, source).read(from, to);
      for (int i = 0; i < result.length; i++) {
        result[i] =
            (byte)
                switch (operator) {
                  case AND -> result[i] & next[i];
                  case OR -> result[i] | next[i];
                  case XOR -> result[i] ^ next[i];
                  case NOT -> ~next[i];
                };
      }
    }
    return result;
  }
}
