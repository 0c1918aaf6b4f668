package io.github.skywalker.paxos.protocol.core;

import static io.github.skywalker.paxos.protocol.core.TestValues.RETRY;
import static io.github.skywalker.paxos.protocol.core.TestValues.ballot;
import static io.github.skywalker.paxos.protocol.core.TestValues.members;
import static io.github.skywalker.paxos.protocol.core.TestValues.said;
import static io.github.skywalker.paxos.protocol.core.TestValues.value;
import static io.github.skywalker.paxos.protocol.core.TestValues.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.paxos.protocol.core.Message.Promise;
import io.github.skywalker.paxos.protocol.heartbeats.GrantStamp;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.util.Labels;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How node 1 of three asks for promises, and when its own promise counts. Rule D3. */
class Phase1Test {

  private static final Ballot BALLOT = ballot(5);
  private static final int TAIL = 2;

  private final StepOutput out = new StepOutput(1, Labels.NONE);
  private final BuiltInState state = new BuiltInState(members(3));
  private final Instances instances = new Instances(0, TAIL, () -> Long.MAX_VALUE);
  private final Grants grants = Plain.grants(1, 1, Long.MIN_VALUE);
  private final Lease lease = new Lease(1, false, grants, voters(3));
  private final ReplicaState replica = FirstNode.state(RETRY, state, instances, grants, out);
  private final Acceptor acceptor =
      new Acceptor(
          replica,
          Ballot.ZERO,
          lease,
          new FastFailover(replica.options(), Ballot.ZERO, grants, state));
  private Phase1 phase1;

  @BeforeEach
  void theBallotIsOpen() {
    assertTrue(acceptor.prepareOwn(BALLOT, 1_000));
    phase1 = new Phase1(BALLOT, voters(3), replica, acceptor);
    phase1.open(1_000);
  }

  private void promisedByAnother() {
    phase1.promised(2, new Promise(BALLOT, 1, 1, 0, List.of(), GrantStamp.NONE, 0));
  }

  @Test
  void theMembersAreAskedWhenTheOwnPromiseIsOnDisk() {
    Ready ready = out.take();
    assertEquals(List.of(), said(ready));
    assertEquals(List.of(2, 3), ready.afterSync.stream().map(Ready.Send::to).toList());
  }

  @Test
  void theOwnPromiseCountsWhenItIsOnDisk() {
    out.take();
    promisedByAnother();
    assertTrue(phase1.synced());
    assertFalse(phase1.isComplete(), "nothing is on disk yet");
    out.synced(1);
    assertTrue(phase1.synced());
    assertTrue(phase1.isComplete());
  }

  @Test
  void theBallotEndsIfItsFirstInstanceLeavesTheMemoryBeforeTheOwnPromiseIsOnDisk() {
    out.take();
    for (long instance = 1; instance <= TAIL + 1; instance++) {
      instances.choose(instance, value(instance, "v" + instance));
    }
    promisedByAnother();
    out.synced(1);
    assertFalse(phase1.synced());
    assertFalse(phase1.isComplete());
  }
}
