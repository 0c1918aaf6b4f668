package io.github.skywalker.examples.torture.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks a history, one key after the other. */
public final class HistoryCheck {

  /**
   * The result of a check.
   *
   * @param keys the number of keys
   * @param operations the number of operations that took effect, or may have done so
   * @param wrong a sentence for each key whose history is not linearizable
   * @param undecided a sentence for each key whose check was given up
   */
  public record Verdict(int keys, int operations, List<String> wrong, List<String> undecided) {}

  private HistoryCheck() {}

  /**
   * Checks whether the history of each key is linearizable.
   *
   * @param maxRemembered the memory limit of the search for one key; see {@link Linearizability}
   */
  public static Verdict judge(History history, int maxRemembered) {
    List<String> wrong = new ArrayList<>();
    List<String> undecided = new ArrayList<>();
    Map<String, List<Operation>> byKey = history.operations();
    byKey.forEach((key, operations) -> {
      Linearizability.Answer answer = Linearizability.check(operations, maxRemembered);
      switch (answer.verdict()) {
        case LINEARIZABLE -> {}
        case NOT_LINEARIZABLE ->
            wrong.add("key " + key + " is not linearizable: " + answer.explanation());
        case UNDECIDED -> undecided.add("key " + key + " is undecided: " + answer.explanation());
      }
    });
    int operations = byKey.values().stream().mapToInt(List::size).sum();
    return new Verdict(byKey.size(), operations, wrong, undecided);
  }

  /**
   * Checks that each acknowledged append is present exactly once, and that no refused append is
   * present.
   *
   * @param history the calls and answers of the clients
   * @param last the final values of the keys to which clients only appended
   * @return a sentence for each error
   */
  public static List<String> wrongAppends(History history, Map<String, String> last) {
    List<String> wrong = new ArrayList<>();
    Map<String, Map<String, Integer>> counts = new HashMap<>();
    last.forEach((key, state) -> {
      Map<String, Integer> words = counts.computeIfAbsent(key, unknown -> new HashMap<>());
      for (String word : state.split(" ", -1)) {
        words.merge(word, 1, Integer::sum);
      }
    });
    for (Step step : history.steps()) {
      Map<String, Integer> words = counts.get(step.key());
      if (words == null || step.kind() != OperationKind.APPEND || step.type() == Step.Type.INVOKE) {
        continue;
      }
      int count = words.getOrDefault(step.value(), 0);
      if (step.type() == Step.Type.OK && count != 1) {
        wrong.add(
            "\""
                + step.value()
                + "\" was acknowledged, and is present "
                + count
                + " times in "
                + step.key());
      } else if (step.type() == Step.Type.FAIL && count != 0) {
        wrong.add("\"" + step.value() + "\" was refused, but is present in " + step.key());
      } else if (count > 1) {
        wrong.add("\"" + step.value() + "\" is present " + count + " times in " + step.key());
      }
    }
    return wrong.stream().distinct().toList();
  }
}
