package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.client.Router;
import io.github.skywalker.examples.journey.client.Servers;
import io.github.skywalker.examples.journey.client.Shell;
import io.github.skywalker.examples.journey.client.ShellCommands;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Jvm;
import io.github.skywalker.util.ServiceProcesses;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Follows witness.md and upgrade.md: two servers and {@code skywalker witness}, all as processes.
 */
@Tag("extended")
@Tag("real-time")
class WitnessTest {

  private static final Class<?> SKYWALKER = io.github.skywalker.paxos.tool.Main.class;

  private static final int WITNESS = 3;
  private static final int LIMIT_SECONDS = 180;
  private static final int WRITERS_PER_SERVER = 2;

  /** The writes of each phase. */
  private static final int WRITES = 150;

  private static final String SERVER = "server --groups 2 --data node-%1$d ";

  @TempDir Path directory;

  private final ServiceProcesses processes =
      new ServiceProcesses(node -> directory.resolve("node-" + node + ".log"));
  private final List<Integer> ports =
      IntStream.rangeClosed(1, WITNESS)
          .mapToObj(node -> FreePorts.findBase(0, Addresses.CLIENT_PORT_OFFSET))
          .toList();
  private final ExecutorService writers = Executors.newCachedThreadPool();
  private final AtomicInteger attempts = new AtomicInteger();
  private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
  private volatile boolean isWriting = true;

  @AfterEach
  void stop() {
    writers.shutdownNow();
    processes.close();
  }

  @Test
  void aStaticClusterLosesEachServerInTurnAndNoWrite() throws Exception {
    String place =
        "--id %1$d --members 1=" + address(1) + ",2=" + address(2) + ",3=" + address(WITNESS);
    loseEachServer(place, "journey-2-groups");
  }

  @Test
  @Tag("long")
  void aManagedClusterLosesEachServerInTurnAndNoWrite() throws Exception {
    String join = String.join(",", address(1), address(2), address(WITNESS));
    loseEachServer("--address %2$s --zone zone-%1$d --join " + join, "journey-managed");
  }

  /**
   * Runs the scenario.
   *
   * @param place the options that name a node, as a format for its number and its address
   */
  private void loseEachServer(String place, String cluster) throws Exception {
    start(1, Main.class, SERVER + place);
    start(2, Main.class, SERVER + place);
    start(WITNESS, SKYWALKER, "witness --data witness --cluster " + cluster + " " + place);
    List<Future<?>> load = new ArrayList<>();
    for (int server = 1; server <= 2; server++) {
      int target = server;
      for (int writer = 0; writer < WRITERS_PER_SERVER; writer++) {
        load.add(writers.submit(() -> write(target)));
      }
    }
    awaitMoreWrites("all nodes run");
    checkViewOfClients();

    processes.kill(2).get();
    awaitMoreWrites("server 1 and the witness run");

    // From now on, only the witness has the writes of the last phase.
    processes.kill(1).get();
    start(2, Main.class, SERVER + place);
    awaitMoreWrites("server 2 and the witness run");

    isWriting = false;
    for (Future<?> writer : load) {
      writer.get();
    }
    String[] keys = acknowledged.toArray(String[]::new);
    try (Jedis client = connect(2)) {
      assertEquals(List.of(keys), client.mget(keys));
    }
  }

  private void checkViewOfClients() throws Exception {
    try (Jedis client = connect(1)) {
      await("the witness confirms writes", () -> client.waitReplicas(2, 1000) == 2);
      await("both servers are listed", () -> client.clusterNodes().lines().count() == 2);
      String nodes = client.clusterNodes();
      assertTrue(nodes.contains("@" + ports.get(0)) && nodes.contains("@" + ports.get(1)), nodes);
    }
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    InetSocketAddress first = InetSocketAddress.createUnresolved("127.0.0.1", clientPort(1));
    try (Servers servers = new Servers(List.of(first), RedisClient.connector(null, null))) {
      Router router = new Router(servers, System::nanoTime, Thread::sleep);
      Shell shell = new Shell(new ShellCommands(servers, router, out, out), out, out);
      await(
          "the shell shows three healthy nodes",
          () -> {
            text.getBuffer().setLength(0);
            return shell.execute(List.of("health")) == 0
                && text.toString().lines().filter(row -> row.matches(" *\\d.*")).count() == 3;
          });
      await("the shell skips the witness", () -> shell.execute(List.of("checkpoint")) == 0);
    }
  }

  /** Writes new keys through one server, also while it is down. */
  private Void write(int server) throws InterruptedException {
    while (isWriting) {
      try (Jedis client = connect(server)) {
        while (isWriting) {
          String key = "key-" + attempts.incrementAndGet();
          assertEquals("OK", client.set(key, key));
          acknowledged.add(key);
          Thread.sleep(2); // Limits the load.
        }
      } catch (JedisException notAcknowledged) {
        Thread.sleep(50);
      }
    }
    return null;
  }

  private void awaitMoreWrites(String phase) {
    int wanted = acknowledged.size() + WRITES;
    await("writes while " + phase, () -> acknowledged.size() >= wanted);
  }

  private void await(String what, Callable<Boolean> condition) {
    try {
      Await.slowly(LIMIT_SECONDS, what).until(condition);
    } catch (ConditionTimeoutException late) {
      throw new AssertionError("Timeout while waiting for " + what + processes.logs(), late);
    }
  }

  private void start(int node, Class<?> program, String format) throws IOException {
    List<String> words = List.of(format.formatted(node, address(node)).split(" ", 0));
    processes.start(node, Jvm.of(program).arguments(words).options("-Xmx512m", "-XX:+UseSerialGC"));
  }

  private Jedis connect(int server) {
    return new Jedis("127.0.0.1", clientPort(server), LIMIT_SECONDS * 1000);
  }

  private String address(int node) {
    return "127.0.0.1:" + ports.get(node - 1);
  }

  private int clientPort(int server) {
    return ports.get(server - 1) + Addresses.CLIENT_PORT_OFFSET;
  }
}
