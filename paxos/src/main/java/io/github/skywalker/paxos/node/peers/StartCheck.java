package io.github.skywalker.paxos.node.peers;

import com.google.common.collect.Sets;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Delays the groups of a started node until each of their members has answered, or an election
 * timeout has passed (Rule S4). A member may know that the data directory of this node lacks votes,
 * and the node must learn that before it votes.
 *
 * <p>Thread: the loop that is passed to the constructor, unless a method says otherwise.
 */
public final class StartCheck {

  private final RunLoop loop;
  private final Clock clock;
  private final long startedNanos;
  private final Set<Integer> answered = ConcurrentHashMap.newKeySet();
  private final List<Waiting> waiting = new ArrayList<>();

  /** A task that waits for the answers of some nodes. */
  private record Waiting(Set<Integer> members, Runnable then) {}

  public StartCheck(RunLoop loop, Clock clock) {
    this.loop = loop;
    this.clock = clock;
    this.startedNanos = clock.nanos();
  }

  /** Called when a node was connected, and so has not refused this one. Thread: any. */
  public void answered(int node) {
    if (answered.add(node)) {
      loop.execute(this::runAnswered);
    }
  }

  /**
   * Runs a task when all members have answered or the time has passed: at once if they have
   * answered already, else on the loop. Thread: any.
   */
  public void whenAnswered(Set<Integer> members, long timeoutNanos, Runnable then) {
    if (answered.containsAll(members)) {
      then.run();
      return;
    }
    Waiting wait = new Waiting(members, then);
    loop.execute(() -> {
      waiting.add(wait);
      runAnswered();
    });
    loop.at(clock.nanos() + timeoutNanos, () -> end(wait));
  }

  /**
   * Runs a task when the node has listened for some time: at once if it has, else on the loop. Rule
   * S5. Thread: any.
   */
  public void afterStart(long nanos, Runnable then) {
    if (clock.nanos() - startedNanos >= nanos) {
      then.run();
    } else {
      loop.at(startedNanos + nanos, then);
    }
  }

  /** Returns the nodes that have not answered since the start. Thread: any. */
  public Set<Integer> silentAmong(Set<Integer> nodes) {
    return Sets.difference(nodes, answered).immutableCopy();
  }

  private void runAnswered() {
    for (Waiting each : List.copyOf(waiting)) {
      if (answered.containsAll(each.members)) {
        end(each);
      }
    }
  }

  private void end(Waiting wait) {
    if (waiting.remove(wait)) {
      wait.then.run();
    }
  }
}
