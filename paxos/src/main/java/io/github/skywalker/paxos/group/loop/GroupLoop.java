package io.github.skywalker.paxos.group.loop;

import static io.github.skywalker.util.PrintableCopy.printable;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupReport.Phase;
import io.github.skywalker.machine.ApplyQueue;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.group.checkpoint.CheckpointScheduler;
import io.github.skywalker.paxos.group.log.LostRecords;
import io.github.skywalker.paxos.group.log.LostValueReader;
import io.github.skywalker.paxos.group.log.ReplicaLog;
import io.github.skywalker.paxos.group.log.WriteAhead;
import io.github.skywalker.paxos.group.proposals.Proposals;
import io.github.skywalker.paxos.group.services.ChosenVotes;
import io.github.skywalker.paxos.group.services.NodeServices;
import io.github.skywalker.paxos.group.services.PeerEvents;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.group.status.LifeLoop;
import io.github.skywalker.paxos.group.status.ReplicaStatus;
import io.github.skywalker.paxos.protocol.Times;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.Message;
import io.github.skywalker.paxos.protocol.core.Outcome;
import io.github.skywalker.paxos.protocol.core.Ready;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.protocol.core.Write;
import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import io.github.skywalker.paxos.protocol.life.Life;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.FaultReport;
import io.github.skywalker.util.MemoryAlarm;
import io.github.skywalker.util.NotInlined;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The event loop of one group: steps the group's replica, and carries out the result of each step.
 * Messages go to the network, records to the log, and outcomes to {@link OutcomeHandler}.
 *
 * <p>Thread: group loop, unless a method says otherwise.
 */
public final class GroupLoop implements PeerEvents.Subscriber, ChosenVotes.Voter {

  private static final Logger log = LoggerFactory.getLogger(GroupLoop.class);

  /** With this many events that wait for the start, further messages are dropped. */
  private static final int MAX_EARLY_EVENTS = 8;

  private static final AtomicIntegerFieldUpdater<GroupLoop> GRANTS_CHANGED =
      AtomicIntegerFieldUpdater.newUpdater(GroupLoop.class, "grantsChanged");

  private final GroupContext context;
  private final GroupOptions options;
  private final NodeServices services;
  private final RunLoop loop;
  private final Clock clock;
  private final Replica replica;
  private final ReplicaStatus status;
  private final Proposals proposals;
  private final LifeLoop life;
  private final ReplicaLog groupLog;
  private final GroupSender sender;
  private final OutcomeHandler outcomeHandler;
  private final ApplyQueue unapplied;

  /** Null if no machine stores its own state. */
  private final @Nullable WriteAhead writeAhead;

  private final @Nullable CheckpointScheduler checkpoints;
  private final Runnable announce;
  private final KnownPeers knownPeers;
  private final @Nullable MessageTrace trace;

  /** 1 while a task of {@link #grantsChanged()} waits, else 0. */
  private volatile int grantsChanged;

  /** Null until {@link #removal()} is called. Guarded by this object. */
  private @Nullable CompletableFuture<Void> removal;

  /** When the replica needs a tick, as its last step has told. */
  private long deadline = Times.NEVER;

  /*
   * The times of the next timer and of a later one. Timers are not cancelled, because most deadlines
   * are withdrawn or moved before they are due.
   */
  private long timerAt = Times.NEVER;
  private long laterTimerAt = Times.NEVER;

  /** The reason for which the group halts as soon as it starts; null if it can start. */
  private @Nullable String fault;

  /** The events that wait for the start of the group; null once it has started or ended. */
  private @Nullable List<Event> early = new ArrayList<>();

  private @Nullable LostValueReader lostValueReader;

  /** Whether the group has returned to this node, and does not vote yet. */
  private boolean returns;

  /** The bytes of the replica's votes after its last step. */
  private long voteBytes;

  /** The bytes of the values that the log shows as votes. */
  private long loggedVoteBytes;

  /** The bytes that {@link ChosenVotes} was last told. */
  private long chosenVoteBytes;

  /* The results of the last checkThresholds. */
  private boolean isSteady;
  private int laggingPeers;

