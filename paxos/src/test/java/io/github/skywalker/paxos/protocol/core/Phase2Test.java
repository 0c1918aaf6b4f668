package io.github.skywalker.paxos.protocol.core;

import static io.github.skywalker.paxos.protocol.core.TestValues.RETRY;
import static io.github.skywalker.paxos.protocol.core.TestValues.ballot;
import static io.github.skywalker.paxos.protocol.core.TestValues.members;
import static io.github.skywalker.paxos.protocol.core.TestValues.value;
import static io.github.skywalker.paxos.protocol.core.TestValues.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.paxos.protocol.Times;
import io.github.skywalker.paxos.protocol.core.Message.Accept;
import io.github.skywalker.paxos.protocol.core.Message.Promise;
import io.github.skywalker.paxos.protocol.core.Message.Report;
import io.github.skywalker.paxos.protocol.heartbeats.GrantStamp;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.util.Labels;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The values that node 1 of three proposes in ballot 4, with a window of six instances. Rules A1,
 * A4, A5, M2, Q2.
 */
class Phase2Test {

  private static final Ballot BALLOT = ballot(4);
  private static final int WINDOW = 6;
  private static final int MAX_VALUE_BYTES = 100;
  private static final long NOW = 1_000;

  /** The most bytes of chosen values in memory. */
  private long share = Long.MAX_VALUE;

  private final Replica.Options options =
      Plain.options(1, 1, true, WINDOW, MAX_VALUE_BYTES, RETRY, 0, 1000, () -> 0, 1);
  private final StepOutput out = new StepOutput(1, Labels.NONE);
  private final BuiltInState state = new BuiltInState(members(3));
  private final Instances instances = new Instances(0, 100, () -> share);
  private final Grants grants = Plain.grants(1, 1, Long.MIN_VALUE);
  private final Lease lease = new Lease(1, false, grants, voters(3));
  private final ReplicaState replica = FirstNode.state(options, state, instances, grants, out);
  private final Acceptor acceptor =
      new Acceptor(
          replica, Ballot.ZERO, lease, new FastFailover(options, Ballot.ZERO, grants, state));
  private final Requests requests = new Requests(replica, acceptor);
  private final OwnEntries ownEntries = requests.ownEntries();
  private final PendingChanges changes = requests.changes();
  private final Learner learner =
      new Learner(
          replica,
          new Disagreement(replica),
          new Learner.Execution() {
            @Override
            public void execute(long instance, Value value) {
              state.execute(instance, value);
            }

            @Override
            public void founded() {}
          });

  private long written;

  /** Begins Phase 2 after a Phase 1 with these reports. */
  private Phase2 lead(Value masterEntry, Report... reports) {
    assertTrue(acceptor.prepareOwn(BALLOT, NOW));
    Phase1 phase1 = new Phase1(BALLOT, voters(3), replica, acceptor);
    phase1.promised(2, new Promise(BALLOT, 1, 1, 0, List.of(reports), GrantStamp.NONE, 0));
    phase1.promised(3, new Promise(BALLOT, 1, 1, 0, List.of(), GrantStamp.NONE, 0));
    assertTrue(phase1.isComplete());
    changes.begin(BALLOT);
    takeAndSync();
    return new Phase2(phase1, masterEntry, Times.NEVER, replica, acceptor, learner, requests);
  }

  private static Report vote(long instance, String value) {
    return new Report(instance, ballot(2), value(instance, value));
  }

  private static Value masterEntry() {
    return Value.mastership(new Value.Mastership(1, 1_000, BALLOT, 0));
  }

  private static Value change() {
    return Value.change(
        new Value.Change(0, 1, 1, 1, List.of(new MembershipChange.Add(TestValues.member(4)))));
  }

  private void propose(String payload) {
    byte[] bytes = payload.getBytes(StandardCharsets.UTF_8);
    ownEntries.propose(
        Plain.proposal(TestUser.caller(payload), 1001, 0, bytes, 1_000_000, 1_000_000));
  }

  private Ready takeAndSync() {
    Ready ready = out.take();
    if (!ready.writes.isEmpty()) {
      written++;
    }
    out.synced(written);
    return ready;
  }

  /** The messages to a node, in short: the instance and value of an Accept, or the message. */
  private List<String> sentTo(int node, Ready ready) {
    List<String> sent = new ArrayList<>();
    for (Ready.Send send : ready.sends) {
      if (send.to() == node) {
        sent.add(
            send.message() instanceof Accept accept
                ? accept.instance() + " " + name(accept.value()) + " up to " + accept.upTo()
                : send.message().toString());
      }
    }
    return sent;
  }

