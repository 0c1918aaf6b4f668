package io.github.skywalker.paxos.runtime;

import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Sends questions to other nodes, and collects their answers. It gives each question an id, repeats
 * the question, and ends it at its deadline. Only the first answer of each asked node counts.
 *
 * <p>Thread: the loop that the constructor gets.
 *
 * @param <A> the type of an answer
 */
public final class Inquiries<A> {

  /** Sends a question to one node. The answer must have the same id. */
  public interface Sender {
    void send(int node, long id);
  }

  /**
   * The times of a question.
   *
   * @param limitNanos the question ends at the first check after this time
   * @param periodNanos the time between two checks
   * @param repeats whether each check sends the question again to the nodes that have not answered
   */
  public record Timing(long limitNanos, long periodNanos, boolean repeats) {

    /** For a question that a node may get several times. */
    public static Timing repeated(long limitNanos, long periodNanos) {
      return new Timing(limitNanos, periodNanos, true);
    }

    /** For an order that a node must not carry out twice. */
    public static Timing once(long limitNanos, long periodNanos) {
      return new Timing(limitNanos, periodNanos, false);
    }
  }

  /** The reason for the end of a question. */
  public enum Ending {
    /** Each node has answered, or is no longer awaited. */
    COMPLETE,
    /** The time limit has passed. */
    LATE,
    /** {@link #stopAll} was called. */
    CLOSED
  }

  /**
   * The result of a question.
   *
   * @param answers the answers by node id; the receiver owns the map
   */
  public record Result<A>(Ending ending, SortedMap<Integer, A> answers) {}

  private record Inquiry<A>(
      Supplier<? extends Collection<Integer>> awaited,
      Sender sender,
      Timing timing,
      long deadline,
      Set<Integer> asked,
      SortedMap<Integer, A> answers,
      Consumer<Result<A>> then) {

    List<Integer> missing() {
      return awaited.get().stream().filter(node -> !answers.containsKey(node)).toList();
    }
  }

  private final RunLoop loop;
  private final Clock clock;
  private final Map<Long, Inquiry<A>> open = new TreeMap<>();
  private long lastId;

  /**
   * Creates an object without questions.
   *
   * @param boot the boot count of this node. It is the upper half of each id, so that an answer to
   *     an earlier process does not count. The ids have its sign.
   */
  public Inquiries(RunLoop loop, Clock clock, int boot) {
    this.loop = loop;
    this.clock = clock;
    this.lastId = (long) boot << Integer.SIZE;
  }

  /**
   * Asks some nodes.
   *
   * @param awaited returns the nodes whose answers are needed now; called at each check and answer
   * @param then gets the result once; before this method returns, if no node is awaited
   */
  public void ask(
      Supplier<? extends Collection<Integer>> awaited,
      Sender sender,
      Timing timing,
      Consumer<Result<A>> then) {
    long id = ++lastId;
    long deadline = clock.nanos() + timing.limitNanos;
    open.put(
        id,
        new Inquiry<>(awaited, sender, timing, deadline, new HashSet<>(), new TreeMap<>(), then));
    check(id);
  }

  private void check(long id) {
    Inquiry<A> inquiry = open.get(id);
    if (inquiry == null) {
      return;
    }
    List<Integer> missing = inquiry.missing();
    boolean isLate = clock.nanos() - inquiry.deadline >= 0;
    if (isLate || missing.isEmpty()) {
      end(id, inquiry, isLate ? Ending.LATE : Ending.COMPLETE);
      return;
    }
    for (int node : missing) {
      if (inquiry.asked.add(node) || inquiry.timing.repeats) {
        inquiry.sender.send(node, id);
      }
    }
    loop.at(clock.nanos() + inquiry.timing.periodNanos, () -> check(id));
  }

  /** Takes the answer of a node. */
  public void received(int node, long id, A answer) {
    Inquiry<A> inquiry = open.get(id);
    if (inquiry == null || !inquiry.asked.contains(node)) {
      return;
    }
    inquiry.answers.putIfAbsent(node, answer);
    if (inquiry.missing().isEmpty()) {
      end(id, inquiry, Ending.COMPLETE);
    }
  }

  private void end(long id, Inquiry<A> inquiry, Ending ending) {
    open.remove(id);
    inquiry.then.accept(new Result<>(ending, inquiry.answers));
  }

  /** Ends the present questions with their answers so far, the oldest first. */
  public void stopAll() {
    List<Inquiry<A>> stopped = List.copyOf(open.values());
    open.clear();
    stopped.forEach(each -> each.then.accept(new Result<>(Ending.CLOSED, each.answers)));
  }
}
