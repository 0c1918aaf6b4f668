package io.github.skywalker.examples.saber;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.github.skywalker.examples.saber.testing.Await;
import io.github.skywalker.examples.saber.testing.ProcessCluster;
import io.github.skywalker.examples.saber.wire.Probe;
import io.github.skywalker.paxos.DataPaths;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two servers that found only on request, as they do beyond loopback. */
@Tag("extended")
@Tag("real-time")
class InitCommandTest {
  private static final List<Integer> IDS = List.of(1, 2);

  @TempDir Path directory;

  private final String members =
      "--members=1=127.0.0.1:" + FreePorts.find() + ",2=127.0.0.1:" + FreePorts.find();
  private final List<Integer> clientPorts = List.of(FreePorts.find(), FreePorts.find());
  private final List<Process> servers = new ArrayList<>();

  @AfterEach
  void kill() {
    servers.forEach(server -> server.destroyForcibly().onExit().join());
    servers.clear();
  }

  private Path data(int id) {
    return directory.resolve("data-" + id);
  }

  private void start() throws IOException {
    for (int id : IDS) {
      Files.deleteIfExists(directory.resolve(id + ".log"));
      servers.add(
          ProcessCluster.java(Main.class)
              .arguments(
                  List.of(
                      "server",
                      "--id=" + id,
                      members,
                      "--data=" + data(id),
                      "--client-port=" + clientPorts.get(id - 1),
                      "--set=clientPortAddress=127.0.0.1",
                      "--set=mayFound=false"))
              .start(directory.resolve(id + ".log")));
    }
  }

  private void awaitAdvice() throws Exception {
    for (int id : IDS) {
      Path log = directory.resolve(id + ".log");
      String advice =
          "are empty. If the ensemble is new, run \"saber init --data " + data(id) + '"';
      Await.until(advice, () -> Files.readString(log).contains(advice));
      assertFalse(Files.exists(data(id).resolve("saber").resolve(DataPaths.NODE_FILE)));
    }
  }

  private void awaitService() throws Exception {
    for (int port : clientPorts) {
      Await.until(
          "service",
          () -> Probe.isServing(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
    }
  }

  private int init() {
    return Main.program().execute("init", "--data=" + data(2));
  }

  @Test
  void oneRequestFoundsOneEnsemble() throws Exception {
    assertEquals(1, init());
    assertTrue(Files.notExists(data(2)));

    start();
    awaitAdvice();
    assertEquals(0, init());
    awaitService();

    kill();
    start();
    awaitService();
    assertEquals(0, init());

    kill();
    for (int id : IDS) {
      MoreFiles.deleteRecursively(data(id), RecursiveDeleteOption.ALLOW_INSECURE);
    }
    // The request of an interrupted command is void after a restart.
    Files.createFile(Files.createDirectories(data(2).resolve("saber")).resolve("founding-request"));
    start();
    awaitAdvice();
  }
}
