package io.github.skywalker.examples.journey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.server.Conditions;
import io.github.skywalker.examples.service.cluster.AdminPages;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when the process of a server ends. */
@Tag("extended")
@Tag("real-time")
class ServerExitTest {

  @TempDir Path directory;

  private final int port = FreePorts.findBase(0, Addresses.CLIENT_PORT_OFFSET);
  private final String server = "server --id 1 --data data --members 1=127.0.0.1:" + port;

  /** The program, with a thread that asks for more than the heap at the first byte of input. */
  static final class WithGreedyThread {

    private WithGreedyThread() {}

    public static void main(String[] arguments) {
      new Thread(WithGreedyThread::allocate).start();
      Main.main(arguments);
    }

    private static void allocate() {
      try {
        System.in.read();
        System.in.read(new byte[1 << 30]);
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
    }
  }

  @Test
  void aServerExitsAfterAnOutOfMemoryError() throws Exception {
    try (ProgramRun run = ProgramRun.start(directory, Map.of(), WithGreedyThread.class, server)) {
      run.awaitOutput("listens for clients");
      run.process().getOutputStream().write('\n');
      run.process().getOutputStream().flush();
      run.assertExit(3, "has run out of memory");
    }
  }

  @Test
  void aClusterReportsANodeThatHasHaltedAndExitsAfterItsLastNode() throws Exception {
    int base = FreePorts.findBase(0, Addresses.CLIENT_PORT_OFFSET, AdminPages.PORT_OFFSET);
    try (ProgramRun run =
        ProgramRun.start(directory, "cluster --nodes 1 --data data --base-port " + base)) {
      run.awaitOutput("Every group has a master");
      // A node halts at its next write if another process has replaced this file.
      Path identity = directory.resolve("data/node-1/paxos/node.meta");
      Files.move(
          Files.copy(identity, directory.resolve("copy")),
          identity,
          StandardCopyOption.ATOMIC_MOVE);
      try (RedisClient client =
          RedisClient.connect(
              new InetSocketAddress(
                  InetAddress.getLoopbackAddress(), base + Addresses.CLIENT_PORT_OFFSET),
              30_000)) {
        client.call(Stream.of("SET", "a", "b").map(word -> word.getBytes(UTF_8)).toList(), 30_000);
      } catch (IOException exited) {
        // The server may exit before it answers.
      }
      run.assertExit(1, "has exited with code 4");
      run.awaitOutput("has halted");
    }
  }

  @Test
  void aServerDoesNotStartWithAnEmptyPasswordBeyondLoopback() throws Exception {
    try (ProgramRun run =
        ProgramRun.start(
            directory, Map.of("JOURNEY_PASSWORD", ""), Main.class, server + " --listen " + port)) {
      Conditions.await(
          "the decision", () -> !run.process().isAlive() || run.output().contains("listens"));
      assertFalse(Files.exists(directory.resolve("data")), run.output());
      run.assertExit(1, "JOURNEY_PASSWORD is empty");
    }
  }
}
