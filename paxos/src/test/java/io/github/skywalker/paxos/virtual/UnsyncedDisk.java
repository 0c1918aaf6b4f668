package io.github.skywalker.paxos.virtual;

import io.github.skywalker.proto.Stamp;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.FileDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Real files without syncs, with a constant free space. Machines write their checkpoints to real
 * paths, and tests copy and damage files. No test loses the page cache, so syncs would only take
 * time.
 */
final class UnsyncedDisk implements Disk {
  private static final long CAPACITY_BYTES = 200L << 30;

  private final Disk real = new FileDisk();

  @Override
  public DiskFile open(Path file) throws IOException {
    return new UnsyncedFile(real.open(file));
  }

  @Override
  public boolean exists(Path path) throws IOException {
    return real.exists(path);
  }

  @Override
  public Kind kind(Path path) throws IOException {
    return real.kind(path);
  }

  @Override
  public Object identity(Path file) throws IOException {
    return real.identity(file);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return real.list(directory);
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    Files.createDirectories(directory);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    real.rename(from, to);
  }

  @Override
  public boolean link(Path file, Path name) throws IOException {
    return real.link(file, name);
  }

  @Override
  public boolean isSameFile(Path one, Path other) throws IOException {
    return real.isSameFile(one, other);
  }

  @Override
  public boolean hasStamps() {
    return real.hasStamps();
  }

  @Override
  public @Nullable Stamp stamp(Path file) throws IOException {
    return real.stamp(file);
  }

  @Override
  public boolean hasOtherNames(Path file) throws IOException {
    return real.hasOtherNames(file);
  }

  @Override
  public void delete(Path file) throws IOException {
    real.delete(file);
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    checkExists(directory);
  }

  @Override
  public long usableBytes(Path directory) throws IOException {
    checkExists(directory);
    return CAPACITY_BYTES / 2;
  }

  private static void checkExists(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      throw new NoSuchFileException(directory.toString());
    }
  }

  @Override
  public long capacityBytes(Path directory) {
    return CAPACITY_BYTES;
  }

  @Override
  public Closeable lock(Path file) throws IOException {
    return real.lock(file);
  }

  private record UnsyncedFile(DiskFile real) implements DiskFile {
    @Override
    public int read(ByteBuffer into, long position) throws IOException {
      return real.read(into, position);
    }

    /** Writes a copy on the heap, because the real file waits for the disk with direct buffers. */
    @Override
    public void write(ByteBuffer from, long position) throws IOException {
      real.write(
          from.isDirect() ? ByteBuffer.allocate(from.remaining()).put(from).flip() : from,
          position);
    }

    @Override
    public void force() {}

    @Override
    public long size() throws IOException {
      return real.size();
    }

    @Override
    public void truncate(long size) throws IOException {
      real.truncate(size);
    }

    @Override
    public void close() throws IOException {
      real.close();
    }
  }
}
