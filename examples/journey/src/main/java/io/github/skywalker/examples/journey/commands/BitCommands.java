package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import java.util.Locale;
import java.util.Set;

/** The commands that treat a string as bits. Bit 0 is the highest bit of the first byte. */
final class BitCommands {

  private static final String BAD_OFFSET = "ERR bit offset is not an integer or out of range";

  private BitCommands() {}

  static void define(DataCommands table) {
    table.read("getbit", 3, BitCommands::getBit);
    table.write("setbit", 4, BitCommands::setBit);
    table.read("bitcount", -2, BitCommands::count);
    table.read("bitpos", -3, BitCommands::position);
    table.write("bitop", -4, BitCommands::combine).keysAt(2, -1, 1);
  }

  /** Parses an offset that counts fields of {@code unit} bits, and returns the offset in bits. */
  static long offset(Call call, byte[] word, int unit) {
    long offset = Numbers.integer(word, BAD_OFFSET);
    call.require(offset >= 0 && offset <= 0xffff_ffffL / unit, BAD_OFFSET);
    return offset * unit;
  }

  static int bit(byte[] value, long offset) {
    return offset / 8 < value.length ? (value[(int) (offset / 8)] >> (7 - offset % 8)) & 1 : 0;
  }

  static void putBit(byte[] value, long offset, long bit) {
    int index = (int) (offset / 8);
    int mask = 0x80 >> (offset % 8);
    value[index] = (byte) (bit == 0 ? value[index] & ~mask : value[index] | mask);
  }

  private static void getBit(Call call) {
    long offset = offset(call, call.words[2], 1);
    call.out.integer(bit(StringCommands.orEmpty(call, 1), offset));
  }

  private static void setBit(Call call) {
    long offset = offset(call, call.words[2], 1);
    call.require(call.has(3, "0") || call.has(3, "1"), "ERR bit is not an integer or out of range");
    byte[] value = StringCommands.padded(call, StringCommands.orEmpty(call, 1), offset / 8 + 1);
    call.out.integer(bit(value, offset));
    putBit(value, offset, call.integer(3));
    call.keys.updateString(call.key(), value);
  }

  private static void count(Call call) {
    byte[] value = call.keys.string(call.key());
    if (value == null) {
      call.out.integer(0);
      return;
    }
    call.syntax(call.size() != 3 && call.size() <= 5);
    long first = call.size() > 2 ? call.integer(2) : 0;
    long last = call.size() > 2 ? call.integer(3) : -1;
    long count = 0;
    if (first >= 0 || first <= last) {
      Call.Range range = bitRange(call, value, first, last, unit(call, 4));
      for (int i = range.from(); i < range.to(); ) {
        boolean isWholeByte = i % 8 == 0 && i + 8 <= range.to();
        count += isWholeByte ? Integer.bitCount(value[i / 8] & 0xff) : bit(value, i);
        i += isWholeByte ? 8 : 1;
      }
    }
    call.out.integer(count);
  }

  private static void position(Call call) {
    long wanted = call.integer(2);
    call.require(wanted == 0 || wanted == 1, "ERR The bit argument must be 1 or 0.");
    byte[] value = call.keys.string(call.key());
    if (value == null) {
      call.out.integer(-wanted);
      return;
    }
    call.syntax(call.size() <= 6);
    long first = call.size() > 3 ? call.integer(3) : 0;
    int unit = unit(call, 5);
    boolean hasEnd = call.size() > 4;
    Call.Range range = bitRange(call, value, first, hasEnd ? call.integer(4) : -1, unit);
    int i = range.from();
    while (i < range.to() && bit(value, i) != wanted) {
      i += i % 8 == 0 && value[i / 8] == wanted - 1 ? 8 : 1;
    }
    boolean findsPadding = wanted == 0 && !hasEnd && range.size() > 0;
    call.out.integer(i < range.to() || findsPadding ? i : -1);
  }

  private static int unit(Call call, int index) {
    return index < call.size() && call.either(index, "bit", "byte") ? 1 : 8;
  }

  private static Call.Range bitRange(Call call, byte[] value, long first, long last, int unit) {
    Call.Range range = Call.Range.ofString(first, last, value.length * 8 / unit);
    call.keys.countWork((long) range.size() * unit / 8 / Keyspace.BYTES_PER_STEP);
    return new Call.Range(range.from() * unit, range.to() * unit);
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
    byte[] result = Bytes.EMPTY;
    for (int source = 3; source < call.size(); source++) {
      byte[] value = StringCommands.orEmpty(call, source);
      result = StringCommands.padded(call, result, value.length);
      call.keys.countWork(result.length / Keyspace.BYTES_PER_STEP);
      for (int i = 0; i < result.length; i++) {
        int next = i < value.length ? value[i] : 0;
        result[i] =
            (byte)
                switch (operator) {
                  case AND -> source == 3 ? next : result[i] & next;
                  case OR -> result[i] | next;
                  case XOR -> result[i] ^ next;
                  case NOT -> ~next;
                };
      }
    }
    if (result.length == 0) {
      call.keys.remove(call.words[2]);
    } else {
      call.keys.setString(call.words[2], result, Keyspace.NEVER);
    }
    call.out.integer(result.length);
  }
}
