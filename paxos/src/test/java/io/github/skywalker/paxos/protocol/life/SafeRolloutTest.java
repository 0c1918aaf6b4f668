package io.github.skywalker.paxos.protocol.life;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If all nodes are ready, the stop of any one loses no state and no majority. The test checks that
 * for all conditions of a group. A new node stands in for each member that is down. Rule I8.
 */
@Tag("extended")
final class SafeRolloutTest {
  /** A fault of the first two members that their replicas do not show. */
  private enum Hidden {
    NONE,
    CUT_LINK,
    FAILING_DISKS
  }

  private record Situation(Condition group, boolean isPaused, Grace grace, Hidden hidden) {
    Situation(Condition group, boolean isPaused, Grace grace) {
      this(group, isPaused, grace, Hidden.NONE);
    }
  }

  /** The exceptions, with the first cell of their rows in the manual. */
  private enum Exemption {
    /** Otherwise one group would take all nodes out of service until an operator has decided. */
    DISPUTE("A group is in dispute.", each -> each.group.isInDispute()),

    /** Nothing can move, and the nodes must go on serving the other groups. */
    BROKEN(
        "A group on ephemeral nodes is broken everywhere, and has lost its majority.",
        each -> each.group.isEphemeral() && !each.group.most(Place::votes)),

    /** A pause of the moves must not end the service. */
    PAUSED(
        "Moves are paused, the nodes are ephemeral, and the upgrade from 0.8.0 is not finalized.",
        each -> each.isPaused && each.group.isEphemeral()),

    /** The cluster expects the former node to return. */
    NEW_ADDRESS(
        "A node that is not ephemeral is replaced at another address.",
        each -> each.group.has(place -> place.is(State.DOWN))),

    /** Both nodes serve through a third one, and neither is more at fault than the other. */
    CUT("The link between two nodes is cut.", each -> each.hidden == Hidden.CUT_LINK),

    /** An idle node writes nothing, so it cannot know that its next write will fail. */
    UNWRITTEN(
        "A disk has failed, and its node has not written since.",
        each -> each.hidden == Hidden.FAILING_DISKS),

    /** Each member is needed for the majority. */
    SMALL("A group has fewer than three members.", each -> each.group.places().size() < 3),

    /** Otherwise each such event would make all members unready at once. */
    JUST_NOW(
        "A group was just created, or a command has just failed.",
        each -> each.grace != Grace.NONE);

    final String row;

    @SuppressWarnings("ImmutableEnumChecker") // The predicates have no state.
    final Predicate<Situation> applies;

    Exemption(String row, Predicate<Situation> applies) {
      this.row = row;
      this.applies = applies;
    }
  }

  private final Set<Exemption> needed = EnumSet.noneOf(Exemption.class);
  private final List<Situation> violations = new ArrayList<>();
  private int safeStops;

  @Test
  void whileAllNodesAreReadyAStopIsSafeOrOnTheListAndEachExceptionIsNeeded() {
    for (int members : List.of(2, 3, 5)) {
      Condition.forEach(members, group -> check(new Situation(group, false, Grace.NONE)));
    }
    for (Hidden hidden : List.of(Hidden.CUT_LINK, Hidden.FAILING_DISKS)) {
      Condition.forEach(3, group -> check(new Situation(group, false, Grace.NONE, hidden)));
    }
    for (Grace grace : Grace.values()) {
      Condition.forEach(3, group -> check(new Situation(group, grace == Grace.NONE, grace)));
    }

    assertEquals(List.of(), violations.stream().limit(12).toList(), violations.size() + " in all");
    assertEquals(EnumSet.allOf(Exemption.class), needed);
    assertTrue(safeStops > 0);
  }

  @Test
  void theManualListsTheSameExceptions() throws IOException {
    List<String> rows =
        Files.readAllLines(Path.of("../api/docs/orchestrators.md")).stream()
            .dropWhile(line -> !line.startsWith("| exception |"))
            .takeWhile(line -> line.startsWith("|"))
            .skip(2)
            .map(line -> line.split("\\|", -1)[1].strip().replaceAll("\\[(.*?)]\\(.*?\\)", "$1"))
            .toList();

    assertEquals(Stream.of(Exemption.values()).map(each -> each.row).toList(), rows);
  }

  /** Readiness must not get its safety by refusing everything. */
  @Test
  void allNodesAreReadyIfAllFullMembersWorkOrAllWait() {
    Condition.forEach(
        3,
        group -> {
          for (State common : List.of(State.RUNS, State.WAITS)) {
            if (!group.has(
                each -> each.isClosing() || !each.is(each.isWitness() ? State.RUNS : common))) {
              assertTrue(areAllReady(new Situation(group, false, Grace.NONE)), group::toString);
            }
          }
        });
  }

  @Test
  void checkStopRefusesEachHarmfulRestartWhateverTheReadiness() {
    Condition.forEach(
        3,
        group -> {
          for (int node : group.nodes(each -> each.isOpen() && !group.endsWithNode(each))) {
            assertFalse(
                isHarmful(group, node, false) && group.mayStop(node, group.facts()),
                group::toString);
          }
        });
  }

  private void check(Situation now) {
    if (!areAllReady(now)) {
      return;
    }
    boolean needsThird = now.hidden != Hidden.NONE && now.group.places().get(2).votes();
    if (!needsThird
        && now.group.nodes(Place::isUp).stream()
            .noneMatch(node -> isHarmful(now.group, node, now.isPaused))) {
      safeStops++;
      return;
    }
    List<Exemption> excuses =
        Stream.of(Exemption.values()).filter(each -> each.applies.test(now)).toList();
    if (excuses.isEmpty()) {
      violations.add(now);
    } else if (excuses.size() == 1) {
      needed.addAll(excuses);
    }
  }

  private static boolean areAllReady(Situation now) {
    Condition group = now.group;
    GroupFacts facts = group.facts();
    return group.nodes(Place::isUp).stream().allMatch(node -> group.isReady(node, facts, now.grace))
        && !group.has(each ->
            !each.isUp()
                && Takeover.of(facts, each.isWitness(), group.endsWithNode(each), now.isPaused)
                    == Takeover.AWAITED);
  }

  /** Says what a stop does to the group. It does not ask the code that approves stops. */
  private static boolean isHarmful(Condition group, int node, boolean isPaused) {
    Place place = group.places().get(node);
    if (group.isInDispute() && place.runs()) {
      return true; // A state that exists only in the running machines may be the right one.
    }
    Condition after = group.with(node, place.in(State.DOWN));
    boolean losesService =
        (group.most(Place::votes) && !after.most(Place::votes))
            || (group.serves() && !after.serves());
    if (!group.endsWithNode(place)) {
      return losesService;
    }
    boolean moves = !isPaused && group.canPassOn(node);
    return !moves
        && (losesService || (place.hasState() && (isPaused || !after.has(Place::hasState))));
  }
}
