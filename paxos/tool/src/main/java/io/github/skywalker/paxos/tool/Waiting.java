package io.github.skywalker.paxos.tool;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.PrintWriter;
import java.util.Timer;
import java.util.TimerTask;

/** The waits of commands: steps without progress of their own, and pauses between requests. */
final class Waiting {

  private static final long PERIOD_MILLIS = 5000;

  /** A step that may take long. */
  interface Step<T> {
    T run() throws IOException;
  }

  private Waiting() {}

  /** Runs a step, and prints a line with its name every five seconds until it ends. */
  static <T> T during(String name, PrintWriter out, Step<T> step) throws IOException {
    Timer timer = new Timer("progress", true);
    timer.scheduleAtFixedRate(
        new TimerTask() {
          private long millis;

          @Override
          public void run() {
            millis += PERIOD_MILLIS;
            out.printf("%s has been running for %d s%n", name, millis / 1000);
            out.flush();
          }
        },
        PERIOD_MILLIS,
        PERIOD_MILLIS);
    try {
      return step.run();
    } finally {
      timer.cancel();
    }
  }

  /** Sleeps. An interrupt causes an exception with the given message. */
  static void pause(long millis, String ifInterrupted) throws InterruptedIOException {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(ifInterrupted);
    }
  }
}
