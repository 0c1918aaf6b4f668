package io.github.skywalker.examples.journey.keyspace;

import java.util.concurrent.Semaphore;

/**
 * Controls whether the thread that uses a database may wait, and whether it may use much memory.
 * The databases of a process share a few permits for that memory, so that their peaks do not add
 * up. Waiting for a permit changes no result. Guarded by the lock of the database.
 */
public final class Workspace {
  /** The memory that a read or an instance may use without a permit. */
  private static final int FREE_BYTES = 1 << 20;

  /** Only one instance of the process at a time may use more. It takes its other permit first. */
  private static final long SHARED_BYTES = 2 * ScriptMemory.LEAST_BYTES;

  private static final Semaphore LARGEST = new Semaphore(1, true);

  /** Ends a read that would have to wait, on a thread that must not. The read has no effect. */
  public static final class MustWait extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private MustWait() {
      super(null, null, false, false);
    }
  }

  private final Semaphore permits;
  private boolean mayWait = true;
  private boolean hasPermit;
  private boolean isLargest;

  public Workspace(Semaphore permits) {
    this.permits = permits;
  }

  public boolean mayWait() {
    return mayWait;
  }

  public void allowWaiting(boolean allowed) {
    mayWait = allowed;
  }

  /** Throws {@link MustWait} if the thread must not wait. */
  public void beforeWaiting() {
    if (!mayWait) {
      throw new MustWait();
    }
  }

  /** Announces the use of memory. Waits for a permit if the amount is large. */
  public void use(long bytes) {
    if (bytes > FREE_BYTES && !hasPermit) {
      beforeWaiting();
      permits.acquireUninterruptibly();
      hasPermit = true;
    }
  }

  /** Like {@link #use}, for amounts that grow with the {@link ScriptMemory}. */
  public void useInInstance(long bytes) {
    use(bytes);
    if (bytes > SHARED_BYTES && !isLargest) {
      LARGEST.acquireUninterruptibly();
      isLargest = true;
    }
  }

  /** Ends a read or an instance. If the result is true, the caller must release a permit. */
  public boolean end() {
    if (isLargest) {
      isLargest = false;
      LARGEST.release();
    }
    boolean had = hasPermit;
    hasPermit = false;
    return had;
  }
}
