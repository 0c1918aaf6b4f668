package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.CloseableMachine;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.SimProcess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A set of numbered rows, with the bugs that {@link RightStates} gives its host. Each command adds
 * one row. A new machine has only {@link #FIRST_ROW}, and each loss of data removes that row, so a
 * state shows whether it is right.
 */
@NullMarked
public final class FaultyMachine implements CloseableMachine, Checkpoint {

  static final int ID = 1001;
  static final String FILE = "rows";
  static final int FIRST_ROW = 0;

  /** The bugs of a release. */
  public enum Bug {
    /** The machine throws at the bad command. */
    THROWS,
    /** The bad command loses data. */
    LOSES_DATA,
    /** Like {@link #LOSES_DATA}. Only right states then throw, as at a duplicate key. */
    MISSES_DUPLICATE,
    WRITES_INCOMPLETE_CHECKPOINTS,
    LOADS_INCOMPLETE_CHECKPOINTS,
    /** The digest depends on the host. */
    WRONG_DIGEST;

    public boolean isOfCheckpoints() {
      return this == WRITES_INCOMPLETE_CHECKPOINTS || this == LOADS_INCOMPLETE_CHECKPOINTS;
    }
  }

  /** The rows after an instance. They are never changed. */
  record State(long instance, BitSet rows) {
    static final State FIRST = new State(0, BitSet.valueOf(new long[] {1L << FIRST_ROW}));

    boolean isRight() {
      return rows.get(FIRST_ROW);
    }

    BitSet copyRows(boolean losesData) {
      BitSet copy = (BitSet) rows.clone();
      copy.set(FIRST_ROW, isRight() && !losesData);
      return copy;
    }
  }

  private final RightStates states;
  private final Host host;
  private final SimProcess process;
  private State state;
  private boolean isUsable = true;

  FaultyMachine(RightStates states, Host host, State stored) {
    this.states = states;
    this.host = host;
    this.process = host.process();
    this.state = stored;
  }

  /** Returns the command that adds a row above {@link #FIRST_ROW}. */
  public static byte[] command(int row) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(row).array();
  }

  /** Returns the state; empty if the machine has thrown or ended. */
  Optional<State> state() {
    return isUsable && process.isAlive() ? Optional.of(state) : Optional.empty();
  }

  @Override
  public int machineId() {
    return ID;
  }

  @Override
  public boolean storesOwnState() {
    return states.areStored();
  }

  @Override
  public long executedUpTo() {
    return states.areStored() ? state.instance() : 0;
  }

  @Override
  public @Nullable Object execute(Execution execution) {
    return executeAll(List.of(execution))[0];
  }

  @Override
  @SuppressWarnings("NullAway") // does not see the annotation of the elements in another module
  public @Nullable Object[] executeAll(List<Execution> executions) {
    long instance = executions.get(0).instance();
    BitSet rows = state.copyRows(false);
    for (Execution execution : executions) {
      int row = execution.value().duplicate().getInt();
      if (states.losesDataAt(host, row)) {
        rows.clear(FIRST_ROW);
      }
      if (states.throwsAt(host, row, rows.get(FIRST_ROW))) {
        isUsable = false;
        states.threw(host, instance);
        throw new IllegalStateException("The machine fails at row " + row);
      }
      rows.set(row);
    }
    state = new State(instance, rows);
    states.executed(host, state);
    return new Object[executions.size()];
  }

  @Override
  public Optional<StateDigest> stateDigest() {
    byte[] rows = state.rows().toByteArray();
    int error = states.has(host, Bug.WRONG_DIGEST) ? 1 + host.id() % 2 : 0;
    return Optional.of(
        () -> ByteBuffer.allocate(rows.length + 1).put(rows).put((byte) error).array());
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  @Override
  public Snapshot capture() {
    byte[] rows = state.copyRows(states.has(host, Bug.WRITES_INCOMPLETE_CHECKPOINTS)).toByteArray();
    return new Snapshot() {
      @Override
      public void writeTo(Path directory) throws IOException {
        try (Disk.DiskFile file = host.disk().open(directory.resolve(FILE))) {
          file.write(ByteBuffer.wrap(rows), 0);
        }
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public boolean needsTrial() {
    return false; // The simulator checks each load itself.
  }

  @Override
  public void restore(long instance, Path directory) throws IOException {
    State read =
        read(host.disk(), instance, directory)
            .orElseThrow(() -> new IOException(directory + " is incomplete"));
    state = new State(instance, read.copyRows(states.has(host, Bug.LOADS_INCOMPLETE_CHECKPOINTS)));
    states.restored(host, state);
  }

  static Optional<State> read(Disk disk, long instance, Path directory) throws IOException {
    return Optional.ofNullable(DurableFiles.read(disk, directory.resolve(FILE)))
        .map(rows -> new State(instance, BitSet.valueOf(rows)));
  }

  @Override
  public void close() {
    isUsable = false;
  }
}
