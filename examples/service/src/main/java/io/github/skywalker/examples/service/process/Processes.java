package io.github.skywalker.examples.service.process;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The calls with which the examples start, pause and stop their nodes. Thread: any. */
public final class Processes {

  private Processes() {}

  /** Returns the program that starts a JVM like this one. */
  public static String java() {
    return Path.of(System.getProperty("java.home"), "bin", "java").toString();
  }

  /**
   * Sends a signal, unless the process has exited.
   *
   * @param name for example STOP, CONT or QUIT
   */
  public static void signal(Process process, String name) throws IOException {
    try {
      if (process.isAlive()) {
        // The shell has this command also where the program "kill" is not installed.
        SystemCommand.run("sh", "-c", "kill -" + name + " " + process.pid());
      }
    } catch (IOException failure) {
      if (process.toHandle().isAlive()) {
        throw failure;
      }
    }
  }

  /** Ends the standard input of a process, and returns whether it then exits within a time. */
  public static boolean stopsAtEndOfInput(Process process, Duration limit)
      throws InterruptedException {
    try {
      process.getOutputStream().close();
    } catch (IOException disconnected) {
      // The process has exited already.
    }
    return process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
  }
}
