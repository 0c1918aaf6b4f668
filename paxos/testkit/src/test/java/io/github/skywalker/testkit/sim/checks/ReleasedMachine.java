package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.testkit.sim.checks.ReferenceExecution.Command;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.SimProcess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A machine of one release, in which some commands throw after they have changed the state. It
 * compares each call with the {@link ReferenceExecution}. Rules K1, K4, K5, U1, U4.
 */
@NullMarked
public class ReleasedMachine implements QueryMachine, Checkpoint {

  private static final String FILE = "commands";

  /** The files of a {@link Durable} machine, which outlast its process. */
  static final class Stored {
    private BitSet state = new BitSet();
    private long upTo;
  }

  /** Stores its own state, and executes all commands of an instance in one call. */
  static final class Durable extends ReleasedMachine {
    private final Stored stored;

    Durable(
        SimProcess process,
        int version,
        Supplier<ReferenceExecution> reference,
        Figures figures,
        Stored stored) {
      super(process, version, reference, figures, false);
      this.stored = stored;
      state.or(stored.state);
    }

    @Override
    public boolean storesOwnState() {
      return true;
    }

    @Override
    public long executedUpTo() {
      return stored.upTo;
    }

    @Override
    @SuppressWarnings("NullAway") // does not see the annotation of the elements in another module
    public @Nullable Object[] executeAll(List<Execution> executions) {
      List<Command> commands = executions.stream().map(super::run).toList();
      store(executions.get(0).instance());
      commands.forEach(super::executed);
      return new Object[executions.size()];
    }

    @Override
    public void restore(long instance, Path directory) throws IOException {
      super.restore(instance, directory);
      store(instance);
    }

    private void store(long instance) {
      stored.state = (BitSet) state.clone();
      stored.upTo = instance;
    }
  }

  final SimProcess process;

  /** The positions of the executed commands. */
  public final BitSet state = new BitSet();

  private final int version;
  private final Disk disk;
  private final Supplier<ReferenceExecution> reference;
  private final Figures figures;
  private final boolean undoes;
  private @Nullable Command thrownAt;

  /**
   * Creates an empty machine.
   *
   * @param reference returns the reference of the group, once a replica of it has been opened
   * @param undoes whether a command that throws leaves the state as it was
   */
  ReleasedMachine(
      SimProcess process,
      int version,
      Supplier<ReferenceExecution> reference,
      Figures figures,
      boolean undoes) {
    this.undoes = undoes;
    this.process = process;
    this.version = version;
    this.disk = process.host().disk();
    this.reference = reference;
    this.figures = figures;
  }

  /** Returns the command at which this machine has thrown, or null. */
  public @Nullable Command thrownAt() {
    return thrownAt;
  }

  @Override
  public boolean hasUndoneFailure() {
    return undoes && thrownAt != null;
  }

  @Override
  public int version() {
    return version;
  }

  @Override
  public @Nullable Object execute(Execution execution) {
    executed(run(execution));
    return null;
  }

  /** Notes that the call with a command has returned, so that a caller may get its result. */
  public void executed(Command command) {
    command.executors.add(process.nodeId());
  }

  /** Checks a command, and applies it to the state or throws. */
  public Command run(Execution execution) {
    checkUsable("execute");
    reference.get().update();
    Command command = reference.get().find(execution.value());
    if (command == null || command.instance != execution.instance()) {
      fail(ReferenceExecution.EQUAL_STATES, "executes " + command + " at " + execution.instance());
      throw new IllegalStateException("The command is unknown");
    }
    if (execution.version() != command.version || command.version > version) {
      fail(
          "each instance has one version, which its machines have",
          "has version "
              + version
              + ", and executes "
              + command
              + " of version "
              + command.version
              + " in version "
              + execution.version());
    }
    check("executes " + command, reference.get().differenceBefore(state, command));
    state.set(command.position);
    if (command.throwsIn.test(process)) {
      thrownAt = command;
      reference.get().thrown(command, process.nodeId());
      if (undoes) {
        state.clear(command.position);
      } else {
        state.clear(0, command.position / 2);
      }
      figures.count("machines that threw");
      if (command.triggers != null) {
        figures.count(Feature.THROWING_RELEASES.figure());
      }
      throw new IllegalStateException("The machine fails at " + command);
    }
    return command;
  }

  @Override
  public byte[] query(byte[] question) {
    checkUsable("query");
    return state.toByteArray();
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  @Override
  public Snapshot capture() {
    checkUsable("capture");
    byte[] bits = state.toByteArray();
    // The other bytes fill several pieces of a transfer.
    ByteBuffer bytes =
        ByteBuffer.allocate(
            Integer.BYTES + bits.length + process.host().swarm().checkpointFillBytes);
    bytes.putInt(bits.length).put(bits);
    byte[] content = bytes.array();
    return new Snapshot() {
      @Override
      public void writeTo(Path directory) throws IOException {
        try (Disk.DiskFile file = disk.open(directory.resolve(FILE))) {
          file.write(ByteBuffer.wrap(content), 0);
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
    checkUsable("restore");
    byte[] content = DurableFiles.read(disk, directory.resolve(FILE));
    if (content == null) {
      throw new IOException(directory + " is incomplete");
    }
    ByteBuffer bytes = ByteBuffer.wrap(content);
    BitSet restored = BitSet.valueOf(bytes.slice(Integer.BYTES, bytes.getInt()));
    String difference = reference.get().difference(restored, instance);
    if (difference != null && process.host().storage().mayReturnWrongData()) {
      throw new IOException(directory + " is damaged");
    }
    check("restores instance " + instance, difference);
    state.clear();
    state.or(restored);
  }

  /** Fails the run if the machine has thrown, unless it has undone a command that is skipped. */
  public void checkUsable(String call) {
    if (undoes && thrownAt != null) {
      reference.get().update();
      thrownAt = thrownAt.skippedAt == 0 ? thrownAt : null;
    }
    if (thrownAt != null) {
      fail("no call of a machine that has thrown", "calls " + call + " after " + thrownAt);
    }
  }

  private void check(String action, @Nullable String difference) {
    if (difference != null) {
      fail(ReferenceExecution.EQUAL_STATES, action + ", and the state differs: " + difference);
    }
  }

  private void fail(String invariant, String what) {
    reference.get().fail(invariant, "host %d %s", process.host().id(), what);
  }
}
