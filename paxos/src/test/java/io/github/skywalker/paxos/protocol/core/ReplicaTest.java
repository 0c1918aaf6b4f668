package io.github.skywalker.paxos.protocol.core;

import static io.github.skywalker.paxos.protocol.core.TestValues.RETRY;
import static io.github.skywalker.paxos.protocol.core.TestValues.members;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.util.Labels;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a replica whose step fails, or whose group halts. */
class ReplicaTest {

  private static final Ballot BALLOT = new Ballot(0, 1, 2, 1);

  private boolean broken;

  private long share() {
    if (broken) {
      throw new IllegalStateException("a fault in the middle of a step");
    }
    return Long.MAX_VALUE;
  }

  /** The output of a failed step may be incomplete. */
  @Test
  void aFailedStepSendsAndWritesNothing() {
    Replica replica = replica();
    replica.step(received(new Message.Accept(BALLOT, 1, Value.NOOP, 0, 0)), 1);
    broken = true;
    Event next = received(new Message.Accept(BALLOT, 2, Value.NOOP, 1, 0));
    assertThrows(IllegalStateException.class, () -> replica.step(next, 2));
    Ready last = replica.step(new Event.Halt("a step failed"), 3);
    assertEquals(0, last.writes.size());
    assertEquals(0, last.afterSync.size());
    assertInstanceOf(Outcome.Halted.class, last.outcomes.get(last.outcomes.size() - 1));
  }

  /** Rule Q2. The votes of a halted group stay in memory until the group is closed or removed. */
  @Test
  void aHaltedGroupKeepsItsPartOfTheLagBudget() {
    Value value = TestValues.value("a vote behind a gap");
    LagBudget budget = new LagBudget(value.bytes().length);
    Replica replica = replica();
    replica.setLagBudget(budget);
    replica.step(received(new Message.Accept(BALLOT, 5, value, 0, 0)), 1);
    assertFalse(budget.hasRoomFor(1));
    replica.step(new Event.Halt("a machine failed"), 2);
    assertFalse(budget.hasRoomFor(1));
    replica.step(new Event.Drop(), 3);
    assertTrue(budget.hasRoomFor(value.bytes().length));
  }

  @Test
  void aStepThatEndsInAnImpossibleStateHaltsTheGroupAndSendsNothing() {
    Replica replica = replica();
    replica.instances.choose(1, Value.NOOP); // The value is not executed.
    Ready ready = replica.step(received(new Message.Accept(BALLOT, 2, Value.NOOP, 0, 0)), 1);
    assertEquals(List.of(), ready.writes);
    assertEquals(List.of(), ready.afterSync);
    assertEquals(
        "a rule of the protocol is broken: Instance 0 was executed last, but all up to 1 are"
            + " chosen",
        replica.haltReason());
  }

  private Replica replica() {
    return new Replica(
        Plain.options(1, 1, true, 8, 1_000, RETRY, 1_000, 10_000, this::share, 1),
        Ballot.ZERO,
        members(3),
        Plain.grants(1, 1, Long.MIN_VALUE),
        Plain.wallClocks(),
        Plain.shortages(),
        new ElectionLimit(1),
        Labels.NONE);
  }

  private static Event received(Message message) {
    return new Event.Received(2, message);
  }
}
