package io.github.skywalker.storage.disk;

import io.github.skywalker.util.Checksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A temporary file of pages with one size. Free pages are used again, so the file is as large as
 * the most pages that were in use at once. It is never synced, and never read by a later process.
 *
 * <p>Thread: any.
 */
public final class PageFile {
  /** The size of a page. */
  public static final int PAGE_BYTES = 4 << 10;

  /** The free space of the disk is checked once for this many pages. */
  private static final int PAGES_PER_CHECK = 256;

  private static final Logger log = LoggerFactory.getLogger(PageFile.class);

  /** The position of a page in the file, and the checksum of its content. */
  public record Place(int index, int checksum) {}

  private interface Transfer {
    void run(Disk.DiskFile file) throws IOException;
  }

  private final Disk disk;
  private final Path directory;
  private final Path path;
  private final long reserveBytes;

  // Guarded by `this`.
  private final BitSet used = new BitSet();
  private int allowedPages;

  private volatile boolean isClosed;

  /**
   * Deletes the file of an earlier process. The file is created for the first page.
   *
   * @param reserveBytes the free space that the file leaves on the disk
   */
  public PageFile(Disk disk, Path directory, String name, long reserveBytes) {
    this.disk = disk;
    this.directory = directory;
    this.path = directory.resolve(name);
    this.reserveBytes = reserveBytes;
    delete();
  }

  /** Writes {@link #PAGE_BYTES} to a free page. */
  public synchronized Place write(byte[] page) throws IOException {
    int index = used.nextClearBit(0);
    if (index >= allowedPages) {
      if (disk.usableBytes(directory) - PAGES_PER_CHECK * PAGE_BYTES < reserveBytes) {
        throw new IOException(directory + " has no space beside NodeOptions.diskReserveBytes");
      }
      allowedPages += PAGES_PER_CHECK;
    }
    transfer(file -> file.write(ByteBuffer.wrap(page), (long) index * PAGE_BYTES));
    used.set(index);
    return new Place(index, Checksum.of(page));
  }

  /** Returns the content of a page that is not free. */
  public byte[] read(Place place) throws IOException {
    ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES);
    transfer(file -> file.read(page, (long) place.index * PAGE_BYTES));
    if (Checksum.of(page.array()) != place.checksum) {
      throw new DamagedException("page " + place.index + " of " + path + " has a wrong checksum");
    }
    return page.array();
  }

  /** Lets a later {@link #write} use a page. */
  public synchronized void free(Place place) {
    used.clear(place.index);
  }

  private void transfer(Transfer call) throws IOException {
    if (isClosed) {
      throw new IOException("the node is closed");
    }
    // Code of the application may have interrupted the thread, which would close the channel.
    boolean wasInterrupted = Thread.interrupted();
    try (Disk.DiskFile file = disk.open(path)) {
      call.run(file);
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Deletes the file. Later writes and reads fail. */
  public void close() {
    isClosed = true;
    delete();
  }

  private void delete() {
    try {
      if (disk.exists(path)) {
        disk.delete(path);
      }
    } catch (IOException failed) {
      log.warn("The temporary file {} cannot be deleted: {}", path, failed.toString());
    }
  }
}
