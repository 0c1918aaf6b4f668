package io.github.skywalker.storage.disk;

import static java.nio.file.StandardOpenOption.WRITE;

import io.github.skywalker.util.Descriptors;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.NotInlined;
import io.github.skywalker.util.OperatingSystem;
import io.github.skywalker.util.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An open file of the real file system. It stays open when a thread that uses it is interrupted.
 *
 * <p>An interrupt closes a {@link java.nio.channels.FileChannel}, even if the thread was
 * interrupted long before. It does not close an {@link AsynchronousFileChannel}. The channel used
 * here has no threads of its own: each operation runs on the calling thread and ends before the
 * call returns. On Windows, a thread of the JDK completes the operation while the caller waits.
 */
final class OpenFile implements Disk.DiskFile {

  /**
   * Runs the operations. On Windows it is null, which selects the JDK's shared threads. There, each
   * channel with its own executor would also start its own thread.
   */
  private static final @Nullable ExecutorService EXECUTOR =
      OperatingSystem.IS_WINDOWS ? null : new CallingThread();

  /**
   * The largest part of a heap buffer in one call. The JDK copies each part to a direct buffer of
   * the same size, and {@code -XX:MaxDirectMemorySize} limits the memory for these.
   */
  private static final int MAX_COPIED_BYTES = 1 << 20;

  /** Opens a file without the page cache; null if the JDK has no such option. */
  private static final @Nullable OpenOption DIRECT = directOption();

  private final Path path;
  private final AsynchronousFileChannel channel;

  /** Writes without the page cache of the operating system. Opened at the first use. */
  private @Nullable AsynchronousFileChannel direct;

  private boolean directTried;

  OpenFile(Path path, OpenOption... options) throws IOException {
    this.path = path;
    this.channel = open(path, options);
  }

  /**
   * Finds the option in the module {@code jdk.unsupported}, which a runtime image may lack. Newer
   * compilers print a warning if the source names its class.
   */
  private static @Nullable OpenOption directOption() {
    try {
      Class<?> options = Class.forName("com.sun.nio.file.ExtendedOpenOption");
      for (Object option : options.getEnumConstants()) {
        if (option.toString().equals("DIRECT")) {
          return (OpenOption) option;
        }
      }
      return null;
    } catch (ClassNotFoundException missing) {
      return null;
    }
  }

  /**
   * Makes all earlier creations, renames and deletions in a directory durable. On Windows, Java
   * cannot open a directory, so the method only checks that it exists.
   */
  static void syncDirectory(Path directory) throws IOException {
    if (OperatingSystem.IS_WINDOWS) {
      directory.getFileSystem().provider().checkAccess(directory);
      return;
    }
    try (AsynchronousFileChannel channel = open(directory)) {
      channel.force(true);
    }
  }

  private static AsynchronousFileChannel open(Path path, OpenOption... options) throws IOException {
    try {
      return AsynchronousFileChannel.open(
          path, Set.of(options), EXECUTOR, PrivateFiles.forFile(path));
    } catch (IOException e) {
      throw Descriptors.explain(path, e);
    }
  }

  @Override
  public int read(ByteBuffer into, long position) throws IOException {
    int start = into.position();
    while (into.hasRemaining()) {
      long at = position + into.position() - start;
      int count;
      try {
        ByteBuffer part = part(into);
        int before = into.position();
        count = result(channel.read(part, at));
        into.position(before + Math.max(0, count));
      } catch (ClosedChannelException closed) {
        throw closed;
      } catch (IOException e) {
        throw unreadable(at, e);
      }
      if (count < 0) {
        break;
      }
    }
    return into.position() - start;
  }

  /** The error proves no damage: a lack of memory or permissions has the same type. */
  private IOException unreadable(long position, IOException why) {
    String reason =
        "cannot be read at offset "
            + position
            + ": "
            + ExceptionText.rawMessage(why)
            + ". Nothing was changed. Check the disk.";
    IOException failed = new FileSystemException(path.toString(), null, reason);
    failed.initCause(why);
    return failed;
  }

  @Override
  @NotInlined
  public void write(ByteBuffer from, long position) throws IOException {
    long at = position;
    while (from.hasRemaining()) {
      ByteBuffer part = part(from);
      int start = from.position();
      int count = result(channelFor(part, at).write(part, at));
      from.position(start + count);
      at += count;
    }
  }

  /** Returns the buffer itself, or the next part of a large heap buffer. */
  private static ByteBuffer part(ByteBuffer buffer) {
    return buffer.isDirect() || buffer.remaining() <= MAX_COPIED_BYTES
        ? buffer
        : buffer.slice(buffer.position(), MAX_COPIED_BYTES);
  }

  private AsynchronousFileChannel channelFor(ByteBuffer from, long position) {
    boolean wholePages =
        from.isDirect()
            && position % Disk.PAGE_BYTES == 0
            && from.remaining() % Disk.PAGE_BYTES == 0
            && from.alignmentOffset(from.position(), Disk.PAGE_BYTES) == 0;
    if (wholePages && !directTried) {
      directTried = true;
      direct = openDirect();
    }
    return wholePages && direct != null ? direct : channel;
  }

  private @Nullable AsynchronousFileChannel openDirect() {
    try {
      if (DIRECT == null || Files.getFileStore(path).getBlockSize() > Disk.PAGE_BYTES) {
        return null;
      }
      return open(path, WRITE, DIRECT);
    } catch (IOException | UnsupportedOperationException unsupported) {
      return null; // Writing through the page cache is slower, but as durable.
    }
  }

  private static int result(Future<Integer> operation) throws IOException {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return operation.get();
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw new IOException(e.getCause());
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  @NotInlined
  public void force() throws IOException {
    channel.force(false);
  }

  @Override
  public long size() throws IOException {
    return channel.size();
  }

  @Override
  public void truncate(long size) throws IOException {
    channel.truncate(size);
  }

  @Override
  public void close() throws IOException {
    try {
      channel.close();
    } finally {
      if (direct != null) {
        direct.close();
      }
    }
  }

  /** Runs each task on the calling thread before {@code execute} returns. Never closed. */
  private static final class CallingThread extends AbstractExecutorService {

    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public void shutdown() {}

    @Override
    public List<Runnable> shutdownNow() {
      return List.of();
    }

    @Override
    public boolean isShutdown() {
      return false;
    }

    @Override
    public boolean isTerminated() {
      return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      return false;
    }
  }
}
