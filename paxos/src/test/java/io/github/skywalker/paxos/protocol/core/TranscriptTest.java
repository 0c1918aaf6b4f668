package io.github.skywalker.paxos.protocol.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the scripts in {@code src/test/resources/transcripts} on a {@link ScriptedCluster}. A line
 * that begins with "> " is a command. The indented lines below it are its expected output. All
 * other lines are comments. With {@code -Drewrite=true}, the test writes the actual output into the
 * files, for a reviewer to read.
 */
class TranscriptTest {

  private static final String UNPLAYABLE = "  cannot be played: ";
  private static final Path SCRIPTS = Path.of("src/test/resources/transcripts");

  static List<Named<Path>> scripts() throws IOException {
    try (Stream<Path> scripts = Files.list(SCRIPTS)) {
      return scripts.sorted().map(script -> Named.of(nameOf(script), script)).toList();
    }
  }

  private static String nameOf(Path script) {
    return script.getFileName().toString().replace(".txt", "").replace('-', ' ');
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("scripts")
  void aScriptHasTheRecordedOutcome(Path script) throws IOException {
    String written = Files.readString(script);
    String played = play(written.lines().toList());
    if (Boolean.getBoolean("rewrite")) {
      Files.writeString(script, played);
    } else {
      assertEquals(List.of(), difference(written.lines().toList(), played.lines().toList()));
    }
    assertFalse(played.contains(UNPLAYABLE));
  }

  /** The first line that differs, with its expected and its actual text; empty if there is none. */
  private static List<String> difference(List<String> written, List<String> played) {
    for (int i = 0; i < Math.max(written.size(), played.size()); i++) {
      String one = i < written.size() ? written.get(i) : "the end";
      String other = i < played.size() ? played.get(i) : "the end";
      if (!one.equals(other)) {
        return List.of("line " + (i + 1), "written: " + one, "played:  " + other);
      }
    }
    return List.of();
  }

  private static String play(List<String> lines) {
    ScriptedCluster cluster = new ScriptedCluster();
    StringBuilder played = new StringBuilder();
    for (String line : lines) {
      if (line.startsWith("> ")) {
        played.append(line).append('\n').append(outcome(cluster, line.substring(2)));
      } else if (!line.startsWith("  ")) {
        played.append(line).append('\n');
      }
    }
    return played.toString();
  }

  private static String outcome(ScriptedCluster cluster, String line) {
    try {
      return cluster.play(line);
    } catch (RuntimeException broken) {
      return UNPLAYABLE + broken + '\n';
    }
  }
}
