package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.HeldInstances;
import io.github.skywalker.paxos.protocol.core.Message;
import io.github.skywalker.paxos.protocol.core.Message.Release;
import io.github.skywalker.paxos.protocol.core.Outcome;
import io.github.skywalker.paxos.protocol.core.Ready;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.protocol.core.Write;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.MachineDisk;
import io.github.skywalker.testkit.sim.world.SimProcess;
import io.github.skywalker.testkit.sim.world.Swarm;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** Checks the invariants of one group on all hosts, after each step of a replica. */
public final class GroupOracle {

  private static final String SERVED = "each lagging node can learn the rest";

  private final int group;
  private final Swarm swarm;
  private final int window;
  private final int maxPending;
  private final Judge judge;
  private final Operations operations;
  private final Figures figures;
  private final ChosenLog chosen;
  private final Ballots ballots;
  private final Leases leases;
  private final Moves moves;
  private final Witnesses witnesses;
  private final Map<Integer, ObservedReplica> observedReplicas = new TreeMap<>();
  private final Map<Integer, List<Long>> states = new TreeMap<>();
  private long appliedAnywhere;
  private boolean exists;
  private boolean leaving;

  /** Decides whether a machine's fault or age justifies the reason of a halt. */
  private final BiPredicate<ObservedReplica, String> excusesHalt;

  GroupOracle(
      int group,
      Swarm swarm,
      SortedSet<Integer> founders,
      Judge judge,
      Operations operations,
      Figures figures,
      Scheduler scheduler,
      BiPredicate<ObservedReplica, String> excusesHalt) {
    this.excusesHalt = excusesHalt;
    this.group = group;
    this.swarm = swarm;
    GroupOptions defaults = GroupOptions.builder(group).machine(execution -> null).build();
    this.window = group == Catalog.GROUP ? defaults.windowInstances() : swarm.window;
    this.maxPending = group == Catalog.GROUP ? defaults.maxPendingProposals() : swarm.maxPending;
    this.judge = judge;
    this.operations = operations;
    this.figures = figures;
    this.chosen = new ChosenLog(group, founders, swarm.seed.scenario(), judge, operations, figures);
    this.ballots = new Ballots(group, judge, chosen);
    this.leases = new Leases(group, judge, figures, swarm);
    this.moves = new Moves(group, swarm, scheduler, chosen, judge, figures);
    this.witnesses = new Witnesses(swarm, chosen, observedReplicas, judge, figures);
  }

  public int group() {
    return group;
  }

  /** Notes that the group is being created. */
  public void begin() {
    exists = true;
  }

  /** Notes that the group is being removed from all nodes. */
  public void end() {
    leaving = true;
    if (group >= Catalog.GROUP) {
      observedReplicas.values().forEach(ObservedReplica::mayLeave);
    }
  }

  /** Returns whether the group exists and is not being removed. */
  public boolean isActive() {
    return exists && !leaving;
  }

  public boolean isLeaving() {
    return leaving;
  }

  public ChosenLog chosen() {
    return chosen;
  }

  Leases leases() {
    return leases;
  }

  /**
   * Returns the highest instance that any node has applied. A read that begins now must not miss
   * it.
   */
  public long appliedAnywhere() {
    return appliedAnywhere;
  }

  /**
   * Returns the hosts that are prepared, in the order of their ballots. The last one leads. The
   * others were replaced and do not know it yet.
   */
  public List<Host> leaders() {
    List<Host> leaders = new ArrayList<>();
    for (ObservedReplica observed : observedReplicas.values()) {
      if (observed.replica() != null && !observed.replica().prepared().isZero()) {
        leaders.add(observed.host());
      }
    }
    leaders.sort(Comparator.comparing(host -> observed(host).replica().prepared()));
    return leaders;
  }

  /**
   * Returns whether this host believes that it leads, although another leads in a higher ballot.
   */
  public boolean isDeposed(Host host) {
    Replica own = observed(host).replica();
    return own != null
        && !own.prepared().isZero()
        && leaders().stream()
            .anyMatch(other -> observed(other).replica().prepared().above(own.prepared()));
  }

  /** See {@link Witnesses#leaveALeader}. */
  public boolean canBeLedBy(List<Host> core) {
    return witnesses.leaveALeader(core);
  }

