package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node whose process runs out of memory and continues. */
@Timeout(180)
@Tag("extended")
@Tag("real-time")
final class OutOfMemoryTest {

  @TempDir Path directory;

  private ChildProcess start(String member, Path log, String... options) throws IOException {
    return new ChildProcess(
        log,
        List.of(options),
        OutOfMemoryProcess.class,
        List.of(directory.resolve("data").toString(), member));
  }

  @Test
  void theNodeStopsAndFreesItsPortAndDirectoryAndLogsTheReason() throws Exception {
    String member;
    try (TestCluster address = new TestCluster(directory, 1, 1)) {
      member = address.member(1).toString();
    }
    Path log = directory.resolve("log");
    try (ChildProcess full = start(member, log, "-Xmx64m", "-Dfills=true")) {
      assertEquals("OK", full.ask("before"));
      assertEquals("HALTED", full.ask("fill"));
      assertEquals("closed", full.answer());
      assertTrue(full.process().isAlive());

      // The node logs the reason as soon as it has memory for that, perhaps after its groups halt.
      TestCluster.await(() -> isLogged(log, "has run out of memory. "));
      try (ChildProcess next = start(member, directory.resolve("next"), "-Xmx128m")) {
        assertEquals("OK", next.ask("after"));
      }
    }
    List<String> lines = Files.readAllLines(log);
    assertEquals(
        1, lines.stream().filter(line -> line.contains("has run out of memory. ")).count());
    assertEquals(
        1, lines.stream().filter(line -> line.startsWith("listener: ")).count(), lines::toString);
  }

  private static boolean isLogged(Path log, String text) {
    try {
      return Files.readString(log).contains(text);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
