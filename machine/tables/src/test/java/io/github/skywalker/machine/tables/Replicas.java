package io.github.skywalker.machine.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.MachineTypes.Checked;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Validity;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** One release in memory and on RocksDB, which get the calls of a node, and must agree. */
final class Replicas<M extends Replicas.Machine> implements AutoCloseable {
  record Run() implements Command<String> {}

  /** Its only command runs a function of the test. */
  abstract static class Machine extends TableMachine {
    static final Service SERVICE = Service.of(Run.class);

    transient Supplier<Object> script = () -> "";

    Machine() {
      super(SERVICE);
      onCommand(Run.class, _ -> String.valueOf(script.get()));
    }
  }

  Instant now = BothStores.START;
  int format = 9;

  private final Supplier<M> release;
  private final Path directory;
  private final RocksEngine engine = RocksEngine.builder().build();
  private final M onRocks;
  private final RocksTableMachine rocks;
  private M memory;
  private int version;
  private long instance;

  Replicas(Path parent, Supplier<M> release) throws IOException {
    this.release = release;
    this.directory = Files.createTempDirectory(parent, "replicas");
    this.memory = release.get();
    this.onRocks = release.get();
    this.rocks = new RocksTableMachine(engine.open(directory.resolve("database")), () -> onRocks);
  }

  private List<StateMachine> both() {
    return List.of(memory, rocks);
  }

  /** Executes an instance that is some milliseconds later, with its wake-up. */
  String call(long millis, Function<M, Object> script) throws Exception {
    now = now.plusMillis(millis);
    instance++;
    M inMemory = memory;
    memory.script = () -> script.apply(inMemory);
    onRocks.script = () -> script.apply(onRocks);
    List<String> results = new ArrayList<>();
    for (StateMachine machine : both()) {
      boolean wakesUp = machine.wakeUpTime().filter(due -> !due.isAfter(now)).isPresent();
      for (boolean hasMore = wakesUp; hasMore; ) {
        hasMore = machine.wakeUpStep(now, Effects.NONE, format);
      }
      ByteBuffer command = ByteBuffer.wrap(Machine.SERVICE.codecs().command(new Run()));
      Object output =
          machine.execute(
              new Execution(
                  1,
                  instance,
                  1,
                  command,
                  now,
                  version,
                  false,
                  Effects.NONE,
                  Optional.empty(),
                  Optional.empty(),
                  Validity.VALID,
                  format));
      results.add(Machine.SERVICE.resultOf(new Run(), (byte[]) output));
      if (wakesUp) {
        machine.afterWakeUp(instance);
      }
    }
    assertEquals(results.getFirst(), results.getLast());
    assertEquals(digest(), BothStores.digestOf(rocks));
    assertEquals(memory.wakeUpTime(), rocks.wakeUpTime());
    return results.getFirst();
  }

  void raise(int to) {
    version = to;
    both().forEach(machine -> machine.onGroupVersion(to));
  }

  String digest() throws IOException {
    return BothStores.digestOf(memory);
  }

  Optional<String> conversion() {
    var _ = memory.wakeUpTime();
    return memory.machineTypes().orElseThrow().conversion();
  }

  Optional<Instant> wakeUpTime() {
    return memory.wakeUpTime();
  }

  /** Returns the number of steps that the conversion has needed. */
  int finishConversion() throws Exception {
    int steps = 0;
    for (; conversion().isPresent(); steps++) {
      var _ = call(10, _ -> "");
    }
    return steps;
  }

  /** Replaces both states by a checkpoint of the replica in memory of any release. */
  void load(Replicas<?> source) throws IOException {
    Path files = Files.createTempDirectory(directory, "checkpoint");
    try (Checkpoint.Snapshot snapshot = source.memory.checkpoint().orElseThrow().capture()) {
      snapshot.writeTo(files);
    }
    memory = release.get();
    now = source.now;
    instance = Math.max(instance, source.instance);
    raise(source.version);
    load(files);
  }

  void load(Path files) throws IOException {
    instance = Math.max(instance, 1);
    for (StateMachine machine : both()) {
      machine.checkpoint().orElseThrow().restore(instance, files);
    }
  }

  /** Returns the result of the check that precedes a raise. */
  Optional<String> conflict() {
    assertEquals(conflictOf(memory), conflictOf(rocks));
    return conflictOf(memory);
  }

  private static Optional<String> conflictOf(StateMachine machine) {
    Checked step = machine.machineTypes().orElseThrow().checkState(new byte[0]);
    while (step.next().isPresent()) {
      step = machine.machineTypes().orElseThrow().checkState(step.next().get());
    }
    return step.conflict();
  }

  @Override
  public void close() {
    rocks.close();
    engine.close();
  }
}
