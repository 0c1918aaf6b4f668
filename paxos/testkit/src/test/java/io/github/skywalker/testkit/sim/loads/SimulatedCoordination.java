package io.github.skywalker.testkit.sim.loads;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.coordination.Coordination;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.testkit.sim.world.Host;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/** The machine of the coordination, with the clock and the disk of a simulated host. */
public final class SimulatedCoordination implements QueryMachine, Checkpoint {
  private static final String FILE = "state";

  private final Disk disk;
  private final QueryMachine machine;
  private final StreamCheckpoint state;

  public SimulatedCoordination(Host host) {
    GroupOptions.Builder options = GroupOptions.builder(0);
    try {
      Coordination.groupType(host.clock()::nanos).configure(options);
    } catch (Exception failed) {
      throw new IllegalStateException(failed);
    }
    this.disk = host.disk();
    this.machine = (QueryMachine) options.machines().get(0);
    this.state = (StreamCheckpoint) machine.checkpoint().orElseThrow();
  }

  @Override
  public Object execute(Execution execution) throws Exception {
    return machine.execute(execution);
  }

  @Override
  public byte[] query(byte[] question) throws Exception {
    return machine.query(question);
  }

  @Override
  public boolean usesTime() {
    return machine.usesTime();
  }

  @Override
  public Optional<Instant> wakeUpTime() {
    return machine.wakeUpTime();
  }

  @Override
  public void wakeUp(Instant time, Effects effects) throws Exception {
    machine.wakeUp(time, effects);
  }

  @Override
  public Optional<FeedOptions> feedOptions() {
    return machine.feedOptions();
  }

  @Override
  public Optional<StateDigest> stateDigest() throws IOException {
    return machine.stateDigest();
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  @Override
  public Snapshot capture() throws IOException {
    StreamCheckpoint.StreamWriter writer = state.captureStream();
    return new Snapshot() {
      @Override
      public void writeTo(Path directory) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        writer.writeTo(new DataOutputStream(bytes));
        try (Disk.DiskFile file = disk.open(directory.resolve(FILE))) {
          file.write(ByteBuffer.wrap(bytes.toByteArray()), 0);
        }
      }

      @Override
      public void close() {
        writer.close();
      }
    };
  }

  @Override
  public boolean needsTrial() {
    return false; // The simulator checks each load itself.
  }

  @Override
  public void restore(long instance, Path directory) throws IOException {
    byte[] bytes = DurableFiles.read(disk, directory.resolve(FILE));
    if (bytes == null) {
      throw new IOException(directory + " lacks its file");
    }
    state.restoreStream(new DataInputStream(new ByteArrayInputStream(bytes)));
  }
}
