package io.github.skywalker.examples.journey.server;

import static io.github.skywalker.examples.journey.server.SeparableServers.ALL;
import static io.github.skywalker.examples.journey.server.SeparableServers.LEASE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.Closer;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The master hangs or is cut off, its clients continue on another server, and it returns. The
 * commands that these clients have left behind must have no effect.
 */
@Tag("extended")
@Tag("real-time")
@Timeout(500)
class AbandonedCommandsTest {
  @TempDir Path directory;
  private final Closer closer = Closer.create();
  private SeparableServers servers;

  /** The server that is away, and the other two. */
  private int away;

  private List<Integer> others;

  @AfterEach
  void stop() throws IOException {
    closer.close();
  }

  private void start(boolean isManaged) throws Exception {
    servers = new SeparableServers(directory);
    closer.register(servers::close);
    servers.start(isManaged);
    ALL.forEach(servers::awaitServing);
    away = servers.awaitMasterAmong(ALL);
    others = ALL.stream().filter(server -> server != away).toList();
  }

  private RawClient connect(int server) throws IOException {
    RawClient client = servers.connect(server);
    closer.register(client::close);
    assertEquals("+PONG", client.call("PING"));
    return client;
  }

  /**
   * Returns a worker that waits for a job. Three others wait in moves, which their group executes.
   * They never close their connections.
   */
  private RawClient blockWorker() throws Exception {
    for (int i = 0; i < 3; i++) {
      connect(away).send("BLMOVE tasks taken LEFT RIGHT 0\r\n");
    }
    RawClient worker = connect(away);
    worker.send("BRPOP jobs 0\r\n");
    Conditions.await("the workers", () -> servers.ask(away, "INFO").contains("blocked_clients:4"));
    return worker;
  }

  /** Does the work of the clients again at the next master, until more than a lease has passed. */
  private void continueElsewhere() throws Exception {
    long end = System.nanoTime() + LEASE.toNanos() * 5 / 4;
    int next = servers.awaitMasterAmong(others);
    assertEquals("+OK", servers.ask(next, "SET order paid"));
    assertEquals("+OK", servers.ask(next, "SET lock second"));
    assertEquals(":3", servers.ask(next, "RPUSH jobs 1 2 3"));
    assertEquals(":3", servers.ask(next, "RPUSH tasks 1 2 3"));
    Conditions.await("the end of the lease", () -> System.nanoTime() - end > 0);
  }

  private void assertNothingLost() throws Exception {
    servers.awaitServing(away);
    assertEquals(
        List.of("$4 paid", "$6 second", ":3"),
        List.of(
            servers.ask(others.get(0), "GET order"),
            servers.ask(others.get(0), "GET lock"),
            servers.ask(others.get(0), "LLEN jobs")),
        servers::logs);
    Conditions.await(
        "the return of the moved tasks",
        () -> servers.ask(others.get(0), "LLEN tasks").equals(":3"));
    assertEquals(":0", servers.ask(others.get(0), "LLEN taken"));
    for (int task = 1; task <= 3; task++) {
      assertEquals("$1 " + task, servers.ask(others.get(0), "LINDEX tasks " + (task - 1)));
    }
  }

  private static void assertClosed(RawClient client) {
    assertFalse(assertThrows(IOException.class, client::read) instanceof SocketTimeoutException);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aServerThatWasFrozenExecutesNoneOfThem(boolean isManaged) throws Exception {
    start(isManaged);
    RawClient worker = blockWorker();
    RawClient patient = connect(others.get(0));
    List<String> commands = List.of("SET order pending", "DEL lock", "BRPOP jobs 1");
    List<RawClient> established = new ArrayList<>();
    while (established.size() < commands.size()) {
      established.add(connect(away));
    }

    RawClient subscriber = connect(away);
    subscriber.call("SUBSCRIBE news");
    servers.setFrozen(away, true);
    patient.send("INCR elections\r\n");
    for (int i = 0; i < commands.size(); i++) {
      established.get(i).send(commands.get(i) + "\r\n");
      established.get(i).close();
    }
    for (int i = 0; i < 60; i++) { // These connections wait in the accept queue.
      sendAndClose(commands.get(i % commands.size()));
    }
    assertEquals(":1", patient.read());
    continueElsewhere();
    servers.setFrozen(away, false);

    assertNothingLost();
    assertClosed(worker);
    assertEquals(":2", patient.call("INCR elections"));
    patient.call("PUBLISH news 1");
    assertEquals("*3 $7 message $4 news $1 1", subscriber.read());
    assertEquals("*3 $11 unsubscribe $4 news :0", subscriber.call("UNSUBSCRIBE news"));
    subscriber.send("DEL lock\r\n");
    assertClosed(subscriber);
    sendAndClose("SET sent once");
    Conditions.await("the command", () -> patient.call("GET sent").equals("$4 once"));
  }

  private void sendAndClose(String command) throws IOException {
    try (RawClient client = servers.connect(away)) {
      client.send(command + "\r\n");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aServerThatWasCutOffExecutesNoneOfThem(boolean isManaged) throws Exception {
    start(isManaged);
    RawClient worker = blockWorker();
    RawClient delayed = connect(away);
    RawClient piping = connect(away);
    RawClient near = connect(away);
    RawClient proposing = connect(away);

    servers.setCutOff(away, true);
    proposing.send("SET lock first\r\n"); // The server proposes this before it notices the cut.
    piping.send("GET order\r\nSET order pending\r\n");
    continueElsewhere();
    String refusal = near.call("DEL lock");
    assertTrue(refusal.startsWith("-CLUSTERDOWN"), refusal);
    servers.setCutOff(away, false);

    servers.awaitServing(away);
    delayed.send("DEL lock\r\n"); // TCP repeats the bytes of a client that was cut off, too.
    assertClosed(delayed);
    assertClosed(worker);
    assertNothingLost();
  }
}
