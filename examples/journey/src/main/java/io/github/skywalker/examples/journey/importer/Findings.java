package io.github.skywalker.examples.journey.importer;

import io.github.skywalker.examples.journey.rdb.RdbFile;
import java.util.ArrayList;
import java.util.List;

/** Counts the keys that have a problem, and keeps the descriptions of the first ones. */
final class Findings {

  private static final int SHOWN = 10;

  private final List<String> first = new ArrayList<>();
  private long count;

  void add(RdbFile.Key key, String problem) {
    if (count++ < SHOWN) {
      first.add(Words.show(key) + ": " + problem);
    }
  }

  long count() {
    return count;
  }

  /** Returns indented lines, each after a line break. */
  String lines() {
    String indent = System.lineSeparator() + "  ";
    String rest = count > SHOWN ? indent + "and " + (count - SHOWN) + " more" : "";
    return indent + String.join(indent, first) + rest;
  }
}