  private static String name(Value value) {
    return switch (value.kind()) {
      case NOOP -> "noop";
      case CHANGE -> "change";
      case MASTER -> "master";
      case BATCH ->
          String.join(
              "+",
              value.entries().stream()
                  .map(entry -> StandardCharsets.UTF_8.decode(entry.payload()).toString())
                  .toList());
    };
  }

  private List<String> pump(Phase2 phase2, boolean mayTakeNew) {
    phase2.pump(mayTakeNew, NOW);
    Ready ready = takeAndSync();
    assertEquals(sentTo(2, ready), sentTo(3, ready));
    return sentTo(2, ready);
  }

  /** Node 2 accepts all instances up to one, and the proposer counts. */
  private void choose(Phase2 phase2, long from, long upTo) {
    for (long instance = from; instance <= upTo; instance++) {
      phase2.accepted(instance, 2);
      Window.Open chosen = phase2.pollChosen(NOW);
      assertNotNull(chosen, "instance " + instance);
      learner.counted(chosen.instance, chosen.value);
    }
    takeAndSync();
  }

  /** The vote for a value of this ballot stops the node from contending. Rule A7. */
  @Test
  void aNodeThatContendsIsSentTheLastValueOrANewOne() {
    Phase2 phase2 = lead(masterEntry());
    pump(phase2, true);
    choose(phase2, 1, 1);
    phase2.canvassed(3);
    assertEquals("1 master up to 1", sentTo(3, takeAndSync()).get(1));
    assertEquals(List.of(), pump(phase2, true));
    share = 0;
    propose("a");
    pump(phase2, true);
    choose(phase2, 2, 2);
    phase2.canvassed(3);
    assertEquals(1, sentTo(3, takeAndSync()).size());
    assertEquals(List.of("3 noop up to 2"), pump(phase2, true));
  }

  @Test
  void recoveredValuesComeFirstThenTheMasterEntryThenNewEntries() {
    propose("mine");
    Phase2 phase2 = lead(masterEntry(), vote(1, "one"), vote(3, "three"));
    assertEquals(
        List.of("1 one up to 0", "2 noop up to 0", "3 three up to 0", "4 master up to 0"),
        pump(phase2, true));
    choose(phase2, 1, 4);
    assertEquals(List.of("5 mine up to 4"), pump(phase2, true));
  }

  @Test
  void newEntriesWaitUntilTheRecoveredValuesAreCounted() {
    propose("mine");
    Phase2 phase2 = lead(null, vote(1, "one"));
    assertEquals(List.of("1 one up to 0"), pump(phase2, true));
    assertEquals(List.of(), pump(phase2, true), "the recovered value may hold the same entry");
    choose(phase2, 1, 1);
    assertEquals(List.of("2 mine up to 1"), pump(phase2, true));
  }

  @Test
  void atMostAWindowOfInstancesIsOpen() {
    Report[] found = new Report[WINDOW + 1];
    for (int i = 1; i <= found.length; i++) {
      found[i - 1] = vote(i, "v" + i);
    }
    Phase2 phase2 = lead(null, found);
    assertEquals(WINDOW, pump(phase2, true).size());
    assertEquals(List.of(), pump(phase2, true));
    choose(phase2, 1, 1);
    assertEquals(List.of("7 v7 up to 1"), pump(phase2, true));
    assertEquals(WINDOW, phase2.openInstances());
  }

  @Test
  void aRetiringMasterProposesOnlyRecoveredValues() {
    propose("mine");
    Phase2 phase2 = lead(masterEntry(), vote(1, "one"));
    assertEquals(List.of("1 one up to 0"), pump(phase2, false));
    choose(phase2, 1, 1);
    assertEquals(List.of(), pump(phase2, false));
    assertTrue(phase2.isEmpty());
  }

  @Test
  void aChangeIsProposedAloneAndNothingFollowsIt() {
    Phase2 phase2 = lead(null);
    propose("before");
    assertEquals(List.of("1 before up to 0"), pump(phase2, true));
    changes.change(new Event.ChangeMembership(new TestUser("ticket"), change(), true, 1_000_000));
    propose("behind");
    assertEquals(List.of(), pump(phase2, true));
    choose(phase2, 1, 1);
    assertTrue(phase2.pump(true, NOW), "a change was proposed, so the lease ends");
    assertEquals(List.of("2 change up to 1"), sentTo(2, takeAndSync()));
    assertFalse(phase2.pump(true, NOW));
    assertEquals(List.of(), sentTo(2, takeAndSync()));
  }

  @Test
  void aChangeWaitsUntilLearnedInstancesAreCountedAsWell() {
    Phase2 phase2 = lead(null);
    propose("before");
    pump(phase2, true);
    Value before = instances.get(1).value;
    learner.learned(3, new Message.Learned(1, List.of(before), 1, null), NOW);
    changes.change(new Event.ChangeMembership(new TestUser("ticket"), change(), true, 1_000_000));
    assertEquals(List.of(), pump(phase2, true));
    choose(phase2, 1, 1);
    assertEquals(List.of("2 change up to 1"), pump(phase2, true));
  }