  /**
   * Creates the loop of a group that does not take part yet.
   *
   * @param outcomeHandler receives the outcomes of each step
   */
  public GroupLoop(ReplicaParts parts, Replica replica, OutcomeHandler outcomeHandler) {
    this.context = parts.context();
    this.status = parts.status();
    this.proposals = parts.proposals();
    this.options = context.options();
    this.services = parts.services();
    this.loop = context.loop();
    this.clock = context.clock();
    this.replica = replica;
    this.life = parts.life();
    this.groupLog = parts.log();
    this.outcomeHandler = outcomeHandler;
    this.unapplied = parts.applier().queue();
    this.writeAhead = parts.applier().machines().storeOwnState() ? new WriteAhead(unapplied) : null;
    this.checkpoints = parts.checkpoints();
    this.announce = parts.announce();
    this.knownPeers = new KnownPeers(services.peers().events(), this);
    this.trace = MessageTrace.ifEnabled(options.id(), context.node());
    int loopIndex = services.resources().loops().indexOfGroup(options.id());
    this.sender =
        new GroupSender(
            options.id(),
            services.peers().network(),
            parts,
            services.peers().announcers().get(loopIndex),
            services.peers().exchanges().get(loopIndex),
            trace);
  }

  /** The state of the group after its last step. Thread: any. */
  @Override
  public GroupView view() {
    return status.view();
  }

  /* The start. */

  /**
   * Passes the values that were known to be chosen before the start to the machines. They come from
   * the log or a checkpoint.
   *
   * @param machinesTrusted whether the state of the machines is intact (Rule C6)
   */
  public void replay(List<Outcome> outcomes, boolean machinesTrusted) {
    outcomeHandler.trustMachines(machinesTrusted);
    outcomes.forEach(outcomeHandler::carryOut);
    outcomeHandler.trustMachines(false);
    if (unapplied.limit(replica.state(), options.maxUnappliedBytes())) {
      unapplied.setReadableUpTo(replica.chosenUpTo());
    }
  }

  /**
   * Passes the next chosen value of the log to the core and the machines.
   *
   * @param maxHeldBytes the memory for the waiting values of all groups. Further values are read
   *     from the log again.
   */
  public void replayChosen(long instance, Value value, long maxHeldBytes) {
    unapplied.expectValues(replica.state(), maxHeldBytes);
    replay(replica.replayChosen(instance, value), true);
  }

  /**
   * Removes the log records up to the instance of a checkpoint. The checkpoint may have been
   * received just before a crash, so the log may still hold votes for values that were never
   * chosen.
   */
  public void cover(long instance) {
    status.setCoveredUpTo(instance);
    groupLog.cover(instance);
  }

  /**
   * Makes the group read the chosen values after the damaged part of the log, as soon as it has
   * learned the lost ones.
   */
  public void learnAgain(LostRecords losses) {
    lostValueReader =
        new LostValueReader(
            context,
            losses,
            replica,
            groupLog,
            services.resources().loops().slowTasks(),
            this::step);
  }

  /** Makes the heartbeats tell when a replica that learns its values again votes. */
  public void announceWhenVoting() {
    returns = true;
  }

  private void readLostValues() {
    if (returns && !replica.onlyLearns()) {
      returns = false;
      announce.run();
    }
    LostValueReader present = lostValueReader;
    if (present == null) {
      return;
    }
    if (replica.onlyLearns()) {
      present.consider();
      return;
    }
    lostValueReader = null;
    log.info(
        "Group {}: all chosen values that the log had lost are learned again, up to instance {}."
            + " The group votes on node {} again.",
        context.groupLabel(),
        replica.chosenUpTo(),
        context.nodeLabel());
    announce.run();
  }

  /**
   * Called when the replica has been restored from the log.
   *
   * @param found the reason for which the group must halt instead of taking part; null if it can
   */
  public void opened(@Nullable String found) {
    fault = found;
    groupLog.stored(replica.chosenUpTo());
    voteBytes = replica.voteBytes();
    loggedVoteBytes = voteBytes;
    publish();
    knownPeers.update(view());
    String why = found != null ? found : replica.damage();
    if (why == null && replica.onlyLearns() && !replica.awaitsState()) {
      why =
          "it learns again the chosen values that its log has lost, up to instance "
              + replica.lostUpTo();
    }
    if (why == null) {
      services.stepObserver().recovered(options.id(), replica);
    } else {
      services.stepObserver().damaged(options.id(), why);
    }
  }

