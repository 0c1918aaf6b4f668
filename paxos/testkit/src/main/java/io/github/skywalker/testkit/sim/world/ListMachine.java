package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.storage.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The machine of a {@link Script}. Its state is the list of the executed values. It stores that
 * state itself, and may lose the end of it in a crash.
 */
@NullMarked
public final class ListMachine implements StateMachine, Checkpoint {

  /** One execution. */
  public record Item(long instance, long value) {}

  /** The files of the machine, which outlast its process. */
  public static final class Stored {
    public final List<Item> items = new ArrayList<>();
    long upTo;

    public Stored copy() {
      Stored copy = new Stored();
      copy.items.addAll(items);
      copy.upTo = upTo;
      return copy;
    }

    /** Loses the executions of the last instance. */
    void loseLast() {
      if (!items.isEmpty()) {
        long last = items.get(items.size() - 1).instance;
        items.removeIf(item -> item.instance == last);
        upTo = last - 1;
      }
    }
  }

  private static final String FILE = "items";
  private static final int ITEM_BYTES = 2 * Long.BYTES;

  private final Stored stored;
  private final Disk disk;

  public ListMachine(Stored stored, Disk disk) {
    this.stored = stored;
    this.disk = disk;
  }

  @Override
  public @Nullable Object execute(Execution execution) {
    stored.items.add(new Item(execution.instance(), Payload.operation(execution.value())));
    stored.upTo = execution.instance();
    return null;
  }

  @Override
  public long executedUpTo() {
    return stored.upTo;
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  @Override
  public Snapshot capture() {
    ByteBuffer bytes = ByteBuffer.allocate(ITEM_BYTES * stored.items.size());
    stored.items.forEach(item -> bytes.putLong(item.instance).putLong(item.value));
    return new Snapshot() {
      @Override
      public void writeTo(Path directory) throws IOException {
        try (Disk.DiskFile file = disk.open(directory.resolve(FILE))) {
          file.write(bytes.flip(), 0);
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
      ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
      file.read(bytes, 0);
      stored.items.clear();
      for (bytes.flip(); bytes.hasRemaining(); ) {
        stored.items.add(new Item(bytes.getLong(), bytes.getLong()));
      }
    }
    stored.upTo = instance;
  }
}
