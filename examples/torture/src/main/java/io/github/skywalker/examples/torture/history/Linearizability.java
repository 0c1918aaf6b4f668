package io.github.skywalker.examples.torture.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether the operations on one key are linearizable: whether one order of the operations
 * explains every answer, and keeps each operation before those that were called after its answer.
 *
 * <p>The search is that of Wing and Gong, as improved by Lowe ("Testing for linearizability",
 * 2017). It tries each operation that can come next. It remembers the sets of operations that it
 * has ordered, with the resulting state, and never tries the same set and state twice.
 */
public final class Linearizability {

  /** The default for the number of sets that are remembered for one key. */
  public static final int MAX_REMEMBERED = 1_000_000;

  /** The possible results. */
  enum Verdict {
    /** There is such an order. */
    LINEARIZABLE,
    /** There is no such order. */
    NOT_LINEARIZABLE,
    /** The search would have needed too much memory. */
    UNDECIDED
  }

  /**
   * The result of a check.
   *
   * @param verdict the verdict
   * @param explanation how many operations the longest order explains, and which one does not fit;
   *     empty if the operations are linearizable
   */
  record Answer(Verdict verdict, String explanation) {}

  /** The call of an operation or its end, in a doubly linked list sorted by time. */
  private static final class Mark {
    final int number;
    final @Nullable Mark end;
    @Nullable Mark before;
    @Nullable Mark after;

    Mark(int number, @Nullable Mark end) {
      this.number = number;
      this.end = end;
    }

    boolean isCall() {
      return end != null;
    }
  }

  /** A set of ordered operations, and the resulting state. */
  private record Memory(BitSet done, int state) {}

  /** A step of the search: the operation that was ordered next, and the state before it. */
  private record Choice(Mark call, String state) {}

  private record Moment(long nanos, boolean call, int number) {}

  private final List<Operation> operations;

  /**
   * The unanswered operations whose values no client has seen. They can only explain a mismatch: a
   * compare-and-set that found another value than it expected. The search tries them only when a
   * mismatch needs an explanation.
   */
  private final BitSet onlyForMismatches = new BitSet();

  private final int maxRemembered;
  private final Mark head = new Mark(-1, null);
  private final BitSet done = new BitSet();
  private final Set<Memory> remembered = new HashSet<>();
  private final Map<String, Integer> states = new HashMap<>();
  private final Deque<Choice> choices = new ArrayDeque<>();
  private int left;
  private BitSet longestOrder = new BitSet();
  private String longestOrderState = "";

  private Linearizability(UnansweredOperations reduced, int maxRemembered) {
    this.operations = reduced.operations();
    this.maxRemembered = maxRemembered;
    for (int i = 0; i < operations.size(); i++) {
      onlyForMismatches.set(i, reduced.onlyExplainsMismatches(operations.get(i)));
    }
    build();
  }

  /** Checks the operations on one key, which does not exist at first. */
  static Answer check(List<Operation> ofOneKey, int maxRemembered) {
    return new Linearizability(new UnansweredOperations(ofOneKey), maxRemembered).search();
  }

  /**
   * Builds the list of calls and ends. An operation that may not have taken effect has no end, and
   * can be omitted from the order.
   */
  private void build() {
    List<Moment> moments = new ArrayList<>();
    List<Mark> calls = new ArrayList<>();
    for (int i = 0; i < operations.size(); i++) {
      Operation each = operations.get(i);
      calls.add(new Mark(i, new Mark(i, null)));
      moments.add(new Moment(each.called(), true, i));
      if (each.certain()) {
        moments.add(new Moment(each.returned(), false, i));
        left++;
      }
    }
    moments.sort(
        Comparator.comparingLong(Moment::nanos)
            .thenComparing(Moment::call, Comparator.reverseOrder()));
    Mark last = head;
    for (Moment moment : moments) {
      Mark call = calls.get(moment.number());
      Mark mark = moment.call() || call.end == null ? call : call.end;
      mark.before = last;
      last.after = mark;
      last = mark;
    }
  }

