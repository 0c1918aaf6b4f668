package io.github.skywalker.paxos.protocol.life;

import io.github.skywalker.paxos.managed.placement.WitnessBounds;
import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.paxos.protocol.heartbeats.VersionReport;
import io.github.skywalker.paxos.protocol.life.Readiness.Fault;
import io.github.skywalker.paxos.protocol.life.Readiness.Grace;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts.Contact;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts.Presence;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts.Progress;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts.Tenure;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * A model of one group, for the tests that enumerate all its conditions. It only says what each
 * replica is and notices. All judgements come from the production code.
 *
 * @param isEphemeral whether the full members are ephemeral
 */
record Condition(List<Place> places, boolean isInDispute, boolean isEphemeral) {
  /** The id of a node that is no member. */
  static final int NEW_NODE = 99;

  private static final long UP_TO = 1_000_000;

  enum State {
    RUNS,
    LAGS,
    /** It executes and does not vote, as on a full disk. */
    LEARNS,
    /** A machine hangs, and too few commands have followed for a lag. */
    HANGS,
    WAITS,
    OUTVOTED,
    /** It gets no state, because the group is in dispute. */
    EMPTY,
    REBUILDS,
    ENDED,
    CANNOT_OPEN,
    /** The node is down, and keeps its disk. */
    DOWN,
    LOST
  }

  /** One member. */
  record Place(State state, boolean isWitness, boolean isClosing) {
    boolean is(State... any) {
      return List.of(any).contains(state);
    }

    boolean isUp() {
      return !is(State.DOWN, State.LOST);
    }

    boolean isOpen() {
      return isUp() && !is(State.ENDED, State.CANNOT_OPEN);
    }

    boolean votes() {
      return isOpen() && state != State.LEARNS;
    }

    /** Whether the machines run on a state that may be right. */
    boolean runs() {
      return !isWitness && is(State.RUNS, State.LAGS, State.LEARNS, State.OUTVOTED);
    }

    boolean hasState() {
      return runs() || is(State.WAITS, State.HANGS);
    }

    boolean serves() {
      return !isWitness && is(State.RUNS, State.LAGS);
    }

    Place in(State next) {
      return new Place(next, isWitness, isClosing);
    }

    @Override
    public String toString() {
      return (isClosing ? "closing " : "") + (isWitness ? "witness " : "") + state;
    }
  }

  /** Passes each condition of a number of members to a check. Their order does not matter. */
  static void forEach(int members, Consumer<Condition> check) {
    for (boolean isEphemeral : List.of(false, true)) {
      for (boolean isInDispute : List.of(false, true)) {
        List<Place> kinds = kinds(members, isInDispute, isEphemeral);
        choose(
            kinds,
            0,
            members,
            new ArrayList<>(),
            places -> {
              if (places.stream().filter(Place::isWitness).count() <= WitnessBounds.most(members)) {
                check.accept(new Condition(List.copyOf(places), isInDispute, isEphemeral));
              }
            });
      }
    }
  }

  /** Among five members, only those close whose states are intact, waiting or faulty. */
  private static List<Place> kinds(int members, boolean isInDispute, boolean isEphemeral) {
    List<Place> kinds = new ArrayList<>();
    for (State state : State.values()) {
      for (boolean isWitness : List.of(false, true)) {
        Place place = new Place(state, isWitness, false);
        boolean exists =
            isWitness
                ? place.is(State.RUNS, State.LEARNS, State.ENDED, State.DOWN, State.LOST)
                : !(isEphemeral && place.is(State.DOWN))
                    // Heartbeats do not show a hang during a dispute.
                    && !(isInDispute
                        ? place.is(State.HANGS)
                        : place.is(State.OUTVOTED, State.EMPTY));
        if (exists) {
          kinds.add(place);
        }
        if (exists
            && place.isUp()
            && (members < 5 || place.is(State.RUNS, State.WAITS, State.REBUILDS))) {
          kinds.add(new Place(state, isWitness, true));
        }
      }
    }
    return kinds;
  }

  private static void choose(
      List<Place> kinds, int from, int size, List<Place> chosen, Consumer<List<Place>> check) {
    if (chosen.size() == size) {
      check.accept(chosen);
      return;
    }
    for (int kind = from; kind < kinds.size(); kind++) {
      chosen.add(kinds.get(kind));
      choose(kinds, kind, size, chosen, check);
      chosen.remove(chosen.size() - 1);
    }
  }