  /** Lets the group take part: from now on it votes, and may lead. Thread: any. */
  public void start() {
    loop.execute(() -> {
      List<Event> waiting = early;
      early = null;
      life.step(Life.Transition::started);
      if (lostValueReader != null) {
        announce.run();
      }
      step(fault == null ? new Event.Tick() : new Event.Halt(fault));
      if (waiting != null) {
        waiting.forEach(this::step);
      }
      String damage = replica.damage();
      if (fault == null && damage != null) {
        outcomeHandler.onlyLearns(damage);
      }
    });
  }

  /* Events. */

  /** Steps the replica with an event, on the group loop. Thread: any. */
  public void post(Event event) {
    loop.execute(() -> step(event));
  }

  @Override
  public void checkConnections() {
    loop.execute(this::tellConnections);
  }

  private void tellConnections() {
    knownPeers.takeConnected().forEach(peer -> step(new Event.Connected(peer)));
  }

  /**
   * Tells the replica that grants have changed. Calls are merged into one event until the replica
   * has received it. Thread: any.
   */
  public void grantsChanged() {
    if (GRANTS_CHANGED.compareAndSet(this, 0, 1)) {
      loop.execute(() -> {
        grantsChanged = 0;
        step(new Event.GrantsChanged());
      });
    }
  }

  /** Steps the replica only if the grants give it work by the time that the group loop looks. */
  @Override
  public void checkGrants(boolean areSettled) {
    loop.execute(() -> {
      if (early == null && replica.needsGrants(areSettled, clock.nanos())) {
        step(new Event.GrantsChanged());
      }
    });
  }

  /** Drops the chosen values in memory that exceed the share of the group. Thread: any. */
  public void fitTailShare() {
    loop.execute(() -> {
      if (replica.exceedsTailShare()) {
        step(new Event.Tick());
      }
    });
  }

  /** Takes the progress of a peer. Returns false if that needs a step, which is rare. */
  public boolean peerAdvanced(int peer, long chosenUpTo) {
    boolean isTaken = early == null && replica.notePeer(peer, chosenUpTo);
    if (isTaken) {
      checkThresholds();
    }
    return isTaken;
  }

  /** Proposes everything that users have proposed since the last call. */
  public void takeProposals() {
    step(new Event.Propose(proposals.drain()));
  }

  /** Steps the replica with an event. */
  @NotInlined
  public void step(Event event) {
    if (event instanceof Event.Received) {
      tellConnections(); // With many groups, a message can precede checkConnections. Rule V1.
    }
    take(event, null);
    readLostValues();
    deadline = replica.nextDeadline();
    setTimer();
  }

  private void take(Event event, @Nullable Runnable whenSynced) {
    List<Event> waiting = early;
    if (waiting != null && !isEnd(event)) {
      if (!(event instanceof Event.Received received)
          || (waiting.size() < MAX_EARLY_EVENTS && isOfElection(received.message()))) {
        waiting.add(event);
      }
      return;
    }
    early = null;
    carryOut(event, whenSynced);
    if (waiting != null) {
      waiting.forEach(each -> carryOut(each, null)); // Answers them with the reason of the end.
    }
  }

  /**
   * Other nodes repeat unanswered messages, so most need not wait for the start. These small ones
   * do, because the first master of a new group contends while the other founders open it.
   */
  private static boolean isOfElection(Message message) {
    return message instanceof Message.Canvass
        || message instanceof Message.Prepare
        || (message instanceof Message.Accept accept && accept.value().kind() == Value.Kind.MASTER);
  }

  private static boolean isEnd(Event event) {
    return event instanceof Event.Halt
        || event instanceof Event.Stop
        || event instanceof Event.Drop;
  }

  private void carryOut(Event event, @Nullable Runnable whenSynced) {
    Ready ready = null;
    knownPeers.beforeStep(event);
    try {
      unapplied.expectValues(replica.state(), Long.MAX_VALUE);
      ready = replica.step(event, clock.nanos());
      carryOut(event, ready, whenSynced);
    } catch (RuntimeException | Error fault) {
      MemoryAlarm.check(fault);
      log.error(
          "Group {}: the step for {} failed. The group halts on this node.",
          context.groupLabel(),
          event.getClass(),
          printable(fault));
      if (event instanceof Event.Drop) {
        removal().completeExceptionally(fault); // The removal may not be on disk.
      }
      breakOff(ready, fault);
    }
  }

