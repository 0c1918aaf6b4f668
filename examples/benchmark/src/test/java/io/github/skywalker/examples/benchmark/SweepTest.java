package io.github.skywalker.examples.benchmark;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.examples.benchmark.load.WorkloadCommandLine;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Tests the combinations of workloads of the command {@code sweep}. */
@Tag("real-time")
final class SweepTest {

  @Command
  private static final class Holder {
    @Mixin private final SweepOptions options = new SweepOptions();
  }

  /** Returns the workloads as groups x value size x window. */
  private static List<String> workloads(String... words) {
    Holder holder = new Holder();
    WorkloadCommandLine.of(holder).parseArgs(words);
    return holder.options.sweep().matrix().stream()
        .map(work -> work.groups() + "x" + work.valueBytes() + "x" + work.window())
        .toList();
  }

  @Test
  void allCombinationsAreMeasured() {
    assertEquals(3 * 2 * 3, workloads().size());
    assertEquals(
        List.of("1x5x7", "1x6x7", "2x5x7", "2x6x7"),
        workloads("--each-groups=1,2", "--each-value-bytes=5,6", "--each-window=7"));
  }

  @Test
  void anOptionForOneValueReplacesTheDefaultValues() {
    assertEquals(List.of("8x9x10"), workloads("--groups=8", "--value-bytes=9", "--window=10"));
    assertEquals(List.of("1x100x64", "1x1024x64"), workloads("--groups=1", "--window", "64"));
  }

  @Test
  void oneAndSeveralValuesAreRefused() {
    Exception refusal =
        assertThrows(
            IllegalArgumentException.class, () -> workloads("--window=1", "--each-window=1,64"));
    assertEquals("Give either --window or --each-window", refusal.getMessage());
  }

  @Test
  void allWorkloadsAreCheckedBeforeTheFirstRun() {
    assertThrows(IllegalArgumentException.class, () -> workloads("--each-window=64,-1"));
  }
}
