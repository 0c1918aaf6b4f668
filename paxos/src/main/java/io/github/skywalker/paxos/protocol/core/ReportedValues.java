package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.core.Message.Promise;
import io.github.skywalker.paxos.protocol.core.Message.Report;
import io.github.skywalker.util.Invariant;
import io.github.skywalker.util.Rare;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The values that the promises of one ballot report, and that the proposer must propose again.
 * Rules P7, P9.
 */
final class ReportedValues {

  private static final class Coverage {
    long next;
    boolean complete;
  }

  private final Ballot ballot;
  private final long first;
  private final Voters voters;
  private final Map<Integer, Coverage> coverages = new HashMap<>();
  private final Map<Long, Report> best = new HashMap<>();
  private long complete;
  private long top;

  ReportedValues(Ballot ballot, long first, Voters voters) {
    this.ballot = ballot;
    this.first = first;
    this.voters = voters;
    this.top = first - 1;
  }

  /**
   * Adds a part of a promise, if it answers this ballot, comes from a member, and continues the
   * earlier parts. Rules P3, P8.
   */
  void add(int from, Promise part) {
    if (!part.ballot().equals(ballot) || part.first() != first || !voters.contains(from)) {
      return;
    }
    Coverage coverage = coverages.computeIfAbsent(from, node -> new Coverage());
    long next = coverage.next == 0 ? first : coverage.next;
    // A repeated part may begin and end at other instances, so only its range counts.
    if (coverage.complete || part.from() > next || (part.next() != 0 && part.next() <= next)) {
      return;
    }
    part.reports().forEach(this::add);
    coverage.next = part.next();
    if (part.next() == 0) {
      coverage.complete = true;
      complete |= voters.bit(from);
    }
  }

  private void add(Report report) {
    if (report.instance() < first) {
      return;
    }
    best.merge(report.instance(), report, ReportedValues::better);
    top = Math.max(top, report.instance());
  }

  private static Report better(Report one, Report other) {
    Ballot first = one.accepted();
    Ballot second = other.accepted();
    Invariant.check(
        !Objects.equals(first, second) || one.value().equals(other.value()),
        first == null
            ? "Two values are reported chosen at one instance"
            : "Two values were accepted at one instance in one ballot");
    if (first == null) {
      return one;
    }
    return second == null || second.above(first) ? other : one;
  }

  /** The first instance that a member has not reported yet; 0 if its promise is complete. */
  long missingFrom(int node) {
    Coverage coverage = coverages.get(node);
    return coverage == null ? first : coverage.next;
  }

  /** Whether the promises of a majority are complete. */
  boolean isComplete() {
    return voters.isMajority(complete);
  }

  /** Whether the promise of a member is complete. */
  boolean has(int node) {
    return (complete & voters.bit(node)) != 0;
  }

  /** The highest reported instance; {@code first} - 1 if there is none. */
  long top() {
    return top;
  }

  /** The value to propose at an instance from {@code first} to {@link #top}. Rule P9. */
  Value pick(long instance) {
    return valueOf(best.get(instance));
  }

  /** Returns the same value as {@link #pick}, and forgets it, because the ballot may last long. */
  Value take(long instance) {
    return valueOf(best.remove(instance));
  }

  private static Value valueOf(@Nullable Report report) {
    if (report == null) {
      Rare.reached("P9: a new ballot fills an instance without a vote");
      return Value.NOOP;
    }
    return report.value();
  }
}
