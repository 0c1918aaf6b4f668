package io.github.skywalker.examples.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.benchmark.store.DataSet;
import io.github.skywalker.examples.benchmark.store.OverwriteBenchmark;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Performs a short run of each measurement. A run fails if the store lacks a value at its end. */
@EnabledOnOs(OS.LINUX)
@Tag("extended")
@Tag("real-time")
final class StoreCommandTest {
  @TempDir private Path data;

  private final StringWriter err = new StringWriter();
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private final PrintStream out = new PrintStream(printed, true, UTF_8);

  private int execute(String line) {
    CommandLine program = Main.program().setErr(new PrintWriter(err, true));
    StoreCommand command = program.getSubcommands().get("store").getCommand();
    command.out = out;
    return program.execute(
        Stream.concat(Stream.of(line.split(" ", -1)), Stream.of("--data=" + data))
            .toArray(String[]::new));
  }

  private void assertPrinted(String pattern) {
    String text = printed.toString(UTF_8);
    assertTrue(Pattern.compile(pattern).matcher(text).find(), pattern + " is missing in " + text);
  }

  private void assertRefused(String line, String message) {
    err.getBuffer().setLength(0);
    assertEquals(1, execute(line));
    assertEquals(message, err.toString().strip());
  }

  @Test
  void theFlushOfACheckpointCountsForRocksDb() throws IOException {
    assertEquals(
        0, execute("store checkpoints --small=4 --large=8 --changes=2 --rounds=1"), err::toString);

    assertPrinted("checkpoint: MB written by RocksDB +[1-9]");
    assertPrinted("each changed byte: library +[1-9]");
    try (Stream<Path> files = Files.list(data)) {
      assertEquals(List.of(), files.toList());
    }
  }

  @Test
  void overwritingReportsPausesAndRefusals() throws IOException {
    OverwriteBenchmark.run(new DataSet(100, 1000), DataSet.MB, data, out);

    assertPrinted("longest pause: \\d");
    assertPrinted("refused or timed out: \\d");
  }

  @Test
  @Tag("long")
  void aClientWritesToThreeProcesses() {
    assertEquals(
        0,
        execute(
            "store compare --keys=1000 --warmup=0s --duration=100ms --rounds=1"
                + " --java-options=-XX:TieredStopAtLevel=1"),
        err::toString);

    assertPrinted("total +skywalker +[1-9].* 0 failed");
  }

  @Test
  @Tag("long")
  void aSteadyLoadContinuesBesideRangesAndAKilledMember(@TempDir Path charts) throws IOException {
    Path chart = charts.resolve("steady.svg");
    assertEquals(
        0,
        execute(
            "store steady --keys=1000 --rate=100 --warmup=1s --duration=2s"
                + " --java-options=-XX:TieredStopAtLevel=1 --chart="
                + chart),
        err::toString);
    assertPrinted("stores nothing +alone +p50 .* 0 failed");
    assertPrinted("skywalker +member returns +p50 .* 0 failed");
    assertEquals(2, Files.readString(chart).split("<polyline", -1).length - 1);
  }

  @Test
  @Tag("long")
  void subscribersAndASecondGroupGetAllPuts() {
    assertEquals(
        0,
        execute(
            "store feed --subscribers=4 --connections=2 --warmup=0s --duration=100ms --rounds=1"
                + " --java-options=-XX:TieredStopAtLevel=1"),
        err::toString);
    assertPrinted("median +skywalker steady +[1-9]");
    assertPrinted("median +skywalker proposals +[1-9]");
  }

  @Test
  void wrongOptionsAreNamed() {
    assertRefused("store feed --subscribers=0", "--subscribers must be at least 1; got 0");
    assertRefused("store feed --window=10000", "--window must be below 10000; got 10000");
    assertRefused("store feed --peer=rheakv", "--peer: expected etcd; got rheakv");
    assertRefused("store checkpoints --changes=0", "--changes must be at least 1; got 0");
    assertRefused(
        "store checkpoints --value-bytes=0", "--value-bytes must be between 8 and 500000; got 0");
    assertRefused("store overwrite --volumes=0", "--volumes must be at least 1; got 0");
    assertRefused("store compare --keys=0", "--keys must be at least 1; got 0");
    assertRefused("store compare --peer=redis", "--peer: expected etcd or rheakv; got redis");
    assertRefused("store compare --peer=etcd", "--peer needs --peer-class-path");
  }
}
