package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.StringValue;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;

/** The command LCS, which finds the longest common subsequence of two strings. */
final class LcsCommand {

  /** The highest product of the two lengths. */
  private static final long MAX_CELLS = 16L << 20;

  private LcsCommand() {}

  /** A substring that both strings contain, with its start in each of them. */
  private record Run(int inFirst, int inSecond, int length) {}

  static void define(DataCommands table) {
    table.read("lcs", -3, LcsCommand::run).keysAt(1, 2, 1);
  }

  private static void run(Call call) {
    for (int i = 1; i <= 2; i++) {
      ValueType type = call.keys.type(call.words[i]);
      call.require(
          type == ValueType.NONE || type == ValueType.STRING,
          "ERR The specified keys must contain string values");
    }
    Set<String> options = new HashSet<>();
    long shortest = 0;
    for (int i = 3; i < call.size(); i++) {
      if (call.has(i, "minmatchlen", 1)) {
        shortest = call.integer(++i);
      } else {
        call.syntax(call.has(i, "idx") || call.has(i, "len") || call.has(i, "withmatchlen"));
        options.add(call.option(i));
      }
    }
    call.require(
        !(options.contains("idx") && options.contains("len")),
        "ERR If you want both the length and indexes, please just use IDX.");
    StringValue one = StringCommands.orEmpty(call, 1);
    StringValue other = StringCommands.orEmpty(call, 2);
    long cells = (long) one.size() * other.size();

    call.requireWithinLimit(
        cells <= MAX_CELLS,
        "ERR the product of the lengths of the strings exceeds the limit of " + MAX_CELLS);
    call.keys.countWork(cells / 8);
    call.keys.workspace().use(cells);
    byte[] first = one.read(0, cells == 0 ? 0 : one.size());
    Deque<Run> runs = runs(first, other.read(0, cells == 0 ? 0 : other.size()));
    ByteArrayOutputStream common = new ByteArrayOutputStream();
    runs.descendingIterator()
        .forEachRemaining(run -> common.write(first, run.inFirst(), run.length()));
    if (options.contains("idx")) {
      call.out.mapOf(2);
      call.out.bulk(Bytes.of("matches"));
      writeRuns(call.out, runs, shortest, options.contains("withmatchlen"));
      call.out.bulk(Bytes.of("len"));
      call.out.integer(common.size());
    } else if (options.contains("len")) {
      call.out.integer(common.size());
    } else {
      call.out.bulk(common.toByteArray());
    }
  }

  /** Returns the parts of the subsequence, from the last to the first. */
  private static Deque<Run> runs(byte[] first, byte[] second) {
    BitSet skipsFirst = choices(first, second);

    Deque<Run> runs = new ArrayDeque<>();
    int i = first.length;
    int j = second.length;
    while (i > 0 && j > 0) {
      int end = i;
      while (i > 0 && j > 0 && first[i - 1] == second[j - 1]) {
        i--;
        j--;
      }
      if (i < end) {
        runs.add(new Run(i, j, end - i));
      } else if (skipsFirst.get((i - 1) * second.length + j - 1)) {
        i--;
      } else {
        j--;
      }
    }
    return runs;
  }

  /**
   * Returns a bit for each pair of prefixes: whether their subsequence is longer without the last
   * byte of the first string than without that of the second. Only one row of lengths is kept,
   * along the shorter string.
   */
  private static BitSet choices(byte[] first, byte[] second) {
    boolean isFirstLonger = first.length >= second.length;
    byte[] longer = isFirstLonger ? first : second;
    byte[] shorter = isFirstLonger ? second : first;
    BitSet skipsFirst = new BitSet(first.length * second.length);
    int[] row = new int[shorter.length + 1];
    for (int i = 0; i < longer.length; i++) {
      int diagonal = 0;
      for (int j = 0; j < shorter.length; j++) {
        int above = row[j + 1];
        if (isFirstLonger ? above > row[j] : row[j] > above) {
          skipsFirst.set(isFirstLonger ? i * second.length + j : j * second.length + i);
        }
        row[j + 1] = longer[i] == shorter[j] ? diagonal + 1 : Math.max(above, row[j]);
        diagonal = above;
      }
    }
    return skipsFirst;
  }

  private static void writeRuns(Replies out, Deque<Run> runs, long shortest, boolean withLength) {
    runs.removeIf(run -> run.length() < shortest);
    out.arrayOf(runs.size());
    for (Run run : runs) {
      out.arrayOf(withLength ? 3 : 2);
      for (long start : new long[] {run.inFirst(), run.inSecond()}) {
        out.arrayOf(2);
        out.integer(start);
        out.integer(start + run.length() - 1);
      }
      if (withLength) {
        out.integer(run.length());
      }
    }
  }
}