  @Test
  void aBallotThatLagsBehindTheChosenValuesProposesNoChange() {
    Phase2 phase2 = lead(null);
    propose("before");
    pump(phase2, true);
    choose(phase2, 1, 1);
    learner.learned(3, new Message.Learned(2, List.of(value(1, "another's")), 2, null), NOW);
    changes.change(new Event.ChangeMembership(new TestUser("ticket"), change(), true, 1_000_000));
    assertEquals(List.of(), pump(phase2, true));
  }

  @Test
  void aMemberThatLagsByAWindowHasCaughtUp() {
    assertEquals(List.of("9 change up to 8"), changeWithPeersAt(8 - WINDOW, NOW + 1));
  }

  @Test
  void aMemberThatLagsByMoreHasNotCaughtUp() {
    assertEquals(List.of(), changeWithPeersAt(8 - WINDOW - 1, NOW + 1));
  }

  @Test
  void aMemberThatWasNotHeardFromWithinTheLeaseHasNotCaughtUp() {
    assertEquals(List.of(), changeWithPeersAt(8, NOW));
  }

  /**
   * Returns what is sent for a change when eight instances are chosen.
   *
   * @param chosenUpTo of the nodes 2 and 3, as far as this node knows
   * @param until when they were last heard from within the lease
   */
  private List<String> changeWithPeersAt(long chosenUpTo, long until) {
    Phase2 phase2 = lead(null);
    for (int i = 1; i <= 8; i++) {
      propose("p" + i);
      pump(phase2, true);
      choose(phase2, i, i);
    }
    learner.heard(2, chosenUpTo, NOW);
    learner.heard(3, chosenUpTo, NOW);
    grants.give(2, 1, until);
    grants.give(3, 1, until);
    changes.change(new Event.ChangeMembership(new TestUser("ticket"), change(), false, 1_000_000));
    return pump(phase2, true);
  }

  @Test
  void aBallotChoosesAValueOfItsOwnBeforeAChange() {
    Phase2 phase2 = lead(null);
    changes.change(new Event.ChangeMembership(new TestUser("ticket"), change(), true, 1_000_000));
    assertEquals(List.of("1 noop up to 0"), pump(phase2, true));
    choose(phase2, 1, 1);
    assertEquals(List.of("2 change up to 1"), pump(phase2, true));
  }

  @Test
  void aRecoveredChangeIsProposedAndNothingFollowsIt() {
    Phase2 phase2 =
        lead(null, vote(1, "one"), new Report(2, ballot(2), change()), vote(3, "three"));
    assertTrue(phase2.recoversChange());
    assertTrue(phase2.pump(true, NOW));
    assertEquals(List.of("1 one up to 0", "2 change up to 0"), sentTo(2, takeAndSync()));
    choose(phase2, 1, 1);
    assertEquals(List.of(), pump(phase2, true));
  }

  @Test
  void withFourInstancesOpenABatchWaitsUntilItIsFullOrOneIsChosen() {
    Phase2 phase2 = lead(null);
    for (int i = 1; i <= 4; i++) {
      propose("p" + i);
      assertEquals(List.of(i + " p" + i + " up to 0"), pump(phase2, true));
    }
    propose("p5");
    propose("p6");
    assertEquals(List.of(), pump(phase2, true));
    choose(phase2, 1, 1);
    assertEquals(List.of("5 p5+p6 up to 1"), pump(phase2, true));
    String large = "x".repeat(MAX_VALUE_BYTES);
    propose(large);
    assertEquals(List.of("6 " + large + " up to 1"), pump(phase2, true));
  }

  @Test
  void unansweredAcceptsAreRepeatedWithTheSameValue() {
    Phase2 phase2 = lead(null, vote(1, "one"), vote(2, "two"));
    pump(phase2, true);
    phase2.accepted(2, 2);
    phase2.due(NOW + RETRY - 1);
    assertEquals(List.of(), sentTo(2, takeAndSync()));
    phase2.due(phase2.deadline());
    Ready again = takeAndSync();
    assertEquals(List.of("1 one up to 0"), sentTo(2, again));
    assertEquals(List.of("1 one up to 0", "2 two up to 0"), sentTo(3, again));
  }

  @Test
  void theRepeatedBytesAreFewAtFirstAndDoubleEachTime() {
    String large = "x".repeat(200 << 10);
    List<Report> votes = new ArrayList<>();
    for (int instance = 1; instance <= WINDOW; instance++) {
      votes.add(vote(instance, large));
    }
    Phase2 phase2 = lead(null, votes.toArray(Report[]::new));
    pump(phase2, true);
    for (int expected : new int[] {1, 2, 5, WINDOW}) {
      phase2.due(phase2.deadline());
      assertEquals(expected, sentTo(2, takeAndSync()).size());
    }
    phase2.connected(2);
    assertEquals(1 + WINDOW, sentTo(2, takeAndSync()).size(), "all to a node that was away");
  }

