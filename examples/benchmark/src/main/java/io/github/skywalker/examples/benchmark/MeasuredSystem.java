package io.github.skywalker.examples.benchmark;

import io.github.skywalker.examples.benchmark.system.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One of the systems in a {@link Table}. It measures in its own process, whose JVM stays warm. If a
 * measurement fails or takes too long, the system gets a new process, and the case is not measured
 * again.
 */
final class MeasuredSystem implements AutoCloseable {

  private final String name;
  private final List<String> command;
  private final Path data;
  private final Map<Table.Case, List<String>> answers = new LinkedHashMap<>();
  private final Map<Table.Case, String> failures = new LinkedHashMap<>();
  private ChildProcess child;

  private MeasuredSystem(String name, List<String> command, Path data, ChildProcess child) {
    this.name = name;
    this.command = command;
    this.data = data;
    this.child = child;
  }

  /**
   * Starts the process of a system.
   *
   * @param data the directory for the files of this system only
   */
  static MeasuredSystem start(String name, List<String> command, Path data) throws IOException {
    return new MeasuredSystem(name, command, data, ChildProcess.start(command));
  }

  /** Returns the directory for the files of the system. */
  Path data() {
    return data;
  }

  String name() {
    return name;
  }

  /**
   * Measures a case once.
   *
   * @param words the options of the workload
   * @param longest the time limit
   * @param counts whether the result is included in the medians
   * @return the result, or the reason why there is none
   */
  String measure(Table.Case what, String words, Duration longest, boolean counts)
      throws IOException {
    String failed = failures.get(what);
    if (failed != null) {
      return failed;
    }
    try {
      String answer = child.ask(words, longest);
      if (counts) {
        answers.computeIfAbsent(what, key -> new ArrayList<>()).add(answer);
      }
      return answer;
    } catch (IOException none) {
      String why = "no result: " + none.getMessage();
      failures.put(what, why);
      child.terminate();
      if (Files.exists(data)) {
        Run.delete(data);
      }
      child = ChildProcess.start(command);
      return why;
    }
  }

  /** Replaces the JVMs of the system by new ones. */
  void restart() throws IOException {
    child.close();
    child = ChildProcess.start(command);
  }

  /** Returns why a case has no result; null if it has one. */
  @Nullable String failure(Table.Case what) {
    return failures.get(what);
  }

  /** Returns the results of a case that count, each as a line of JSON. */
  List<String> answers(Table.Case what) {
    return answers.getOrDefault(what, List.of());
  }

  @Override
  public void close() throws IOException {
    child.close();
  }
}
