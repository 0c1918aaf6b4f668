package io.github.skywalker.paxos.backup;

import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.paxos.group.copy.SurvivingNode;
import io.github.skywalker.paxos.group.log.LostRecords;
import io.github.skywalker.paxos.runtime.codec.LogRecordCodec;
import io.github.skywalker.storage.node.PeerRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Finds surviving nodes that have executed different values. That happens after a data directory
 * was rolled back or emptied. No rule can decide between them, so the operator must.
 */
final class SurvivorConflicts {

  private static final String ADVICE =
      " A data directory was rolled back or emptied, and both may have acknowledged changes that"
          + " the other lacks. Nothing was created. Choose the changes to keep, and name only the"
          + " directories that agree with them. To look at both, recover each into its own"
          + " cluster.";

  private SurvivorConflicts() {}

  /** Throws if one node knows another one with a different data directory. */
  static void checkDirectories(List<SurvivingNode> nodes) throws IOException {
    for (SurvivingNode peer : nodes) {
      for (SurvivingNode node : nodes) {
        PeerRecord known = peer.meta().peers().get(node.meta().nodeId());
        if (known != null && !known.hasDataId(node.meta().dataId())) {
          throw new IOException(
              String.format(
                  "The directories disagree: %s knows another data directory for the node of %s.%s",
                  name(peer), name(node), ADVICE));
        }
      }
    }
  }

  /** Throws if two of the nodes that host a group have different founders or values in it. */
  static void checkGroup(int group, List<SurvivingNode> hosts) throws IOException {
    List<History> histories = new ArrayList<>();
    for (SurvivingNode host : hosts.size() > 1 ? hosts : List.<SurvivingNode>of()) {
      History next = new History(group, host);
      for (History earlier : histories) {
        compare(earlier, next);
      }
      histories.add(next);
    }
  }

  private static void compare(History one, History other) throws IOException {
    if (!one.founding.members().isEmpty()
        && !other.founding.members().isEmpty()
        && !BuiltInState.haveSameNodes(one.founding, other.founding)) {
      throw conflict(one, other, "they have different founding members");
    }
    long last = Math.min(one.executedUpTo, other.executedUpTo);
    for (long at = Math.max(one.first, other.first); at <= last; at++) {
      OptionalInt ones = one.checksum(at);
      OptionalInt others = other.checksum(at);
      if (ones.isPresent() && others.isPresent() && !ones.equals(others)) {
        throw conflict(one, other, "they have executed different values at instance " + at);
      }
    }
  }

  private static IOException conflict(History one, History other, String difference) {
    return new IOException(
        String.format(
            "The directories disagree in group %s: %s. %s, and %s.%s",
            one.group, difference, one, other, ADVICE));
  }

  private static String name(SurvivingNode node) {
    return node.directory() + " (node " + node.meta().nodeId() + ")";
  }

  /** The values that one node is known to have executed in a group. */
  private static final class History {
    final int group;
    final SurvivingNode node;
    final Membership founding;

    /** The lowest instance whose checksum may be known. */
    final long first;

    final long executedUpTo;

    /** The last instance whose record in the log is an executed value. */
    private final long loggedUpTo;

    /** Null if the log is intact. In a damaged one, a lost record may have replaced a vote. */
    private final @Nullable LostRecords losses;

    /** The checksums of the last values of the checkpoints, by instance. */
    private final NavigableMap<Long, Integer> marks;

    History(int group, SurvivingNode node) throws IOException {
      this.group = group;
      this.node = node;
      LogRecordCodec.State state = node.state(group);
      this.founding = state == null ? LogRecordCodec.NO_FOUNDERS : state.founding();
      this.marks = node.lastValues(group);
      long cleaned = node.records().cleanedUpTo(group);
      this.losses =
          node.records().damage().containsKey(group) ? LostRecords.of(node.records(), group) : null;
      this.loggedUpTo =
          losses != null
              ? losses.hint()
              : Math.max(node.hint(group, cleaned), node.disagreementInstance(group));
      this.first = marks.isEmpty() ? cleaned + 1 : Math.min(cleaned + 1, marks.firstKey());
      this.executedUpTo = marks.isEmpty() ? loggedUpTo : Math.max(loggedUpTo, marks.lastKey());
    }

    OptionalInt checksum(long instance) throws IOException {
      Integer mark = marks.get(instance);
      if (mark != null) {
        return OptionalInt.of(mark);
      }
      boolean isExecuted =
          instance <= loggedUpTo && (losses == null || !losses.isDoubtful(instance));
      LogRecordCodec.Held held = isExecuted ? node.value(group, instance) : null;
      return held == null ? OptionalInt.empty() : OptionalInt.of(held.value().checksum());
    }

    @Override
    public String toString() {
      return name(node)
          + " has values up to instance "
          + Math.max(executedUpTo, node.records().last(group));
    }
  }
}
