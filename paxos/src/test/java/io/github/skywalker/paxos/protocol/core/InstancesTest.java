package io.github.skywalker.paxos.protocol.core;

import static io.github.skywalker.paxos.protocol.core.TestValues.ballot;
import static io.github.skywalker.paxos.protocol.core.TestValues.members;
import static io.github.skywalker.paxos.protocol.core.TestValues.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.Plain;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bounds of the log in memory. The values of the simulator are too small to reach them. */
class InstancesTest {

  private static final int MIB = 1 << 20;

  private final Instances instances = new Instances(0, 10, () -> Long.MAX_VALUE);

  private static Value of(int bytes) {
    return value("x".repeat(bytes));
  }

  /** Rule Q2. */
  @ParameterizedTest
  @ValueSource(strings = {"log", "checkpoint", "stop"})
  void groupsThatLagShareABudgetUntilTheirLagEnds(String end) {
    Value value = of(1_000);
    LagBudget budget = new LagBudget(2L * value.bytes().length);
    Instances other = new Instances(0, 10, () -> Long.MAX_VALUE);
    instances.setLagBudget(budget);
    other.setLagBudget(budget);
    instances.accept(2, Ballot.ZERO, value);
    assertTrue(other.hasRoomFor(2, value));
    instances.accept(3, Ballot.ZERO, value);
    assertFalse(other.hasRoomFor(2, value));
    assertFalse(instances.hasRoomFor(4, value));
    assertTrue(instances.hasRoomFor(1, value));

    switch (end) {
      case "log" -> instances.choose(1, value);
      case "checkpoint" -> instances.cover(2);
      default -> instances.setLagBudget(null);
    }
    other.accept(2, Ballot.ZERO, value);
    assertTrue(other.hasRoomFor(3, value));
  }

  @Test
  void twoWindowsOfVotesWithoutAGapNeedNoBudget() {
    instances.setLagBudget(new LagBudget(0));
    for (int i = 1; i <= 10; i++) {
      assertTrue(instances.hasRoomFor(i, of(1)));
      instances.accept(i, Ballot.ZERO, of(1));
    }
    assertFalse(instances.hasRoomFor(11, of(1)));
  }

  @Test
  void theLastChosenValuesAreKept() {
    for (int i = 1; i <= 12; i++) {
      instances.choose(i, value("v" + i));
    }
    assertEquals(2, instances.floor());
    assertNull(instances.get(2));
    assertNotNull(instances.get(3));
  }

  @Test
  void chosenValuesKeepTheirInstancesWhenTheShareGrows() {
    long[] share = {3L * value("v01").bytes().length};
    Instances shared = new Instances(0, 10, () -> share[0]);
    for (int i = 1; i <= 40; i++) {
      share[0] = i > 6 ? MIB : share[0];
      shared.choose(i, value("v" + i));
      for (long held : shared.heldFrom(1)) {
        assertEquals(value("v" + held), shared.get(held).value);
      }
    }
    shared.accept(43, ballot(1), value("open"));
    assertEquals(List.of(39L, 40L, 43L), shared.heldFrom(39));
  }

  @Test
  void largeValuesAreKeptOnlyUpToTheBoundInBytes() {
    for (int i = 1; i <= 4; i++) {
      instances.choose(i, of(MIB));
    }
    assertEquals(1, instances.floor(), "four of them are a little more than the bound");
    assertTrue(instances.tailBytes() <= Instances.MAX_TAIL_BYTES);
    instances.choose(5, of((int) Instances.MAX_TAIL_BYTES));
    assertEquals(5, instances.floor(), "not even one that is larger than all of it");
    assertEquals(0, instances.tailBytes());
    instances.choose(6, value("small"));
    assertNotNull(instances.get(6));
  }

  @Test
  void aGroupKeepsItsShareAlsoWhenThatShrinks() {
    long[] share = {3 * MIB};
    Instances shared = new Instances(0, 10, () -> share[0]);
    for (int i = 1; i <= 4; i++) {
      shared.choose(i, of(MIB / 2));
    }
    assertEquals(0, shared.floor());
    share[0] = MIB;
    shared.choose(5, of(MIB / 4));
    assertEquals(3, shared.floor());
    assertTrue(shared.tailBytes() <= MIB);
  }

  /**
   * The former leader has died before anything was chosen, and has left as many votes here as fit.
   * The next one begins with the same instances.
   */
  @Test
  void anAcceptorWithFullMemoryVotesForTheSameInstancesInTheNextBallot() {
    Value large = of(64 * MIB);
    List<String> said = new ArrayList<>();
    TestNode testNode =
        new TestNode(
            3,
            members(3),
            boot -> Plain.options(3, boot, false, 8, 1000, 100, 0, 1000, () -> Long.MAX_VALUE, 1),
            new TestNode.Watcher() {
              @Override
              public void sends(TestNode from, int to, Message message) {
                said.add(message.getClass().getSimpleName());
              }

              @Override
              public void tells(TestNode from, Outcome outcome) {}
            });
    testNode.start(Long.MIN_VALUE);
    for (int round = 1; round <= 2; round++) {
      Ballot its = new Ballot(0, round, round, 1);
      testNode.step(new Event.Received(round, new Message.Prepare(its, 1)), round);
      for (int i = 1; i <= 4; i++) {
        testNode.step(new Event.Received(round, new Message.Accept(its, i, large, 0, 0)), round);
      }
      testNode.sync(round);
      said.removeIf("Promise"::equals);
      assertEquals(List.of("Accepted", "Accepted", "Accepted", "Accepted"), said, its.toString());
      said.clear();
    }
  }

  @Test
  void votesFitUpToTheBoundAndAgainAfterOthersAreChosenOrReplaced() {
    Value large = of(64 * MIB);
    for (int i = 2; i <= 4; i++) {
      assertTrue(instances.hasRoomFor(i, large));
      instances.accept(i, ballot(1), large);
    }
    assertFalse(instances.hasRoomFor(5, large), "a value has more bytes than its payload");
    assertTrue(instances.hasRoomFor(4, large), "in the place of another");
    assertTrue(instances.hasRoomFor(1, large), "which is to be chosen next");
    instances.accept(1, ballot(1), large);
    assertTrue(instances.hasRoomFor(1, large));
    assertFalse(instances.hasRoomFor(5, large));
    instances.accept(4, ballot(2), value("small"));
    assertTrue(instances.hasRoomFor(5, large));
    instances.accept(5, ballot(2), large);
    assertFalse(instances.hasRoomFor(4, large), "in the place of one that is smaller");
    instances.choose(1, large);
    assertTrue(instances.hasRoomFor(4, large));
  }

  @Test
  void valuesThatACheckpointCoversLeaveTheMemory() {
    instances.choose(1, value("kept"));
    instances.accept(2, ballot(1), value("covered"));
    instances.accept(5, ballot(1), value("above"));
    instances.cover(4);
    assertEquals(0, instances.tailBytes());
    assertEquals(value("above").bytes().length, instances.openBytes());
    assertNull(instances.get(2));
    assertEquals(5, instances.top());
  }
}
