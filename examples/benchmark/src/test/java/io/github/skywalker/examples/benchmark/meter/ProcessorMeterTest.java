package io.github.skywalker.examples.benchmark.meter;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.benchmark.meter.ProcessorTimes.Part;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class ProcessorMeterTest {
  @TempDir private Path process;
  private long totalNanos;
  private ProcessorMeter meter;

  @BeforeEach
  void createMeter() {
    meter = new ProcessorMeter(process, () -> totalNanos);
  }

  /** Writes the files that Linux has for a thread. */
  private Path thread(int id, String name, long nanos) throws IOException {
    Files.writeString(process.resolve("schedstat"), "1 2 3\n");
    Path thread = Files.createDirectories(process.resolve("task").resolve(Integer.toString(id)));
    Files.writeString(thread.resolve("comm"), name + "\n", ISO_8859_1);
    Files.writeString(thread.resolve("schedstat"), nanos + " 77 88\n");
    return thread;
  }

  private static ProcessorTimes times(
      long total, long application, long collector, long compilers) {
    return new ProcessorTimes(
        total,
        Map.of(
            Part.APPLICATION, application, Part.COLLECTOR, collector, Part.COMPILERS, compilers));
  }

  @Test
  void threadsAreDividedByTheirNames() throws IOException {
    thread(1, "java", 1);
    thread(2, "cut-in-a-char-\u00c3", 2);
    thread(3, "GC Thread#0", 10);
    thread(4, "G1 Refine#1", 20);
    thread(5, "VM Thread", 40);
    thread(6, "C1 CompilerThre", 100);
    thread(7, "C2 CompilerThre", 200);
    totalNanos = 373;

    assertEquals(times(373, 3, 70, 300), meter.lap());
  }

  @Test
  void aLapHasOnlyItsOwnTimeAlthoughThreadsBeginAndEnd() throws IOException {
    thread(1, "java", 1_000);
    Path ending = thread(2, "C2 CompilerThre", 5_000);
    totalNanos = 6_000;
    var _ = meter.lap();

    thread(1, "java", 1_001);
    Files.move(ending, process.resolve("ended"));
    thread(3, "G1 Refine#1", 20);
    totalNanos = 6_321;

    assertEquals(times(321, 1, 20, 0), meter.lap());
  }

  @Test
  void withoutTheFilesOfLinuxOnlyTheTotalIsKnown() throws IOException {
    totalNanos = 5;
    ProcessorTimes sum = ProcessorTimes.NONE.plus(ProcessorTimes.parse(meter.lap().toString()));

    assertEquals(5, sum.totalNanos());
    assertEquals(Double.NaN, sum.nanos(Part.COLLECTOR));
  }

  @Test
  void theTimesOfSeveralProcessesAreAdded() {
    ProcessorTimes received = ProcessorTimes.parse(times(70, 10, 20, 30).toString());

    assertEquals(times(77, 11, 22, 33), received.plus(times(7, 1, 2, 3)));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void eachPartOfThisJvmIsFound() throws IOException {
    ProcessorTimes sinceStart = new ProcessorMeter().lap();

    for (Part part : Part.values()) {
      assertTrue(sinceStart.nanos(part) > 0, sinceStart::toString);
    }
  }
}
