package io.github.skywalker.machine.rocksdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.RepairCause;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.records.ServiceGroup;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.machine.tables.RocksTableMachine;
import io.github.skywalker.machine.tables.Table;
import io.github.skywalker.machine.tables.TableMachine;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * One of three nodes loses a row below the checksums of its files. The class is in this package,
 * because it begins the background pass.
 */
@VirtualTime
@Tag("extended")
final class DamagedRowTest {
  record Put(int key, String value) implements Command<Void> {}

  record Get(int key) implements Query<String> {}

  private static final Service SERVICE = Service.of(Put.class, Get.class);
  private static final String NAME = "notes";
  private static final int DAMAGED = 2;

  private static final class Notes extends TableMachine {
    Notes() {
      super(SERVICE);
      Table<Integer, String> notes = table("notes", Integer.class, String.class);
      onVoidCommand(Put.class, put -> notes.put(put.key(), put.value()));
      onQuery(Get.class, get -> notes.get(get.key()).orElse("missing"));
    }
  }

  private final RocksDatabase[] databases = new RocksDatabase[3];
  private RocksEngine engine;
  private ManagedCluster cluster;
  private VirtualClient client;
  private ServiceGroup notes;
  private int group;

  @BeforeEach
  void found(@TempDir Path directory) throws IOException {
    engine = RocksEngine.builder().build();
    cluster = new ManagedCluster(directory, 3);
    for (int place = 0; place < 3; place++) {
      start(place);
    }
    cluster.runningNodes().forEach(node -> node.ready().join());
    group = cluster.node(0).group(NAME).create(NAME, 3).join();
    client = VirtualClient.connect(cluster.address(0), cluster.address(1), cluster.address(2));
    notes = SERVICE.on(client.handle(NAME));
  }

  private void start(int place) throws IOException {
    cluster.managedOptions =
        managed ->
            managed.groupType(
                NAME,
                RocksGroupType.of(
                    engine,
                    cluster.dataDirectory(place).resolve("tables"),
                    database -> {
                      if (!database.toString().contains("trial")) {
                        databases[place] = database;
                      }
                      return new RocksTableMachine(database, Notes::new);
                    },
                    options -> {}));
    cluster.start(place);
  }

  @AfterEach
  void close() {
    client.close();
    cluster.close();
    engine.close();
  }

  private String read(int place, int key) {
    byte[] question = SERVICE.codecs().query(new Get(key));
    return SERVICE.resultOf(
        new Get(key),
        cluster.node(place).query(group, question, ReadConsistency.LINEARIZABLE).join());
  }

  private long repairs(int place) {
    return cluster.node(place).statistics().repairs().begun().get(RepairCause.DAMAGED_FILE);
  }

  private void loseRow() {
    notes.call(new Put(1, "precious")).join();
    assertEquals("precious", read(DAMAGED, 1));
    // The checkpoint commits the row.
    cluster.node(DAMAGED).control().local().checkpoint(group).join();
    RocksDatabase database = databases[DAMAGED];
    database.page(new byte[] {'k'}, new byte[] {'k' + 1}, 100).stream()
        .filter(row -> new String(row.value(), ISO_8859_1).contains("precious"))
        .forEach(row -> database.delete(row.key()));
    notes.call(new Put(2, "other")).join();
    assertEquals("missing", read(DAMAGED, 1));
  }

  @ParameterizedTest
  @ValueSource(strings = {"query", "command", "restart", "restart of a peer"})
  void thePassFindsTheLossAndTheNextUseRepairsTheReplica(String use) throws IOException {
    loseRow();
    // The damage is in the newest checkpoint too.
    cluster.node(DAMAGED).control().local().checkpoint(group).join();
    VirtualBed.pass(Duration.ofSeconds(8));

    databases[DAMAGED].rowChecks().startRound(Runnable::run);

    assertEquals(
        List.of(true, true, false),
        List.of(databases[0].isUsable(), databases[1].isUsable(), databases[2].isUsable()));
    switch (use) {
      case "query" -> assertEquals("precious", read(DAMAGED, 1));
      case "command" -> notes.call(new Put(3, "third")).join();
      default -> {
        int place = use.equals("restart") ? DAMAGED : 0;
        cluster.stop(place);
        start(place);
      }
    }
    assertTrue(
        VirtualBed.current()
            .poll(
                Duration.ofSeconds(30),
                Duration.ofMillis(100),
                () -> repairs(DAMAGED) > 0 && cluster.node(DAMAGED).health().isReady()));
    assertEquals("precious", read(DAMAGED, 1));
    notes.call(new Put(4, "fourth")).join();
    databases[DAMAGED].rowChecks().startRound(Runnable::run);
    assertEquals("fourth", read(DAMAGED, 4));
    assertEquals(List.of(0L, 0L, 1L), List.of(repairs(0), repairs(1), repairs(DAMAGED)));
  }
}