  private Answer search() {
    String state = "";
    Mark at = head.after;
    while (left > 0) {
      if (at == null) {
        throw new IllegalStateException(
            "The search passed the end of an operation that must take effect");
      }
      if (at.isCall()) {
        Operation operation = operations.get(at.number);
        if (operation.fits(state)
            && (!onlyForMismatches.get(at.number) || isNeeded(at, state))
            && isNew(at.number, operation.after(state))) {
          choices.push(new Choice(at, state));
          state = operation.after(state);
          done.set(at.number);
          remove(at);
          left -= operation.certain() ? 1 : 0;
          recordLongestOrder(state);
          at = head.after;
        } else {
          at = at.after;
        }
        if (remembered.size() > maxRemembered) {
          return new Answer(
              Verdict.UNDECIDED,
              "given up after remembering "
                  + maxRemembered
                  + " sets of operations; "
                  + explanation());
        }
      } else if (choices.isEmpty()) {
        return new Answer(Verdict.NOT_LINEARIZABLE, explanation());
      } else {
        Choice last = choices.pop();
        state = last.state();
        done.clear(last.call().number);
        restore(last.call());
        left += operations.get(last.call().number).certain() ? 1 : 0;
        at = last.call().after;
      }
    }
    return new Answer(Verdict.LINEARIZABLE, "");
  }

  /**
   * Whether an operation that only explains mismatches must be tried now. This is the case if a
   * mismatched compare-and-set may come next, but the key currently has the value that it expected.
   * Otherwise the operation can be ordered later. Only the first such operation is tried, because
   * all of them have the same effect.
   */
  private boolean isNeeded(Mark call, String state) {
    Mark firstSpare = null;
    boolean explains = false;
    for (Mark each = head.after; each != null && each.isCall(); each = each.after) {
      Operation other = operations.get(each.number);
      explains |= other.mismatch() && other.expected().equals(state);
      firstSpare = firstSpare == null && onlyForMismatches.get(each.number) ? each : firstSpare;
    }
    return explains && call == firstSpare;
  }

  private boolean isNew(int number, String next) {
    BitSet set = (BitSet) done.clone();
    set.set(number);
    int id = states.computeIfAbsent(next, unknown -> states.size());
    return remembered.add(new Memory(set, id));
  }

  private static void remove(Mark call) {
    unlink(call);
    if (call.end != null && call.end.before != null) {
      unlink(call.end);
    }
  }

  private static void unlink(Mark mark) {
    if (mark.before != null) {
      mark.before.after = mark.after;
    }
    if (mark.after != null) {
      mark.after.before = mark.before;
    }
  }

  /** Undoes {@link #remove}, in the opposite order. */
  private static void restore(Mark call) {
    if (call.end != null && call.end.before != null) {
      relink(call.end);
    }
    relink(call);
  }

  private static void relink(Mark mark) {
    if (mark.before != null) {
      mark.before.after = mark;
    }
    if (mark.after != null) {
      mark.after.before = mark;
    }
  }

  private void recordLongestOrder(String state) {
    if (done.cardinality() > longestOrder.cardinality()) {
      longestOrder = (BitSet) done.clone();
      longestOrderState = state;
    }
  }

  /**
   * Describes the longest order, and the first operation that does not fit: the one that had to
   * take effect next.
   */
  private String explanation() {
    Operation next = null;
    for (int i = 0; i < operations.size(); i++) {
      Operation each = operations.get(i);
      if (!longestOrder.get(i)
          && each.certain()
          && (next == null || each.returned() < next.returned())) {
        next = each;
      }
    }
    return "the longest order explains "
        + longestOrder.cardinality()
        + " of "
        + operations.size()
        + " operations and leads to \""
        + longestOrderState
        + "\"; the next operation does not fit: "
        + next;
  }
}
