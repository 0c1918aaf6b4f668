package io.github.skywalker.storage.disk;

import io.github.skywalker.util.NoDescriptorException;
import io.github.skywalker.util.NotInlined;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the open files of a log. A log has many more files than a process may have open. A
 * file is opened when it is used, and stays open until {@value #MAX_IDLE} other files were used
 * after it. Thread: any.
 */
public final class OpenFiles implements Closeable {

  /** The maximum number of files that stay open without a user. */
  public static final int MAX_IDLE = 8;

  /** An open file with at least one user, until {@link #giveBack}. */
  public static final class Use {
    private final Path path;
    private final Disk.DiskFile file;

    /** The number of users. Guarded by the {@link OpenFiles} instance. */
    private int users = 1;

    private Use(Path path, Disk.DiskFile file) {
      this.path = path;
      this.file = file;
    }

    public Disk.DiskFile file() {
      return file;
    }
  }

  private final Disk disk;

  /**
   * The open files by path, the most recently used one last. Guarded by `this`, like the fields
   * below.
   */
  private final Map<Path, Use> open = new LinkedHashMap<>(16, 0.75f, true);

  private int idle;
  private boolean closed;

  public OpenFiles(Disk disk) {
    this.disk = disk;
  }

  /**
   * Opens a file, or shares it with other users.
   *
   * @return the open file; the caller must give it back
   */
  @NotInlined
  public Use use(Path path) throws IOException {
    Use shared = share(path);
    if (shared != null) {
      return shared;
    }
    Disk.DiskFile file = open(path);
    synchronized (this) {
      shared = share(path); // Another thread may have opened the file in the meantime.
      if (shared == null && !closed) {
        Use fresh = new Use(path, file);
        open.put(path, fresh);
        return fresh;
      }
    }
    file.close();
    if (shared == null) {
      throw closedException(path);
    }
    return shared;
  }

  private synchronized @Nullable Use share(Path path) throws IOException {
    if (closed) {
      throw closedException(path);
    }
    Use found = open.get(path);
    if (found != null && found.users++ == 0) {
      idle--;
    }
    return found;
  }

  private static IOException closedException(Path path) {
    return new IOException("Cannot use " + path + ": the log is closed");
  }

  /**
   * Opens a file. If the process has no free file descriptor, closes unused files of the log first.
   */
  private Disk.DiskFile open(Path path) throws IOException {
    try {
      return disk.open(path);
    } catch (NoDescriptorException none) {
      if (!closeIdle()) {
        throw none;
      }
      return disk.open(path);
    }
  }

  /** Ends the use of a file. */
  @NotInlined
  public void giveBack(Use use) throws IOException {
    List<Use> unused = new ArrayList<>();
    synchronized (this) {
      use.users--;
      if (use.users == 0) {
        if (open.get(use.path) == use) {
          idle++;
          takeIdle(MAX_IDLE, unused);
        } else {
          unused.add(use);
        }
      }
    }
    close(unused);
  }

  /** Closes all files without a user. Returns whether there were any. */
  public boolean closeIdle() throws IOException {
    List<Use> unused = new ArrayList<>();
    synchronized (this) {
      takeIdle(0, unused);
    }
    close(unused);
    return !unused.isEmpty();
  }

  private void takeIdle(int kept, List<Use> taken) {
    Iterator<Use> eldest = open.values().iterator();
    while (idle > kept) {
      Use next = eldest.next();
      if (next.users == 0) {
        eldest.remove();
        idle--;
        taken.add(next);
      }
    }
  }

  /** Closes a file as soon as it has no user. The next use opens it again. */
  public void forget(Path path) throws IOException {
    Use forgotten;
    synchronized (this) {
      forgotten = open.remove(path);
      if (forgotten == null || forgotten.users > 0) {
        return;
      }
      idle--;
    }
    forgotten.file.close();
  }

  /** Closes all files, even those in use. No file can be opened afterwards. */
  @Override
  public void close() throws IOException {
    List<Use> all;
    synchronized (this) {
      closed = true;
      all = new ArrayList<>(open.values());
      open.clear();
      idle = 0;
    }
    close(all);
  }

  private static void close(List<Use> uses) throws IOException {
    IOException failure = null;
    for (Use use : uses) {
      try {
        use.file.close();
      } catch (IOException e) {
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }
}
