package io.github.skywalker.paxos.runtime;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds threads of a node whose present task does not return, by their stack traces. */
public final class StuckThreads {

  /** The methods that run the tasks of loops, in this library and in Netty. */
  private static final Set<String> TASK_RUNNERS = Set.of("runSafely", "safeExecute");

  private static final List<String> JDK = List.of("java.", "javax.", "jdk.", "sun.");

  private StuckThreads() {}

  /**
   * Returns whether a thread has called {@code System.exit}, which never returns.
   *
   * @param prefix the prefix of the names of the node's threads
   */
  public static boolean isExiting(String prefix) {
    return isJvmExiting()
        && running(prefix).stream()
            .flatMap(thread -> Arrays.stream(thread.getStackTrace()))
            .anyMatch(frame ->
                frame.getClassName().equals("java.lang.Runtime")
                    && frame.getMethodName().equals("exit"));
  }

  private static boolean isJvmExiting() {
    try {
      var _ = Runtime.getRuntime().removeShutdownHook(new Thread());
      return false;
    } catch (IllegalStateException exiting) {
      return true;
    }
  }

  /**
   * Returns the innermost method of a thread's stack that does not belong to the JDK, for example
   * {@code com.example.Orders.confirm(Orders.java:42)}; an empty text if there is none.
   */
  public static String codeOf(Thread thread) {
    return Arrays.stream(thread.getStackTrace())
        .filter(frame -> JDK.stream().noneMatch(frame.getClassName()::startsWith))
        .map(StackTraceElement::toString)
        .findFirst()
        .orElse("");
  }

  /**
   * Lists the threads that run a task, with their stack traces.
   *
   * @param prefix the prefix of the names of the node's threads
   */
  public static String describe(String prefix) {
    StringBuilder text = new StringBuilder();
    for (Map.Entry<Thread, StackTraceElement[]> entry : Thread.getAllStackTraces().entrySet()) {
      List<StackTraceElement> stack = List.of(entry.getValue());
      int depth = 0;
      while (depth < stack.size() && !TASK_RUNNERS.contains(stack.get(depth).getMethodName())) {
        depth++;
      }
      if (entry.getKey().getName().startsWith(prefix) && depth < stack.size()) {
        text.append("\nthread ").append(entry.getKey().getName());
        stack.subList(0, depth).forEach(frame -> text.append("\n\tat ").append(frame));
      }
    }
    return text.toString();
  }

  /** Returns the threads whose names have a prefix. */
  public static List<Thread> running(String prefix) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith(prefix))
        .toList();
  }
}
