package io.github.skywalker.paxos.protocol.core;

import static io.github.skywalker.paxos.protocol.core.TestValues.RETRY;
import static io.github.skywalker.paxos.protocol.core.TestValues.members;
import static io.github.skywalker.paxos.protocol.core.TestValues.value;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.paxos.runtime.codec.LogRecordCodec;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the votes of a witness that lags, or does not know the founders. Rules W3, W5. */
class WitnessVotesTest {

  private static final long LAST = Acceptor.MAX_WITNESS_LAG;

  private static final Ballot BALLOT = new Ballot(0, 1, 1, 1);

  private final List<Long> votes = new ArrayList<>();

  private TestNode start(Membership founding) {
    TestNode node =
        new TestNode(
            3,
            founding,
            boot -> Plain.options(3, boot, true, 32, 1000, RETRY, 0, 1000, () -> 0, 3),
            new TestNode.Watcher() {
              @Override
              public void sends(TestNode from, int to, Message message) {
                if (message instanceof Message.Accepted vote) {
                  votes.add(vote.instance());
                }
              }

              @Override
              public void tells(TestNode from, Outcome outcome) {}
            });
    node.start(Long.MIN_VALUE);
    return node;
  }

  private List<Long> votesOfAnEmptyNode(boolean isWitness) {
    votes.clear();
    TestNode node = start(members(3));
    if (isWitness) {
      node.grants().addWitness(3);
    }
    for (long instance = LAST; instance <= LAST + 1; instance++) {
      Message accept = new Message.Accept(BALLOT, instance, value("a"), LAST - 1, 0);
      node.step(new Event.Received(1, accept), 1);
    }
    node.sync(1);
    return votes;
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

  @Test
  void onlyAFullMemberVotesFarAheadOfItsLog() {
    assertEquals(List.of(LAST, LAST + 1), votesOfAnEmptyNode(false));
    assertEquals(List.of(LAST), votesOfAnEmptyNode(true));
  }
}
