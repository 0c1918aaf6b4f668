package io.github.skywalker.paxos.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Compares the tables in {@code api/docs/tool.md} with {@link Operations#ALL}. */
final class OperationsPageTest {

  private static final Path PAGE =
      Path.of(System.getProperty("basedir", "."), "../api/docs/tool.md");

  private static final Pattern ROW =
      Pattern.compile("(?m)^\\| (`[^|]+`) \\| (yes|no) \\| ([^|]+) \\|");

  /** The checked part of a row. */
  private record Entry(String names, boolean needsToken, boolean isDestructive) {}

  @Test
  void thePageHasEachOperationWithItsParametersAliasesTokenAndWarning() throws IOException {
    List<Entry> documented =
        ROW.matcher(Files.readString(PAGE))
            .results()
            .map(row ->
                new Entry(
                    row.group(1), row.group(2).equals("yes"), row.group(3).contains("destructive")))
            .toList();
    List<Entry> actual = Operations.ALL.stream().map(OperationsPageTest::entryOf).toList();

    assertEquals(List.of(), without(actual, documented), "missing on the page");
    assertEquals(List.of(), without(documented, actual), "only on the page");
  }

  private static Entry entryOf(Operation operation) {
    StringBuilder names = new StringBuilder("`" + operation.usage() + "`");
    operation.aliases().forEach(alias -> names.append(", or `").append(alias).append('`'));
    return new Entry(names.toString(), !operation.isReadOnly(), !operation.warning().isEmpty());
  }

  private static List<Entry> without(List<Entry> entries, List<Entry> others) {
    return entries.stream().filter(entry -> !others.contains(entry)).toList();
  }
}
