package io.github.skywalker.storage;

import static io.github.skywalker.storage.JournalFixture.clean;
import static io.github.skywalker.storage.JournalFixture.drop;
import static io.github.skywalker.storage.JournalFixture.state;
import static io.github.skywalker.storage.JournalFixture.value;
import static io.github.skywalker.storage.JournalFixture.write;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.storage.node.PeerRecord;
import io.github.skywalker.util.Platform;
import io.github.skywalker.util.Version;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the command log-tool. */
@Tag("real-time")
class LogToolTest {

  @TempDir private Path data;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @BeforeEach
  void write120Instances() throws IOException {
    try (RealNode node = RealNode.open(data)) {
      node.directory.notePeers(Map.of(2, new PeerRecord(new byte[] {(byte) 0xAB}, 0, 0)));
      write(node.journal, state(1, "promise"), state(2, "promise"));
      for (int i = 1; i <= 60; i++) {
        write(node.journal, value(1, i, "v".repeat(100)), value(2, i, "w" + i));
      }
      write(node.journal, clean(1, 5), drop(3));
    }
  }

  private int run(String... arguments) {
    out.reset();
    err.reset();
    return LogTool.run(
        "log-tool",
        new PrintStream(out, true, UTF_8),
        new PrintStream(err, true, UTF_8),
        List.of(arguments));
  }

  private String out() {
    return out.toString(UTF_8).replace(System.lineSeparator(), "\n");
  }

  private String err() {
    return err.toString(UTF_8);
  }

  @Test
  void theDirectoryMayBeNamedThroughLinksOrAsThatOfAService(@TempDir Path service)
      throws IOException {
    Files.createDirectory(service.resolve("lost+found"));
    Path link = Platform.symbolicLink(service.resolve("paxos"), data);
    for (String given : List.of(link + "/", link + "/../" + data.getFileName(), service + "/.")) {
      assertEquals(LogTool.INTACT, run("verify", given), () -> given + ": " + out() + err());
    }

    Platform.symbolicLink(service.resolve("saber"), data);
    assertEquals(LogTool.FAILED, run("verify", service.toString()));
    assertTrue(err().contains("several nodes"), err());
  }

  @Test
  void itPrintsItsVersion() {
    assertEquals(LogTool.INTACT, run("--version"));
    assertEquals("log-tool " + Version.CURRENT + "\n", out());
  }

  private void assertOut(String part) {
    assertTrue(out().contains(part), out());
  }

  @Test
  void itReportsAnIntactLogWithItsContentAndChangesNothing() throws IOException {
    Map<String, byte[]> before = RealNode.contents(data);
    assertEquals(LogTool.INTACT, run("verify", data.toString()), this::out);
    assertOut("node 1 of cluster cluster");
    assertOut(RealNode.segments(data).get(1) + ", 4096 bytes: batches");
    assertOut("group 1: state, last instance 60, cleaned up to 5");
    assertOut("The log is intact, up to batch");
    assertEquals(LogTool.INTACT, run("meta", data.toString()), this::out);
    assertEquals(LogTool.INTACT, run("dump", data.toString()), this::out);
    Map<String, byte[]> after = RealNode.contents(data);
    assertEquals(before.keySet(), after.keySet());
    before.forEach((name, bytes) -> assertArrayEquals(bytes, after.get(name), name));
  }

  @Test
  void itPrintsTheNodeOfTheDirectory() {
    assertEquals(LogTool.INTACT, run("meta", data.toString()));
    assertOut("cluster        cluster\nnode           1\n");
    assertOut("starts         1\nlog            created\n");
    assertOut("peer 2, data id ab\n");
  }

  @Test
  void itListsRecordsOfAllGroupsOrOfOne() {
    run("dump", data.toString());
    assertOut("offset 0: batch 1, segment 1, oldest needed 1");
    assertOut("group 1, state, head of 7 bytes 70726f6d697365");
    assertOut("group 1, value of instance 60, head of 1 bytes 07, body of 100 bytes 767676");
    assertOut("group 1, clean up to 5");
    assertOut("group 3, drop");
    run("dump", "--group=2", "--bytes=2", data.toString());
    assertFalse(out().contains("group 1"), out());
    assertOut("group 2, state, head of 7 bytes 7072…");
    assertOut("group 2, value of instance 60");
  }