  public ObservedReplica observed(Host host) {
    return observedReplicas.computeIfAbsent(
        host.nodeId(), id -> new ObservedReplica(group, host, judge));
  }

  /** Whether a node has opened the group as a witness. */
  boolean hasWitness(int node) {
    ObservedReplica observed = observedReplicas.get(node);
    return observed != null && observed.host().isWitness();
  }

  public RecordingMachine machine(int id, Host host, MachineDisk held) {
    List<Long> known = states.computeIfAbsent(id, one -> new ArrayList<>());
    return new RecordingMachine(
        id,
        host.id(),
        host.disk(),
        swarm.checkpointFillBytes,
        chosen,
        known,
        held,
        host::endsWhileRestoring,
        judge,
        figures);
  }

  /** Returns how many entries a machine must have executed at an instance. */
  int executions(int machine, long instance) {
    return (int) chosen.due(machine).stream().filter(each -> each.instance() <= instance).count();
  }

  void applied(ObservedReplica observed, long instance) {
    observed.applied(instance);
    appliedAnywhere = Math.max(appliedAnywhere, instance);
  }

  /** Notes that the machines of a node have loaded a checkpoint. */
  void restored(ObservedReplica observed, long instance) {
    figures.count("checkpoints loaded");
    observed.restored(instance);
  }

  /**
   * Notes that a node has deleted its log up to an instance, and checks that a durable checkpoint
   * covers it.
   */
  void cleaned(ObservedReplica observed, long upTo) {
    figures.count("logs cleaned");
    observed.cleaned(upTo);
    witnesses.cleaned(observed, upTo);
    checkServes(observed, 0);
  }

  /**
   * Checks, when a node deletes a checkpoint, that another one covers the deleted part of its log.
   * This does not apply if the disk is damaged or the group is being removed.
   */
  void deleting(ObservedReplica observed, long instance) {
    if (!observed.isDropped() && !observed.host().storage().mayReturnWrongData()) {
      figures.count("checkpoints deleted");
      checkServes(observed, instance);
    }
  }

  /**
   * Checks that a durable checkpoint covers the deleted part of the log. This must hold at any
   * time, so that the node can bring others up to date even after a crash.
   *
   * @param without the instance of a checkpoint that is being deleted, or 0
   */
  private void checkServes(ObservedReplica observed, long without) {
    long upTo = observed.cleanedUpTo();
    SortedSet<Long> held = observed.host().storage().checkpoints(group);
    held.remove(without);
    if (upTo > 0 && held.tailSet(upTo).isEmpty()) {
      judge.fail(
          SERVED,
          "group %d, node %d has deleted its log up to %d, and has no durable checkpoint for it",
          group,
          observed.host().id(),
          upTo);
    }
  }

  /**
   * Checks at the end of a run that each node that lags, and each new node, can learn the rest from
   * one of these hosts: from its log, or from a checkpoint and the log after it.
   */
  public void checkServed(List<Host> survivors) {
    TreeSet<Long> known = new TreeSet<>(Set.of(0L));
    for (ObservedReplica observed : observedReplicas.values()) {
      if (observed.replica() != null) {
        known.add(observed.replica().chosenUpTo());
      }
    }
    for (long knows : known.headSet(chosen.size())) {
      if (survivors.stream().noneMatch(host -> serves(observed(host), knows))) {
        judge.fail(
            SERVED,
            "group %d: some node knows %d of %d, and none of %s can send the rest",
            group,
            knows,
            chosen.size(),
            survivors.stream().map(Host::id).toList());
      }
    }
  }

  /**
   * Returns whether a node can bring another one up to date that knows the log up to an instance.
   */
  private boolean serves(ObservedReplica by, long knows) {
    if (by.replica() == null || by.replica().chosenUpTo() <= knows) {
      return false;
    }
    if (knows >= by.cleanedUpTo() && logFollows(by, knows)) {
      return true;
    }
    if (swarm.isWitness(by.host().id())) {
      return false; // Its checkpoints lack the state of the machines.
    }
    // After a crash, the newest checkpoint may cover instances that the log never contained.
    SortedSet<Long> held = by.host().storage().checkpoints(group);
    long newest = held.isEmpty() ? 0 : held.last();
    return newest > knows && newest >= by.cleanedUpTo() && logFollows(by, newest);
  }

