package io.github.skywalker.machine.rocksdb;

import static io.github.skywalker.machine.rocksdb.Texts.bytes;
import static io.github.skywalker.machine.rocksdb.Texts.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.StateOwner;
import io.github.skywalker.api.typed.Codec;
import io.github.skywalker.api.typed.Codecs;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A database belongs to one group of one cluster. */
@Tag("extended")
@Tag("real-time")
final class ForeignDatabaseTest {
  private static final Codecs<String, String, String> CODECS =
      new Codecs<>(Codec.text(), Codec.text(), Codec.text());
  private static final StateOwner OWNER = new StateOwner("first cluster ü", 7, "aa");
  private static final StateOwner OTHER = new StateOwner("second", 7, "bb");

  private static final class Register extends RocksMachine<String, String, String> {
    Register(RocksDatabase database) {
      super(database, CODECS);
    }

    @Override
    protected String apply(String value, KeyValueStore state, Execution execution) {
      state.put(bytes("row"), bytes(value));
      return value;
    }

    @Override
    protected String answer(String query, KeyValueReader state) {
      byte[] row = state.get(bytes("row"));
      return row == null ? "" : text(row);
    }
  }

  @TempDir Path directory;
  private RocksEngine engine;
  private Path files;

  @BeforeEach
  void startEngine() throws IOException {
    engine = RocksEngine.builder().build();
    files = directory.resolve("database");
  }

  @AfterEach
  void closeEngine() {
    engine.close();
  }

  /** Opens the database for an owner, and executes a command unless it is empty. */
  private String use(StateOwner owner, String command) throws Exception {
    Register machine = new Register(engine.open(files));
    try {
      machine.claimStoredState(owner);
      if (!command.isEmpty()) {
        long instance = machine.executedUpTo() + 1;
        machine.execute(
            Execution.of(
                owner.group(), instance, 1, ByteBuffer.wrap(bytes(command)), Instant.EPOCH));
      }
      return CODECS.result(machine.query(new byte[0]));
    } finally {
      machine.close();
    }
  }

  private void assertRefused(StateOwner owner) {
    IOException refusal = assertThrows(IOException.class, () -> use(owner, "foreign"));
    assertTrue(refusal.toString().contains(" belongs to group 7 of "), refusal.toString());
  }

  @Test
  void anotherClusterOrGroupNeitherChangesNorDeletesIt() throws Exception {
    use(OWNER, "kept");

    assertRefused(OTHER);
    assertRefused(new StateOwner(OWNER.cluster(), 8, OWNER.dataDirectory()));
    RocksEngine.delete(files);

    assertEquals("kept", use(OWNER, ""));
    RocksEngine.delete(files);
    assertFalse(Files.exists(files));
  }

  @Test
  void aNewNodeAndARecoveredClusterContinueWithIt() throws Exception {
    use(OWNER, "a");
    use(new StateOwner(OWNER.cluster(), 7, "new node"), "b");
    use(new StateOwner("recovered", 7, "new node"), "c");

    assertRefused(OWNER);
    assertEquals("c", use(new StateOwner("recovered", 7, "third node"), ""));
  }

  @Test
  void oneWithoutAValidMarkGetsTheOwnerOfItsNextChange() throws Exception {
    use(OWNER, "a");
    Files.delete(files.resolve(OwnerMark.FILE));
    assertEquals("a", use(OTHER, ""));
    use(OWNER, "b");
    assertRefused(OTHER);

    Path mark = files.resolve(OwnerMark.FILE);
    Files.writeString(mark, Files.readString(mark).replace("group=7", "group=6"));
    assertEquals("b", use(OWNER, ""));
  }

  @Test
  void aCheckpointIsLoadedInAnotherCluster() throws Exception {
    use(OWNER, "a");
    Path checkpoint = Files.createDirectory(directory.resolve("checkpoint"));
    Register source = new Register(engine.open(files));
    try (Checkpoint.Snapshot snapshot = source.checkpoint().orElseThrow().capture()) {
      snapshot.writeTo(checkpoint);
    }
    source.close();

    files = directory.resolve("restored");
    Register restored = new Register(engine.open(files));
    restored.claimStoredState(OTHER);
    restored.checkpoint().orElseThrow().restore(1, checkpoint);
    restored.close();

    assertEquals(Optional.of(OTHER), OwnerMark.read(files));
    assertEquals("a", use(OTHER, ""));
  }

  private Node start(String dataDirectory, String address) throws IOException {
    RocksGroupType type =
        new RocksGroupType(
            engine, files, (group, database) -> group.machine(new Register(database)));
    Node node =
        PaxosNode.start(
            directory.resolve(dataDirectory),
            ManagedOptions.builder()
                .address(address)
                .join(address)
                .foundingDelay(Duration.ZERO)
                .groupType("rows", type)
                .build());
    node.ready().join();
    return node;
  }

  @Test
  void aNodeWithANewDataDirectoryRefusesIt() throws IOException {
    String address = "127.0.0.1:" + FreePorts.find();
    try (Node node = start("first", address)) {
      node.group("g").create("rows", 1).join();
      assertEquals("kept", CODECS.on(node.group("g")).propose("kept").join());
    }
    try (Node node = start("second", address)) {
      var _ = node.group("g").create("rows", 1);
      Await.slowly(30, "the refusal")
          .until(() -> node.health().toString(), health -> health.contains("belongs to group"));
    }
    try (Node node = start("first", address)) {
      assertEquals("kept", CODECS.on(node.group("g")).query("").join());
    }
  }
}
