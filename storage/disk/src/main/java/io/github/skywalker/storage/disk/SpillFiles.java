package io.github.skywalker.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of a {@link SpillStore}. Consecutive arrays share a file, which is deleted when all of
 * them are free. The files are never synced, and never read by a later process.
 *
 * <p>Thread: any.
 */
public final class SpillFiles {
  /** A file takes no further array from this size on. */
  private static final int FILE_BYTES = 4 << 20;

  /** The JDK copies each buffer of a call into direct memory, and keeps that for the thread. */
  private static final int CALL_BYTES = 128 << 10;

  private static final Logger log = LoggerFactory.getLogger(SpillFiles.class);

  /** One file. Guarded by {@code lock}. */
  private static final class SharedFile {
    final Path path;
    long bytes;
    int places;

    SharedFile(Path path) {
      this.path = path;
    }
  }

  private final Disk disk;
  private final Path directory;
  private final long reserveBytes;
  private final Executor background;

  /** Never held while the disk is used. */
  private final Object lock = new Object();

  /** The file for the next array; null if there is none. Guarded by {@code lock}. */
  private @Nullable SharedFile newest;

  /** The number of files so far. Guarded by {@code lock}. */
  private long created;

  private volatile boolean hasDirectory;
  private volatile boolean isClosed;

  /**
   * Deletes the files of an earlier process. The directory is created for the first array.
   *
   * @param reserveBytes the free space that the files leave on the disk
   * @param background reads and deletes files for threads that must not wait
   */
  public SpillFiles(Disk disk, Path directory, long reserveBytes, Executor background) {
    this.disk = disk;
    this.directory = directory;
    this.reserveBytes = reserveBytes;
    this.background = background;
    deleteAll();
  }

  Place write(byte[] bytes) throws IOException {
    if (isClosed) {
      throw new IOException("the node is closed");
    }
    if (!hasDirectory) {
      disk.createDirectories(directory);
      hasDirectory = true;
    }
    Place place = allot(bytes.length);
    try {
      // One look at the disk for each file, and for the array that ends it.
      boolean looks = place.offset == 0 || place.offset + bytes.length > FILE_BYTES;
      if (looks && disk.usableBytes(directory) - bytes.length < reserveBytes) {
        throw new IOException(directory + " has no space beside NodeOptions.diskReserveBytes");
      }
      place.transfer(0, bytes, Disk.DiskFile::write);
      return place;
    } catch (IOException failed) {
      synchronized (lock) {
        newest = null;
      }
      place.free();
      throw failed;
    }
  }

  private Place allot(int length) {
    synchronized (lock) {
      if (newest == null || newest.bytes >= FILE_BYTES) {
        newest = new SharedFile(directory.resolve(Long.toString(++created)));
      }
      Place place = new Place(newest, newest.bytes);
      newest.bytes += length;
      newest.places++;
      return place;
    }
  }

  void close() {
    isClosed = true;
    if (hasDirectory) {
      deleteAll();
    }
  }

  private void deleteAll() {
    try {
      DurableFiles.deleteTreeIfExists(disk, directory);
    } catch (IOException failed) {
      log.warn("The temporary files in {} cannot be deleted: {}", directory, failed.toString());
    }
  }

  private void delete(Path file) {
    try {
      if (!isClosed && disk.exists(file)) {
        disk.delete(file);
      }
    } catch (IOException failed) {
      log.warn("The temporary file {} cannot be deleted: {}", file, failed.toString());
    }
  }

  private interface Transfer {
    void run(Disk.DiskFile file, ByteBuffer buffer, long position) throws IOException;
  }

  /** The place of one array. */
  final class Place {
    private final SharedFile file;
    private final long offset;

    private Place(SharedFile file, long offset) {
      this.file = file;
      this.offset = offset;
    }

    Executor background() {
      return background;
    }

    byte[] read(int from, int length) throws IOException {
      byte[] bytes = new byte[length];
      transfer(
          from,
          bytes,
          (open, buffer, position) -> {
            open.read(buffer, position);
            if (buffer.hasRemaining()) {
              throw new DamagedException(this + " is incomplete");
            }
          });
      return bytes;
    }

    private void transfer(int from, byte[] bytes, Transfer call) throws IOException {
      // Code of the application may have interrupted the thread, which would close the channel.
      boolean wasInterrupted = Thread.interrupted();
      try (Disk.DiskFile open = disk.open(file.path)) {
        for (int done = 0; done < bytes.length; done += CALL_BYTES) {
          int length = Math.min(CALL_BYTES, bytes.length - done);
          call.run(open, ByteBuffer.wrap(bytes, done, length).slice(), offset + from + done);
        }
      } finally {
        if (wasInterrupted) {
          Thread.currentThread().interrupt();
        }
      }
    }

    void free() {
      synchronized (lock) {
        if (--file.places > 0) {
          return;
        }
        if (file.equals(newest)) {
          newest = null;
        }
      }
      background.execute(() -> delete(file.path));
    }

    @Override
    public String toString() {
      return file.path + " at byte " + offset;
    }
  }
}
