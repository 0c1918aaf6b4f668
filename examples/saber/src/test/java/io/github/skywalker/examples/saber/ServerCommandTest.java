package io.github.skywalker.examples.saber;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import io.github.skywalker.examples.saber.testing.Await;
import io.github.skywalker.examples.saber.testing.Call;
import io.github.skywalker.examples.saber.testing.ProcessCluster;
import io.github.skywalker.examples.saber.testing.RawClient;
import io.github.skywalker.examples.saber.wire.Probe;
import io.github.skywalker.storage.disk.SmallMount;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Platform;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs one server as a process, without the launcher. */
@Tag("extended")
@Tag("real-time")
class ServerCommandTest {

  @TempDir Path directory;

  private final InetSocketAddress clients =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.find());
  private int id = 1;
  private Process server;

  @AfterEach
  void kill() {
    if (server != null) {
      server.destroyForcibly().onExit().join();
    }
  }

  private void start(String data, String... more) throws Exception {
    List<String> arguments =
        List.of(
            "server",
            "--id=" + id,
            "--members=" + id + "=127.0.0.1:" + FreePorts.find(),
            "--data=" + data,
            "--client-port=" + clients.getPort(),
            "--set=clientPortAddress=127.0.0.1");
    server =
        ProcessCluster.java(Main.class)
            .arguments(arguments)
            .arguments(List.of(more))
            .options("-Xmx64m")
            .start(directory.resolve("output"));
    Await.until(
        "the server serves",
        () -> {
          assertTrue(server.isAlive(), output());
          return Probe.isServing(clients);
        });
  }

  private String output() throws IOException {
    return Files.readString(directory.resolve("output"));
  }

  private void assertExit(int status, String text) throws Exception {
    assertTrue(server.waitFor(60, TimeUnit.SECONDS), "The process still runs: " + output());
    assertEquals(status, server.exitValue(), output());
    assertTrue(output().contains(text), output());
  }

  @Test
  void aServerExitsWhenATreeWithTooHighALimitHasFilledTheHeap() throws Exception {
    start("data", "--set=maxTreeBytes=1000000000");
    try (RawClient client = RawClient.open(clients)) {
      for (int i = 0; i < 1000; i++) {
        client.call(Call.create("/" + i, new byte[500_000]));
      }
    } catch (IOException closed) {
      // The server closes the connection when its heap is full.
    }
    assertExit(3, "has run out of memory");
  }

  @Test
  void aFullTreeRefusesGrowthAndCanBeEmptiedAlsoAfterARestart() throws Exception {
    start("data", "--set=snapCount=50");
    // G1 gives an array of the first size a whole region, which has twice its length.
    for (int bytes : List.of(530_000, 100_000, 0)) {
      List<String> paths = fill(bytes);
      assertTrue(paths.size() * (bytes + 300L) > 10 << 20, paths.size() + " nodes of " + bytes);
      if (bytes == 0) {
        kill();
        start("data");
      }
      try (RawClient client = RawClient.open(clients)) {
        assertEquals(
            Code.QUOTAEXCEEDED, client.call(Call.create("/one-more-node", new byte[bytes])).code());
        for (List<String> part : Lists.partition(paths, 1000)) {
          client.succeed(Call.multi(part.stream().map(path -> Op.delete(path, -1)).toList()));
        }
        client.succeed(Call.create("/after-" + bytes, new byte[bytes]));
        client.succeed(Call.multi(List.of(Op.delete("/after-" + bytes, -1))));
      }
    }
  }

  /** Creates nodes until the server refuses one, and returns their paths. */
  private List<String> fill(int bytes) throws IOException {
    List<String> paths = new ArrayList<>();
    int window = bytes == 0 ? 500 : 1;
    try (RawClient client = RawClient.open(clients)) {
      for (int first = 0; first == paths.size(); first += window) {
        for (int i = first; i < first + window; i++) {
          client.send(Call.create("/" + i, new byte[bytes]));
        }
        client.flush();
        for (int i = first; i < first + window; i++) {
          Code code = client.receive().code();
          if (code != Code.QUOTAEXCEEDED) {
            assertEquals(Code.OK, code);
            paths.add("/" + i);
          }
        }
      }
    }
    return paths;
  }

  @Test
  void aVolumeOf200MegabytesTakesTwiceAsManyWritesAndARestart() throws Exception {
    SmallMount mount = SmallMount.at(Files.createDirectory(directory.resolve("data")), 190);
    try {
      for (int round = 0; round < 2; round++) {
        start("data");
        try (RawClient client = RawClient.open(clients)) {
          for (int i = 0; i < 2000; i++) {
            int version = client.succeed(Call.get("/")).data().getStat().getVersion();
            assertEquals(round * 2000 + i, version);
            client.succeed(Call.set("/", new byte[100_000]));
          }
        }
        kill();
      }
    } finally {
      kill();
      mount.close();
    }
  }

  @Test
  void aServerWithAnotherNodeIdPrintsItsOwnId() throws Exception {
    id = 0;
    start("data");
    Await.until("it prints its address", () -> output().contains("listens for clients"));
    assertTrue(output().contains("node 0 listens for clients"), output());
  }

  @Test
  void aServerExitsWhenItsGroupHasHalted() throws Exception {
    start("data");
    // A node halts at its next write if another process has replaced this file.
    Path identity = directory.resolve("data/saber/node.meta");
    Files.move(
        Files.copy(identity, directory.resolve("copy")), identity, StandardCopyOption.ATOMIC_MOVE);
    assertExit(4, "has halted");
  }

  @Test
  void aServerUsesAMountPointThatIsNamedThroughALink() throws Exception {
    Path volume = Files.createDirectories(directory.resolve("volumes/data"));
    Platform.symbolicLink(directory.resolve("link"), volume);
    SmallMount mount = SmallMount.at(volume, 1024);
    try {
      Files.createDirectory(volume.resolve("lost+found"));
      start("link/../data/");
      assertTrue(Files.exists(volume.resolve("saber/node.meta")));
      assertFalse(Files.exists(directory.resolve("data")));
      server.destroy();
      assertExit(143, "listens for clients");
    } finally {
      kill();
      mount.close();
    }
  }
}
