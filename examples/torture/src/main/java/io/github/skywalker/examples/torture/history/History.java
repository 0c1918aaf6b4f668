package io.github.skywalker.examples.torture.history;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The calls of all clients and their answers, in the order in which they were recorded. Thread:
 * any.
 */
public final class History {

  private final List<Step> steps = new ArrayList<>();

  public synchronized void add(Step step) {
    steps.add(step);
  }

  /** Returns the number of steps. */
  public synchronized int size() {
    return steps.size();
  }

  /** Whether any operation has a known result. Without one there is nothing to check. */
  public synchronized boolean holdsAnswers() {
    return steps.stream()
        .anyMatch(step -> step.type() == Step.Type.OK || step.type() == Step.Type.MISMATCH);
  }

  /** Returns all steps so far. */
  public synchronized List<Step> steps() {
    return List.copyOf(steps);
  }

  /**
   * Reads a history from a file.
   *
   * @throws IllegalArgumentException if the file is not a history; the message names the line
   */
  public static History read(Path file) throws IOException {
    try (BufferedReader in = Files.newBufferedReader(file)) {
      return read(file.toString(), in);
    }
  }

  /**
   * Reads a history.
   *
   * @param name the name of the source, for error messages
   */
  public static History read(String name, BufferedReader in) throws IOException {
    History history = new History();
    int number = 0;
    try {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        number++;
        if (!line.isBlank()) {
          history.add(Step.parse(line));
        }
      }
    } catch (CharacterCodingException wrong) {
      throw new IllegalArgumentException(
          name + ", after line " + number + ": the text is not valid UTF-8", wrong);
    } catch (IllegalArgumentException wrong) {
      throw new IllegalArgumentException(
          name + ", line " + number + ": " + wrong.getMessage(), wrong);
    }
    return history;
  }

  /** Writes the history to a file, with one line of JSON for each step. */
  public void write(Path file) throws IOException {
    try (BufferedWriter out = Files.newBufferedWriter(file)) {
      for (Step step : steps()) {
        out.write(step.toJson());
        out.newLine();
      }
    }
  }

  /**
   * Returns the operations on each key. Failed operations are omitted, because they had no effect.
   *
   * @throws IllegalArgumentException if a process gets an answer without a call, or makes a call
   *     while it waits for an answer
   */
  public SortedMap<String, List<Operation>> operations() {
    SortedMap<String, List<Operation>> byKey = new TreeMap<>();
    Map<Integer, Step> calls = new HashMap<>();
    for (Step step : steps()) {
      if (step.type() == Step.Type.INVOKE) {
        Step other = calls.put(step.process(), step);
        if (other != null) {
          throw new IllegalArgumentException(
              "process "
                  + step.process()
                  + " makes a call at "
                  + step.nanos()
                  + " while it waits for an answer");
        }
        continue;
      }
      Step call = calls.remove(step.process());
      if (call == null || call.kind() != step.kind() || !call.key().equals(step.key())) {
        throw new IllegalArgumentException(
            "process "
                + step.process()
                + " has an answer at "
                + step.nanos()
                + " that fits no call");
      }
      if (step.type() != Step.Type.FAIL) {
        add(byKey, call, step);
      }
    }
    calls.values().forEach(call -> add(byKey, call, call));
    return byKey;
  }

  private static void add(Map<String, List<Operation>> byKey, Step call, Step answer) {
    boolean mismatch = answer.type() == Step.Type.MISMATCH;
    boolean certain = answer.type() == Step.Type.OK || mismatch;
    if (!certain && call.kind() == OperationKind.READ) {
      return; // An unanswered read gives no information.
    }
    byKey
        .computeIfAbsent(call.key(), key -> new ArrayList<>())
        .add(
            new Operation(
                call.process(),
                call.kind(),
                call.kind() == OperationKind.READ ? answer.value() : call.value(),
                call.expected(),
                call.nanos(),
                certain ? answer.nanos() : Operation.NEVER,
                certain,
                mismatch));
  }
}