  /** Returns whether the log of a node holds all values after an instance that the node knows. */
  private boolean logFollows(ObservedReplica by, long upTo) {
    for (long instance = upTo + 1; instance <= by.replica().chosenUpTo(); instance++) {
      if (!chosen.value(instance).equals(by.process().logged(group, instance))) {
        return false;
      }
    }
    return true;
  }

  /** Checks a replica that was recovered from the log. */
  void recovered(ObservedReplica observed, SimProcess process, Replica replica) {
    noteReturn(observed, process);
    observed.recovered(process, replica);
    witnesses.recovered(observed, replica);
    checkServes(observed, 0);
    leases.recovered(observed);
    checkKnown(observed, replica);
    Membership membership = replica.state().membership();
    checkMembership(observed, replica.chosenUpTo(), membership);
    countFoundVotes(observed, replica);
  }

  /**
   * Counts the votes of a sole member that were on disk before a crash hid their sync. Rule A12.
   */
  private void countFoundVotes(ObservedReplica observed, Replica replica) {
    HeldInstances.votes(replica)
        .forEach((instance, ballot) -> {
          if (instance > chosen.size()
              && Set.of(observed.nodeId()).equals(chosen.members(ballot.epoch()))) {
            voted(ballot, instance, observed);
          }
        });
  }

  /** Notes that a node has found damage in its log that concerns this group. */
  void damaged(ObservedReplica observed, SimProcess process, String what) {
    boolean returns = noteReturn(observed, process);
    figures.count(returns ? "groups learned again after a return" : "groups found damaged");
    observed.damaged(process);
    leases.recovered(observed);
    // A node whose directory was put back notes the loss when others refuse it.
    if (!returns
        && !excusesHalt.test(observed, what)
        && !observed.host().storage().mayReturnWrongData()
        && !observed.host().isPutBack()) {
      judge.fail(
          "no vote is lost",
          "group %d, node %d finds damage on a disk that has none: %s",
          group,
          observed.host().id(),
          what);
    }
  }

  /** Returns whether a replica that is being opened may follow one that the node has dropped. */
  private boolean noteReturn(ObservedReplica observed, SimProcess process) {
    if (leaving && group >= Catalog.GROUP) {
      observed.mayLeave();
    }
    boolean returns = observed.opens();
    if (returns && !leaving) {
      figures.count(
          process == observed.process() ? "returns within a boot" : "returns after a restart");
    }
    return returns;
  }

  /** Checks that all instances that a replica takes as chosen are chosen. */
  private void checkKnown(ObservedReplica observed, Replica replica) {
    if (replica.chosenUpTo() > chosen.size()) {
      judge.fail(
          "only chosen values are learned",
          "group %d, node %d takes %d instances as chosen; only %d are",
          group,
          observed.host().id(),
          replica.chosenUpTo(),
          chosen.size());
    }
  }

  private void checkMembership(ObservedReplica observed, long instance, Membership membership) {
    if (membership.members().isEmpty() || instance > chosen.size()) {
      return; // The node is joining and does not know the members yet.
    }
    TreeSet<Integer> ids = new TreeSet<>();
    membership.members().stream().map(Member::nodeId).forEach(ids::add);
    long version = chosen.versionAfter(instance);
    if (membership.version() != version || !chosen.members(version).equals(ids)) {
      judge.fail(
          "each node knows the membership of its instance",
          "group %d, node %d has %s after %d; it is %s, of version %d",
          group,
          observed.host().id(),
          membership,
          instance,
          chosen.members(version),
          version);
    }
  }