  /**
   * Halts the group after a fault in a step. The replica may then be in any state, a promise may be
   * unwritten, or a value may not have reached the machines. Values that the step decided stay
   * decided.
   */
  private void breakOff(@Nullable Ready halfDone, Throwable fault) {
    try {
      if (halfDone != null) {
        tell(halfDone);
      }
    } finally {
      Event halt = new Event.Halt("a step failed: " + fault);
      Ready last = replica.step(halt, clock.nanos());
      try {
        carryOut(halt, last, null);
      } catch (RuntimeException | Error again) {
        FaultReport.report(log, again);
        tell(last); // No later step repeats the halt, or the answers to the waiting callers.
      }
    }
  }

  @NotInlined
  private void tell(Ready ready) {
    for (Outcome next = ready.pollOutcome(); next != null; next = ready.pollOutcome()) {
      outcomeHandler.carryOut(next);
    }
  }

  /** Carries out the result of a step, in the order that {@link Ready} requires. */
  private void carryOut(Event event, Ready ready, @Nullable Runnable whenSynced) {
    services.stepObserver().stepped(options.id(), replica, event, ready);
    if (trace != null) {
      trace.stepped(event, ready);
    }
    publish(); // Before the answers, so that their receivers see the change.
    sender.send(ready);
    if (!ready.probes.isEmpty()) {
      // The answer to a forwarded entry or a read also takes a round trip between the other nodes.
      long wait = options.retryPeriod().toNanos() / Ready.PROBE_SHARE;
      for (int peer : ready.probes) {
        services
            .peers()
            .network()
            .flow()
            .probe(peer, wait + services.peers().roundTrips().toMajority());
      }
    }
    if (writeAhead != null) {
      writeAhead.writing(ready, replica.stall() != null);
    }
    if (ready.installedUpTo > 0) {
      status.setCoveredUpTo(ready.installedUpTo); // replica.chosenUpTo() may be higher already.
      tell(ready);
    }
    if (!ready.writes.isEmpty() || !ready.afterSync.isEmpty()) {
      groupLog.append(ready, replica, () -> synced(ready, whenSynced));
    }
    countChosenVotes(ready);
    tell(ready);
    outcomeHandler.checkMaster(); // A lease begins and ends without an outcome.
    if (checkpoints != null) {
      checkpoints.consider();
    }
    if (unapplied.limit(replica.state(), options.maxUnappliedBytes())) {
      tellReadable();
    }
  }

  /** Counts the votes that were chosen after the last record, and so are above its hint. */
  private void countChosenVotes(Ready ready) {
    long before = voteBytes;
    voteBytes = replica.voteBytes();
    if (!ready.writes.isEmpty()) { // A step can vote first, and then learn of its earlier votes.
      boolean isHintOld = ready.writes.get(ready.writes.size() - 1).hint() < replica.chosenUpTo();
      loggedVoteBytes = isHintOld ? before + bytesOfVotes(ready.writes) : voteBytes;
    }
    long bytes = loggedVoteBytes - voteBytes;
    if (bytes <= ChosenVotes.MAX_UNCOUNTED_BYTES || view().participation() != Participation.VOTES) {
      bytes = 0;
    }
    if (bytes != chosenVoteBytes) {
      chosenVoteBytes = bytes;
      services.limits().chosenVotes().set(this, bytes);
    }
  }

  private static long bytesOfVotes(List<Write> writes) {
    long bytes = 0;
    for (int i = 0; i < writes.size(); i++) {
      bytes += writes.get(i) instanceof Write.Accepted vote ? vote.value().bytes().length : 0;
    }
    return bytes;
  }

  /** Writes the hint, unless the executed values may be wrong (Rule V2). Thread: any. */
  @Override
  public void writeHint() {
    loop.execute(() -> {
      if (chosenVoteBytes > 0 && replica.disagreement() == null) {
        step(new Event.WriteHint());
      }
    });
  }

  /** Lets other threads see the state of the replica. */
  private void publish() {
    GroupView present = view();
    if (present.describes(replica)) {
      present.follow(replica);
      proposals.viewChanged(present);
      checkThresholds();
    } else {
      changeView(present, new GroupView(replica));
    }
  }

