package io.github.skywalker.storage.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.storage.LogProcess;
import io.github.skywalker.storage.LogTool;
import io.github.skywalker.storage.OldVersionProcess;
import io.github.skywalker.storage.RealNode;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.Jvm;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the lock of a data directory with a second process. */
@Tag("extended")
@Tag("real-time")
class DirectoryLockTest {

  @TempDir private Path data;
  @TempDir private Path copies;

  @Test
  void aRefusedSecondOpenInTheSameProcessDoesNotReleaseTheLock() throws Exception {
    try (RealNode node = RealNode.open(data)) {
      assertThrows(IOException.class, () -> RealNode.open(data));
      assertOthersAreKeptOut();
      assertEquals(1, node.directory.bootCount());
    }
    assertEquals(LogTool.INTACT, lookFromAnotherProcess().waitFor());
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "leaves a file open")
  void openingTheLockFileByAnotherNameDoesNotReleaseTheLock() throws Exception {
    try (RealNode node = RealNode.open(data)) {
      Path link = Files.createLink(data.resolve("link"), data.resolve(NodeDirectory.LOCK));
      for (int i = 0; i < 2; i++) {
        System.gc(); // A lock must stay even if no object refers to it any more.
        assertThrows(IOException.class, () -> new FileDisk().lock(link));
      }
      assertOthersAreKeptOut();
      assertEquals(1, node.directory.bootCount());
    }
  }

  /**
   * A backup within the process does this: closing a file releases all locks of the process on it.
   */
  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a locked file cannot be copied")
  void theLockIsTakenAgainAfterACopyWithinTheProcess() throws Exception {
    try (RealNode node = RealNode.open(data)) {
      node.journal.append(List.of(LogProcess.value(1, 1, 100)));
      node.journal.sync();
      copyAll(data, copies.resolve("first"));
      Map<String, byte[]> before = RealNode.contents(data);
      awaitRenewal();

      Process sameBuild = LogProcess.start(List.of(), data, 0, 100, 3, 3);
      String said = new String(sameBuild.getInputStream().readAllBytes(), UTF_8);
      assertTrue(said.contains("Another process holds the lock"), said);
      assertEquals(LogProcess.FAILED, sameBuild.waitFor());

      copyAll(data, copies.resolve("second"));
      awaitRenewal();
      Process former = OldVersionProcess.start(data, false);
      assertEquals("refused", new String(former.getInputStream().readAllBytes(), UTF_8).strip());
      assertSame(before, RealNode.contents(data));
    }
    try (RealNode restored = RealNode.open(copies.resolve("second"))) {
      assertEquals(1, restored.journal.last(1));
    }
  }

  /**
   * A process that asks for the lock all the time can get it between a copy and the next renewal.
   * It must find everything that was acknowledged until then, and the first node must acknowledge
   * nothing more.
   */
  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a locked file cannot be copied")
  void aProcessThatTakesTheLockAfterACopyStopsTheFirstNodeWithoutLoss() throws Exception {
    long acknowledged = 0;
    try (RealNode node = RealNode.open(data);
        Intruder intruder = new Intruder(OldVersionProcess.start(data, true))) {
      intruder.await("refused");
      IOException end = null;
      while (end == null) {
        Files.copy(data.resolve(NodeDirectory.LOCK), copies.resolve("lock"), REPLACE_EXISTING);
        try {
          node.journal.append(List.of(LogProcess.value(1, acknowledged + 1, 100)));
          node.journal.sync();
          acknowledged++;
        } catch (IOException ended) {
          end = ended;
        }
      }
      assertTrue(end.getMessage().startsWith("Another process was started on"), end.getMessage());
      assertThrows(IOException.class, () -> node.directory.noteLease(1_234));
      long found = Long.parseLong(intruder.await("has "));
      assertTrue(found >= acknowledged, found + " of " + acknowledged);
      assertEquals(0, intruder.process.waitFor());
    }
    try (RealNode next = RealNode.open(data)) {
      assertEquals(Map.of(), next.journal.damage());
      for (long instance = 1; instance <= acknowledged; instance++) {
        assertArrayEquals(
            LogProcess.value(1, instance, 100).body(), next.journal.read(1, instance).body());
      }
    }
  }

  private record Intruder(Process process, BufferedReader said) implements Closeable {

    Intruder(Process process) {
      this(process, process.inputReader(UTF_8));
    }

    /** Reads lines until one begins with this text. Returns the rest of that line. */
    String await(String beginning) throws IOException {
      String line = said.readLine();
      while (!line.startsWith(beginning)) {
        line = said.readLine();
      }
      return line.substring(beginning.length());
    }

    @Override
    public void close() throws IOException {
      process.destroyForcibly();
      said.close();
    }
  }

  private static void copyAll(Path from, Path to) throws IOException {
    List<Path> all;
    try (Stream<Path> found = Files.walk(from)) {
      all = found.toList();
    }
    for (Path each : all) {
      Files.copy(each, to.resolve(from.relativize(each).toString()));
    }
  }

  private static void assertSame(Map<String, byte[]> expected, Map<String, byte[]> found) {
    assertEquals(expected.keySet(), found.keySet());
    expected.forEach((name, bytes) -> assertArrayEquals(bytes, found.get(name), name));
  }

  /** Waits until a process that only reads is refused. A JVM can start before the next renewal. */
  private void awaitRenewal() throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    String said = "";
    while (!said.contains("Another process holds the lock")) {
      assertTrue(deadline - System.nanoTime() > 0, "The lock was not taken again: " + said);
      Process reader = lookFromAnotherProcess();
      said = new String(reader.getInputStream().readAllBytes(), UTF_8);
      reader.waitFor();
    }
  }

  private void assertOthersAreKeptOut() throws Exception {
    Process other = lookFromAnotherProcess();
    String said = new String(other.getInputStream().readAllBytes(), UTF_8);
    assertEquals(LogTool.FAILED, other.waitFor(), said);
    assertTrue(said.contains("Another process holds the lock"), said);
  }

  private Process lookFromAnotherProcess() throws IOException {
    return Jvm.of(LogTool.class, "meta", data).start();
  }
}
