package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.LogLines;
import io.github.skywalker.util.Platform;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes whose host names appear late or change. They run in a JVM that has its own hosts file. */
@Tag("extended")
@Tag("real-time")
final class HostNamesTest {

  @TempDir Path directory;

  @Test
  void aNodeWaitsForItsNameAndIsFoundAtANewAddressWithinSeconds() throws Exception {
    Platform.assumeLoopbackAddress("127.0.0.3");
    Path hosts = Files.writeString(directory.resolve("hosts"), "");
    Path log = directory.resolve("log");
    try (ChildProcess child =
        new ChildProcess(
            log,
            List.of("-Djdk.net.hosts.file=" + hosts),
            Program.class,
            List.of(directory.toString(), "" + FreePorts.find(), "" + FreePorts.find()))) {
      assertEquals("waited", child.answer(), () -> "see " + log);
      assertEquals("found", child.answer(), () -> "see " + log);
    }
  }

  /** Runs both members of a group, with the JVM's default cache for names. */
  static final class Program {

    /** Far below the 30 seconds for which the JVM caches an address, and the 10 for a failure. */
    private static final int LIMIT_SECONDS = 8;

    private final Path directory;
    private final List<Member> members;

    private Program(Path directory, List<Member> members) {
      this.directory = directory;
      this.members = members;
    }

    public static void main(String[] arguments) throws Exception {
      System.out.println(ChildProcess.READY);
      try {
        new Program(
                Path.of(arguments[0]),
                List.of(
                    new Member(1, "first.test", Integer.parseInt(arguments[1])),
                    new Member(2, "second.test", Integer.parseInt(arguments[2]))))
            .run();
      } finally {
        System.out.println("ended");
      }
    }

    private void run() throws Exception {
      FutureTask<Node> starting = new FutureTask<>(() -> start(1));
      try (LogLines lines = new LogLines("io.github.skywalker.network.OwnName")) {
        new Thread(starting).start();
        TestCluster.await(
            () -> lines.count("WARN", "Waiting until the host name \"first.test\"") == 1);
        name("192.0.2.1", "127.0.0.2"); // This address belongs to no computer.
        TestCluster.await(() -> lines.count("WARN", "192.0.2.1, which may be a former") == 1);
      }
      name("127.0.0.1", "127.0.0.2");
      try (Node first = starting.get(LIMIT_SECONDS, TimeUnit.SECONDS)) {
        System.out.println("waited");
        try (Node second = start(2)) {
          second.ready().get(30, TimeUnit.SECONDS);
        }
        TestCluster.await(() -> first.statistics().connections().nodes() == 0);
        name("127.0.0.1", "127.0.0.3");
        try (Node second = start(2, new InetSocketAddress("127.0.0.3", members.get(1).port()))) {
          long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
          TestCluster.await(() -> second.statistics().connections().nodes() == 1);
          System.out.println(System.nanoTime() < end ? "found" : "found late");
        }
      }
    }

    private void name(String first, String second) throws IOException {
      Path next =
          Files.writeString(
              directory.resolve("next"), line(first, "first.test") + line(second, "second.test"));
      Files.move(next, directory.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
    }

    /**
     * Lists each spelling, because the JDK's own hosts file, unlike DNS and /etc/hosts, regards
     * case.
     */
    private static String line(String address, String name) {
      List<String> spellings = List.of("");
      for (int i = 0; i < name.length(); i++) {
        char letter = name.charAt(i);
        spellings =
            spellings.stream()
                .flatMap(start -> Stream.of(start + letter, start + Character.toUpperCase(letter)))
                .distinct()
                .toList();
      }
      return address + " " + String.join(" ", spellings) + "\n";
    }

    private Node start(int id) throws IOException {
      return PaxosNode.start(options(id).build());
    }

    private Node start(int id, InetSocketAddress listen) throws IOException {
      return PaxosNode.start(options(id).listen(listen).build());
    }

    private NodeOptions.Builder options(int id) {
      return NodeOptions.builder()
          .self(members.get(id - 1))
          .trustedNetwork(true) // A name that does not resolve yet is beyond loopback.
          .clusterName("names")
          .mayFound(true)
          .dataDirectory(directory.resolve("node-" + id))
          .segmentBytes(4 << 20)
          .diskReserveBytes(1 << 20)
          .group(
              GroupOptions.builder(0)
                  .foundingMembers(members)
                  .machine(new TestCluster.Recorder())
                  .build());
    }
  }
}
