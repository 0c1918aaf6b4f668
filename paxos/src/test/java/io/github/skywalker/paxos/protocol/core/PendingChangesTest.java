package io.github.skywalker.paxos.protocol.core;

import static io.github.skywalker.paxos.protocol.core.TestValues.RETRY;
import static io.github.skywalker.paxos.protocol.core.TestValues.members;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.paxos.protocol.core.Message.ChangeRefused;
import io.github.skywalker.util.Labels;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Refusals of membership changes: Rule M5. */
class PendingChangesTest {

  private static final long NOW = 1_000;
  private static final Ballot LOW = new Ballot(0, 3, 1, 1);
  private static final Ballot HIGH = new Ballot(0, 5, 2, 1);

  private final StepOutput out = new StepOutput(1, Labels.NONE);
  private final PendingChanges changes =
      new PendingChanges(
          FirstNode.state(
              RETRY,
              new BuiltInState(members(3)),
              new Instances(0, 2, () -> 0),
              Plain.grants(1, 1, Long.MIN_VALUE),
              out));

  /** A change that every node refuses, since no member is known to have caught up. */
  private static Value change(int node) {
    return Value.change(new Value.Change(0, node, 1, 7, List.of(new MembershipChange.Remove(3))));
  }

  private void askFor() {
    changes.change(new Event.ChangeMembership(new TestUser("c"), change(1), false, 1_000_000));
  }

  private List<Outcome> refusedBy(Ballot ballot) {
    changes.refused(new ChangeRefused(ballot, 7, Status.NOT_CAUGHT_UP, "no"));
    return out.take().outcomes;
  }

  private static List<Outcome> answer(String detail) {
    return List.of(new Outcome.Answered(new TestUser("c"), Status.NOT_CAUGHT_UP, 0, detail));
  }

  @Test
  void aRepeatedRequestIsRefusedAgain() {
    changes.begin(LOW);
    Message.Change asked = new Message.Change(LOW, 7, change(2), false);
    changes.asked(2, asked);
    assertNull(changes.next(Map.of(), 1));
    List<Ready.Send> refusal = out.take().sends;
    assertEquals(1, refusal.size());
    changes.asked(2, asked);
    assertEquals(refusal, out.take().sends);
  }

  /** The higher ballot may have proposed the change already. */
  @Test
  void aRefusalOfALowerBallotThanTheHighestAskedIsIgnored() {
    askFor();
    changes.pump(HIGH, NOW);
    changes.reroute();
    changes.pump(new Ballot(0, 4, 3, 1), NOW);
    assertEquals(List.of(), refusedBy(new Ballot(0, 4, 3, 1)));
    assertEquals(answer("no"), refusedBy(HIGH));
  }

  @Test
  void anOwnBallotBelowTheHighestAskedRefusesNothing() {
    changes.begin(LOW);
    askFor();
    changes.pump(HIGH, NOW);
    assertNull(changes.next(Map.of(), 1));
    assertEquals(List.of(), out.take().outcomes);
    changes.begin(new Ballot(0, 6, 1, 1));
    assertNull(changes.next(Map.of(), 1));
    assertEquals(1, out.take().outcomes.size());
  }
}
