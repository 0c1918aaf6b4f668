package io.github.skywalker.paxos.group.log;

import io.github.skywalker.machine.ApplyQueue;
import io.github.skywalker.paxos.protocol.core.Ready;
import io.github.skywalker.paxos.protocol.core.Write;
import java.util.ArrayDeque;

/**
 * Makes machines that store their own state wait until the log holds each value on disk. Rule V6.
 * They do not wait for a log that has stalled, because all callbacks and listeners would wait with
 * them. But they wait while the log may hold a vote for another value, since the next start would
 * take that vote for the applied value. Thread: group loop.
 */
public final class WriteAhead {

  /** A step whose records are not synced yet, with the lowest instance that it writes. */
  private record Step(long number, long lowest) {}

  private final ApplyQueue queue;

  /** The unsynced steps whose instance is lower than those of all later steps. */
  private final ArrayDeque<Step> unsynced = new ArrayDeque<>(0);

  /** The unsynced steps that replace a vote. */
  private final ArrayDeque<Step> replacing = new ArrayDeque<>(0);

  private long writtenSteps;
  private long syncedSteps;
  private boolean isStalled;
  private long loggedUpTo = Long.MAX_VALUE;

  public WriteAhead(ApplyQueue queue) {
    this.queue = queue;
  }

  /**
   * Notes the records of a step, before its values go to the machines.
   *
   * @param stalled whether the log takes no writes at present (Rule L14)
   */
  public void writing(Ready ready, boolean stalled) {
    isStalled = stalled;
    long lowest = lowestInstance(ready);
    if (lowest != Long.MAX_VALUE) {
      while (!unsynced.isEmpty() && unsynced.getLast().lowest >= lowest) {
        unsynced.removeLast();
      }
      unsynced.add(new Step(++writtenSteps, lowest));
      if (ready.replacesVote) {
        replacing.add(unsynced.getLast());
      }
    }
    update();
  }

  /** Notes that the records of a step are on disk. Steps are synced in order. */
  public void synced(Ready ready) {
    if (lowestInstance(ready) == Long.MAX_VALUE) {
      return;
    }
    if (unsynced.getFirst().number == ++syncedSteps) {
      unsynced.removeFirst();
    }
    if (ready.replacesVote) {
      replacing.removeFirst();
    }
    update();
  }

  private void update() {
    long instance =
        isStalled || unsynced.isEmpty() ? Long.MAX_VALUE : unsynced.getFirst().lowest - 1;
    if (isStalled) {
      for (Step step : replacing) {
        instance = Math.min(instance, step.lowest - 1);
      }
    }
    if (instance != loggedUpTo) {
      loggedUpTo = instance;
      queue.setLoggedUpTo(instance);
    }
  }

  private static long lowestInstance(Ready ready) {
    long lowest = Long.MAX_VALUE;
    for (Write write : ready.writes) {
      if (write instanceof Write.Accepted vote) {
        lowest = Math.min(lowest, vote.instance());
      } else if (write instanceof Write.Chosen learned) {
        lowest = Math.min(lowest, learned.instance());
      } else if (write instanceof Write.Covered covered) {
        lowest = Math.min(lowest, covered.instance());
      }
    }
    return lowest;
  }
}
