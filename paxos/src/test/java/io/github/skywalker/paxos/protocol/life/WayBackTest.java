package io.github.skywalker.paxos.protocol.life;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.paxos.protocol.life.Condition.Place;
import io.github.skywalker.paxos.protocol.life.Condition.State;
import io.github.skywalker.paxos.protocol.life.Readiness.Grace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * From each condition of a group, the steps that the health names are accepted, and lead back to
 * service. None of them gives up a state that another step could keep. Rule I9.
 */
@Tag("extended")
final class WayBackTest {
  /** Each step ends one kind of fault, and a started member can bring a further one. */
  private static final int MAX_STEPS = 6;

  /** A step that the cluster would refuse, or that would lose data without need. */
  private static final class Refusal extends Exception {
    private static final long serialVersionUID = 1;

    Refusal(String why) {
      super(why, null, false, false);
    }
  }

  private final Set<Remedy> used = EnumSet.noneOf(Remedy.class);

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void theNamedStepsLeadBackToService(int members) {
    List<String> deadEnds = new ArrayList<>();
    Condition.forEach(
        members,
        group -> {
          for (State started : List.of(State.RUNS, State.WAITS)) {
            try {
              follow(group, started);
            } catch (Refusal refusal) {
              deadEnds.add(group + ": " + refusal.getMessage() + "\n");
            }
          }
        });

    assertEquals(List.of(), deadEnds.stream().limit(12).toList(), deadEnds.size() + " in all");
    EnumSet<Remedy> outsideModel = EnumSet.of(Remedy.RECOVER_CLUSTER, Remedy.AWAIT_NAMED_STATE);
    assertEquals(EnumSet.complementOf(outsideModel), used);
  }

  /** The recovery of a group is a command in the catalog. */
  @Test
  void noGroupIsRecoveredWithoutTheCatalog() {
    Condition.forEach(
        3,
        group -> {
          if (Remedy.of(group.facts(), true) == Remedy.RECOVER_GROUP) {
            assertEquals(Remedy.RECOVER_CLUSTER, Remedy.of(group.facts(), false));
          }
        });
  }

  @Test
  void theManualHasEachStep() throws IOException {
    String page = Files.readString(Path.of("../api/docs/metrics.md"));
    for (Remedy remedy : EnumSet.complementOf(EnumSet.of(Remedy.NONE))) {
      String beginning = remedy.advice.split("[,.]| \"", -1)[0];
      assertTrue(page.contains("| `" + beginning), beginning);
    }
  }

  /** Acts as the operator. A member that is started or repaired gets a given state. */
  private void follow(Condition first, State started) throws Refusal {
    Condition group = first;
    for (int step = 0; step < MAX_STEPS; step++) {
      boolean isDecided = !group.isInDispute() || !group.has(Place::runs);
      if (group.serves() && isDecided && !group.has(Place::isClosing)) {
        return;
      }
      Remedy remedy = Remedy.of(group.facts(), true);
      used.add(remedy);
      group = settle(apply(remedy, group, started));
    }
    throw new Refusal(
        "no service in " + group + ", with the advice " + Remedy.of(group.facts(), true));
  }

  /** Lets the closing nodes end. */
  private static Condition settle(Condition before) {
    Condition group = before;
    for (int node : before.nodes(Place::isClosing)) {
      Place place = group.places().get(node);
      State next =
          !group.endsWithNode(place)
              ? State.DOWN
              : group.canPassOn(node) ? place.state() : State.LOST;
      group = group.with(node, new Place(next, place.isWitness(), false));
    }
    return group;
  }

  private static Condition apply(Remedy remedy, Condition group, State started) throws Refusal {
    Predicate<Place> isRepairable =
        each ->
            each.is(State.DOWN, State.LEARNS)
                || (each.is(State.ENDED, State.CANNOT_OPEN) && !group.endsWithNode(each));
    return switch (remedy) {
      case NONE -> group;
      case REPAIR_MEMBERS -> {
        require(group.has(isRepairable), "no member can be started");
        yield group.map(each ->
            !isRepairable.test(each) ? each : each.in(each.isWitness() ? State.RUNS : started));
      }
      case NAME_STATE -> {
        require(group.isInDispute() && group.has(Place::runs), "no state can be named (H9)");
        require(group.most(Place::isOpen), "too few members learn of the decision (H9)");
        yield group.withoutDispute().map(each -> each.votes() ? each.in(State.RUNS) : each);
      }
      case CORRECT_MACHINE -> rollOut(group);
      case RECOVER_GROUP -> {
        require(
            !group.most(isRepairable.or(Place::votes)), "a recovery may lose data without need");
        List<Integer> sources = group.nodes(each -> each.votes() && each.hasState());
        require(!sources.isEmpty(), "no replica can be copied (G9)");
        boolean runs = group.places().get(sources.get(0)).runs();
        yield group
            .withoutDispute()
            .map(each -> new Place(runs ? State.RUNS : State.WAITS, false, false));
      }
      case RESTORE -> {
        require(
            !group.has(each -> each.hasState() || (!each.isWitness() && isRepairable.test(each))),
            "a restore gives up a state");
        yield group.withoutDispute().map(each -> new Place(State.RUNS, each.isWitness(), false));
      }
      case AWAIT_NAMED_STATE -> throw new Refusal("no decision was made");
      case RECOVER_CLUSTER -> throw new Refusal("the catalog works");
    };
  }

  /**
   * Gives the corrected release to one member, as an orchestrator that waits for readiness does.
   */
  private static Condition rollOut(Condition group) throws Refusal {
    List<Integer> faulty = group.nodes(each -> each.is(State.WAITS, State.HANGS));
    require(!faulty.isEmpty(), "no machine needs a correction");
    int node = faulty.get(0);
    GroupFacts facts = group.facts();
    if (group.isEphemeral() && Takeover.of(facts, false, true, false) == Takeover.AWAITED) {
      if (group.has(Place::isClosing)) {
        return group; // The new node first takes over from these.
      }
      node =
          group.nodes(each -> each.is(State.LOST)).stream()
              .filter(lost ->
                  facts
                      .afterMove(List.of(lost), List.of(Condition.NEW_NODE))
                      .obstacle(Remainder.Step.MOVE)
                      .isEmpty())
              .findFirst()
              .orElseThrow(() -> new Refusal("the new node waits for a place that it cannot get"));
    } else if (group.isEphemeral()) {
      require(group.canPassOn(node), "the old node cannot pass its replica on");
    }
    Condition next = group.with(node, new Place(State.RUNS, false, false));
    require(next.isReady(node, next.facts(), Grace.NONE), "the corrected node stays unready");
    return next;
  }

  private static void require(boolean holds, String otherwise) throws Refusal {
    if (!holds) {
      throw new Refusal(otherwise);
    }
  }
}
