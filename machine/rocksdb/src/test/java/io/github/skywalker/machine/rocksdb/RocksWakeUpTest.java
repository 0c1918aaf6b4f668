package io.github.skywalker.machine.rocksdb;

import static io.github.skywalker.machine.rocksdb.Texts.bytes;
import static io.github.skywalker.machine.rocksdb.Texts.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.typed.Codec;
import io.github.skywalker.api.typed.Codecs;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.api.typed.TypedGroup;
import io.github.skywalker.client.Client;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.testkit.Simulation;
import io.github.skywalker.testkit.SimulationOptions;
import io.github.skywalker.testkit.SimulationReport;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A machine on disk that does work at given times. Rule T3. */
@Tag("real-time")
class RocksWakeUpTest {
  private static final Codecs<String, String, String> CODECS =
      new Codecs<>(Codec.text(), Codec.text(), Codec.text());

  private static final byte[] RUNG = bytes("rung");
  private static final Instant NOW = Instant.ofEpochMilli(1_800_000_000_000L);

  @TempDir Path directory;

  private final AtomicInteger wakeUps = new AtomicInteger();
  private RocksEngine engine;

  /** A command sets an alarm after its milliseconds. A wake-up counts those that are due. */
  private final class Alarms extends RocksMachine<String, String, String> {
    boolean refuses;

    Alarms(RocksDatabase database) {
      super(database, CODECS);
    }

    @Override
    protected String apply(String millis, KeyValueStore state, Execution execution) {
      if (millis.isEmpty()) {
        throw new RefusedException("no time");
      }
      long due = execution.time().toEpochMilli() + Long.parseLong(millis);
      state.put(bytes("at " + (1_000_000_000_000_000L + due)), bytes(Long.toString(due)));
      return "set";
    }

    @Override
    protected String answer(String query, KeyValueReader state) {
      return state.get(RUNG) == null ? "0" : text(state.get(RUNG));
    }

    private static List<Row> first(KeyValueReader state) {
      return state.range(bytes("at "), bytes("b"), 1);
    }

    @Override
    protected Optional<Instant> wakeUpTime(KeyValueReader state) {
      return first(state).stream()
          .findFirst()
          .map(row -> Instant.ofEpochMilli(Long.parseLong(text(row.value()))));
    }

    @Override
    protected void wakeUp(Instant time, KeyValueStore state, Effects effects) {
      wakeUps.incrementAndGet();
      while (wakeUpTime(state).filter(due -> !due.isAfter(time)).isPresent()) {
        state.delete(first(state).get(0).key());
        state.put(RUNG, bytes(Integer.toString(Integer.parseInt(answer("", state)) + 1)));
      }
      if (refuses) {
        throw new RefusedException("not now");
      }
    }

    void set(long instance) throws Exception {
      ByteBuffer command = ByteBuffer.wrap(CODECS.command(Long.toString(instance)));
      execute(Execution.of(0, instance, 1, command, NOW));
    }

    String rung() throws Exception {
      return CODECS.result(query(new byte[0]));
    }
  }

  @BeforeEach
  void openEngine() throws IOException {
    engine = RocksEngine.builder().build();
  }

  @AfterEach
  void closeEngine() {
    engine.close();
  }

  private Alarms open() throws IOException {
    return new Alarms(engine.open(directory.resolve("alarms")));
  }

  @Test
  void aWakeUpIsStoredWithItsOwnInstanceAndNeverWithAnEarlierOne() throws Exception {
    Alarms machine = open();
    assertTrue(machine.usesTime());
    machine.set(1);
    machine.set(2);
    assertEquals(Optional.of(NOW.plusMillis(1)), machine.wakeUpTime());
    machine.wakeUp(NOW.plusMillis(1), Effects.NONE);
    machine.afterWakeUp(5);
    machine.close();

    machine = open();
    assertEquals(5, machine.executedUpTo());
    assertEquals("1", machine.rung());
    machine.set(6);
    machine.wakeUp(NOW.plusSeconds(1), Effects.NONE);
    machine.close(); // In the middle of the instance.

    machine = open();
    assertEquals("1", machine.rung());
  }

  @Test
  void noDigestOrCheckpointWithinTheInstanceStoresAWrongInstance() throws Exception {
    Alarms machine = open();
    machine.set(1);
    machine.wakeUp(NOW.plusMillis(1), Effects.NONE);
    machine.stateDigest().orElseThrow().close();
    assertThrows(IllegalStateException.class, machine.checkpoint().orElseThrow()::capture);
    machine.close();

    machine = open();
    assertEquals("0", machine.rung());
    assertEquals(0, machine.executedUpTo());
  }

