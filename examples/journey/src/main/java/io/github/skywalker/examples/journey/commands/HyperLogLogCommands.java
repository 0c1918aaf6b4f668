package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.EventClass;
import io.github.skywalker.examples.journey.keyspace.Keyspace;

/** The commands PFADD, PFCOUNT and PFMERGE. */
final class HyperLogLogCommands {
  private HyperLogLogCommands() {}

  static void define(DataCommands table) {
    table.write("pfadd", -2, HyperLogLogCommands::add).format3();
    table.read("pfcount", -2, HyperLogLogCommands::count).keysAt(1, -1, 1).format3();
    table.write("pfmerge", -2, HyperLogLogCommands::merge).keysAt(1, -1, 1).readsFrom(0).format3();
  }

  private static void add(Call call) {
    HyperLogLog old = HyperLogLog.read(call.keys, call.key());
    HyperLogLog value = old == null ? HyperLogLog.empty(call.keys) : old;
    boolean isChanged = value.addAll(call.from(2)) || old == null;
    if (isChanged) {
      store(call, value);
    }
    call.out.flag(isChanged);
  }

  /** Unlike Redis, this does not cache the estimate in the value, so that it stays a read. */
  private static void count(Call call) {
    HyperLogLog only = call.size() == 2 ? HyperLogLog.read(call.keys, call.key()) : null;
    if (only != null && only.cachedEstimate() >= 0) {
      call.out.integer(only.cachedEstimate());
    } else {
      call.out.integer(HyperLogLog.estimate(union(call).registers()));
    }
  }

  private static void merge(Call call) {
    Union union = union(call);
    HyperLogLog old = HyperLogLog.read(call.keys, call.key());
    HyperLogLog value = old == null ? HyperLogLog.empty(call.keys) : old;
    value.raiseAll(union.registers(), union.hasDenseSource());
    store(call, value);
    call.out.ok();
  }

  private static void store(Call call, HyperLogLog value) {
    value.write(call.key());
    call.report(EventClass.STRING, "pfadd", call.key());
  }

  /** The highest value of each register in all keys of a command. */
  private record Union(byte[] registers, boolean hasDenseSource) {}

  private static Union union(Call call) {
    DataLimits.checkCount(
        call.size() - 1L,
        DataLimits.BATCH_ELEMENTS,
        "HyperLogLogs; merge them in several steps with PFMERGE");
    call.keys.countWork(HyperLogLog.REGISTERS / Keyspace.BYTES_PER_STEP);
    byte[] registers = new byte[HyperLogLog.REGISTERS];
    boolean hasDenseSource = false;
    for (byte[] key : call.from(1)) {
      HyperLogLog source = HyperLogLog.read(call.keys, key);
      if (source != null) {
        source.mergeInto(registers);
        hasDenseSource |= source.isDense();
      }
    }
    return new Union(registers, hasDenseSource);
  }
}
