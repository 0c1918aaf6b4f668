package io.github.skywalker.testkit.sim.loads;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.storage.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A machine whose checkpoint grows with the bytes of the values that it executes. */
@NullMarked
public final class BulkyMachine implements StateMachine, Checkpoint {
  private static final String FILE = "bytes";

  private final Disk disk;
  private final int factor;
  private long bytes;

  public BulkyMachine(Disk disk) {
    this(disk, 1);
  }

  /** Creates a machine that grows by {@code factor} bytes for each byte of a value. */
  public BulkyMachine(Disk disk, int factor) {
    this.factor = factor;
    this.disk = disk;
  }

  @Override
  public @Nullable Object execute(Execution execution) {
    bytes += (long) factor * execution.value().remaining();
    return null;
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  @Override
  public Snapshot capture() {
    int size = Math.toIntExact(bytes);
    return new Snapshot() {
      @Override
      public void writeTo(Path directory) throws IOException {
        try (Disk.DiskFile file = disk.open(directory.resolve(FILE))) {
          file.write(ByteBuffer.allocate(size), 0);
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
    try (Disk.DiskFile file = disk.open(directory.resolve(FILE))) {
      bytes = file.size();
    }
  }
}