  @Test
  void aRefusedWakeUpChangesNothing() throws Exception {
    Alarms machine = open();
    machine.set(1);
    machine.refuses = true;
    machine.wakeUp(NOW.plusMillis(1), Effects.NONE);
    machine.afterWakeUp(2);

    assertEquals("0", machine.rung());
    assertEquals(Optional.of(NOW.plusMillis(1)), machine.wakeUpTime());
  }

  @Test
  void aMachineWithOneOfTheTwoMethodsIsRefused() throws IOException {
    RocksDatabase database = engine.open(directory.resolve("half"));
    class Half extends RocksMachine<String, String, String> {
      Half() {
        super(database, CODECS);
      }

      @Override
      protected String apply(String command, KeyValueStore state, Execution execution) {
        return command;
      }

      @Override
      protected String answer(String query, KeyValueReader state) {
        return query;
      }

      @Override
      protected void wakeUp(Instant time, KeyValueStore state, Effects effects) {}
    }

    String message = assertThrows(IllegalStateException.class, Half::new).getMessage();
    assertTrue(message.contains("both wakeUpTime and wakeUp"), message);
  }

  @Test
  void theAnnouncementOfTheCloseEndsADigest() throws Exception {
    Alarms machine = open();
    machine.set(1);
    try (StateDigest digest = machine.stateDigest().orElseThrow()) {
      machine.beforeClose();
      assertThrows(IOException.class, digest::compute);
    }
  }

  @Test
  @Tag("extended")
  void replicasThatCrashAndLagAreWokenAlike() throws IOException {
    SimulationReport report =
        Simulation.run(
            1,
            SimulationOptions.builder(
                    files -> new Alarms(engine.open(files.resolve("alarms"))),
                    random -> CODECS.command(Integer.toString(random.nextInt(500))))
                .queries(random -> new byte[0])
                .operations(60)
                .faults(6)
                .build());
    assertEquals(List.of(), report.unchecked());
    assertTrue(wakeUps.get() > 20, wakeUps::toString);
  }

  private List<Node> start(List<String> addresses) throws Exception {
    List<Node> nodes = new ArrayList<>();
    for (int i = 0; i < addresses.size(); i++) {
      Path data = directory.resolve("node-" + i);
      ManagedOptions managed =
          ManagedOptions.builder()
              .address(addresses.get(i))
              .join(addresses.toArray(String[]::new))
              .maxClients(1)
              .groupType(
                  "alarms",
                  new RocksGroupType(
                      engine,
                      data.resolve("state"),
                      (group, disk) -> group.machine(new Alarms(disk))))
              .build();
      nodes.add(
          PaxosNode.start(
              NodeOptions.builder()
                  .dataDirectory(data)
                  .segmentBytes(4 << 20)
                  .managed(managed)
                  .build()));
    }
    return nodes;
  }

  private static void awaitRung(List<Node> nodes, int group, String count) {
    for (Node node : nodes) {
      // Until a node has opened its replica, another node answers its local queries.
      Await.seconds(60).until(() -> node.groups().contains(group));
      TypedGroup<String, String, String> own = CODECS.on(node.group("a"));
      Await.seconds(60)
          .ignoreExceptionsInstanceOf(ExecutionException.class)
          .until(() -> own.query("", ReadConsistency.LOCAL).get(), count::equals);
    }
  }

  @Test
  @Tag("extended")
  void anIdleGroupIsWokenOnceOnEachNodeAlsoAcrossARestart() throws Exception {
    List<String> addresses =
        Stream.generate(() -> "127.0.0.1:" + FreePorts.find()).limit(3).toList();
    List<Node> nodes = start(addresses);
    try (Client client = Client.builder(addresses.get(0)).start()) {
      for (Node node : nodes) {
        node.ready().get();
      }
      int id = nodes.get(0).group("a").create("alarms", 3).get();
      TypedGroup<String, String, String> group = CODECS.on(client.group("a"));
      assertEquals("set", group.propose("100").get());
      Throwable refusal = assertThrows(ExecutionException.class, () -> group.propose("").get());
      assertEquals(RefusedException.class, refusal.getCause().getClass());
      awaitRung(nodes, id, "1");

      nodes.forEach(Node::close);
      nodes = start(addresses);
      assertEquals("set", group.withTimeout(Duration.ofMinutes(1)).propose("50").get());
      awaitRung(nodes, id, "2");
      assertEquals(6, wakeUps.get());
    } finally {
      nodes.forEach(Node::close);
    }
  }
}
