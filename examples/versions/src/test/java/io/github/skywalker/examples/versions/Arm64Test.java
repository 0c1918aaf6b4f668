package io.github.skywalker.examples.versions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Jvm;
import io.netty.channel.epoll.Epoll;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a cluster on a JVM for ARM64, under the emulator that {@code .ci/programs} installs. */
@Tag("extended")
@Tag("real-time")
class Arm64Test {

  private static final Path EMULATOR = Path.of("/usr/bin/qemu-aarch64-static");

  /** Holds Debian's packages of the JVM and its libraries, unpacked. */
  private static final Path ROOT = Path.of("/opt/skywalker-arm64-25");

  private static final Path JAVA = ROOT.resolve("usr/lib/jvm/java-25-openjdk-arm64/bin/java");

  @TempDir Path directory;

  @Test
  void threeNodesAgreeAndRecoverTheirLogs() throws Exception {
    assumeTrue(
        Files.isExecutable(EMULATOR) && Files.isExecutable(JAVA),
        "The emulator or the JVM for ARM64 is not installed; run .ci/programs");
    ProcessBuilder builder =
        Jvm.of(Program.class, directory, FreePorts.findBase(1, 2, 3))
            .options("-Xmx256m", "-XX:+UseSerialGC")
            .builder();
    List<String> command = builder.command();
    command.set(0, JAVA.toString());
    // This processor has no pointer authentication, which is slow to emulate.
    command.addAll(0, List.of(EMULATOR.toString(), "-cpu", "cortex-a72", "-L", ROOT.toString()));
    Path log = directory.resolve("log");

    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      int status = process.waitFor();
      String output = Files.readString(log);
      assertEquals(0, status, output);
      assertTrue(output.contains("done on aarch64, epoll true"), output);
    } finally {
      process.destroyForcibly();
    }
  }

  /**
   * Starts a cluster twice. An emulator on a busy machine can exceed any time limit of the library,
   * so each call is repeated until it succeeds.
   */
  static final class Program {

    private Program() {}

    public static void main(String[] arguments) throws Exception {
      int basePort = Integer.parseInt(arguments[1]);
      List<Member> members =
          IntStream.of(1, 2, 3).mapToObj(id -> new Member(id, "127.0.0.1", basePort + id)).toList();
      Set<String> expected = new HashSet<>();
      for (String value : List.of("before the restart", "after the restart")) {
        expected.add(value);
        for (Set<String> executed : run(Path.of(arguments[0]), members, value)) {
          if (!executed.equals(expected)) {
            throw new IllegalStateException("A node has " + executed + " instead of " + expected);
          }
        }
      }
      System.out.println(
          "done on " + System.getProperty("os.arch") + ", epoll " + Epoll.isAvailable());
    }

    /** Proposes a value, and returns the values that each node has executed after that. */
    private static List<Set<String>> run(Path directory, List<Member> members, String value)
        throws Exception {
      List<Set<String>> executed = new ArrayList<>();
      List<Node> nodes = new ArrayList<>();
      try {
        for (Member self : members) {
          Set<String> values = ConcurrentHashMap.newKeySet();
          executed.add(values);
          nodes.add(
              PaxosNode.start(
                  NodeOptions.builder()
                      .self(self)
                      .dataDirectory(directory.resolve("node-" + self.nodeId()))
                      .segmentBytes(4 << 20)
                      .group(
                          GroupOptions.builder(0)
                              .foundingMembers(members)
                              .machine(each -> values.add(UTF_8.decode(each.value()).toString()))
                              .build())
                      .build()));
        }
        for (Node node : nodes) {
          Status status;
          do {
            node.ready().get();
            status = node.propose(0, value.getBytes(UTF_8)).get().status();
            System.out.println("A proposal ended with " + status);
          } while (status != Status.OK);
        }
        return executed;
      } finally {
        nodes.forEach(Node::close);
      }
    }
  }
}
