package io.github.skywalker.machine.tables;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Validity;
import io.github.skywalker.machine.rocksdb.RocksDatabase;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.machine.rocksdb.RocksMachine;
import io.github.skywalker.testkit.RecordingEffects;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** Makes each call in memory and on RocksDB, and compares the results, digests and times. */
final class BothStores implements AutoCloseable {
  static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

  final RecordingEffects effects = new RecordingEffects(0);

  Scripted memory = new Scripted();
  RocksTableMachine rocks;
  Instant now = START;
  boolean isDiskFull;
  int format = 9;

  private final RecordingEffects effectsOnRocks = new RecordingEffects(0);
  private final Scripted onRocks = new Scripted();
  private final RocksEngine engine;
  private final Path directory;
  private long instance;

  BothStores(Path directory) throws IOException {
    this.directory = directory;
    this.engine = RocksEngine.builder().build();
    this.rocks = new RocksTableMachine(engine.open(directory.resolve("database")), () -> onRocks);
  }

  /** Executes a command, and returns the text of its result. Throws its refusal. */
  String call(Function<Scripted, Object> script) throws Exception {
    memory.script = script;
    onRocks.script = script;
    Scripted.Run run = new Scripted.Run();
    return Scripted.SERVICE.resultOf(
        run, execute(Scripted.SERVICE.codecs().command(run), Optional.empty()));
  }

  void run(Consumer<Scripted> script) throws Exception {
    var _ =
        call(machine -> {
          script.accept(machine);
          return "";
        });
  }

  byte[] execute(byte[] command, Optional<MessageReply> reply) throws Exception {
    instance++;
    byte[] output = memory.execute(execution(command, effects, reply));
    assertArrayEquals(output, rocks.execute(execution(command, effectsOnRocks, reply)));
    compare();
    return output;
  }

  private Execution execution(byte[] command, RecordingEffects to, Optional<MessageReply> reply) {
    ByteBuffer value = ByteBuffer.wrap(command);
    return new Execution(
        1,
        instance,
        1,
        value,
        now,
        0,
        isDiskFull,
        to,
        Optional.empty(),
        reply,
        Validity.UNCHECKED,
        format);
  }

  String ask(Function<Scripted, Object> script) throws Exception {
    memory.script = script;
    onRocks.script = script;
    byte[] question = Scripted.SERVICE.codecs().query(new Scripted.Ask());
    byte[] answer = memory.query(question);
    assertArrayEquals(answer, rocks.query(question));
    return Scripted.SERVICE.resultOf(new Scripted.Ask(), answer);
  }

  String log() throws Exception {
    return ask(machine -> machine.log.all().stream().map(Row::value).toList());
  }

  void wakeUp(Instant time, BiConsumer<Scripted, String> onDue) throws Exception {
    now = time;
    memory.onDue = onDue;
    onRocks.onDue = onDue;
    boolean hasMore = true;
    while (hasMore) {
      hasMore = memory.wakeUpStep(now, effects, format);
      assertEquals(hasMore, rocks.wakeUpStep(now, effectsOnRocks, format));
    }
    rocks.afterWakeUp(++instance);
    compare();
  }

  private void compare() throws IOException {
    assertEquals(digestOf(memory), digestOf(rocks));
    assertEquals(memory.wakeUpTime(), rocks.wakeUpTime());
    assertEquals(effects.events().size(), effectsOnRocks.events().size());
  }

  /** Returns all entries of the database, from a copy of its checkpoint. */
  List<RocksMachine.Row> storedRows() throws IOException {
    Path scratch = Files.createTempDirectory(directory, "copy").resolve("database");
    try (RocksDatabase copy = engine.open(scratch).restore(checkpointOf(rocks))) {
      return copy.page(new byte[] {'k'}, new byte[] {'k' + 1}, 1_000).stream()
          .map(row ->
              new RocksMachine.Row(Arrays.copyOfRange(row.key(), 1, row.key().length), row.value()))
          .toList();
    }
  }

  static String digestOf(StateMachine machine) throws IOException {
    try (StateDigest digest = machine.stateDigest().orElseThrow()) {
      return HexFormat.of().formatHex(digest.compute());
    }
  }

  Path checkpointOf(StateMachine machine) throws IOException {
    Path files = Files.createTempDirectory(directory, "checkpoint");
    try (Checkpoint.Snapshot snapshot = machine.checkpoint().orElseThrow().capture()) {
      snapshot.writeTo(files);
    }
    return files;
  }

  /** Loads checkpoints into a new machine in memory, and into the database. */
  void restore(Path forMemory, Path forRocks) throws IOException {
    memory = new Scripted();
    memory.checkpoint().orElseThrow().restore(instance, forMemory);
    rocks.checkpoint().orElseThrow().restore(instance, forRocks);
    compare();
  }

  @Override
  public void close() {
    rocks.close();
    engine.close();
  }
}
