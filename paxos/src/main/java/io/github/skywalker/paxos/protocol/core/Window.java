package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.Value;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The open instances of one ballot, with the count of their votes. An instance is chosen by the
 * count when a majority has accepted it, and all earlier instances of the ballot are chosen by the
 * count: Rule A4.
 */
final class Window {

  /** An open instance. */
  static final class Open {
    final long instance;
    final Value value;
    private long accepted;
    private final long ownSerial;

    private Open(long instance, Value value, long ownSerial) {
      this.instance = instance;
      this.value = value;
      this.ownSerial = ownSerial;
    }

    boolean isAcceptedBy(long bit) {
      return (accepted & bit) != 0;
    }
  }

  private final Voters voters;
  private final long ownBit;
  private final ArrayDeque<Open> open = new ArrayDeque<>(1);
  private long next;

  Window(long first, Voters voters, int self) {
    this.next = first;
    this.voters = voters;
    this.ownBit = voters.bit(self);
  }

  /** The instance that the next value takes. */
  long next() {
    return next;
  }

  /**
   * The highest instance that is chosen by the count of this ballot; {@code first} - 1 if there is
   * none.
   */
  long counted() {
    return next - 1 - open.size();
  }

  int size() {
    return open.size();
  }

  boolean isEmpty() {
    return open.isEmpty();
  }

  /**
   * Opens the next instance. Each instance is opened once, so it has one value in this ballot: Rule
   * A1.
   *
   * @param ownSerial the serial that must be synced before this node's own vote counts: Rule D3
   */
  void open(Value value, long ownSerial) {
    open.add(new Open(next, value, ownSerial));
    next++;
  }

  /** Counts a vote of another node. */
  void accepted(long instance, int node) {
    Open found = find(instance);
    if (found != null) {
      found.accepted |= voters.bit(node);
    }
  }

  private @Nullable Open find(long instance) {
    if (instance <= counted() || instance >= next) {
      return null;
    }
    for (Open each : open) {
      if (each.instance == instance) {
        return each;
      }
    }
    return null;
  }

  /** Removes and returns the lowest open instance, if it is chosen by the count now. */
  @Nullable Open pollChosen(StepOutput disk) {
    Open first = open.peek();
    if (first == null) {
      return null;
    }
    long votes = first.accepted | (disk.isDurable(first.ownSerial) ? ownBit : 0);
    if (!voters.isMajority(votes)) {
      return null;
    }
    return open.poll();
  }

  /** Whether a node has not accepted some open instance. */
  boolean lacksVoteOf(int node) {
    long bit = voters.bit(node);
    for (Open each : open) {
      if (!each.isAcceptedBy(bit)) {
        return true;
      }
    }
    return false;
  }

  /**
   * The lowest open instances that a node has not accepted, up to a number and size; at least one,
   * if there is one.
   */
  List<Open> missing(int node, int most, long maxBytes) {
    List<Open> missing = new ArrayList<>();
    long bytes = 0;
    long bit = voters.bit(node);
    for (Open each : open) {
      if (!each.isAcceptedBy(bit)) {
        bytes += each.value.bytes().length;
        if (missing.size() == most || (bytes > maxBytes && !missing.isEmpty())) {
          break;
        }
        missing.add(each);
      }
    }
    return missing;
  }
}
