package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that nodes with a small heap and default limits do not run out of memory under steady load,
 * even with large values.
 */
@Tag("extended")
@Tag("real-time")
final class SmallHeapTest {

  @TempDir Path directory;
  private final List<ChildProcess> nodes = new ArrayList<>();

  @AfterEach
  void stop() throws IOException {
    for (ChildProcess node : nodes) {
      node.close();
    }
  }

  /**
   * In each case, a node executes more bytes than its heap can hold. In the last one, its clients
   * also want more in flight.
   */
  @ParameterizedTest(name = "{0} nodes, values of {2} bytes, {3} in flight at each, heap of {5} MB")
  @CsvSource({
    "1, 1, 900000, 32, 600, 256",
    "3, 1, 900000, 16, 200, 256",
    "1, 4, 900000, 300, 400, 128"
  })
  void nodesUnderSteadyLoadDoNotRunOutOfMemory(
      int members, int groups, int bytes, int inFlight, int count, int heap) throws Exception {
    start(members, groups, heap);
    for (ChildProcess node : nodes) {
      node.tell("load " + bytes + " " + inFlight + " " + count);
    }
    for (ChildProcess node : nodes) {
      assertEquals("OK", node.answer());
    }
  }

  private void start(int count, int groups, int heap) throws IOException {
    // A process that runs out of memory exits, and answers no more commands.
    List<String> options =
        List.of(
            "-Xmx" + heap + "m",
            "-XX:+ExitOnOutOfMemoryError",
            "-DgroupLoops=" + TestCluster.GROUP_LOOPS);
    List<String> members = new ArrayList<>();
    try (TestCluster addresses = new TestCluster(directory, count, count)) {
      for (int id = 1; id <= count; id++) {
        members.add(addresses.member(id).toString());
      }
    }
    for (int id = 1; id <= count; id++) {
      List<String> arguments = new ArrayList<>();
      arguments.add(Integer.toString(id));
      arguments.add(directory.resolve("node-" + id).toString());
      arguments.add(Integer.toString(groups));
      arguments.addAll(members);
      nodes.add(
          new ChildProcess(
              directory.resolve("node-" + id + ".log"), options, LoadProcess.class, arguments));
    }
  }
}
