package io.github.skywalker.paxos.protocol.heartbeats;

import io.github.skywalker.paxos.protocol.heartbeats.Heartbeats.Advance;
import io.github.skywalker.paxos.protocol.heartbeats.Heartbeats.GroupProgress;
import io.github.skywalker.util.IntMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * The state of each group on this node, as its heartbeats tell it. Each change has a number, so a
 * peer acknowledges all changes up to one. Rule C2.
 *
 * <p>Thread: heartbeat loop.
 */
public final class GroupReports {
  /**
   * The most ended groups that are remembered for peers that are disconnected. Beyond that, the
   * oldest is forgotten.
   */
  static final int MAX_ENDED = 100_000;

  private static final class Report {
    final GroupProgress state;
    long chosenUpTo;
    long storedUpTo;

    /* The numbers of the change of the state, and of the last advance; 0 if it is replaced. */
    long changedAt;
    long advancedAt;

    Report(GroupProgress state, long changedAt) {
      this.state = state;
      this.chosenUpTo = state.chosenUpTo();
      this.storedUpTo = state.storedUpTo();
      this.changedAt = changedAt;
    }
  }

  private final IntMap<Report> byGroup = new IntMap<>();
  private final ChangeLog<Report> changes = new ChangeLog<>(report -> report.changedAt);
  private final ChangeLog<Report> advances = new ChangeLog<>(report -> report.advancedAt);
  private final Set<Integer> ended = new LinkedHashSet<>();
  private long lastNumber;

  /** A group was opened, or its state has changed. */
  public void changed(GroupProgress now) {
    int group = now.group();
    forget(group);
    Report report = new Report(now, ++lastNumber);
    byGroup.put(group, report);
    changes.add(report);
    if (now.participation() != Participation.ENDED) {
      ended.remove(group); // The group may have returned.
    } else if (ended.add(group) && ended.size() > MAX_ENDED) {
      int first = ended.iterator().next();
      ended.remove(first);
      forget(first);
    }
  }

  /**
   * The numbers of a group may have changed, and nothing else.
   *
   * @return false if the group has to be reported as {@link #changed}
   */
  public boolean advanced(int group, long chosenUpTo, long storedUpTo) {
    Report report = byGroup.get(group);
    if (report == null) {
      return false;
    } else if (report.chosenUpTo == chosenUpTo && report.storedUpTo == storedUpTo) {
      return true;
    }
    report.chosenUpTo = chosenUpTo;
    report.storedUpTo = storedUpTo;
    report.advancedAt = ++lastNumber;
    advances.add(report);
    return true;
  }

  /** Stops reporting the end of groups whose deletion the peers learn from the catalog. */
  public void forgetEnded(IntPredicate isDeleted) {
    for (int group : ended.stream().filter(isDeleted::test).toList()) {
      ended.remove(group);
      forget(group);
    }
  }

  private void forget(int group) {
    Report former = byGroup.remove(group);
    if (former != null) {
      former.changedAt = 0;
      former.advancedAt = 0;
    }
  }

  int size() {
    return byGroup.size();
  }

  /** Returns the number of the newest change. */
  public long lastNumber() {
    return lastNumber;
  }

  /**
   * Adds the changes after a number to the lists, as far as one heartbeat can hold them.
   *
   * @return the number up to which the lists have all changes
   */
  long collect(long acknowledged, List<GroupProgress> states, List<Advance> numbers) {
    long upTo = lastNumber;
    for (int at = changes.after(acknowledged); changes.has(at); at = changes.next(at + 1)) {
      Report report = changes.get(at);
      if (states.size() == Heartbeats.MAX_GROUPS) {
        upTo = report.changedAt - 1;
        break;
      }
      states.add(report.state.at(report.state.group(), report.chosenUpTo, report.storedUpTo));
    }
    for (int at = advances.after(acknowledged); advances.has(at); at = advances.next(at + 1)) {
      Report report = advances.get(at);
      if (report.advancedAt > upTo || numbers.size() == Heartbeats.MAX_ADVANCES) {
        return Math.min(upTo, report.advancedAt - 1);
      } else if (report.changedAt <= acknowledged) { // Otherwise its state has the numbers.
        numbers.add(new Advance(report.state.group(), report.chosenUpTo, report.storedUpTo));
      }
    }
    return upTo;
  }
}
