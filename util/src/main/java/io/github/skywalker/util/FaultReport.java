package io.github.skywalker.util;

import org.slf4j.Logger;

/**
 * Reports the exceptions of tasks. Called by the thread that has run the task, before it continues
 * with other tasks.
 */
public final class FaultReport {

  private FaultReport() {}

  /**
   * Makes the JVM load this class early. Loading it needs memory, which may be exhausted when the
   * first exception is reported.
   */
  static void load() {}

  /**
   * Logs an exception and passes it to {@link MemoryAlarm}. Never throws, because an exception
   * would end the thread and its remaining tasks would never run.
   */
  public static void report(Logger log, Throwable fault) {
    MemoryAlarm.check(fault); // Comes first, because it releases memory.
    try {
      write(log, fault);
    } catch (OutOfMemoryError lack) {
      reportPlainly(fault);
    } catch (Throwable unprintable) {
      reportCopy(log, fault);
    }
  }

  private static void write(Logger log, Throwable fault) {
    log.error(
        "A task of {} failed. The other tasks continue.", Thread.currentThread().getName(), fault);
  }

  private static void reportCopy(Logger log, Throwable fault) {
    try {
      write(log, PrintableCopy.of(fault));
    } catch (Throwable again) {
      reportPlainly(fault);
    }
  }

  private static void reportPlainly(Throwable fault) {
    try {
      System.err.println("A task of " + Thread.currentThread().getName() + " failed: " + fault);
    } catch (Throwable outOfMemory) {
      // Printing has failed as well, so there is no way to report the exception.
      MemoryAlarm.check(outOfMemory);
    }
  }
}
