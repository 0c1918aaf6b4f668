package io.github.skywalker.machine.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.records.ServiceGroup;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.machine.rocksdb.RocksGroupType;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes crash when RocksDB has stored a command, so that their starts do not execute it again. */
@VirtualTime
@Tag("extended")
final class CrashedCallsTest {
  record Draw(int padding) implements Command<String> {}

  private static final Service SERVICE = Service.of(Draw.class);
  private static final String NAME = "tickets";

  private static final class Tickets extends TableMachine {
    Tickets(Runnable onExecution) {
      super(SERVICE);
      Table<Integer, Long> last = table("last", Integer.class, Long.class);
      onCommand(
          Draw.class,
          draw -> {
            onExecution.run();
            long number = last.get(0).orElse(0L) + 1;
            last.put(0, number);
            return ticket(number, draw.padding());
          });
    }
  }

  @TempDir Path directory;
  private RocksEngine engine;
  private ManagedCluster cluster;
  private VirtualClient client;
  private ServiceGroup tickets;
  private int group;

  /** The executions on all nodes together. */
  private int executions;

  private static String ticket(long number, int padding) {
    return number + ".".repeat(padding);
  }

  private static ProposeOptions id(int number) {
    return ProposeOptions.DEFAULT.withRequestId(RequestId.ofCaller("test", number));
  }

  @BeforeEach
  void found() throws IOException {
    engine = RocksEngine.builder().build();
    cluster = new ManagedCluster(directory, 3);
    cluster.nodeOptions = node -> node.heartbeatPeriod(Duration.ofMillis(200));
    start(0, 1, 2);
    group = cluster.node(0).group(NAME).create(NAME, 3).join();
    client = VirtualClient.connect(cluster.address(0), cluster.address(1), cluster.address(2));
    tickets = SERVICE.on(client.handle(NAME));
  }

  @AfterEach
  void close() {
    client.close();
    cluster.close();
    engine.close();
  }

  private void start(int... places) throws IOException {
    for (int place : places) {
      cluster.managedOptions =
          managed ->
              managed.groupType(
                  NAME,
                  RocksGroupType.of(
                      engine,
                      cluster.dataDirectory(place).resolve("tables"),
                      database ->
                          new RocksTableMachine(database, () -> new Tickets(() -> executions++))));
      cluster.start(place);
    }
    cluster.runningNodes().forEach(node -> node.ready().join());
  }

  /**
   * Leaves the files of a crash after a flush of RocksDB: those of a close, without its outputs.
   */
  private void crash(int... places) throws IOException {
    for (int place : places) {
      VirtualBed.current().ports().cut(URI.create("//" + cluster.address(place)).getPort());
    }
    for (int place : places) {
      cluster.stop(place);
      Files.delete(cluster.dataDirectory(place).resolve("groups/" + group + "/kept-outputs"));
    }
  }

  private void awaitOnAllNodes(int commands) {
    assertTrue(
        VirtualBed.current()
            .poll(Duration.ofSeconds(10), Duration.ofMillis(1), () -> executions == 3 * commands));
  }

  @Test
  void aCallWhoseReplyIsLostInACrashOfAllNodesGetsItsResult() throws IOException {
    assertEquals("1", tickets.call(new Draw(0)).join());
    client.dialer().limit(10_000);
    CompletableFuture<String> call = tickets.call(new Draw(20_000));
    awaitOnAllNodes(2);
    crash(0, 1, 2);
    client.dialer().limit(1 << 30);
    assertFalse(call.isDone());
    start(0, 1, 2);

    assertEquals(ticket(2, 20_000), call.join());
    assertEquals(6, executions);
  }

  @Test
  void aNodeThatHasCrashedTwiceAnswersRepeatedCalls() throws IOException {
    for (int number = 1; number <= 2; number++) {
      var _ = tickets.call(new Draw(2_000), id(number)).join();
      awaitOnAllNodes(number);
      crash(0);
      start(0);
    }

    ServiceGroup local = SERVICE.on(cluster.node(0).group(NAME));
    assertEquals(ticket(1, 2_000), local.call(new Draw(2_000), id(1)).join());
    assertEquals(ticket(2, 2_000), local.call(new Draw(2_000), id(2)).join());
    assertEquals(6, executions);
  }

  @Test
  void theOutputsOfACheckpointDisplaceNoNewerOnesAtAStart() throws IOException {
    Draw large = new Draw(1_000_000);
    for (int number = 1; number <= 17; number++) {
      var _ = tickets.call(large, id(number)).join();
    }
    awaitOnAllNodes(17);
    assertTrue(cluster.node(0).control().local().checkpoint(group).join() > 0);
    var _ = tickets.call(large, id(18)).join();
    awaitOnAllNodes(18);
    cluster.stop(0);
    start(0);

    String repeated = SERVICE.on(cluster.node(0).group(NAME)).call(large, id(18)).join();
    assertEquals("18.", repeated.substring(0, 3));
  }

  @Test
  void commandsWithoutARequestIdWriteNoOutputs() {
    var _ = client.handle(NAME).propose(SERVICE.codecs().command(new Draw(0))).join();
    awaitOnAllNodes(1);

    assertFalse(Files.exists(cluster.dataDirectory(0).resolve("recent-outputs")));
  }
}
