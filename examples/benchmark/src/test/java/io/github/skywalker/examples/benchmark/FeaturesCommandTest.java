package io.github.skywalker.examples.benchmark;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the command {@code features}. */
@Tag("real-time")
final class FeaturesCommandTest {
  @TempDir private Path data;

  private final StringWriter progress = new StringWriter();

  private List<String> execute(int code, String... options) {
    StringWriter text = new StringWriter();
    int result =
        Main.program()
            .setOut(new PrintWriter(text, true))
            .setErr(new PrintWriter(progress, true))
            .execute(options);
    assertEquals(code, result, () -> progress + "\n" + text);
    return text.toString().lines().toList();
  }

  @Test
  @Tag("extended")
  @EnabledOnOs(OS.LINUX)
  void eachSelectedRowIsReportedWithTheWorstRatioFirst() {
    String rows =
        "--rows=(get a row|message|feed).*memory, 100 B, 100,000 rows, 1,024 in"
            + "|put 1,000 rows, client, RocksDB, 100 B, 1,000 rows"
            + "|map: get, client, 100 B, 1 in"
            + "|node, memory, 100 B, 1,000 rows$";
    List<String> names = execute(0, "features", rows, "--list");

    List<String[]> table =
        execute(
                0,
                "features",
                rows,
                "--data=" + data,
                "--warmup=0s",
                "--duration=50ms",
                "--rounds=1",
                "--java-options=-Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC")
            .stream()
            .skip(2)
            .map(line -> line.split(" *\\| *", -1))
            .toList();

    assertEquals(
        Set.copyOf(names), table.stream().map(cells -> cells[3]).collect(Collectors.toSet()));
    List<Double> ratios = table.stream().map(cells -> Double.valueOf(cells[1])).toList();
    assertEquals(ratios.stream().sorted().toList(), ratios);
    assertTrue(table.stream().allMatch(cells -> cells[4].matches("[1-9].*")));
    assertTrue(progress.toString().contains("job 4 of 4: migration"), progress::toString);
  }

  @Test
  void aPatternWithoutARowIsRefused() {
    execute(1, "features", "--rows=nothing");

    assertTrue(progress.toString().startsWith("No row matches --rows nothing."));
  }
}