  /** Checks a step of a replica, before its writes and messages are carried out. */
  void stepped(ObservedReplica observed, Replica replica, Event event, Ready ready) {
    if (group >= Catalog.GROUP) {
      if (observed.hasDropped(replica)) {
        checkSilent(observed, event, ready);
        return;
      }
      moves.stepped(observed, replica, event, leaving);
      if (event instanceof Event.Drop) {
        observed.drops(replica, leaving);
      }
    }

    if (observed.isDamaged()
        && !observed.isRemoved()
        && replica.haltReason() == null
        && !replica.onlyLearns()) {
      figures.count("groups mended by learning");
      observed.repaired(replica);
    }
    if (observed.isDamaged() && !observed.isRemoved()) {
      onlyLearned(observed, replica, event, ready);
      return;
    }
    if (observed.isRemoved()) {
      checkSilent(observed, event, ready);
      return;
    }
    if (event instanceof Event.ChangeMembership asked) {
      noteRequest(observed, asked);
    }
    checkDisagreement(observed, replica, event, ready);
    observed.stepped(ready);
    if (swarm.isFollower(observed.host().id())) {
      ready.writes.forEach(write -> checkFollows(observed, write));
    }
    ready.sends.forEach(send -> sent(observed, send.message(), ready));
    // A value counts as proposed from now on, even if its Accept waits for the log. A vote counts
    // only when its message leaves.
    for (Ready.Send send : ready.afterSync) {
      if (send.message() instanceof Message.Accept accept) {
        proposed(observed, accept, ready);
      }
    }
    for (Write write : ready.writes) {
      if (write instanceof Write.Accepted vote && vote.ballot().node() == observed.nodeId()) {
        ballots.proposed(vote.ballot(), vote.instance(), vote.value(), observed.process());
      }
    }
    for (Outcome outcome : ready.outcomes) {
      checkOutcome(observed, replica, outcome);
    }
    checkKnown(observed, replica);
    checkBounds(observed, replica);
  }

  /** Checks a step of a replica that was removed from its node. */
  private void checkSilent(ObservedReplica observed, Event event, Ready ready) {
    boolean writes = ready.writes.stream().anyMatch(write -> !isRemoval(write));
    // A node that was removed may still say that it does not lead.
    boolean says = ready.sends.stream().anyMatch(send -> !(send.message() instanceof Release));
    if (writes || says || !ready.afterSync.isEmpty()) {
      judge.fail(
          "no vote after earlier votes were lost",
          "group %d, node %d was removed, and at %s sends %s and %s, and writes %s",
          group,
          observed.host().id(),
          event,
          ready.sends,
          ready.afterSync,
          ready.writes);
    }
  }

  /**
   * Checks a step of a group that may have lost votes. It may learn, but must not promise, vote or
   * lead.
   */
  private void onlyLearned(ObservedReplica observed, Replica replica, Event event, Ready ready) {
    if (event instanceof Event.ChangeMembership asked) {
      noteRequest(observed, asked);
    }
    if (binds(replica, ready)) {
      judge.fail(
          "no vote after earlier votes were lost",
          "group %d, node %d is damaged, and at %s sends %s and %s, and writes %s",
          group,
          observed.host().id(),
          event,
          ready.sends,
          ready.afterSync,
          ready.writes);
    }
    for (Outcome outcome : ready.outcomes) {
      if (outcome instanceof Outcome.Decided) {
        figures.count("values learned by groups that are damaged");
      }
      checkOutcome(observed, replica, outcome);
    }
    checkKnown(observed, replica);
  }

  /**
   * Returns whether a step writes or sends anything that others may count as a promise or vote, or
   * leaves a ballot prepared.
   */
  private static boolean binds(Replica replica, Ready ready) {
    boolean writes =
        ready.writes.stream()
            .anyMatch(write ->
                !(write instanceof Write.Chosen || write instanceof Write.Covered)
                    && !isRemoval(write));
    boolean says =
        Stream.concat(ready.sends.stream(), ready.afterSync.stream())
            .anyMatch(send -> !isHarmless(send.message()));
    return writes || says || !replica.prepared().isZero();
  }

  /**
   * Checks a node that was sent another value than it has executed. It must neither vote nor
   * complete reads until a majority has confirmed its value. It must halt when a majority can no
   * longer do so.
   */
  private void checkDisagreement(
      ObservedReplica observed, Replica replica, Event event, Ready ready) {
    SortedSet<Integer> members = chosen.members(chosen.version());
    ValueDisagreement disagreement = observed.disagreement();
    if (event instanceof Event.Received received
        && received.message() instanceof Message.Learned learned) {
      if (learned.outvotes()
          && (learned.values().isEmpty() || !HeldInstances.holdsChosen(replica, learned.first()))) {
        disagreement.outvoted();
      }
      for (int i = 0; i < learned.values().size(); i++) {
        long at = learned.first() + i;
        if (HeldInstances.holdsChosen(replica, at) || comparesChecksum(disagreement, ready, at)) {
          boolean isRight = learned.values().get(i).equals(chosen.value(at));
          if (disagreement.told(observed.nodeId(), received.from(), at, isRight, members)) {
            figures.count("differences settled");
          }
        }
      }
    }
    boolean reads = ready.outcomes.stream().anyMatch(Outcome.ReadIndex.class::isInstance);
    if (disagreement.isOpen() && (reads || binds(replica, ready))) {
      judge.fail(
          "no vote during a disagreement",
          "group %d, node %d was told another value at %d, and at %s sends %s and %s, and writes"
              + " %s",
          group,
          observed.host().id(),
          disagreement.instance(),
          event,
          ready.sends,
          ready.afterSync,
          ready.writes);
    }
    if (disagreement.isLost(members) && replica.haltReason() == null) {
      judge.fail(
          "one chosen value for each instance",
          "group %d, node %d does not halt, but no majority can confirm its value at %d",
          group,
          observed.host().id(),
          disagreement.instance());
    }
  }

