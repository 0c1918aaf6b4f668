package io.github.skywalker.paxos.protocol.core;

import static io.github.skywalker.paxos.protocol.core.TestValues.RETRY;
import static io.github.skywalker.paxos.protocol.core.TestValues.members;
import static io.github.skywalker.paxos.protocol.core.TestValues.value;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.paxos.runtime.codec.LogRecordCodec;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the votes of a witness that does not know the founders. Rule W5. */
class WitnessVotesTest {

  private static final Ballot BALLOT = new Ballot(0, 1, 1, 1);

  private TestNode start(Membership founding) {
    TestNode node =
        new TestNode(
            3,
            founding,
            boot -> Plain.options(3, boot, true, 32, 1000, RETRY, 0, 1000, () -> 0, 3),
            new TestNode.Watcher() {
              @Override
              public void sends(TestNode from, int to, Message message) {}

              @Override
              public void tells(TestNode from, Outcome outcome) {}
            });
    node.start(Long.MIN_VALUE);
    return node;
  }

  @Test
  void aFounderThatVotesBeforeItKnowsTheFoundersExecutesTheValuesAfterwards() {
    TestNode node = start(LogRecordCodec.NO_FOUNDERS);
    node.step(new Event.Received(1, new Message.Accept(BALLOT, 1, value("a"), 0, 0)), 1);
    node.step(new Event.Received(1, new Message.Accept(BALLOT, 2, value("b"), 1, 0)), 1);
    node.step(new Event.Received(1, new Message.Chosen(BALLOT, 2)), 1);
    assertEquals(0, node.replica().chosenUpTo());

    node.step(new Event.Received(1, new Message.Learned(1, List.of(value("a")), 2, members(3))), 1);
    assertEquals(2, node.replica().chosenUpTo());
    assertEquals(members(3), node.replica().state().membership());
  }
}
