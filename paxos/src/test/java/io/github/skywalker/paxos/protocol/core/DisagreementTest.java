package io.github.skywalker.paxos.protocol.core;

import static io.github.skywalker.paxos.protocol.core.TestValues.RETRY;
import static io.github.skywalker.paxos.protocol.core.TestValues.ballot;
import static io.github.skywalker.paxos.protocol.core.TestValues.members;
import static io.github.skywalker.paxos.protocol.core.TestValues.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.paxos.protocol.Times;
import io.github.skywalker.paxos.protocol.core.Message.Accept;
import io.github.skywalker.paxos.protocol.core.Message.Learn;
import io.github.skywalker.paxos.protocol.core.Message.Learned;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.util.Labels;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Node 1 of five has executed three values, and other nodes report different ones. Rules V1, V2,
 * V3, V4.
 */
class DisagreementTest {

  private static final Value MINE = value("mine");
  private static final Value OTHER = value("other");

  private final StepOutput out = new StepOutput(1, Labels.NONE);
  private final Grants grants = Plain.grants(1, 1, Long.MIN_VALUE);
  private final Instances instances = new Instances(0, 2, () -> Long.MAX_VALUE);
  private final Disagreement disagreement =
      new Disagreement(
          FirstNode.state(RETRY, new BuiltInState(members(5)), instances, grants, out));
  private long now = 1_000;

  DisagreementTest() {
    for (int instance = 1; instance <= 3; instance++) {
      instances.choose(instance, MINE); // The first value is no longer in memory.
    }
  }

  private List<String> said() {
    return TestValues.said(out.take());
  }

  private static String asks(int node) {
    return "to " + node + ": " + new Learn(3);
  }

  private static String tells(int node) {
    return "to " + node + ": " + new Learned(3, List.of(MINE), 3, null, true);
  }

  private boolean settle() {
    return disagreement.settle(now);
  }

  @Test
  void onlyADifferentValueAtAnInstanceInMemoryOpensADifference() {
    disagreement.compare(4, 3, MINE);
    disagreement.compare(4, 1, OTHER);
    disagreement.compare(4, 4, OTHER);
    assertFalse(disagreement.isOpen());
    disagreement.compare(4, 3, OTHER);
    assertTrue(disagreement.isOpen());
  }

  @Test
  void theMembersAreAskedUntilTheyAnswer() {
    disagreement.compare(4, 3, OTHER);
    assertFalse(settle());
    assertEquals(List.of(asks(2), asks(3), asks(5)), said());
    disagreement.compare(5, 3, OTHER);
    now = disagreement.deadline();
    disagreement.due(now);
    assertEquals(List.of(asks(2), asks(3)), said());
    disagreement.connected(3);
    disagreement.connected(4);
    assertEquals(List.of(asks(3)), said());
    assertFalse(settle());
    assertTrue(disagreement.isOpen());
  }

  @Test
  void aMajorityForTheOwnValueSettlesTheDifference() {
    disagreement.compare(4, 3, OTHER);
    settle();
    said();
    disagreement.compare(2, 3, MINE);
    assertFalse(settle());
    disagreement.compare(5, 3, MINE);
    assertTrue(settle());
    assertFalse(disagreement.isOpen());
    assertTrue(disagreement.isOutvoted(4));
    assertEquals(List.of(tells(4)), said(), "so that it asks as well");
    assertEquals(Times.NEVER, disagreement.deadline());
    disagreement.compare(4, 2, OTHER);
    assertFalse(disagreement.isOpen());
    disagreement.connected(4);
    assertEquals(List.of(tells(4)), said());
    disagreement.compare(5, 2, OTHER);
    assertTrue(disagreement.isOpen(), "the own value is compared with that of another node");
  }

  @Test
  void theGroupHaltsIfNoMajorityCanHoldItsValue() {
    disagreement.compare(4, 3, OTHER);
    disagreement.compare(4, 2, OTHER);
    disagreement.compare(2, 3, OTHER);
    settle();
    assertNull(disagreement.reasonToHalt());
    disagreement.compare(3, 3, OTHER);
    assertFalse(settle());
    String reason = disagreement.reasonToHalt();
    assertTrue(reason.contains("instances [2, 3]"), reason);
    assertTrue(reason.contains("nodes [2, 3, 4] hold others"), reason);
    assertTrue(disagreement.isOpen());
  }