  @Test
  void theCountIsAnnouncedOnceUnlessAnAcceptCarriesIt() {
    Phase2 phase2 = lead(null, vote(1, "one"), vote(2, "two"));
    pump(phase2, true);
    phase2.announce();
    choose(phase2, 1, 2);
    phase2.announce();
    String chosen = new Message.Chosen(BALLOT, 2).toString();
    assertEquals(List.of(chosen), sentTo(2, takeAndSync()));
    phase2.announce();
    assertEquals(List.of(), sentTo(2, takeAndSync()));
    propose("next");
    assertEquals(List.of("3 next up to 2"), pump(phase2, true));
  }

  @Test
  void learnedInstancesAreNotAnnounced() {
    Phase2 phase2 = lead(null, vote(1, "one"), vote(2, "two"));
    pump(phase2, true);
    phase2.announce();
    learner.learned(
        3, new Message.Learned(1, List.of(value(1, "one"), value(2, "two")), 2, null), NOW);
    takeAndSync();
    phase2.announce();
    phase2.announceLast();
    assertEquals(List.of(), sentTo(2, takeAndSync()));
    phase2.connected(2);
    assertEquals(
        List.of(new Message.Chosen(BALLOT, 0).toString(), "1 one up to 0", "2 two up to 0"),
        sentTo(2, takeAndSync()));
  }

  @Test
  void anAcceptDoesNotAnnounceLearnedInstances() {
    Phase2 phase2 = lead(null);
    propose("mine");
    pump(phase2, true);
    Value mine = instances.get(1).value;
    learner.learned(3, new Message.Learned(1, List.of(mine), 1, null), NOW);
    propose("next");
    assertEquals(List.of("2 next up to 0"), pump(phase2, true));
  }

  @Test
  void aCountInAStepWithAnAcceptIsAnnouncedInTheNextStep() {
    Phase2 phase2 = lead(null);
    propose("one");
    pump(phase2, true);
    choose(phase2, 1, 1);
    phase2.announce();
    assertEquals(List.of(), sentTo(2, takeAndSync()));
    phase2.announce();
    assertEquals(List.of(new Message.Chosen(BALLOT, 1).toString()), sentTo(2, takeAndSync()));
  }

  @Test
  void theCountIsNotAnnouncedWhileAnAcceptIsAboutToCarryIt() {
    Phase2 phase2 = lead(null);
    for (int i = 1; i <= 5; i++) {
      propose("p" + i);
      pump(phase2, true);
    }
    phase2.announce();
    choose(phase2, 1, 1);
    phase2.announce();
    assertEquals(List.of(), sentTo(2, takeAndSync()));
    assertEquals(List.of("5 p5 up to 1"), pump(phase2, true));
  }

  @Test
  void aNodeThatIsNoMemberIsSentTheCountAndNoAccepts() {
    Phase2 phase2 = lead(null, vote(1, "one"));
    pump(phase2, true);
    phase2.connected(9);
    assertEquals(List.of(new Message.Chosen(BALLOT, 0).toString()), sentTo(9, takeAndSync()));
  }

  @Test
  void eachChosenInstanceRestartsTheTimerAndTheLastOneStopsIt() {
    Phase2 phase2 = lead(null, vote(1, "one"), vote(2, "two"));
    pump(phase2, true);
    assertEquals(NOW + RETRY, phase2.deadline());
    phase2.accepted(1, 2);
    phase2.pollChosen(NOW + 50);
    assertEquals(NOW + 50 + RETRY, phase2.deadline());
    phase2.accepted(2, 2);
    phase2.pollChosen(NOW + 60);
    assertEquals(Times.NEVER, phase2.deadline());
  }

  @Test
  void theReadIndexCoversReportedInstances() {
    Phase2 phase2 = lead(null, vote(3, "three"));
    assertEquals(3, phase2.readIndex());
    pump(phase2, true);
    choose(phase2, 1, 3);
    propose("four");
    pump(phase2, true);
    choose(phase2, 4, 4);
    assertEquals(4, phase2.readIndex());
  }

  @Test
  void aBallotAnnouncesItsCountAtTheEnd() {
    Phase2 phase2 = lead(null, vote(1, "one"));
    pump(phase2, true);
    choose(phase2, 1, 1);
    phase2.announceLast();
    String chosen = new Message.Chosen(BALLOT, 1).toString();
    assertEquals(List.of(chosen), sentTo(3, takeAndSync()));
  }
}
