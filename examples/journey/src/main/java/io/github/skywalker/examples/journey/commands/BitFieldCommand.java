package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.EventClass;
import io.github.skywalker.examples.journey.keyspace.StringValue;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The command BITFIELD, which reads and writes integers of up to 64 bits within a string. */
final class BitFieldCommand {

  private static final String BAD_TYPE =
      "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64"
          + " is.";

  private BitFieldCommand() {}

  private record Operation(
      String name, boolean isSigned, int width, long offset, long argument, String overflow) {

    boolean writes() {
      return !name.equals("get");
    }

    /**
     * Truncates a number to the width of the field, and extends the sign if the field is signed.
     */
    long wrap(long bits) {
      int unused = Long.SIZE - width;
      return isSigned ? (bits << unused) >> unused : (bits << unused) >>> unused;
    }

    /** Returns the new value of the field; null if the operation fails. */
    @Nullable Long result(long old) {
      boolean isSet = name.equals("set");
      BigInteger exact = BigInteger.valueOf(argument).add(BigInteger.valueOf(isSet ? 0 : old));
      long wrapped = wrap(exact.longValue());
      if (overflow.equals("wrap") || exact.equals(BigInteger.valueOf(wrapped))) {
        return wrapped;
      }
      if (overflow.equals("fail")) {
        return null;
      }
      long max = (1L << (isSigned ? width - 1 : width)) - 1;
      // For an unsigned field, SET treats a negative argument as a large unsigned number.
      return exact.signum() > 0 || (isSet && !isSigned) ? max : wrap(max + 1);
    }
  }

  static void define(DataCommands table) {
    table.write("bitfield", -2, BitFieldCommand::run);
    table.read("bitfield_ro", -2, BitFieldCommand::run);
  }

  private static void run(Call call) {
    List<Operation> operations = parse(call);
    long written =
        operations.stream()
            .filter(Operation::writes)
            .mapToLong(each -> (each.offset() + each.width() + 7) / 8)
            .max()
            .orElse(0);
    call.require(
        written == 0 || !call.command.isReadOnly(),
        "ERR BITFIELD_RO only supports the GET subcommand");
    StringValue value = StringCommands.orEmpty(call, 1);
    StringCommands.prepareGrowth(call, value.size(), written);
    call.out.checkLimit(24L * (1 + operations.size()));
    boolean grows = written > value.size();
    value.pad((int) written);
    call.out.arrayOf(operations.size());
    boolean hasChanged = false;
    for (Operation operation : operations) {
      hasChanged |= apply(operation, value, grows, call.out);
    }
    if (written > 0) {
      call.keys.updateString(call.key(), value);
    }
    if (hasChanged) {
      call.report(EventClass.STRING, "setbit", call.key());
    } else if (written == 0 && !call.command.isReadOnly()) {
      call.keys.events().reportIfMissing(call.key());
    }
  }

  private static List<Operation> parse(Call call) {
    List<Operation> operations = new ArrayList<>();
    String overflow = "wrap";
    for (int i = 2; i < call.size(); i++) {
      if (call.has(i, "overflow", 1)) {
        overflow = call.option(++i);
        call.require(
            Set.of("wrap", "sat", "fail").contains(overflow),
            "ERR Invalid OVERFLOW type specified");
        continue;
      }
      call.syntax(call.has(i, "get", 2) || call.has(i, "set", 3) || call.has(i, "incrby", 3));
      String name = call.option(i).intern();
      String type = call.shown(++i);
      boolean isSigned = type.startsWith("i");
      call.require(isSigned || type.startsWith("u"), BAD_TYPE);
      long width = Numbers.integer(Bytes.of(type.substring(1)), BAD_TYPE);
      call.require(width >= 1 && width <= (isSigned ? 64 : 63), BAD_TYPE);
      String place = call.shown(++i);
      long offset =
          place.startsWith("#")
              ? BitCommands.offset(call, Bytes.of(place.substring(1)), (int) width)
              : BitCommands.offset(call, call.words[i], 1);
      long argument = name.equals("get") ? 0 : call.integer(++i);
      operations.add(new Operation(name, isSigned, (int) width, offset, argument, overflow));
    }
    return operations;
  }

  /** Returns whether the operation counts as a change. Each write to a grown string does. */
  private static boolean apply(
      Operation operation, StringValue value, boolean hasGrown, Replies out) {
    int first = (int) (operation.offset() / 8);
    int skipped = (int) (operation.offset() % 8);
    byte[] field = value.read(first, first + (skipped + operation.width() + 7) / 8);
    long bits = 0;
    for (int i = 0; i < operation.width(); i++) {
      bits = (bits << 1) | BitCommands.bit(field, (long) skipped + i);
    }

    long old = operation.wrap(bits);
    Long result = operation.result(old);
    if (result == null) {
      out.nil();
      return false;
    }
    out.integer(operation.name().equals("incrby") ? result : old);
    if (operation.writes()) {
      for (int i = 0; i < operation.width(); i++) {
        BitCommands.putBit(field, (long) skipped + i, (result >>> (operation.width() - 1 - i)) & 1);
      }
      value.write(first, field);
    }
    return operation.writes() && (hasGrown || result != old);
  }
}
