package io.github.skywalker.examples.benchmark;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.benchmark.ycsb.Mix;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Performs short runs, each in four processes. */
@EnabledOnOs(OS.LINUX)
@Tag("extended")
@Tag("real-time")
final class YcsbCommandTest {
  private static final String RATE = "[1-9][0-9,]*";

  @TempDir private Path data;

  private String execute(int code, String... words) {
    List<String> arguments = new ArrayList<>(List.of(words));
    Collections.addAll(
        arguments,
        "--data=" + data,
        "--records=100",
        "--threads=4",
        "--shards=2",
        "--warmup=0s",
        "--duration=300ms",
        "--rounds=1",
        "--java-options=-Xmx128m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    assertEquals(
        code,
        Main.program().setOut(out).setErr(out).execute(arguments.toArray(String[]::new)),
        text::toString);
    return text.toString();
  }

  private static void assertHasRow(String text, String... cells) {
    String row = "\\| " + String.join(" \\| ", cells) + " \\|";
    assertTrue(Pattern.compile(row).matcher(text).find(), row + " in " + text);
  }

  @Test
  void bothStoresReturnTheRightValuesInEachWorkload() throws IOException {
    Path chart = data.resolve("chart.svg");

    String text = execute(0, "ycsb", "--verify", "--chart=" + chart);

    for (String system : List.of("skywalker in memory", "skywalker on RocksDB")) {
      for (Mix mix : Mix.values()) {
        assertHasRow(text, mix.name(), system, "tables in 2 shards", RATE);
      }
      assertTrue(Files.readString(chart).contains(system));
    }
  }

  @Test
  void tablesAndHandWrittenBytesHaveRatesAndARatio() {
    String text = execute(0, "tables", "--window=16");

    assertHasRow(text, "skywalker in memory", "A", RATE, RATE, "[0-9.]+");
    assertHasRow(text, "skywalker on RocksDB", "C", RATE, RATE, "[0-9.]+");
  }

  @Test
  void aMissingEtcdIsReportedBeforeTheFirstRun() {
    Path missing = data.resolve("etcd");

    assertEquals(
        "--etcd: the program " + missing + " was not found. Install etcd, or give its path",
        execute(1, "ycsb", "--peer=etcd", "--peer-class-path=peers", "--etcd=" + missing).strip());
  }

  @Test
  void anUnknownPeerIsRefused() {
    assertEquals(
        "--peer: expected etcd or rheakv or rheakv-12-regions or rheakv-3-regions; got other",
        execute(1, "ycsb", "--peer=other").strip());
    assertEquals(
        "--peer: this command measures only the library",
        execute(1, "tables", "--peer=etcd").strip());
  }
}
