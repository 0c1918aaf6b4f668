package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.client.Client;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One name with several addresses, in a JVM that has its own hosts file. Rules J6, J10. */
@Tag("extended")
@Tag("real-time")
final class ClusterNameTest {
  @TempDir Path directory;

  @Test
  void aNodeFindsItsAddressAndAClientTriesAllAddressesOfTheName() throws Exception {
    Platform.assumeLoopbackAddress("127.0.0.9");
    Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.9 cluster.test\n");
    Path log = directory.resolve("log");
    int port = FreePorts.find();
    try (ChildProcess child =
        new ChildProcess(
            log,
            List.of("-Djdk.net.hosts.file=" + hosts, "-Dsun.net.inetaddr.ttl=0"),
            Program.class,
            List.of(directory.toString(), "" + port))) {
      assertEquals("127.0.0.1:" + port, child.answer(), () -> "see " + log);
      assertEquals("OK", child.answer(), () -> "see " + log);
    }
  }

  /** The name first lacks the node, then has only the node, and then also a dead address. */
  static final class Program {
    private Program() {}

    public static void main(String[] arguments) throws Exception {
      System.out.println(ChildProcess.READY);
      Path directory = Path.of(arguments[0]);
      String name = "cluster.test:" + arguments[1];
      ManagedOptions managed =
          ManagedOptions.builder()
              .ephemeral(true)
              .join(name)
              .foundingNodes(1)
              .foundingDelay(Duration.ofMillis(200))
              .maxClients(1)
              .groupType("t", group -> group.machine(command -> null))
              .build();
      try (Node node =
          PaxosNode.start(
              NodeOptions.builder()
                  .managed(managed)
                  .dataDirectory(directory.resolve("data"))
                  .build())) {
        System.out.println(Address.of(node.self()));
        publish(directory, "127.0.0.1 cluster.test\n");
        node.ready().get(30, TimeUnit.SECONDS);
        node.group("g").create("t", 1).join();
        publish(directory, "127.0.0.9 cluster.test\n127.0.0.1 cluster.test\n");
        try (Client client = Client.connect(name)) {
          System.out.println(client.group("g").propose(new byte[1]).join().status());
        }
      } finally {
        System.out.println("ended");
      }
    }

    private static void publish(Path directory, String lines) throws IOException {
      Path next = Files.writeString(directory.resolve("next"), lines);
      Files.move(next, directory.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
    }
  }
}