  /** A node keeps the checksums of some values that have left its memory. */
  private static boolean comparesChecksum(
      ValueDisagreement disagreement, Ready ready, long instance) {
    return disagreement.instance() == instance
        || ready.outcomes.stream()
            .anyMatch(
                each -> each instanceof Outcome.Disagreed found && found.instance() == instance);
  }

  /** Returns whether a group that may have lost votes may send this message. */
  private static boolean isHarmless(Message message) {
    return message instanceof Message.Learn
        || message instanceof Message.Learned
        || message instanceof Message.Read
        || message instanceof Message.Change
        || message instanceof Message.Forward
        || message instanceof Message.Released
        || message instanceof Message.Succeed
        || message instanceof Release;
  }

  /** Checks that a follower writes no vote and no promise except that of the zero ballot. */
  private void checkFollows(ObservedReplica observed, Write write) {
    boolean promises = write instanceof Write.Promised promise && !promise.ballot().isZero();
    if (promises || write instanceof Write.Accepted) {
      judge.fail(
          "followers never vote",
          "group %d, node %d follows, and writes %s",
          group,
          observed.host().id(),
          write);
    }
  }

  private static boolean isRemoval(Write write) {
    return write instanceof Write.Promised last && last.dropped();
  }

  /**
   * Finds the client operation that caused a change request, and notes the number that the node has
   * given to the request.
   */
  private void noteRequest(ObservedReplica observed, Event.ChangeMembership asked) {
    for (Operation each : operations.all()) {
      if (each.kind == Operation.Kind.CHANGE
          && each.process == observed.process()
          && each.group == group
          && each.status == null
          && each.expectedVersion == asked.value().change().expected()
          && each.steps.equals(asked.value().change().steps())) {
        each.requests.add(asked.value().change().number());
        return;
      }
    }
  }

  /**
   * Handles the end of the sync of a step: its writes are on disk, and the messages that waited for
   * them leave.
   */
  void synced(ObservedReplica observed, Ready ready) {
    if (observed.isDamaged()) {
      return; // The group has only learned values, or was removed.
    }
    observed.synced(ready);
    if (ready.writes.stream().anyMatch(Write.Covered.class::isInstance)) {
      checkServes(observed, 0);
    }
    for (Write write : ready.writes) {
      if (write instanceof Write.Accepted vote && vote.ballot().node() == observed.nodeId()) {
        voted(vote.ballot(), vote.instance(), observed);
      }
    }
    ready.afterSync.forEach(send -> sent(observed, send.message(), ready));
  }

  /** Checks a message that leaves a node. */
  private void sent(ObservedReplica observed, Message message, Ready ready) {
    if (message instanceof Message.Prepare prepare) {
      ballots.prepared(prepare.ballot(), prepare.first(), observed.process());
      observed.bound(prepare.ballot(), prepare);
    } else if (message instanceof Message.Promise promise) {
      observed.bound(promise.ballot(), promise);
      ballots.promised(promise.ballot(), observed.nodeId());
    } else if (message instanceof Message.Accept accept) {
      proposed(observed, accept, ready);
    } else if (message instanceof Message.Accepted accepted) {
      observed.voted(accepted.ballot(), accepted.instance());
      voted(accepted.ballot(), accepted.instance(), observed);
    } else if (message instanceof Message.Voted votes) {
      figures.count("votes sent directly");
      observed.bound(votes.ballot(), votes);
      ballots.shared(votes.ballot(), votes.upTo(), observed.nodeId());
    } else if (message instanceof Message.Leads) {
      figures.count("read indexes sent directly");
    } else if (message instanceof Message.Confirmed confirmed) {
      observed.bound(confirmed.ballot(), confirmed);
    } else if (message instanceof Message.Chosen announcement) {
      ballots.announced(announcement.ballot(), announcement.upTo());
    }
  }

