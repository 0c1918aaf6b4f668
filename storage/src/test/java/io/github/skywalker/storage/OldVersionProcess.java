package io.github.skywalker.storage;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.Jvm;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A process that opens a data directory like version 0.1.0: it tries once to lock the whole file,
 * and writes as soon as it has the lock. It prints {@code refused}, or {@code has N} with the last
 * instance of group 1 in the log.
 */
public final class OldVersionProcess {

  private OldVersionProcess() {}

  /**
   * Starts the process.
   *
   * @param insists whether it repeats the attempt until it has the lock, and prints {@code refused}
   *     once
   */
  public static Process start(Path data, boolean insists) throws IOException {
    return Jvm.of(OldVersionProcess.class, data, insists).start();
  }

  public static void main(String[] arguments) throws IOException {
    Path data = Path.of(arguments[0]);
    boolean insists = Boolean.parseBoolean(arguments[1]);
    FileChannel channel = FileChannel.open(data.resolve(NodeDirectory.LOCK), CREATE, WRITE);
    FileLock lock = channel.tryLock();
    if (lock == null) {
      System.out.println("refused");
    }
    while (lock == null && insists) {
      lock = channel.tryLock();
    }
    if (lock != null) {
      try (RealNode node = RealNode.open(data, 1, new LockedDisk())) {
        System.out.println("has " + node.journal.last(1));
        node.journal.append(List.of());
        node.journal.sync();
      }
    }
  }

  /** The real file system, with a lock that is already held. */
  private static final class LockedDisk implements Disk {
    private final FileDisk disk = new FileDisk();

    @Override
    public Closeable lock(Path file) {
      return () -> {};
    }

    @Override
    public DiskFile open(Path file) throws IOException {
      return disk.open(file);
    }

    @Override
    public boolean exists(Path path) throws IOException {
      return disk.exists(path);
    }

    @Override
    public Kind kind(Path path) throws IOException {
      return disk.kind(path);
    }

    @Override
    public @Nullable Object identity(Path file) throws IOException {
      return disk.identity(file);
    }

    @Override
    public List<String> list(Path directory) throws IOException {
      return disk.list(directory);
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
      disk.createDirectories(directory);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
      disk.rename(from, to);
    }

    @Override
    public boolean link(Path file, Path name) throws IOException {
      return disk.link(file, name);
    }

    @Override
    public boolean isSameFile(Path one, Path other) throws IOException {
      return disk.isSameFile(one, other);
    }

    @Override
    public boolean hasOtherNames(Path file) throws IOException {
      return disk.hasOtherNames(file);
    }

    @Override
    public void delete(Path file) throws IOException {
      disk.delete(file);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
      disk.syncDirectory(directory);
    }

    @Override
    public long usableBytes(Path directory) throws IOException {
      return disk.usableBytes(directory);
    }
  }
}
