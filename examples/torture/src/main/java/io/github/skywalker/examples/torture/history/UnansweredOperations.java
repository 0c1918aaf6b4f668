package io.github.skywalker.examples.torture.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Resolves or drops operations with an unknown outcome before the search. Otherwise {@link
 * Linearizability} would have to try each of them at every later time.
 *
 * <p>The rules apply to an unanswered operation that writes or appends a word that no other
 * operation writes. If an answer shows the word, the operation took effect before that answer. If
 * no answer shows it, the operation can only explain a mismatch: a compare-and-set that found
 * another value than it expected. If no mismatch is answered after its call, the operation is
 * dropped: removing it from an order that explains all answers leaves an order that still explains
 * them.
 */
final class UnansweredOperations {

  private final List<Operation> operations;
  private final Map<String, Integer> writers = new HashMap<>();

  /** For each word, the earliest time at which another operation is known to have seen it. */
  private final Map<String, Long> seen = new HashMap<>();

  /** The words that an operation may have seen. */
  private final Set<String> possiblySeen = new HashSet<>();

  /** The time of the last answer with a mismatch. */
  private long lastMismatch = Long.MIN_VALUE;

  /** Reduces the operations on one key. */
  UnansweredOperations(List<Operation> ofOneKey) {
    this.operations = new ArrayList<>(ofOneKey);
    countWriters();
    recordSeenWords();
    while (markSeenOperations()) {
      // An operation that has become certain may have seen other words.
    }
    collectPossiblySeenWords();
    operations.removeIf(each -> isUnseen(each) && !mayExplainMismatch(each));
  }

  /** Returns the remaining operations, with the information that was derived. */
  List<Operation> operations() {
    return operations;
  }

  /**
   * Whether an operation only explains mismatches. All remaining operations of this type have the
   * same effect, at any time after their call.
   */
  boolean onlyExplainsMismatches(Operation operation) {
    return isUnseen(operation) && operation.kind() != OperationKind.CAS;
  }

  private void countWriters() {
    for (Operation each : operations) {
      if (each.mismatch()) {
        lastMismatch = Math.max(lastMismatch, each.returned());
      } else if (each.kind() != OperationKind.READ) {
        writers.merge(each.value(), 1, Integer::sum);
      }
    }
  }

  private boolean isOnlyWriter(Operation operation) {
    return !operation.value().isEmpty()
        && operation.value().indexOf(' ') < 0
        && writers.getOrDefault(operation.value(), 0) == 1;
  }

  private boolean mayExplainMismatch(Operation operation) {
    return operation.called() <= lastMismatch;
  }

  private boolean isUnseen(Operation operation) {
    return !operation.certain()
        && isOnlyWriter(operation)
        && !possiblySeen.contains(operation.value());
  }

  private void recordSeenWords() {
    for (Operation each : operations) {
      if (each.certain() && !each.mismatch()) {
        recordSeenWords(each);
      }
    }
  }

  private void recordSeenWords(Operation operation) {
    wordsOf(operation).forEach(word -> seen.merge(word, operation.returned(), Math::min));
  }

  /** Returns the words that an operation has found, or has expected to find. */
  private static List<String> wordsOf(Operation operation) {
    String state =
        switch (operation.kind()) {
          case READ -> operation.value();
          case CAS -> operation.expected();
          case WRITE, APPEND -> "";
        };
    return List.of(state.split(" ", -1));
  }

  /** Marks each operation whose word was seen as certain. Returns whether there were any. */
  private boolean markSeenOperations() {
    boolean any = false;
    for (int i = 0; i < operations.size(); i++) {
      Operation each = operations.get(i);
      Long when = seen.get(each.value());
      if (!each.certain() && when != null && isOnlyWriter(each)) {
        Operation certain = each.certainBy(when);
        operations.set(i, certain);
        recordSeenWords(certain);
        any = true;
      }
    }
    return any;
  }

  /**
   * Collects the words that uncertain operations may have seen. Also collects the words that a
   * mismatch expected, because writing such a word affects that compare-and-set differently from
   * writing any other word.
   */
  private void collectPossiblySeenWords() {
    boolean more = true;
    while (more) {
      more = false;
      for (Operation each : operations) {
        boolean mayMatter =
            !isUnseen(each) || (each.kind() == OperationKind.CAS && mayExplainMismatch(each));
        if (each.mismatch() || (!each.certain() && mayMatter)) {
          more |= possiblySeen.addAll(wordsOf(each));
        }
      }
    }
  }
}