  /** Tells the controllers of the node if the replica waits, or a peer begins or ceases to lag. */
  private void checkThresholds() {
    boolean wasSteady = isSteady;
    int lagged = laggingPeers;
    isSteady = replica.isSteady();
    laggingPeers = replica.peers().countBelow(replica.chosenUpTo() - Replica.NEAR_INSTANCES);
    if (!isSteady || !wasSteady || laggingPeers != lagged) {
      services.resources().changes().progressed(options.id());
    }
  }

  /** Tells the node of another role or membership, and the life of a change of the vote. */
  @NotInlined
  @SuppressWarnings("ReferenceEquality") // A membership is replaced only when it changes.
  private void changeView(GroupView before, GroupView now) {
    status.setView(now);
    proposals.viewChanged(now);
    checkThresholds();
    if (now.phase() == Phase.PREPARING && before.phase() != Phase.PREPARING) {
      services.resources().observer().preparing(options.id(), now.promised().round());
    }
    if (now.founding() != before.founding()
        || now.membership() != before.membership()
        || now.versions() != before.versions()) {
      announce.run();
    }
    if (now.leads() != before.leads()
        || now.participation() != before.participation()
        || now.membership() != before.membership()) {
      knownPeers.update(now);
      services.resources().changes().publish(options.id());
    } else if (now.peers().size() != before.peers().size()) {
      knownPeers.update(now);
      services.resources().changes().peerChanged(options.id());
    } else {
      services.resources().changes().progressed(options.id());
    }
    if (now.participation() != before.participation()
        || !Objects.equals(now.whyNotVoting(), before.whyNotVoting())) {
      life.step(on -> on.votingChanged(now.participation(), now.whyNotVoting()));
    }
  }

  /** Lets machines that lag continue with the values that can be read from the log. */
  public void tellReadable() {
    unapplied.setReadableUpTo(groupLog.readableUpTo(replica.chosenUpTo()));
  }

  /** The records of a step are on disk: sends the messages that waited for them. Rule D2. */
  @NotInlined
  private void synced(Ready ready, @Nullable Runnable whenSynced) {
    services.stepObserver().synced(options.id(), ready);
    sender.send(ready.afterSync);
    if (writeAhead != null) {
      writeAhead.synced(ready);
    }
    if (ready.serial != 0) {
      step(new Event.Synced(ready.serial));
    } else if (unapplied.hasBacklog()) {
      tellReadable();
    }
    if (whenSynced != null) {
      whenSynced.run();
    }
  }

  private void setTimer() {
    long next = deadline;
    if (next == Times.NEVER || (timerAt != Times.NEVER && timerAt - next <= 0)) {
      return; // The present timer fires early enough, and then sets the next one.
    }
    laterTimerAt = timerAt == Times.NEVER ? laterTimerAt : timerAt;
    timerAt = next;
    loop.at(next, () -> timerFired(next));
  }

  /** Steps the replica if its deadline is over; most deadlines have moved by now. */
  private void timerFired(long at) {
    if (at != timerAt) {
      laterTimerAt = at == laterTimerAt ? Times.NEVER : laterTimerAt;
      return;
    }
    timerAt = laterTimerAt;
    laterTimerAt = Times.NEVER;
    if (deadline != Times.NEVER && deadline - clock.nanos() <= 0) {
      step(new Event.Tick());
    } else {
      setTimer();
    }
  }

  /* The end. */

  /** Halts the group, since its log cannot be written any more. Thread: any. */
  public void logFailed(IOException why) {
    post(
        new Event.Halt(
            "the log failed: "
                + ExceptionText.rawMessage(why)
                + "; repair the cause, then restart the node"));
    removal().completeExceptionally(why); // The removal can no longer be written.
  }

  /**
   * Marks the group as removed, in the record of its promise.
   *
   * @param whenSynced runs when that record is on disk
   */
  void drop(Runnable whenSynced) {
    take(new Event.Drop(), whenSynced);
    deadline = Times.NEVER;
  }

  /** Completes when the removal is on disk and no machine is called any more. Thread: any. */
  synchronized CompletableFuture<Void> removal() {
    if (removal == null) {
      removal = new CompletableFuture<>();
    }
    return removal;
  }
}
