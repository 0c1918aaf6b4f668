package io.github.skywalker.paxos.protocol.core;

import static io.github.skywalker.paxos.protocol.core.TestValues.RETRY;
import static io.github.skywalker.paxos.protocol.core.TestValues.ballot;
import static io.github.skywalker.paxos.protocol.core.TestValues.members;
import static io.github.skywalker.paxos.protocol.core.TestValues.said;
import static io.github.skywalker.paxos.protocol.core.TestValues.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.paxos.protocol.Times;
import io.github.skywalker.paxos.protocol.core.Message.Learned;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.util.Labels;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** How node 1 of five learns chosen values, and sends them to others. Rules A5, C1, D5. */
class LearnerTest {

  private final StepOutput out = new StepOutput(1, Labels.NONE);
  private final List<String> executed = new ArrayList<>();
  private Instances instances = new Instances(0, 100, () -> Long.MAX_VALUE);
  private BuiltInState state = new BuiltInState(members(5));
  private final Grants grants = Plain.grants(1, 1, Long.MIN_VALUE);
  private Disagreement disagreement;
  private Learner learner = learner();
  private long now = 1_000;

  private Learner learner() {
    ReplicaState replica = FirstNode.state(RETRY, state, instances, grants, out);
    disagreement = new Disagreement(replica);
    return new Learner(
        replica,
        disagreement,
        new Learner.Execution() {
          @Override
          public void execute(long instance, Value value) {
            state.execute(instance, value);
            executed.add(instance + ": " + value);
          }

          @Override
          public void founded() {
            executed.add("founded");
          }
        });
  }

  private static List<Value> values(int count) {
    return LongStream.rangeClosed(1, count).mapToObj(i -> value(i, "v" + i)).toList();
  }

  private void learned(int from, long first, List<Value> values, long upTo) {
    learner.learned(from, new Learned(first, values, upTo, null), now);
  }

  private List<String> said() {
    return TestValues.said(out.take());
  }

  private static String asks(int node, long from) {
    return "to " + node + ": " + new Message.Learn(from);
  }

  @Test
  void anAnnouncementCountsOnlyForVotesInTheSameBallot() {
    instances.accept(1, ballot(4), value("one"));
    instances.accept(2, ballot(3), value("two"));
    instances.accept(3, ballot(4), value("three"));
    learner.announced(2, ballot(4), 3, now);
    assertEquals(1, instances.chosenUpTo());
    assertEquals(List.of("1: " + value("one")), executed);
    assertEquals(List.of(asks(2, 2)), said(), "what it lacks it asks for");
  }

  @Test
  void aVoteAfterTheAnnouncementCountsWithTheNextMessage() {
    learner.announced(2, ballot(4), 1, now);
    instances.accept(1, ballot(4), value("one"));
    learner.heard(3, 0, now);
    assertEquals(1, instances.chosenUpTo());
  }

  @Test
  void anAnnouncementOfALowerBallotDoesNotReplaceThatOfAHigherOne() {
    instances.accept(1, ballot(4), value("one"));
    learner.announced(2, ballot(6), 1, now);
    learner.announced(3, ballot(4), 1, now);
    assertEquals(0, instances.chosenUpTo(), "the vote is of a ballot that may have lost");
    learner.announced(2, ballot(6), 0, now);
    assertEquals(0, instances.chosenUpTo());
  }

  @Test
  void aVoteThatIsNotAnnouncedIsNotChosen() {
    instances.accept(1, ballot(4), value("one"));
    instances.accept(2, ballot(4), value("two"));
    learner.announced(2, ballot(4), 1, now);
    assertEquals(1, instances.chosenUpTo());
  }

  @Test
  void aBallotThatHasCountedNothingDoesNotReplaceALowerAnnouncement() {
    instances.accept(1, ballot(4), value("one"));
    learner.announced(2, ballot(6), 0, now);
    learner.announced(3, ballot(4), 1, now);
    assertEquals(1, instances.chosenUpTo());
  }

  @Test
  void anOlderAnnouncementOfTheSameBallotChangesNothing() {
    learner.announced(2, ballot(4), 2, now);
    learner.announced(2, ballot(4), 1, now);
    instances.accept(1, ballot(4), value("one"));
    instances.accept(2, ballot(4), value("two"));
    learner.heard(3, 0, now);
    assertEquals(2, instances.chosenUpTo());
    learner.heard(3, 7, now);
    Map<Integer, Long> shown = learner.peers();
    learner.heard(3, 4, now);
    assertEquals(5, learner.lack());
    learner.heard(3, 8, now);
    assertEquals(8, shown.get(3), "other threads see the numbers rise");
  }

  @Test
  void aNodeDoesNotAskItself() {
    learner.heard(1, 5, now);
    assertEquals(List.of(), said());
  }

