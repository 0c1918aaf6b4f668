package io.github.skywalker.examples.torture.cluster;

import io.github.skywalker.examples.service.process.SystemCommand;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;

/**
 * The library {@code disk.c}, which is loaded into the processes of the nodes and simulates faults
 * of their disks: SIGKILL loses unsynced data, and writes and syncs fail on request. Each node has
 * a control page in shared memory.
 */
public final class FaultyDisk {

  private static final int CONTROL_BYTES = 65_536;

  /** The offset of the table of unsynced files. An entry has an inode and a length, as longs. */
  private static final int TABLE = 4096;

  private static final int ENTRY_BYTES = 16;
  private static final int FAIL_SYNC = 0;
  private static final int FAIL_WRITE = 1;
  private static final int NO_SPACE = 2;
  private static final int SYNC_MILLIS = 4;

  private final Path library;
  private final Path directory;

  private FaultyDisk(Path library, Path directory) {
    this.library = library;
    this.directory = directory;
  }

  /**
   * Compiles the library.
   *
   * @throws IOException if there is no C compiler, or the library does not compile on this system
   */
  static FaultyDisk compile(Path directory) throws IOException {
    Path source = directory.resolve("disk.c");
    try (InputStream in = FaultyDisk.class.getResourceAsStream("/disk.c")) {
      if (in == null) {
        throw new IOException("disk.c is not among the resources");
      }
      Files.copy(in, source);
    }
    Path library = directory.resolve("disk.so");
    SystemCommand.run(
        "gcc",
        "-shared",
        "-fPIC",
        "-O2",
        "-o",
        library.toString(),
        source.toString(),
        "-ldl",
        "-lpthread");
    return new FaultyDisk(library, directory);
  }

  /**
   * Returns the environment variables for the process of a node.
   *
   * @param keepPercent the percentage of the unsynced data that survives SIGKILL
   */
  Map<String, String> environment(int node, Path data, int keepPercent) {
    return Map.of(
        "LD_PRELOAD", library.toString(),
        "TORTURE_DISK_ROOT", data.toString(),
        "TORTURE_DISK_CONTROL", page(node).toString(),
        "TORTURE_DISK_KEEP", Integer.toString(keepPercent));
  }

  private Path page(int node) {
    return directory.resolve("disk-" + node + ".control");
  }

  /** Returns the control page of a node, and creates it if necessary. */
  Control control(int node) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(page(node).toFile(), "rw")) {
      file.setLength(CONTROL_BYTES);
      return new Control(file.getChannel().map(FileChannel.MapMode.READ_WRITE, 0, CONTROL_BYTES));
    }
  }

  /** Controls the faults of one disk. */
  public static final class Control {

    private final MappedByteBuffer page;

    private Control(MappedByteBuffer page) {
      this.page = page;
      page.order(ByteOrder.nativeOrder());
    }

    /**
     * Forgets the unsynced appends of a process that has exited.
     *
     * @param losesData whether to cut them off the files, as a power failure does
     */
    void endProcess(Path data, boolean losesData) throws IOException {
      Map<Long, Long> lengths = new HashMap<>();
      for (int at = TABLE; at < CONTROL_BYTES; at += ENTRY_BYTES) {
        lengths.put(page.getLong(at), page.getLong(at + Long.BYTES));
        page.putLong(at, 0);
      }
      if (losesData) {
        for (Path file : FileTrees.files(data)) {
          Long length = lengths.get((Long) Files.getAttribute(file, "unix:ino"));
          if (length != null) {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
              channel.truncate(length);
            }
          }
        }
      }
    }

    /** Sets whether syncs fail. A failed sync loses the data that it should have made durable. */
    public void failSyncs(boolean fail) {
      page.put(FAIL_SYNC, (byte) (fail ? 1 : 0));
    }

    /** Sets whether writes fail. */
    public void failWrites(boolean fail) {
      page.put(FAIL_WRITE, (byte) (fail ? 1 : 0));
    }

    /** Sets whether the disk is full. */
    public void noSpace(boolean none) {
      page.put(NO_SPACE, (byte) (none ? 1 : 0));
    }

    /** Sets the additional duration of each sync. */
    public void slowSyncs(int millis) {
      page.put(SYNC_MILLIS, (byte) millis);
      page.put(SYNC_MILLIS + 1, (byte) (millis >> 8));
    }

    /** Ends all faults of the disk. */
    public void heal() {
      failSyncs(false);
      failWrites(false);
      noSpace(false);
      slowSyncs(0);
    }
  }
}