  /** Returns the members that match. The id of a member is its index. */
  List<Integer> nodes(Predicate<Place> matches) {
    return IntStream.range(0, places.size())
        .filter(node -> matches.test(places.get(node)))
        .boxed()
        .toList();
  }

  boolean has(Predicate<Place> matches) {
    return places.stream().anyMatch(matches);
  }

  boolean most(Predicate<Place> matches) {
    return nodes(matches).size() > places.size() / 2;
  }

  boolean serves() {
    return most(Place::votes) && has(Place::serves);
  }

  /** Whether the disk of a member ends with its node. Witnesses are not ephemeral here. */
  boolean endsWithNode(Place place) {
    return isEphemeral && !place.isWitness;
  }

  Condition map(UnaryOperator<Place> change) {
    return new Condition(places.stream().map(change).toList(), isInDispute, isEphemeral);
  }

  Condition with(int node, Place place) {
    List<Place> next = new ArrayList<>(places);
    next.set(node, place);
    return new Condition(next, isInDispute, isEphemeral);
  }

  Condition withoutDispute() {
    return new Condition(places, false, isEphemeral);
  }

  GroupFacts facts() {
    return new GroupFacts(
        IntStream.range(0, places.size())
            .mapToObj(node -> factsOf(node, places.get(node)))
            .toList(),
        List.of(factsOf(NEW_NODE, new Place(State.RUNS, false, false))));
  }

  private ReplicaFacts factsOf(int node, Place place) {
    Tenure tenure =
        place.is(State.LOST) || endsWithNode(place) ? Tenure.UNTIL_STOP : Tenure.LASTING;
    long upTo = place.is(State.EMPTY) ? 0 : place.is(State.LAGS) ? 1 : UP_TO;
    return new ReplicaFacts(
        node,
        !place.isUp() ? Contact.DOWN : place.isClosing ? Contact.CLOSING : Contact.UP,
        place.isClosing && endsWithNode(place) ? Tenure.ENDING : tenure,
        switch (place.state) {
          case LEARNS -> Presence.LEARNS;
          case ENDED -> Presence.ENDED;
          case CANNOT_OPEN -> Presence.CANNOT_OPEN;
          default -> Presence.VOTES;
        },
        place.isWitness ? StateCondition.NONE : conditionOf(place.state),
        !place.is(
            State.HANGS,
            State.WAITS,
            State.OUTVOTED,
            State.REBUILDS,
            State.ENDED,
            State.CANNOT_OPEN),
        false,
        VersionReport.NONE,
        new Progress(upTo, 0, 0, 0, true, true));
  }

  private StateCondition conditionOf(State state) {
    return switch (state) {
      case HANGS -> StateCondition.HANGS;
      case WAITS -> isInDispute ? StateCondition.WAITING_IN_DISPUTE : StateCondition.WAITING;
      case REBUILDS -> StateCondition.FAULTY;
      case ENDED, CANNOT_OPEN -> StateCondition.UNKNOWN;
      default -> isInDispute ? StateCondition.IN_DISPUTE : StateCondition.INTACT;
    };
  }

  /** Whether the running node of a member is ready. */
  boolean isReady(int node, GroupFacts facts, Grace grace) {
    Place place = places.get(node);
    Set<Fault> symptoms = EnumSet.noneOf(Fault.class);
    switch (place.state) {
      case WAITS, ENDED, CANNOT_OPEN -> symptoms.add(Fault.HALTED);
      case REBUILDS -> symptoms.add(Fault.REBUILDS);
      case LAGS, EMPTY -> symptoms.add(Fault.LAGS);
      case LEARNS -> symptoms.add(place.isWitness ? Fault.WITNESS_REFUSES : Fault.REFUSES);
      default -> {}
    }
    if (!most(Place::votes)) {
      symptoms.add(Fault.NO_MASTER);
    } else if (place.isWitness && !facts.has(ReplicaFacts::works)) {
      symptoms.add(Fault.NO_FULL_MEMBER);
    }
    return !place.isClosing && Readiness.judge(facts, node, symptoms, grace).isFit();
  }

  /** Whether the cluster lets a closing ephemeral member pass its replica to a new node. */
  boolean canPassOn(int node) {
    return most(Place::votes)
        && facts()
            .afterMove(List.of(node), List.of(NEW_NODE))
            .obstacle(Remainder.Step.LEAVE)
            .isEmpty();
  }

  /** Asks {@code check-stop}. */
  boolean mayStop(int node, GroupFacts facts) {
    return facts
        .afterStop(node, UP_TO, (one, other) -> false)
        .obstacle(Remainder.Step.STOP)
        .isEmpty();
  }
}
