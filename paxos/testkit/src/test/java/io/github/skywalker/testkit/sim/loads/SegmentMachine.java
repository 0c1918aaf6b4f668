package io.github.skywalker.testkit.sim.loads;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Payload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A machine that stores the executed values in immutable files, and does not verify them. Each
 * capture writes a file with the last instance and the values since the previous capture. The files
 * are numbered, so replicas have different content under the same name.
 */
@NullMarked
public final class SegmentMachine implements StateMachine, Checkpoint {

  /** The directory of the files, if a node has only one such machine. */
  public static final Path DIRECTORY = Path.of("/data/segments").toAbsolutePath();

  /** The position of the first value in a file. */
  public static final int HEADER_BYTES = Long.BYTES;

  private final Disk disk;
  private final Path home;
  private final Figures figures;
  private final List<Long> unwritten = new ArrayList<>();
  private long upTo;

  public SegmentMachine(Disk disk, Figures figures) {
    this(disk, DIRECTORY, figures);
  }

  SegmentMachine(Disk disk, Path home, Figures figures) {
    this.home = home;
    this.disk = disk;
    this.figures = figures;
  }

  /** Returns the names of the files, oldest first. */
  public List<String> files() throws IOException {
    return disk.exists(home)
        ? disk.list(home).stream()
            .filter(name -> !name.endsWith(DurableFiles.TEMPORARY_SUFFIX))
            .toList()
        : List.of();
  }

  private ByteBuffer read(String name) throws IOException {
    return ByteBuffer.wrap(Objects.requireNonNull(DurableFiles.read(disk, home.resolve(name))));
  }

  /** Returns all executed values, as the files have them now. */
  public List<Long> values() throws IOException {
    List<Long> values = new ArrayList<>();
    for (String name : files()) {
      for (ByteBuffer file = read(name).position(HEADER_BYTES); file.hasRemaining(); ) {
        values.add(file.getLong());
      }
    }
    values.addAll(unwritten);
    return values;
  }

  @Override
  public boolean storesOwnState() {
    return true;
  }

  @Override
  public long executedUpTo() {
    try {
      List<String> files = files();
      return files.isEmpty() ? 0 : read(files.get(files.size() - 1)).getLong();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Override
  public @Nullable Object execute(Execution execution) {
    add(execution.instance(), Payload.operation(execution.value()));
    return null;
  }

  void add(long instance, long value) {
    unwritten.add(value);
    upTo = instance;
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  @Override
  public Snapshot capture() throws IOException {
    if (!unwritten.isEmpty()) {
      ByteBuffer file = ByteBuffer.allocate(HEADER_BYTES + Long.BYTES * unwritten.size());
      file.putLong(upTo);
      unwritten.forEach(file::putLong);
      DurableFiles.createDirectories(disk, home);
      DurableFiles.write(disk, home.resolve("" + (100_000 + files().size())), file.array());
      unwritten.clear();
    }
    List<String> captured = files();
    return new Snapshot() {
      @Override
      public void writeTo(Path directory) throws IOException {
        link(captured, home, directory);
      }

      @Override
      public boolean isImmutable(String name) {
        return true;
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
    DurableFiles.createDirectories(disk, home);
    for (String name : files()) {
      if (disk.isSameFile(home.resolve(name), directory.resolve(name))) {
        figures.count("immutable files that were not sent");
      }
      disk.delete(home.resolve(name));
    }
    link(disk.list(directory), directory, home);
    disk.syncDirectory(home);
    unwritten.clear();
  }

  private void link(List<String> names, Path from, Path to) throws IOException {
    for (String name : names) {
      if (!disk.link(from.resolve(name), to.resolve(name))) {
        throw new IOException(from.resolve(name) + " does not exist any more");
      }
    }
  }
}
