package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.Value;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.SimProcess;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Counts the votes in every ballot of one group, independently of the nodes. A ballot chooses an
 * instance when a majority of the members of its epoch has voted for it in this ballot, and the
 * ballot has chosen all earlier instances that it proposed.
 */
final class Ballots {

  /** The messages and votes of one ballot. */
  private static final class BallotState {
    /** The first instance that the Prepare asks for, or 0 if no Prepare was sent. */
    long first;

    /** The first instance for which a value was proposed, or 0. */
    long firstSent;

    /** The last instance of an unbroken sequence that the votes in this ballot have chosen. */
    long chosenUpTo;

    final TreeSet<Integer> promisers = new TreeSet<>();
    final Map<Long, Value> sent = new HashMap<>();
    final Map<Long, TreeSet<Integer>> votes = new HashMap<>();
  }

  private final int group;
  private final Judge judge;
  private final ChosenLog chosen;
  private final TreeMap<Ballot, BallotState> states = new TreeMap<>();

  Ballots(int group, Judge judge, ChosenLog chosen) {
    this.group = group;
    this.judge = judge;
    this.chosen = chosen;
  }

  private BallotState state(Ballot ballot) {
    return states.computeIfAbsent(ballot, one -> new BallotState());
  }

  /** Checks a Prepare that a proposer sends. */
  void prepared(Ballot ballot, long first, SimProcess by) {
    checkOwner(ballot, by);
    BallotState state = state(ballot);
    if (state.first != 0 && state.first != first) {
      judge.fail(
          "no ballot is used twice",
          "group %d: %s is prepared from %d, and was prepared from %d",
          group,
          ballot,
          first,
          state.first);
    }
    state.first = first;
    if (first > chosen.size() + 1) {
      judge.fail(
          "only chosen values are learned",
          "group %d: %s is prepared from %d, but only %d instances are chosen",
          group,
          ballot,
          first,
          chosen.size());
    }
  }

  private void checkOwner(Ballot ballot, SimProcess by) {
    if (ballot.node() != by.nodeId() || ballot.boot() != by.boot()) {
      judge.fail(
          "no ballot is used twice",
          "group %d: %s is used by node %d.%d",
          group,
          ballot,
          by.nodeId(),
          by.boot());
    }
  }

  /** Notes a promise that an acceptor sends. */
  void promised(Ballot ballot, int node) {
    state(ballot).promisers.add(node);
  }

  /** Checks that a prepared proposer has promises from a majority of the members of its epoch. */
  void leads(Ballot ballot, SimProcess by) {
    checkOwner(ballot, by);
    TreeSet<Integer> promisers = new TreeSet<>(state(ballot).promisers);
    promisers.add(by.nodeId());
    if (!isMajority(promisers, ballot)) {
      judge.fail(
          "quorums contain only members",
          "group %d: %s is prepared, with the promises of %s, members are %s",
          group,
          ballot,
          promisers,
          chosen.members(ballot.epoch()));
    }
  }

  private boolean isMajority(SortedSet<Integer> nodes, Ballot ballot) {
    SortedSet<Integer> members = chosen.members(ballot.epoch());
    if (members == null) {
      judge.fail(
          "quorums contain only members",
          "group %d: there is no epoch of ballot %s",
          group,
          ballot);
      return false;
    }
    int counted = 0;
    for (int node : nodes) {
      counted += members.contains(node) ? 1 : 0;
    }
    return counted > members.size() / 2;
  }

  /**
   * Checks a value that a proposer proposes.
   *
   * @return whether the ballot had not proposed a value for this instance before
   */
  boolean proposed(Ballot ballot, long instance, Value value, SimProcess by) {
    checkOwner(ballot, by);
    BallotState state = state(ballot);
    Value before = state.sent.putIfAbsent(instance, value);
    if (before != null) {
      if (!before.equals(value)) {
        judge.fail(
            "one value for each instance and ballot",
            "group %d, instance %d: %s proposes %s, and has proposed %s",
            group,
            instance,
            ballot,
            value,
            before);
      }
      return false;
    }
    if (state.firstSent == 0) {
      state.firstSent = instance;
      state.chosenUpTo = instance - 1;
      if (state.first != 0 && state.first != instance) {
        judge.fail(
            "quorums count the votes of one ballot",
            "group %d: %s was prepared from %d, and begins at %d",
            group,
            ballot,
            state.first,
            instance);
      }
    }
    if (instance <= chosen.size()
        && ballot.above(chosen.ballot(instance))
        && !chosen.value(instance).equals(value)) {
      judge.fail(
          "one chosen value for each instance",
          "group %d, instance %d: %s was chosen in %s, but %s proposes %s",
          group,
          instance,
          chosen.value(instance),
          chosen.ballot(instance),
          ballot,
          value);
    }
    return true;
  }

  /**
   * Counts a vote.
   *
   * @return whether the vote made at least one instance chosen
   */
  boolean voted(Ballot ballot, long instance, int node) {
    BallotState state = states.get(ballot);
    if (state == null || !state.sent.containsKey(instance)) {
      judge.fail(
          "only proposed values are chosen",
          "group %d, instance %d: node %d votes in %s, which has proposed nothing for it",
          group,
          instance,
          node,
          ballot);
      return false;
    }
    state.votes.computeIfAbsent(instance, one -> new TreeSet<>()).add(node);
    boolean any = false;
    while (true) {
      SortedSet<Integer> votes = state.votes.get(state.chosenUpTo + 1);
      if (votes == null || !isMajority(votes, ballot)) {
        return any;
      }
      state.chosenUpTo++;
      choose(ballot, state.chosenUpTo, state.sent.get(state.chosenUpTo));
      any = true;
      if (judge.hasFailed()) {
        return true;
      }
    }
  }

  private void choose(Ballot ballot, long instance, Value value) {
    for (Map.Entry<Ballot, BallotState> higher : states.tailMap(ballot, false).entrySet()) {
      Value other = higher.getValue().sent.get(instance);
      if (other != null && !other.equals(value)) {
        judge.fail(
            "one chosen value for each instance",
            "group %d, instance %d: %s is chosen in %s, but %s has proposed %s",
            group,
            instance,
            value,
            ballot,
            higher.getKey(),
            other);
      }
    }
    chosen.chosen(instance, value, ballot);
  }

  /** Checks that a node has given each vote that it tells a learner of. Rule A10. */
  void shared(Ballot ballot, long upTo, int node) {
    BallotState state = state(ballot);
    for (long instance = state.chosenUpTo + 1; instance <= upTo; instance++) {
      SortedSet<Integer> votes = state.votes.get(instance);
      if (votes == null || !votes.contains(node)) {
        judge.fail(
            "each vote is on disk before it is sent",
            "group %d: node %d tells of its votes in %s up to %d, and has none at %d",
            group,
            node,
            ballot,
            upTo,
            instance);
        return;
      }
    }
  }

  /** Checks the highest instance that a proposer announces as chosen. */
  void announced(Ballot ballot, long upTo) {
    BallotState state = states.get(ballot);
    long counted;
    if (state == null) {
      counted = 0;
    } else if (state.firstSent != 0) {
      counted = state.chosenUpTo;
    } else {
      // A node that is the only member sends no Prepare, so the first instance of its ballot is
      // unknown.
      counted = state.first != 0 ? state.first - 1 : chosen.size();
    }
    if (state == null || upTo > counted) {
      judge.fail(
          "quorums count the votes of one ballot",
          "group %d: %s announces %d, but its votes reach %d",
          group,
          ballot,
          upTo,
          counted);
    }
  }
}
