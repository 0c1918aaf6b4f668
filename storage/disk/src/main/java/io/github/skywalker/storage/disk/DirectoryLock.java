package io.github.skywalker.storage.disk;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.github.skywalker.util.Descriptors;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.MemoryAlarm;
import io.github.skywalker.util.ThreadSafeQueue;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lock on a file that excludes other processes from the directory of that file.
 *
 * <p>The operating system's locks belong to a process, and a process loses its lock on a file as
 * soon as it closes any channel of that file. A backup that copies the directory from within the
 * process does that. So a thread takes the lock again every {@value #RENEWAL_MILLIS} ms, without
 * releasing it in between: it locks one of the first two bytes of the file, and then releases the
 * other one. A process that starts locks the whole file, which fails while either byte is locked.
 *
 * <p>Between such a copy and the next renewal, another process can still take the lock. {@code
 * NodeDirectory.checkOwned} detects this, and from then on no write is acknowledged. A socket in
 * the directory would be a lock that cannot be lost, but a backup that reads every file fails at a
 * socket.
 */
final class DirectoryLock implements Closeable {

  /** The time between two renewals in milliseconds. */
  static final int RENEWAL_MILLIS = 100;

  private static final Logger log = LoggerFactory.getLogger(DirectoryLock.class);

  /**
   * The lock files that this process holds. Opening and closing such a file again would release its
   * lock.
   */
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  /**
   * Channels of lock files that were opened again under another name. They stay open, because
   * closing them would release the locks.
   */
  private static final Queue<FileChannel> NEVER_CLOSED = new ThreadSafeQueue<>();

  private final Path file;
  private final Path realPath;
  private final FileChannel channel;

  // Guarded by `this`.
  private FileLock held;
  private boolean lost;
  private boolean closed;

  private DirectoryLock(Path file, Path realPath, FileChannel channel, FileLock held) {
    this.file = file;
    this.realPath = realPath;
    this.channel = channel;
    this.held = held;
  }

  /**
   * Takes the lock.
   *
   * @param file the lock file; created if it does not exist
   * @throws IOException if another process or this one holds the lock; the message says which
   */
  static DirectoryLock take(Path file) throws IOException {
    Path realPath = DurableFiles.parent(file).toRealPath().resolve(file.getFileName());
    if (!HELD.add(realPath)) {
      throw heldHere(file);
    }
    DirectoryLock taken;
    try {
      taken = open(file, realPath);
    } catch (IOException | RuntimeException e) {
      HELD.remove(realPath);
      throw e;
    }
    Thread renewal = new Thread(taken::renewUntilClosed, "skywalker-lock " + file);
    renewal.setDaemon(true);
    renewal.start();
    return taken;
  }

  private static DirectoryLock open(Path file, Path realPath) throws IOException {
    FileChannel channel;
    try {
      channel = FileChannel.open(file, CREATE, WRITE);
    } catch (IOException e) {
      throw Descriptors.explain(file, e);
    }
    try {
      FileLock whole = channel.tryLock();
      if (whole != null) {
        whole.release(); // In Java, two locks of one process must not overlap.
        FileLock first = lockByte(channel, 0);
        if (first != null) {
          return new DirectoryLock(file, realPath, channel, first);
        }
      }
    } catch (OverlappingFileLockException byAnotherName) {
      NEVER_CLOSED.add(channel);
      throw heldHere(file);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
    channel.close();
    throw new IOException(
        "Another process holds the lock " + file + ". Stop it, or use another data directory.");
  }

  private static @Nullable FileLock lockByte(FileChannel channel, long at) throws IOException {
    return channel.tryLock(at, 1, false);
  }

  private static IOException heldHere(Path file) {
    return new IOException(
        "This process already uses the data directory: it holds the lock " + file + ".");
  }

  private synchronized void renewUntilClosed() {
    while (!closed) {
      try {
        wait(RENEWAL_MILLIS);
        if (!closed) {
          renew();
        }
      } catch (InterruptedException ignored) {
        // No code interrupts this thread on purpose, and the lock is still needed.
      } catch (IOException e) {
        noteLost(ExceptionText.rawMessage(e));
      } catch (OutOfMemoryError noMemory) {
        MemoryAlarm.check(noMemory); // The alarm closes the node, which needs the lock until then.
      }
    }
  }

  private void renew() throws IOException {
    FileLock next = lockByte(channel, 1 - held.position());
    if (next == null) {
      noteLost("another process has taken it");
      return;
    }
    held.release();
    held = next;
    lost = false;
  }

  private void noteLost(@Nullable String why) {
    if (!lost) {
      log.error("Lost the lock {}, trying to take it again: {}.", file, why);
    }
    lost = true;
  }

  /** Releases the lock. */
  @Override
  public synchronized void close() throws IOException {
    if (!closed) {
      closed = true;
      notifyAll();
      try {
        channel.close();
      } finally {
        HELD.remove(realPath);
      }
    }
  }
}
