package io.github.skywalker.paxos.model;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * One run of the model checker with its expected end: a row of {@code runs.txt}.
 *
 * @param name the name of the run
 * @param expected the expected end
 * @param violated the invariant that the run must violate; empty if it must violate none
 * @param distinctStates the number of distinct states in a clean run, else 0
 * @param boundSeconds the time limit of the search
 * @param quick whether the run takes only seconds
 * @param settings the module, the constants, and the other statements of the configuration
 */
record ModelRun(
    String name,
    Expected expected,
    String violated,
    long distinctStates,
    int boundSeconds,
    boolean quick,
    Map<String, String> settings) {

  /**
   * The settings that are statements of a configuration. All others except MODULE are constants.
   */
  private static final Set<String> STATEMENTS = Set.of("SPECIFICATION", "INVARIANTS", "PROPERTY");

  /** The expected end of a run. */
  enum Expected {
    /** The search is complete, and all invariants hold in all states. */
    CLEAN,
    /** The search finds a state that violates the named invariant. */
    VIOLATES,
    /** The search finds no error within its time limit. It may also be complete. */
    UNFINISHED
  }

  /** Reads all rows of the table. A malformed row causes an exception. */
  static List<ModelRun> readAll(Path table) throws IOException {
    Map<String, ModelRun> runs = new LinkedHashMap<>();
    for (String row : Files.readAllLines(table)) {
      if (!row.isBlank() && !row.startsWith("#")) {
        ModelRun run = parse(row, runs);
        if (runs.put(run.name, run) != null) {
          throw new IllegalArgumentException("a second run with this name: " + row);
        }
      }
    }
    return List.copyOf(runs.values());
  }

  private static ModelRun parse(String row, Map<String, ModelRun> earlier) {
    String[] cells = row.split(" *\\| *", 7);
    if (cells.length != 7 || !(cells[5].isEmpty() || earlier.containsKey(cells[5]))) {
      throw new IllegalArgumentException(
          "a row must have seven cells, and be like an earlier run or none: " + row);
    }
    Map<String, String> settings =
        new TreeMap<>(cells[5].isEmpty() ? Map.of() : earlier.get(cells[5]).settings);
    for (String setting : cells[6].split("; ", -1)) {
      String[] parts = setting.split("=", 2);
      if (parts.length != 2) {
        throw new IllegalArgumentException("a setting must have the form name=value: " + row);
      }
      settings.put(parts[0], parts[1]);
    }
    settings.values().removeIf(String::isEmpty);
    String[] words = cells[1].split(" ", 2);
    return new ModelRun(
        cells[0],
        switch (words[0]) {
          case "clean" -> Expected.CLEAN;
          case "violates" -> Expected.VIOLATES;
          case "unfinished" -> Expected.UNFINISHED;
          default -> throw new IllegalArgumentException("unknown expected end: " + row);
        },
        words.length == 2 ? words[1] : "",
        cells[2].isEmpty() ? 0 : Long.parseLong(cells[2]),
        Integer.parseInt(cells[3]),
        cells[4].equals("quick"),
        settings);
  }

  /** Writes the module and the configuration for TLC: {@code MC.tla} and {@code MC.cfg}. */
  void write(Path directory) throws IOException {
    List<String> module = new ArrayList<>(List.of("---- MODULE MC ----"));
    module.add("EXTENDS " + settings.get("MODULE"));
    List<String> configuration = new ArrayList<>(List.of("CHECK_DEADLOCK FALSE"));
    settings.forEach((key, value) -> {
      if (STATEMENTS.contains(key)) {
        configuration.add(key + " " + value);
      } else if (value.matches("[A-Z]\\w+") && !value.matches("TRUE|FALSE")) {
        if (!key.equals("MODULE")) {
          configuration.add("CONSTANT " + key + " <- " + value);
        }
      } else if (value.matches("[^<\\[.]*")) {
        configuration.add("CONSTANT " + key + " = " + value);
      } else { // A configuration cannot contain tuples, functions or ranges.
        module.add("c" + key + " == " + value);
        configuration.add("CONSTANT " + key + " <- c" + key);
      }
    });
    module.add("====");
    Files.write(directory.resolve("MC.tla"), module);
    Files.write(directory.resolve("MC.cfg"), configuration);
  }

  /** Returns the expected end in the words of the table. */
  String expectation() {
    return expected == Expected.VIOLATES
        ? "violates " + violated
        : expected.name().toLowerCase(Locale.ROOT);
  }

  @Override
  public String toString() {
    return name + ": " + expectation();
  }
}
