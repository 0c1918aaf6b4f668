package io.github.skywalker.coordination;

import java.util.Arrays;

/**
 * Work of the application that a hand-over awaits: one call of {@link Coordination#runJob}, or else
 * the whole life of a thread. Rule Y3. Thread: any.
 */
final class Job {
  private static final ScopedValue<Job> STATED = ScopedValue.newInstance();
  private static final ThreadLocal<Job> OF_THREAD = ThreadLocal.withInitial(Job::new);

  private final Thread thread = Thread.currentThread();
  private volatile boolean hasEnded;

  private Job() {}

  /** Returns the job of the calling thread. That thread refers to it until its end. */
  static Job current() {
    return STATED.isBound() ? STATED.get() : OF_THREAD.get();
  }

  static void run(Runnable work) {
    if (STATED.isBound()) {
      work.run(); // It may return a leadership to the outer job.
      return;
    }
    Job job = new Job();
    try {
      ScopedValue.where(STATED, job).run(work);
    } finally {
      job.hasEnded = true;
    }
  }

  boolean runsBesides(Thread exempt) {
    return !hasEnded && thread.isAlive() && !thread.equals(exempt) && !isExiting();
  }

  /** {@link System#exit} never returns, and waits for the shutdown hook that closes. */
  private boolean isExiting() {
    return Arrays.stream(thread.getStackTrace())
        .anyMatch(frame -> frame.getClassName().equals("java.lang.Shutdown"));
  }
}
