package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.paxos.ExitProcess.ExitPoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that a process exits if code that the library calls invokes {@code System.exit}, although a
 * shutdown hook closes the node.
 */
@Timeout(120)
@Tag("extended")
@Tag("real-time")
final class ExitTest {

  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource
  void theProcessExitsAndItsNodeIsClosed(ExitPoint exitPoint) throws Exception {
    Path log = directory.resolve("log");
    String member;
    try (TestCluster address = new TestCluster(directory, 1, 1)) {
      member = address.member(1).toString();
    }
    try (ChildProcess child =
        new ChildProcess(
            log,
            List.of("-DgroupLoops=" + TestCluster.GROUP_LOOPS),
            ExitProcess.class,
            List.of(exitPoint.name(), directory.resolve("data").toString(), member))) {
      assertTrue(child.process().waitFor(60, TimeUnit.SECONDS), () -> read(log));
      assertEquals(ExitProcess.CODE, child.process().exitValue(), () -> read(log));
      assertEquals("closed", child.answer());
    }
  }

  private static String read(Path log) {
    try {
      return Files.readString(log);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
