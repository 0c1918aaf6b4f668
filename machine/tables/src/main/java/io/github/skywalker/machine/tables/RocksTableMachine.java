package io.github.skywalker.machine.tables;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.FiredTimers;
import io.github.skywalker.api.HistorySource;
import io.github.skywalker.api.MachineTypes;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.Splitting;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Result;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.machine.rocksdb.EarlierCheckpoints;
import io.github.skywalker.machine.rocksdb.KeyValueReader;
import io.github.skywalker.machine.rocksdb.KeyValueStore;
import io.github.skywalker.machine.rocksdb.RocksDatabase;
import io.github.skywalker.machine.rocksdb.RocksMachine;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import io.github.skywalker.machine.rocksdb.RocksStateBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link TableMachine} with its state in RocksDB. It has the same results and digests as
 * that machine in memory, and also loads its checkpoints. This is the only class that needs the
 * artifact {@code skywalker-rocksdb}. Thread: apply loop.
 *
 * <p>A machine in memory cannot load a checkpoint of this class. If such a replica needs one during
 * a rollout, it stops until its node runs on RocksDB too. The two stores have different costs:
 *
 * <ul>
 *   <li>In memory, commands continue while a checkpoint is written. Until then, the heap also holds
 *       the former values of the changed rows. Here, a checkpoint links the files of the database.
 *   <li>Each change updates the digest. So here it first reads the former value, unless its command
 *       has just read it.
 *   <li>In memory, a checkpoint is checked against its digest when it is loaded. Here, a pass
 *       checks the rows of the changed groups every ten minutes, with at most 2.5% of one thread
 *       for the whole engine. After a difference, the next use of the replica starts a repair, and
 *       the next start also checks the checkpoint that it loads.
 *   <li>Here, a group remembers the heads of its 16 last used queues. In further ones, {@link
 *       Range#first} steps over deleted rows until a compaction removes them.
 * </ul>
 */
public final class RocksTableMachine extends RocksMachine<Command<?>, Query<?>, Result> {
  private final TableMachine machine;
  private final Calls calls;

  /** The step of a wake-up that runs now; null if there is none. */
  private @Nullable Consumer<Store> step;

  /** The refusal of that step, which the superclass does not pass on. */
  private @Nullable RefusedException refusal;

  /**
   * Creates a machine with the state that a database has.
   *
   * @param database belongs to the machine from now on
   * @param machine creates the object with the tables and functions, for example {@code Jobs::new}
   */
  public RocksTableMachine(RocksDatabase database, Supplier<? extends TableMachine> machine) {
    this(database, machine.get());
  }

  private RocksTableMachine(RocksDatabase database, TableMachine machine) {
    super(
        database,
        machine.service().codecs().withCommands(RestoreSteps.WithSteps::new),
        new CheckpointsOfMemory());
    this.machine = machine;
    this.calls = machine.calls;
  }

  /**
   * Returns a builder whose heap does not depend on the number of rows, as in {@code
   * stateBuilder(engine.newState(directory))}. Only this class can load its state.
   *
   * @param rows an unused builder, which belongs to the result from now on
   */
  public static TableStateBuilder stateBuilder(RocksStateBuilder rows) {
    return new TableStateBuilder(new RocksSink(rows));
  }

  private record RocksSink(RocksStateBuilder rows) implements TableStateBuilder.Sink {
    @Override
    public void put(byte @Nullable [] shardKey, byte[] key, byte[] value) throws IOException {
      if (shardKey == null) {
        rows.put(key, value);
      } else {
        rows.put(shardKey, key, value);
      }
    }

    @Override
    public void finish(byte @Nullable [] types) throws IOException {
      rows.finish(() -> new DerivedRows(new DerivedEntries(types)));
    }

    @Override
    public void close() throws IOException {
      rows.close();
    }
  }

  private record DerivedRows(DerivedEntries entries) implements RocksStateBuilder.Derivation {
    @Override
    public void add(Row row, Consumer<Row> output) {
      entries.add(row.key(), row.value(), (key, value) -> output.accept(new Row(key, value)));
    }

    @Override
    public void end(Consumer<Row> output) {
      byte[] digest = entries.end((key, value) -> output.accept(new Row(key, value)));
      output.accept(new Row(Layout.DIGEST, digest));
    }
  }

  /** Loads the checkpoints that the machine has written in memory. */
  private static final class CheckpointsOfMemory implements EarlierCheckpoints {
    @Override
    public int lastVersion() {
      return -1;
    }

    @Override
    public void read(Path directory, Consumer<Row> rows) throws IOException {
      Digest digest =
          EntryFile.read(directory, entry -> rows.accept(new Row(entry.key(), entry.value())));
      rows.accept(new Row(Layout.DIGEST, digest.toBytes()));
    }

    @Override
    public void write(Iterable<Row> rows, Path directory) {
      throw new UnsupportedOperationException("No version writes these checkpoints");
    }
  }

  @Override
  public int machineId() {
    return machine.machineId();
  }

  @Override
  public int version() {
    return machine.version();
  }

  @Override
  public Optional<MachineTypes> machineTypes() {
    return Optional.of(
        new TableTypes(machine.storedRows) {
          @Override
          <T> T read(Function<Store, T> reader) {
            return readStore(reader);
          }
        });
  }

  private <T> T readStore(Function<Store, T> reader) {
    return readState(state -> reader.apply(new RocksStore(state)));
  }

  @Override
  public Optional<FeedOptions> feedOptions() {
    return machine.feedOptions();
  }

  @Override
  public Optional<HistorySource> historySource() {
    return machine.historySource();
  }

  @Override
  public Optional<Splitting> splitting() {
    return machine.splitting();
  }

  @Override
  public void onGroupVersion(int version) {
    machine.onGroupVersion(version);
  }

  @Override
  public void onGroupName(String name) {
    machine.onGroupName(name);
  }

  @Override
  protected Result apply(Command<?> command, KeyValueStore state, Execution execution) {
    return calls.execute(command, execution, new RocksStore(state));
  }

  @Override
  protected Result answer(Query<?> query, KeyValueReader state) {
    return calls.answer(query, new RocksStore(state));
  }

  @Override
  protected void replied(MessageReply reply, KeyValueStore state, Execution execution) {
    calls.takeReply(reply, execution, new RocksStore(state));
  }

  @Override
  protected boolean handlesFullDisk() {
    return true;
  }

  @Override
  protected boolean sharesValues() {
    return true;
  }

  @Override
  protected Optional<byte[]> storedDigest(KeyValueReader state) {
    return Optional.of(Digest.of(state.get(Layout.DIGEST)).toBytes());
  }

  @Override
  protected boolean verify(Row row) throws IOException {
    return machine.storedRows.check(new Entry(row.key(), row.value()));
  }

  /** Also compares the order of the timers with the timers, since no digest contains it. */
  @Override
  protected boolean areIntact(Iterator<Row> rows) {
    DerivedEntries derived = new DerivedEntries(null);
    Digest wrongOrder = new Digest();
    BiConsumer<byte[], byte[]> expect = (key, value) -> wrongOrder.change(key, value, null);
    byte[] stored = null;
    while (rows.hasNext()) {
      Row row = rows.next();
      if (Layout.isInDigest(row.key())) {
        derived.add(row.key(), row.value(), expect);
      } else if (Layout.ordersTimers(row.key())) {
        wrongOrder.change(row.key(), null, row.value());
      } else if (Arrays.equals(row.key(), Layout.DIGEST)) {
        stored = row.value();
      }
    }
    return Arrays.equals(derived.end(expect), Digest.of(stored).toBytes()) && wrongOrder.isZero();
  }

  @Override
  protected Optional<Instant> wakeUpTime(KeyValueReader state) {
    return calls.wakeUpTime(new RocksStore(state));
  }

  @Override
  public List<FiredTimers> firedTimers() {
    return calls.firedTimers;
  }

  /** Behaves as in format 8, because the caller may be executing an old log. */
  @Override
  public void wakeUp(Instant time, Effects effects) throws Exception {
    var _ = wakeUpStep(time, effects, 8);
  }

  /** Makes each timer a wake-up of the superclass, so that a refusal drops only its changes. */
  @Override
  public boolean wakeUpStep(Instant time, Effects effects, int format) throws Exception {
    return calls.wakeUp(
        time,
        effects,
        format,
        new Calls.Steps() {
          @Override
          public <T> T read(Function<Store, T> reader) {
            return readStore(reader);
          }

          @Override
          public void change(Consumer<Store> next) throws Exception {
            step = next;
            try {
              RocksTableMachine.super.wakeUp(time, effects);
              if (refusal != null) {
                throw refusal;
              }
            } finally {
              step = null;
              refusal = null;
            }
          }
        });
  }

  @Override
  protected void wakeUp(Instant time, KeyValueStore state, Effects effects) {
    try {
      requireNonNull(step).accept(new RocksStore(state));
    } catch (RefusedException refused) {
      refusal = refused;
      throw refused;
    }
  }
}
