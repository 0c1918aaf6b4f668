package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.Payload;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The machine of managed groups. Its state, its output and its answer are the number of its
 * executions, which it reports to the {@link GroupHistory}.
 */
public final class CountingMachine implements QueryMachine, Checkpoint {

  private static final String FILE = "count";

  private final int id;
  private final int group;
  private final Host host;
  private final Disk disk;
  private final GroupHistory history;
  private final Judge judge;
  private int count;

  /** Creates a machine that contains the instances up to {@code durableUpTo}. */
  public CountingMachine(int id, Host host, GroupHistory history, long durableUpTo, Judge judge) {
    this.id = id;
    this.count = (int) history.executionsUpTo(durableUpTo);
    this.group = history.group();
    this.host = host;
    this.disk = host.disk();
    this.history = history;
    this.judge = judge;
  }

  @Override
  public int machineId() {
    return id;
  }

  @Override
  public byte[] execute(Execution execution) {
    history.executed(host, count, execution.instance(), Payload.operation(execution.value()));
    return ByteBuffer.allocate(Integer.BYTES).putInt(++count).array();
  }

  /** Takes the state after an instance, as a machine does that has stored it. */
  void continueAfter(long instance) {
    count = (int) history.executionsUpTo(instance);
  }

  @Override
  public void discardStoredState() {
    count = 0;
  }

  @Override
  public byte[] query(byte[] question) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(count).array();
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  @Override
  public Snapshot capture() {
    // The other bytes fill several pieces of a transfer, and show damage.
    byte[] bytes =
        Payload.of(
            (long) group << Integer.SIZE | count,
            2 * Payload.MIN_BYTES + host.swarm().checkpointFillBytes);
    return new Snapshot() {
      @Override
      public void writeTo(Path directory) throws IOException {
        try (Disk.DiskFile file = disk.open(directory.resolve(FILE))) {
          file.write(ByteBuffer.wrap(bytes), 0);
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
    byte[] bytes = DurableFiles.read(disk, directory.resolve(FILE));
    long stored = bytes == null ? -1 : Payload.operation(ByteBuffer.wrap(bytes));
    if (stored != ((long) group << Integer.SIZE | history.executionsUpTo(instance))) {
      if (!host.storage().mayReturnWrongData()) {
        judge.fail(
            "equal states at equal instances",
            "group %d, host %d restores %x at %d",
            group,
            host.id(),
            stored,
            instance);
      }
      throw new IOException(directory + " is damaged");
    }
    count = (int) stored;
  }
}
