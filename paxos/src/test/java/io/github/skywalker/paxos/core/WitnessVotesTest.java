package io.github.skywalker.paxos.core;

import static io.github.skywalker.paxos.core.TestValues.RETRY;
import static io.github.skywalker.paxos.core.TestValues.members;
import static io.github.skywalker.paxos.core.TestValues.value;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.machine.Ballot;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A witness must not vote for values that it would later skip with a checkpoint. Rule W3. */
class WitnessVotesTest {

  private static final long LAST = Acceptor.MAX_WITNESS_LAG;

  private static List<Long> votesOfAnEmptyNode(boolean isWitness) {
    List<Long> votes = new ArrayList<>();
    TestNode node =
        new TestNode(
            3,
            members(3),
            boot -> new Replica.Options(3, boot, true, 32, 1000, RETRY, 0, 1000, () -> 0, 3),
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
    if (isWitness) {
      node.grants().addWitness(3);
    }
    for (long instance = LAST; instance <= LAST + 1; instance++) {
      Message accept = new Message.Accept(new Ballot(0, 1, 1, 1), instance, value("a"), LAST - 1);
      node.step(new Event.Received(1, accept), 1);
    }
    node.sync(1);
    return votes;
  }

  @Test
  void onlyAFullMemberVotesFarAheadOfItsLog() {
    assertEquals(List.of(LAST, LAST + 1), votesOfAnEmptyNode(false));
    assertEquals(List.of(LAST), votesOfAnEmptyNode(true));
  }
}
