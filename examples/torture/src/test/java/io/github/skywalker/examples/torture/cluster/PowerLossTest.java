package io.github.skywalker.examples.torture.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.skywalker.examples.service.process.SystemCommand;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which data survives on the simulated disk, with the system calls that databases use. */
@EnabledOnOs(OS.LINUX)
@Tag("real-time")
class PowerLossTest {

  private static final int NODE = 1;

  private static FaultyDisk disk;
  private static Path program;

  @TempDir Path data;

  private FaultyDisk.Control control;

  @BeforeAll
  static void compile(@TempDir Path directory) throws IOException {
    assumeTrue(hasCompiler(), "gcc is not installed");
    disk = FaultyDisk.compile(directory);
    Path source = directory.resolve("disk-steps.c");
    try (InputStream in = PowerLossTest.class.getResourceAsStream("/disk-steps.c")) {
      Files.copy(in, source);
    }
    program = directory.resolve("steps");
    SystemCommand.run("gcc", "-o", program.toString(), source.toString());
  }

  private static boolean hasCompiler() {
    try {
      SystemCommand.run("gcc", "--version");
      return true;
    } catch (IOException none) {
      return false;
    }
  }

  @BeforeEach
  void healTheDisk() throws IOException {
    control = disk.control(NODE);
    control.heal();
    control.endProcess(data, false);
  }

  /** Performs operations that are separated by commas in a new process, and returns its output. */
  private List<String> perform(int keepPercent, String steps) throws IOException {
    List<String> command = new ArrayList<>(List.of("env"));
    disk.environment(NODE, data, keepPercent)
        .forEach((name, value) -> command.add(name + "=" + value));
    command.addAll(List.of(program.toString(), data.toString()));
    command.addAll(List.of(steps.split(", ", -1)));
    return SystemCommand.run(command.toArray(String[]::new)).lines().toList();
  }

  /** Returns the content of the file {@code a} after a power loss, with a dot for a zero byte. */
  private String afterPowerLoss() throws IOException {
    control.endProcess(data, true);
    return Files.readString(data.resolve("a")).replace('\0', '.');
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          open a, write one, close                                          | ''
          open a, write one, fsync, write two, write three                  | one
          open a, writev o ne, fdatasync, writev t wo                       | one
          open a, write one, sync_file_range                                | ''
          open a, write one, open b, write two, fsync                       | ''
          open a, write one, close, open a, fsync                           | one
          open a, fallocate 4096, write one, fdatasync, write two           | one
          open a, fallocate 4096, write one, ftruncate 3, close             | ''
          open a, write one, fsync, write two, ftruncate 0, write three     | ''
          open b, write one, rename b a                                     | ''
          open a, write old, fsync, open b, write new, fsync, rename b a    | new
          open b, write one, fsync, write two, link b a, unlink b           | one
          open b, write one, fsync, write two, link b a, unlinkat b         | one
          open b, write one, link b a, open c, rename c b                   | ''
          open b, write one, link b a, open a, fsync                        | one
          open a, pwrite one 0, fdatasync, pwrite two 0, pwrite two 3       | one...
          open b, pwrite one 0, link b a, unlink b, fsync                   | one
          """)
  void onlySyncedDataSurvives(String steps, String expected) throws IOException {
    assertEquals(List.of(), perform(0, steps));
    assertEquals(expected, afterPowerLoss());
  }

  @Test
  void aProcessReadsItsUnsyncedData() throws IOException {
    assertEquals(List.of("oNe"), perform(0, "open a, write one, pwrite N 1, pread"));
  }

  @Test
  void appendsSurviveAnExitWithoutPowerLoss() throws IOException {
    perform(0, "open a, write one");
    control.endProcess(data, false);
    perform(0, "append a, write two");
    assertEquals("one", afterPowerLoss());
  }

  @Test
  void positionedWritesSurviveAnExitIfAnyUnsyncedDataMaySurvive() throws IOException {
    perform(1, "open b, pwrite one 0, pwrite two 3, pwrite N 1, close, rename b a");
    control.endProcess(data, false);

    assertEquals("oNetwo", Files.readString(data.resolve("a")));
  }

  /** The chance that all 100 appends survive is negligible. */
  @Test
  void theAppendsThatSurviveByChanceAreTheFirstOnes() throws IOException {
    String steps = "open a, " + String.join(", ", Collections.nCopies(100, "write word"));
    perform(100, steps);
    assertEquals("word".repeat(100), afterPowerLoss());

    Files.delete(data.resolve("a"));
    perform(50, steps);
    String left = afterPowerLoss();
    assertTrue("word".repeat(99).startsWith(left), left);
  }

  @Test
  void aFailedSyncLosesTheAppendsSinceTheLastSync() throws IOException {
    perform(0, "open a, write one, fsync");
    control.failSyncs(true);
    assertEquals(List.of("fsync: Input/output error"), perform(0, "append a, write two, fsync"));
    control.heal();
    assertEquals(List.of(), perform(0, "append a, write three, fsync"));
    assertEquals("one...three", afterPowerLoss());
  }

  @ParameterizedTest
  @CsvSource({"write, one", "writev, o ne", "pwrite, one 0", "fallocate, 4096"})
  void aFullOrFailingDiskRefusesWrites(String call, String arguments) throws IOException {
    String steps = "open a, " + call + " " + arguments + ", fsync, statvfs";
    control.noSpace(true);
    assertEquals(List.of(call + ": No space left on device", "full"), perform(0, steps));
    control.heal();
    control.failWrites(true);
    assertEquals(List.of(call + ": Input/output error", "not full"), perform(0, steps));
    assertEquals("", afterPowerLoss());
  }
}
