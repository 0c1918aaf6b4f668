package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.MachineDisk;
import io.github.skywalker.testkit.sim.world.Payload;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * The state machine of simulated groups. Its state is a hash of all entries that it has executed.
 * It checks each execution against the chosen log of the group.
 */
public final class RecordingMachine implements StateMachine {

  private final int id;
  private final int node;
  private final ChosenLog chosen;
  private final List<Long> states;
  private final Judge judge;
  private final Figures figures;
  private final Disk disk;
  private final int fillBytes;
  private final StateCheckpoint checkpoint = new StateCheckpoint();
  private int openCaptures;
  private final MachineDisk ownDisk;
  private final BooleanSupplier endsWhileRestoring;
  private final long durableUpTo;
  private int executed;
  private long state;

  /**
   * Starts empty, or with the state on its disk.
   *
   * @param states the states after each execution, shared by this machine on all nodes: the first
   *     node to execute an entry adds the state, and the others must have the same one
   * @param ownDisk the disk of the machine; null if its state is not durable
   * @param endsWhileRestoring whether the process ends while the machine loads a checkpoint; asked
   *     once for each load
   */
  RecordingMachine(
      int id,
      int node,
      Disk disk,
      int fillBytes,
      ChosenLog chosen,
      List<Long> states,
      MachineDisk ownDisk,
      BooleanSupplier endsWhileRestoring,
      Judge judge,
      Figures figures) {
    this.figures = figures;
    this.disk = disk;
    this.fillBytes = fillBytes;
    this.id = id;
    this.node = node;
    this.chosen = chosen;
    this.states = states;
    this.judge = judge;
    this.ownDisk = ownDisk;
    this.endsWhileRestoring = endsWhileRestoring;
    if (ownDisk == null) {
      durableUpTo = 0;
    } else {
      ownDisk.reopen();
      if (ownDisk.instance() > 0) {
        figures.count("machines restarted with their own state");
      }
      durableUpTo = ownDisk.instance();
      executed = ownDisk.executed();
      state = executed == 0 ? 0 : states.get(executed - 1);
    }
  }

  @Override
  public long executedUpTo() {
    return durableUpTo;
  }

  @Override
  public boolean storesOwnState() {
    return ownDisk != null;
  }

  @Override
  public void discardStoredState() {
    executed = 0;
    state = 0;
    if (ownDisk != null) {
      ownDisk.restored(0, 0);
    }
  }

  @Override
  public Object[] executeAll(List<Execution> executions) {
    Object[] outputs = new Object[executions.size()];
    for (int i = 0; i < outputs.length; i++) {
      outputs[i] = execute(executions.get(i));
    }
    if (ownDisk != null) {
      ownDisk.called(executions.get(0).instance(), executed);
    }
    return outputs;
  }

  @Override
  public int machineId() {
    return id;
  }

  @Override
  public Object execute(Execution execution) {
    long operation = Payload.operation(execution.value());
    List<ChosenLog.Due> due = chosen.due(id);
    ChosenLog.Due expected = executed < due.size() ? due.get(executed) : null;
    if (expected == null
        || expected.instance() != execution.instance()
        || expected.time() != execution.time().toEpochMilli()
        || expected.operation().number != operation
        || expected.operation().process.host().id() != execution.origin()) {
      judge.fail(
          "execution without gap or repetition",
          "node %d executes operation %d at instance %d and time %s of group %d; due is %s",
          node,
          operation,
          execution.instance(),
          execution.time(),
          execution.group(),
          expected);
    }
    executed++;
    state = (state * 31 + operation) * 31 + execution.instance();
    if (states.size() < executed) {
      states.add(state);
    } else if (states.get(executed - 1) != state) {
      judge.fail(
          "equal states at equal instances",
          "node %d, group %d, instance %d",
          node,
          execution.group(),
          execution.instance());
    }
    return state;
  }

  /* Checkpoints: one file with the state, and further files that make the transfer longer. */

  private final class StateCheckpoint implements Checkpoint {

    @Override
    public Snapshot capture() {
      int executedNow = executed;
      long stateNow = state;
      openCaptures++;
      return new Snapshot() {
        @Override
        public void writeTo(Path directory) throws IOException {
          ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + Long.BYTES);
          write(directory.resolve("state"), bytes.putInt(executedNow).putLong(stateNow).flip());
          Path below = directory.resolve("below");
          disk.createDirectories(below);
          write(below.resolve("fill"), ByteBuffer.wrap(fill(executedNow)));
          write(below.resolve("nothing"), ByteBuffer.allocate(0));
          figures.count("checkpoints written");
        }

        @Override
        public void close() {
          openCaptures--;
        }
      };
    }

    @Override
    public boolean needsTrial() {
      return false; // The simulator checks each load itself.
    }

    @Override
    public void restore(long instance, Path directory) throws IOException {
      ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + Long.BYTES);
      read(directory.resolve("state"), bytes);
      executed = bytes.flip().getInt();
      state = bytes.getLong();
      if (ownDisk != null) {
        ownDisk.restoring(instance);
      }
      if (endsWhileRestoring.getAsBoolean()) {
        throw new IOException("the process has ended");
      }
      if (ownDisk != null) {
        ownDisk.restored(instance, executed);
      }
      ByteBuffer found = ByteBuffer.allocate(fillBytes);
      read(directory.resolve("below").resolve("fill"), found);
      long due = chosen.due(id).stream().filter(each -> each.instance() <= instance).count();
      boolean same = executed == 0 ? state == 0 : states.get(executed - 1) == state;
      if (executed != due || !same || !Arrays.equals(found.array(), fill(executed))) {
        judge.fail(
            "equal states at equal instances",
            "node %d loads a checkpoint at %d with %d executions; due are %d",
            node,
            instance,
            executed,
            due);
      }
    }

    private byte[] fill(int of) {
      byte[] bytes = new byte[fillBytes];
      new SplittableRandom(of).nextBytes(bytes);
      return bytes;
    }

    private void write(Path path, ByteBuffer bytes) throws IOException {
      try (Disk.DiskFile file = disk.open(path)) {
        file.write(bytes, 0);
      }
    }

    private void read(Path path, ByteBuffer into) throws IOException {
      try (Disk.DiskFile file = disk.open(path)) {
        file.read(into, 0);
        if (into.hasRemaining() || file.size() > into.capacity()) {
          throw new IOException(path + " has " + file.size() + " bytes");
        }
      }
    }
  }

  @Override
  public Optional<StateDigest> stateDigest() {
    ByteBuffer now =
        ByteBuffer.allocate(Integer.BYTES + Long.BYTES).putInt(executed).putLong(state);
    figures.count("states captured for digests");
    return Optional.of(now::array);
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(checkpoint);
  }

  /** The number of captures that were not closed. */
  int openCaptures() {
    return openCaptures;
  }

  /** Returns the state after an execution, which was also the output of that execution. */
  Long stateAt(int place) {
    return states.get(place);
  }

  /** The number of entries that the machine has executed. */
  int executed() {
    return executed;
  }
}