  @Test
  void aMemberThatHasDeletedTheInstanceDoesNotHoldTheValue() {
    disagreement.deleted(3);
    disagreement.compare(4, 3, OTHER);
    settle();
    disagreement.deleted(2);
    settle();
    assertNull(disagreement.reasonToHalt(), "it offered that before it was asked");
    disagreement.deleted(3);
    disagreement.deleted(4);
    settle();
    String reason = disagreement.reasonToHalt();
    assertTrue(reason.contains("nodes [4] hold others"), reason);
    assertTrue(reason.contains("nodes [2, 3] have deleted"), reason);
  }

  @Test
  void membersThatAreExcludedOrHaveHaltedDoNotHoldTheValue() {
    disagreement.compare(4, 3, OTHER);
    grants.setExcluded(2, true);
    settle();
    assertNull(disagreement.reasonToHalt());
    assertTrue(disagreement.description().contains("waits for the values of nodes [2, 3, 5]"));
    disagreement.ended(3);
    settle();
    String reason = disagreement.reasonToHalt();
    assertTrue(reason.contains("nodes [3] have halted, and nodes [2] are refused"), reason);
    assertTrue(reason.contains("no node can be replaced"), reason);
  }

  /** Rule V6. */
  @Test
  void aVoteThatAMachineHasAppliedIsComparedAndNotReplaced() {
    instances.accept(4, ballot(3), MINE);
    instances.noteExecuted(4, MINE.checksum());
    assertTrue(disagreement.allows(4, new Accept(ballot(4), 4, MINE, 3, 0)));
    assertFalse(disagreement.allows(5, new Accept(ballot(5), 4, OTHER, 3, 0)));
    assertFalse(disagreement.isOpen(), "the ballot may be unable to choose anything");
    assertTrue(disagreement.contradicts(5, ballot(5), 4));
  }

  @Test
  void aLastValueThatIsTooLargeForTheMemoryIsCompared() {
    Instances small = new Instances(0, 2, () -> 0);
    small.choose(1, MINE);
    assertNull(small.get(1));
    assertFalse(small.differs(1, MINE));
    assertTrue(small.differs(1, OTHER));
  }

  @Test
  void answersOfOtherNodesThanMembersDoNotCount() {
    disagreement.compare(9, 3, OTHER);
    disagreement.compare(8, 3, MINE);
    disagreement.compare(7, 3, MINE);
    assertFalse(settle());
    assertEquals(4, said().size());
    disagreement.compare(2, 3, MINE);
    disagreement.compare(3, 3, MINE);
    assertTrue(settle());
    assertTrue(disagreement.isOutvoted(9));
  }

  @Test
  void theOwnCountAndLogAreNoAnswers() {
    disagreement.compare(1, 3, OTHER);
    disagreement.compare(2, 3, MINE);
    disagreement.compare(3, 3, MINE);
    assertTrue(settle());
    assertFalse(disagreement.isOutvoted(1));
  }

  @Test
  void aDifferentValueInAnAcceptCountsOnlyWhenItsBallotHasCountedTheInstance() {
    assertTrue(disagreement.allows(4, new Accept(ballot(4), 3, OTHER, 2, 0)));
    assertTrue(disagreement.allows(4, new Accept(ballot(4), 4, OTHER, 2, 0)));
    assertFalse(disagreement.allows(4, new Accept(ballot(4), 5, OTHER, 3, 0)));
    assertTrue(disagreement.isOpen());
  }

  @Test
  void theCountOfAnotherBallotDoesNotConcernAValue() {
    assertTrue(disagreement.allows(4, new Accept(ballot(4), 3, OTHER, 2, 0)));
    assertFalse(disagreement.contradicts(5, ballot(5), 3));
    assertTrue(disagreement.allows(5, new Accept(ballot(3), 2, OTHER, 1, 0)), "of a lower ballot");
    assertFalse(disagreement.contradicts(5, ballot(3), 2));
    assertTrue(disagreement.contradicts(4, ballot(4), 3));
  }

  @Test
  void aBallotWithTwoValuesForOneInstanceGetsNoMoreVotes() {
    instances.accept(4, ballot(4), MINE);
    assertTrue(disagreement.allows(4, new Accept(ballot(4), 4, MINE, 3, 0)));
    assertTrue(disagreement.allows(5, new Accept(ballot(5), 4, OTHER, 3, 0)));
    assertFalse(disagreement.allows(4, new Accept(ballot(4), 4, OTHER, 3, 0)));
    assertFalse(disagreement.allows(4, new Accept(ballot(4), 5, OTHER, 3, 0)));
    assertTrue(disagreement.isReused(ballot(4)));
    assertFalse(disagreement.isOpen());
    assertTrue(disagreement.allows(5, new Accept(ballot(5), 5, OTHER, 3, 0)));
  }
}
