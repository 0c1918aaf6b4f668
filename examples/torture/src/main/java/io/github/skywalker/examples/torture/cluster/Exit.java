package io.github.skywalker.examples.torture.cluster;

import java.util.List;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;

/**
 * How the process of a node has ended.
 *
 * @param code the exit code; 128 and the number of the signal if a signal has ended the process
 * @param request what this program had asked of the process
 * @param crash the first line of its output that shows a crash; empty if there is none
 * @param lastLines the last lines that it has printed on standard error
 */
public record Exit(int code, Request request, String crash, List<String> lastLines) {

  /** The number of lines that are kept of the output. */
  static final int LAST_LINES = 3;

  private static final int KILLED = 128 + 9;

  private static final Pattern CRASH =
      Pattern.compile("OutOf(Direct)?MemoryError|has run out of memory|A fatal error has been");

  private static final Pattern STACK_TRACE = Pattern.compile("\\s+(at |\\.\\.\\. \\d+ ).*");

  /** The requests that this program can send to a process. */
  public enum Request {
    NOTHING,
    STOP,
    KILL
  }

  /** The judgements of an exit. */
  public enum Verdict {
    /** The process has ended as it was asked to. */
    REQUESTED,
    /** The process has given up with a message, after a fault of its disk or files. */
    REFUSAL,
    UNEXPECTED
  }

  /** Returns the exit of a process that has ended by itself, from its whole output. */
  public static Exit of(int code, List<String> output) {
    return new Exit(
        code,
        Request.NOTHING,
        output.stream().filter(Exit::showsCrash).findFirst().orElse(""),
        output.subList(Math.max(0, output.size() - LAST_LINES), output.size()));
  }

  /** Whether a line of the output shows that the JVM has crashed or has run out of memory. */
  static boolean showsCrash(String line) {
    return CRASH.matcher(line).find();
  }

  /**
   * Judges the exit. No fault excuses a crash, a signal of somebody else, or an uncaught exception.
   *
   * @param hadStorageFault whether the disk of the process has failed, or its files were damaged
   * @param isRefusal tests whether the service uses an exit code for refusals
   */
  public Verdict judge(boolean hadStorageFault, IntPredicate isRefusal) {
    if (!crash.isEmpty()) {
      return Verdict.UNEXPECTED;
    }
    if ((request == Request.KILL && code == KILLED) || (request != Request.NOTHING && code == 0)) {
      return Verdict.REQUESTED;
    }
    return hadStorageFault && isRefusal.test(code) && endsWithMessage()
        ? Verdict.REFUSAL
        : Verdict.UNEXPECTED;
  }

  private boolean endsWithMessage() {
    return !lastLines.isEmpty()
        && !STACK_TRACE.matcher(lastLines.get(lastLines.size() - 1)).matches();
  }

  @Override
  public String toString() {
    return "code " + code + ": " + (crash.isEmpty() ? String.join(" | ", lastLines) : crash);
  }
}