  @Test
  void itReportsTheDamageWithItsFileAndTheAffectedGroups() throws IOException {
    Path file = RealNode.segments(data).get(1);
    BatchFormat.Header batch = RealNode.batches(file).get(2);
    RealNode.flip(file, batch.recordsEnd() - 2);
    assertEquals(LogTool.DAMAGED, run("verify", data.toString()), this::out);
    assertOut("DAMAGED, group 1: Batch " + batch.number());
    assertOut("DAMAGED, group 2: ");
    assertOut("offset " + batch.offset() + " of " + file);
    assertOut("These groups may have lost a vote; all other groups are intact.");
    assertFalse(out().contains("The log is intact"), out());
    run("dump", data.toString());
    assertOut("batch " + batch.number());
    assertOut("ITS RECORDS ARE DAMAGED");
  }

  @Test
  void aLostSegmentIsDamage() throws IOException {
    Files.delete(RealNode.segments(data).get(1));
    assertEquals(LogTool.DAMAGED, run("verify", data.toString()), this::out);
    assertOut("no file in " + data.resolve("log") + " contains them");
    for (Path file : RealNode.segments(data)) {
      Files.delete(file);
    }
    assertEquals(LogTool.DAMAGED, run("verify", data.toString()), this::out);
    assertOut("The segment files of the log");
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "leaves files open")
  void aLogWithoutItsEndMayAffectEveryGroup() throws IOException {
    RealNode.open(data).kill();
    Path newest = null;
    BatchFormat.Header last = null;
    for (Path file : RealNode.segments(data)) {
      List<BatchFormat.Header> batches = RealNode.batches(file);
      BatchFormat.Header end = batches.isEmpty() ? null : batches.get(batches.size() - 1);
      if (end != null && (last == null || end.number() > last.number())) {
        newest = file;
        last = batches.get(batches.size() - 3);
      }
    }
    Files.write(newest, Arrays.copyOf(Files.readAllBytes(newest), last.end()));
    assertEquals(LogTool.DAMAGED, run("verify", data.toString()), this::out);
    assertOut("Every group may have lost a vote");
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "leaves files open")
  void anIncompleteLastWriteIsNotDamage() throws IOException {
    RealNode node = RealNode.open(data);
    node.journal.append(List.of(value(2, 61, "last")));
    node.kill();
    Path torn = null;
    long newest = 0;
    for (Path file : RealNode.segments(data)) {
      for (BatchFormat.Header batch : RealNode.batches(file)) {
        if (batch.number() > newest) {
          newest = batch.number();
          torn = file;
        }
      }
    }
    List<BatchFormat.Header> batches = RealNode.batches(torn);
    RealNode.flip(torn, batches.get(batches.size() - 1).recordsEnd() - 1);
    assertEquals(LogTool.INTACT, run("verify", data.toString()), this::out);
    assertOut("The last write, batch " + newest);
    assertOut("It was not acknowledged");
    assertOut("The log is intact, up to batch " + (newest - 1));
  }

  @Test
  void aDirectoryThatANodeUsesIsRefused() throws IOException {
    try (RealNode node = RealNode.open(data)) {
      assertEquals(2, node.directory.bootCount());
      assertEquals(LogTool.FAILED, run("verify", data.toString()));
      assertTrue(err().contains("lock"), err());
      assertEquals(0, out().length());
    }
    assertEquals(LogTool.INTACT, run("verify", data.toString()), this::out);
  }

  @Test
  void aDamagedOrMissingMetaFileIsReported() throws IOException {
    Path meta = data.resolve(NodeDirectory.META);
    RealNode.flip(meta, 20);
    assertEquals(LogTool.DAMAGED, run("meta", data.toString()));
    assertOut(meta + " is damaged");
    Files.delete(meta);
    assertEquals(LogTool.DAMAGED, run("verify", data.toString()));
    assertOut("holds no node.meta");
  }

  @Test
  void wrongArgumentsAreExplained() {
    assertEquals(LogTool.INTACT, run("--help"));
    assertOut("log-tool verify DIRECTORY");
    for (String[] wrong :
        new String[][] {
          {},
          {"mend", data.toString()},
          {"verify"},
          {"verify", "--group=1", data.toString()},
          {"dump", "--group=x", data.toString()},
          {"verify", data.toString(), "another"},
          {"verify", data.resolve("nowhere").toString()},
        }) {
      assertEquals(LogTool.FAILED, run(wrong), List.of(wrong).toString());
      assertTrue(err().startsWith("log-tool: "), err());
      assertEquals(0, out().length());
    }
  }
}