  @Test
  void anAnswerOfAnotherNodeDoesNotStopTheTimer() {
    learner.heard(3, 5, now);
    assertEquals(List.of(asks(3, 1)), said());
    learned(4, 1, values(2), 2);
    assertEquals(List.of(), said());
    learned(4, 3, List.of(value(3, "v3"), value(4, "v4"), value(5, "v5")), 5);
    assertEquals(Times.NEVER, learner.deadline(), "nothing is lacking any more");
  }

  @Test
  void anInstanceThatAReadWaitsForIsAskedForUntilItIsKnown() {
    long until = now + 100 * RETRY;
    learner.wanted(4, 0, until, now);
    assertEquals(List.of(), said(), "it is known");
    learner.wanted(4, 1, until, now);
    assertEquals(List.of(asks(4, 1)), said());
    learner.wanted(4, 2, until, now);
    assertEquals(List.of(), said(), "a question is open");
    learned(4, 1, values(1), 1);
    assertEquals(List.of(asks(4, 2)), said(), "the answer did not hold all that is wanted");
    learner.heard(3, 0, now);
    now = learner.deadline();
    learner.due(now);
    assertEquals(List.of(asks(3, 2)), said(), "the node that named the instance may be gone");
    learned(3, 2, List.of(value(2, "v2")), 2);
    assertEquals(Times.NEVER, learner.deadline());
  }

  @Test
  void anInstanceIsNotAskedForAfterItsReadHasGivenUp() {
    learner.wanted(4, 1, now + RETRY, now);
    said();
    now += RETRY;
    learner.due(now);
    assertEquals(List.of(), said());
    assertEquals(Times.NEVER, learner.deadline());
    learner.connected(3, now);
    assertEquals(List.of(), said());
  }

