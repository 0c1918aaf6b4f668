package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;

/** The command LCS, which finds the longest common subsequence of two strings. */
final class LcsCommand {

  /** The highest product of the two lengths. The shorter length then fits in a char. */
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
    byte[] first = StringCommands.orEmpty(call, 1);
    byte[] second = StringCommands.orEmpty(call, 2);
    long cells = (long) first.length * second.length;
    call.require(
        cells <= MAX_CELLS,
        "ERR the product of the lengths of the strings exceeds the limit of " + MAX_CELLS);
    call.keys.countWork(cells / 8);
    Deque<Run> runs = runs(first, second);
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
    int width = second.length + 1;
    char[] lengths = new char[(first.length + 1) * width];
    for (int i = 1; i <= first.length; i++) {
      for (int j = 1; j < width; j++) {
        int cell = i * width + j;
        lengths[cell] =
            (char)
                (first[i - 1] == second[j - 1]
                    ? lengths[cell - width - 1] + 1
                    : Math.max(lengths[cell - width], lengths[cell - 1]));
      }
    }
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
      } else if (lengths[(i - 1) * width + j] > lengths[i * width + j - 1]) {
        i--;
      } else {
        j--;
      }
    }
    return runs;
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