  /** Checks a value that a node proposes, and counts the proposer's vote if it needs no write. */
  private void proposed(ObservedReplica observed, Message.Accept accept, Ready ready) {
    boolean isNew =
        ballots.proposed(accept.ballot(), accept.instance(), accept.value(), observed.process());
    boolean writes =
        ready.writes.stream()
            .anyMatch(write ->
                write instanceof Write.Accepted vote && vote.instance() == accept.instance());
    if (isNew && !writes) {
      // The proposer knows that a value is chosen for this instance, so it votes without a write.
      voted(accept.ballot(), accept.instance(), observed);
    }
    ballots.announced(accept.ballot(), accept.upTo());
    if (isNew && accept.instance() > observed.replica().chosenUpTo() + window) {
      judge.fail(
          "queues within their limits",
          "group %d, node %d opens %d, knows %d chosen, and has a window of %d",
          group,
          observed.host().id(),
          accept.instance(),
          observed.replica().chosenUpTo(),
          window);
    }
  }

  private void voted(Ballot ballot, long instance, ObservedReplica observed) {
    if (ballots.voted(ballot, instance, observed.nodeId())) {
      leases.chosen(ballot);
    }
  }

  /** Checks a result that a replica reports to its node. */
  private void checkOutcome(ObservedReplica observed, Replica replica, Outcome outcome) {
    if (outcome instanceof Outcome.Decided decided) {
      decided(observed, decided);
    } else if (outcome instanceof Outcome.Prepared prepared) {
      if (prepared.prepared()) {
        leases.prepared(observed);
        witnesses.prepared(observed);
      }
      if (prepared.prepared() && !replica.prepared().isZero()) {
        ballots.leads(replica.prepared(), observed.process());
      }
    } else if (outcome instanceof Outcome.MembershipChanged changed) {
      checkMembership(observed, changed.membership().version(), changed.membership());
    } else if (outcome instanceof Outcome.Halted halted
        && !excusesHalt.test(observed, halted.reason())
        && !mayHalt(observed)) {
      judge.fail(
          "liveness: no group halts without a fault",
          "group %d, node %d: %s",
          group,
          observed.host().id(),
          halted.reason());
    }
  }

  /** Returns whether a fault of the run justifies that a group halts on this node. */
  private boolean mayHalt(ObservedReplica observed) {
    boolean lost =
        observed.disagreement().isLost(chosen.members(chosen.version()))
            || observed.disagreement().isOutvoted();
    if (lost) {
      figures.count("groups halted since a majority held another value");
    } else if (observed.host().isPutBack()) {
      figures.count("groups halted on a directory that was put back");
    }
    return lost || observed.host().mayHalt();
  }

  /** Checks a value that a node has learned, and the verdicts on its entries. */
  private void decided(ObservedReplica observed, Outcome.Decided decided) {
    long instance = decided.instance();
    observed.decided(instance);
    if (instance > chosen.size() || !chosen.value(instance).equals(decided.value())) {
      judge.fail(
          "only chosen values are learned",
          "group %d, instance %d: node %d learns %s; chosen is %s",
          group,
          instance,
          observed.host().id(),
          decided.value(),
          instance > chosen.size() ? "nothing" : chosen.value(instance));
    } else if (!chosen.verdicts(instance).equals(decided.verdicts())) {
      judge.fail(
          "execution without gap or repetition",
          "group %d, instance %d: node %d executes %s; expected is %s",
          group,
          instance,
          observed.host().id(),
          decided.verdicts(),
          chosen.verdicts(instance));
    }
  }

  /**
   * Checks the number of pending proposals. It includes proposals that have timed out and whose
   * sequence numbers are not filled yet.
   */
  private void checkBounds(ObservedReplica observed, Replica replica) {
    if (replica.pendingProposals() > 2 * maxPending) {
      judge.fail(
          "queues within their limits",
          "group %d, node %d has %d pending proposals, with a limit of %d",
          group,
          observed.host().id(),
          replica.pendingProposals(),
          maxPending);
    }
  }
}