  @Test
  void missingValuesAreAskedOfOneNodeAtATime() {
    learner.heard(3, 5, now);
    learner.heard(4, 5, now);
    learner.heard(2, 0, now);
    assertEquals(List.of(asks(3, 1)), said());
    now += RETRY - 1;
    learner.due(now);
    assertEquals(List.of(), said());
    List<String> asked = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      now = learner.deadline();
      learner.due(now);
      asked.addAll(said());
    }
    assertEquals(List.of(asks(4, 1), asks(3, 1), asks(4, 1)), asked);
  }

  @Test
  void aNewConnectionRepeatsTheRequestAtOnce() {
    learner.connected(3, now);
    assertEquals(List.of(), said());
    assertEquals(Times.NEVER, learner.deadline());
    learner.heard(3, 5, now);
    said();
    now += RETRY / 2;
    learner.connected(3, now);
    assertEquals(List.of(asks(3, 1)), said());
    assertEquals(now + RETRY, learner.deadline());
  }

  @Test
  void learnedValuesAreExecutedInOrderAndTheRestIsAskedForAtOnce() {
    learner.heard(3, 5, now);
    said();
    learned(3, 1, values(2), 5);
    assertEquals(List.of("1: " + values(2).get(0), "2: " + values(2).get(1)), executed);
    assertEquals(List.of(asks(3, 3)), said());
    learned(3, 4, List.of(value(4, "v4")), 5);
    assertEquals(2, instances.chosenUpTo(), "a hole is not leapt over");
    learned(3, 1, values(5), 5);
    assertEquals(5, instances.chosenUpTo());
    assertEquals(5, executed.size());
    now += 100 * RETRY;
    learner.due(now);
    said();
    assertEquals(0, learner.lack());
  }

  @Test
  void aLearnedValueIsWrittenUnlessTheVoteOnDiskIsForIt() {
    instances.accept(1, ballot(4), value("same"));
    instances.accept(2, ballot(4), value("other"));
    learned(3, 1, List.of(value("same"), value("two"), value("three")), 3);
    assertEquals(
        List.of(
            new Write.Chosen(2, value("two"), 1).toString(),
            new Write.Chosen(3, value("three"), 2).toString()),
        out.take().writes.stream().map(Object::toString).toList());
  }

  @Test
  void repeatedEqualValuesAreNoDisagreement() {
    learned(3, 1, List.of(value("one")), 1);
    learned(4, 1, List.of(value("one")), 1);
    learner.counted(1, value("one"));
    learner.recalled(1, List.of(value("one")), now);
    assertFalse(disagreement.isOpen());
  }

  @Test
  void aDifferentValueInAnAnswerTheOwnCountOrTheOwnLogIsADisagreement() {
    List<Runnable> differences =
        List.of(
            () -> learned(4, 1, List.of(value("two")), 1),
            () -> learner.counted(1, value("two")),
            () -> learner.recalled(1, List.of(value("two")), now));
    for (Runnable difference : differences) {
      instances = new Instances(0, 100, () -> Long.MAX_VALUE);
      state = new BuiltInState(members(5));
      learner = learner();
      learned(3, 1, List.of(value("one")), 1);
      difference.run();
      assertTrue(disagreement.isOpen());
    }
  }

  @Test
  void whileADisagreementIsOpenNothingIsExecutedOrAskedFor() {
    learned(3, 1, List.of(value("one")), 1);
    instances.accept(2, ballot(4), value("two"));
    out.take();
    learned(4, 1, List.of(value("other"), value("two")), 2);
    learned(3, 2, List.of(value("two")), 2);
    learner.counted(2, value("two"));
    learner.recalled(2, List.of(value("two")), now);
    learner.announced(3, ballot(4), 2, now);
    learner.connected(3, now);
    learner.due(now);
    assertEquals(1, instances.chosenUpTo());
    assertEquals(List.of(), said());
  }

  /** Rule V1. Nodes 2 and 4 have different values at instance 2. */
  @Test
  void theAnswerOfOnePeerDoesNotEndTheComparisonWithAnother() {
    learned(4, 1, List.of(value("one")), 1);
    learner.connected(2, now);
    learner.heard(2, 3, now);
    learner.heard(4, 2, now);
    assertEquals(List.of(asks(2, 1)), said().stream().filter(it -> it.startsWith("to")).toList());
    now = learner.deadline();
    learner.due(now);
    out.take();

    learned(4, 1, List.of(value("one"), value("two")), 2);
    learned(2, 1, List.of(value("one")), 3);
    learned(2, 3, List.of(value("three")), 3);

    assertEquals(2, instances.chosenUpTo());
    assertTrue(said().contains(asks(2, 2)));
    learned(2, 2, List.of(value("other"), value("three")), 3);
    assertTrue(disagreement.isOpen());
  }

  /** Rule V1. The value of a vote is that of the leader, and so shows no difference. */
  @Test
  void aLeaderIsAskedForTheValueBeforeItsVotesUntilItSendsThatValue() {
    learned(4, 1, List.of(value("one")), 1);
    learner.connected(2, now);
    instances.accept(2, ballot(4), value("two"));
    learner.announced(2, ballot(4), 3, now);
    learned(2, 2, List.of(value("two"), value("three")), 3);
    out.take();

    now += RETRY;
    learner.due(now);

    assertEquals(List.of(asks(2, 1)), said());
    learned(2, 1, List.of(value("other")), 3);
    assertTrue(disagreement.isOpen());
  }

  @Test
  void aPeerThatNeverSendsTheLastValueIsAskedForTheNextOne() {
    learned(4, 1, List.of(value("one")), 1);
    out.take();
    learner.connected(2, now);
    learner.heard(2, 2, now);
    List<String> asked = new ArrayList<>(said());
    while (asked.size() < 7) {
      now = learner.deadline();
      learner.due(now);
      asked.addAll(said());
    }
    learned(2, 2, List.of(value("two")), 2);

    assertEquals(List.of(asks(2, 1), asks(2, 2)), asked.subList(5, 7));
    assertEquals(2, instances.chosenUpTo());
  }

  @Test
  void aDifferentValueThanTheOwnVoteIsNoDisagreement() {
    instances.accept(3, ballot(4), value("mine"));
    learned(3, 3, List.of(value("chosen elsewhere")), 3);
    assertEquals(0, instances.chosenUpTo());
  }

  @Test
  void valuesThatTheOwnProposerHasCountedAreExecutedInOrder() {
    learner.counted(1, value("one"));
    assertEquals(1, instances.chosenUpTo());
    learner.counted(1, value("one"));
    assertEquals(1, executed.size());
  }

  @Test
  void aJoinerExecutesNothingBeforeItKnowsTheFoundingMembership() {
    state = new BuiltInState(new Membership(0, new TreeSet<>()));
    learner = learner();
    learned(3, 1, values(2), 2);
    assertEquals(List.of(), executed);
    learner.learned(3, new Learned(1, values(2), 2, members(5)), now);
    assertEquals("founded", executed.get(0));
    assertEquals(3, executed.size());
    assertEquals(members(5), state.membership());
    learner.learned(3, new Learned(3, List.of(), 2, members(3)), now);
    assertEquals(members(5), state.membership(), "it is founded once");
  }

  @Test
  void valuesAreSentFromMemoryAndTheFirstWithTheFoundingMembership() {
    learned(3, 1, values(3), 3);
    out.take();
    learner.serve(2, 2);
    learner.serve(2, 1);
    List<Value> all = values(3);
    assertEquals(
        List.of(
            "to 2: " + new Learned(2, all.subList(1, 3), 3, null),
            "to 2: " + new Learned(1, all, 3, members(5))),
        said());
    learner.serve(2, 4);
    learner.serve(2, 0);
    assertTrue(out.take().isEmpty(), "it knows nothing there");
  }

  @Test
  void aMessageCarriesValuesUpToItsBoundAndAtLeastOne() {
    String half = "x".repeat(Learner.MAX_LEARNED_BYTES / 2 - 100);
    String large = "y".repeat(2 * Learner.MAX_LEARNED_BYTES);
    List<Value> values =
        List.of(value(1, half), value(2, half), value(3, half), value(4, large), value(5, "z"));
    learned(3, 1, values, 5);
    out.take();
    List<Integer> carried = new ArrayList<>();
    for (long first = 1; first <= 5; ) {
      learner.serve(2, first);
      Learned answer = (Learned) out.take().sends.get(0).message();
      carried.add(answer.values().size());
      first += answer.values().size();
    }
    assertEquals(List.of(2, 1, 1, 1), carried);
  }

  @Test
  void olderValuesAreServedFromTheLog() {
    instances = new Instances(0, 2, () -> Long.MAX_VALUE);
    learner = learner();
    learned(3, 1, values(5), 5);
    out.take();
    learner.serve(2, 3);
    Ready ready = out.take();
    assertTrue(ready.sends.isEmpty());
    assertEquals(
        List.of(new Outcome.Serve(2, 3, 5).toString()),
        ready.outcomes.stream().map(Object::toString).toList());
    learner.serve(2, 4);
    assertEquals(1, out.take().sends.size());
  }

  @Test
  void anAnnouncementAboveACheckpointCountsWhenThatIsLoaded() {
    instances.accept(3, ballot(4), value("three"));
    instances.accept(4, ballot(4), value("four"));
    learner.announced(2, ballot(4), 4, now);
    learner.heard(2, 9, now);
    assertEquals(List.of(asks(2, 1)), said());
    assertEquals(0, instances.chosenUpTo());
    loadCheckpointOf(2, 3);
    assertEquals(4, instances.chosenUpTo());
    assertEquals(List.of("4: " + value("four")), executed);
    assertEquals(List.of(asks(2, 5)), said(), "what follows is asked for at once");
  }

  /** Rule V1. A later value of the leader would hide the difference. */
  @Test
  void aCheckpointIsComparedWithTheLeaderWhoseAnnouncementPassesIt() {
    int leader = 2;
    Ballot leading = new Ballot(0, 4, leader, 1);
    instances.accept(4, leading, value("four"));
    learner.announced(leader, leading, 4, now);
    assertEquals(List.of(asks(leader, 1)), said());

    loadCheckpointOf(5, 3);
    assertEquals(4, instances.chosenUpTo());
    assertEquals(List.of(asks(leader, 3)), said());

    learned(leader, 3, List.of(value("another"), value("four")), 4);
    assertTrue(disagreement.isOpen());
  }

  /** Rule V1. The value for which the leader was asked first is equal in both logs. */
  @Test
  void learnedValuesAreComparedWithTheLeaderWhoseAnnouncementPassesThem() {
    int leader = 2;
    Ballot leading = new Ballot(0, 4, leader, 1);
    learned(3, 1, values(1), 1);
    learner.connected(leader, now);
    instances.accept(4, leading, value("four"));
    learner.announced(leader, leading, 4, now);
    assertTrue(said().contains(asks(leader, 1)));

    learned(3, 2, values(3).subList(1, 3), 3);
    assertEquals(4, instances.chosenUpTo());
    assertTrue(said().contains(asks(leader, 3)));

    learned(leader, 3, List.of(value("another"), value("four")), 4);
    assertTrue(disagreement.isOpen());
  }

  /** Rule V1. This node may lead next, and then asks for no value. */
  @Test
  void aCheckpointAfterWhichNothingIsMissingIsComparedWithAnotherPeer() {
    learner.note(2, 2);
    learner.note(3, 3);
    learner.note(4, 3);

    loadCheckpointOf(3, 3);
    assertEquals(List.of(asks(4, 3)), said());

    learner.counted(4, value("four"));
    learned(4, 3, List.of(value("another")), 3);
    assertTrue(disagreement.isOpen());
  }

  private void loadCheckpointOf(int sender, int instance) {
    BuiltInState elsewhere = new BuiltInState(members(5));
    List<Value> covered = values(instance);
    for (int i = 1; i <= instance; i++) {
      elsewhere.execute(i, covered.get(i - 1));
    }
    state.restore(elsewhere.image());
    instances.cover(instance);
    instances.noteExecuted(instance, covered.get(instance - 1).checksum());
    learner.covered(sender, now);
  }
}
