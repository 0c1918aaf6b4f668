package io.github.skywalker.testkit.sim;

import io.github.skywalker.testkit.sim.world.Scenario;
import io.github.skywalker.testkit.sim.world.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reads the broken variants of the protocol from {@code src/test/resources/mutants}. Each variant
 * is a paragraph:
 *
 * <pre>
 * description of the error
 * rule: the rules of PROTOCOL.md that it breaks
 * scenario: the scenario of its seeds, if they have one
 * seeds: some seeds that find the error
 * in: Source.java
 * - the source text to replace
 * + the new source text
 * </pre>
 */
final class Mutants {

  private static final String SEEDS = "seeds: ";

  private Mutants() {}

  static List<Mutant> all() throws IOException {
    List<Mutant> all = new ArrayList<>();
    for (Path file : files()) {
      all.addAll(read(file));
    }
    return all;
  }

  /** Returns the variants in one file. */
  static List<Mutant> in(String file) throws IOException {
    return read(folder().resolve(file));
  }

  private static Path folder() {
    return Sources.root().resolve("paxos/testkit/src/test/resources/mutants");
  }

  /** Replaces the known seeds of a mutant, in its file, by a seed that was found. */
  static synchronized void replaceSeeds(Mutant mutant, Seed by) throws IOException {
    for (Path file : files()) {
      List<String> lines = new ArrayList<>(Files.readAllLines(file));
      int line = lines.indexOf(mutant.name());
      if (line >= 0) {
        while (!lines.get(line).startsWith(SEEDS)) {
          line++;
        }
        lines.set(line, SEEDS + by.number());
        Files.write(file, lines);
      }
    }
  }

  private static List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(folder())) {
      return files.sorted().toList();
    }
  }

  private static List<Mutant> read(Path file) throws IOException {
    List<Mutant> mutants = new ArrayList<>();
    List<String> paragraph = new ArrayList<>();
    for (String line : Files.readAllLines(file)) {
      if (line.startsWith("#")) {
        continue;
      }
      if (!line.isBlank()) {
        paragraph.add(line);
      } else if (!paragraph.isEmpty()) {
        mutants.add(new Paragraph(file).read(paragraph));
        paragraph.clear();
      }
    }
    if (!paragraph.isEmpty()) {
      mutants.add(new Paragraph(file).read(paragraph));
    }
    return mutants;
  }

  /** Reads one variant. */
  private static final class Paragraph {
    private final Path file;
    private final StringBuilder rule = new StringBuilder();
    private final List<Long> seeds = new ArrayList<>();
    private final List<Mutant.Edit> edits = new ArrayList<>();
    private final StringBuilder text = new StringBuilder();
    private final StringBuilder replacement = new StringBuilder();
    private Scenario scenario = Scenario.SWARM;
    private String source = "";

    Paragraph(Path file) {
      this.file = file;
    }

    Mutant read(List<String> lines) {
      for (String line : lines.subList(1, lines.size())) {
        take(line);
      }
      endEdit();
      if (rule.isEmpty() || edits.isEmpty()) {
        throw new IllegalStateException(file + ": no rule, or no edit: " + lines.get(0));
      }
      List<Seed> parsed = seeds.stream().map(number -> new Seed(scenario, number)).toList();
      return new Mutant(lines.get(0), rule.toString(), List.copyOf(edits), scenario, parsed);
    }

    private void take(String line) {
      if (line.startsWith("rule: ")) {
        rule.append(line.substring(6));
      } else if (line.startsWith("  ")) {
        rule.append(line.substring(1));
      } else if (line.startsWith("scenario: ")) {
        scenario = Scenario.named(line.substring(10));
      } else if (line.startsWith(SEEDS)) {
        for (String seed : line.substring(SEEDS.length()).split(" ", -1)) {
          seeds.add(Long.parseLong(seed));
        }
      } else if (line.startsWith("in: ")) {
        endEdit();
        source = line.substring(4);
      } else if (line.startsWith("- ")) {
        if (!replacement.isEmpty()) {
          endEdit();
        }
        text.append(line.substring(2)).append('\n');
      } else if (line.equals("+") || line.startsWith("+ ")) {
        replacement.append(line.substring(1)).append('\n');
      } else {
        throw new IllegalStateException(file + ": unknown line: " + line);
      }
    }

    private void endEdit() {
      if (!text.isEmpty()) {
        edits.add(new Mutant.Edit(source, text.toString(), replacement.toString()));
        text.setLength(0);
        replacement.setLength(0);
      }
    }
  }
}
