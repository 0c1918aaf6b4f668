package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.Times;
import io.github.skywalker.paxos.protocol.core.Message.Accept;
import io.github.skywalker.paxos.protocol.heartbeats.Shortages;
import io.github.skywalker.util.NotInlined;
import io.github.skywalker.util.Rare;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Phase 2 of one ballot: proposes the recovered values, the master entry and then new values, each
 * at the next instance, and counts the votes. Each ballot has its own object, so that no vote of an
 * earlier ballot is counted.
 */
final class Phase2 {

  /** The most unanswered Accepts that are sent to one node again at a time. */
  private static final int MAX_RESENT = 64;

  /** The most bytes of Accepts in the first repetition; doubled for each further one. Rule A6. */
  private static final long RESENT_BYTES = 256 << 10;

  /** The largest value that is sent again in answer to each Canvass. Rule A7. */
  private static final int MAX_LAST_VALUE_BYTES = 1 << 10;

  /** How long after its last Forward a follower is sent each new count. */
  private static final long FOLLOWER_NANOS = 1_000_000_000L;

  private final Ballot ballot;
  private final long first;
  private final Voters voters;
  private final int windowInstances;
  private final Acceptor acceptor;
  private final Instances instances;
  private final Learner learner;
  private final EntryQueues entryQueues;
  private final Requests requests;
  private final GroupTime time;
  private final Shortages shortages;
  private final boolean lacksFeed;
  private final StepOutput out;
  private final Window window;
  private final RetryTimer retry;
  private final Pace pace;
  private final DirectLearners learners;

  /** For each follower that has forwarded entries, until when it is sent the count. Rule E13. */
  private Map<Integer, Long> followers = Collections.emptyMap();

  /** The count that the {@link #followers} were sent last. */
  private long followersUpTo;

  /** The first instance for a new value. The ones before it get the reported values. */
  private final long ownFirst;

  /** The values that Phase 1 has reported; null when all are proposed again. */
  private @Nullable ReportedValues reported;

  /** When the leases of all lower ballots have ended; {@link Times#NEVER} once they have. */
  private long delayedUntil;

  /** Null if the group has no election, or the entry is proposed. */
  private @Nullable Value masterEntry;

  /** Whether a membership change was proposed. No value is proposed after it: Rule M2. */
  private boolean changing;

  /** Whether the next value is proposed even if it is a no-op. Rule R5. */
  private boolean valueRequired;

  /** The count that the members were last sent. */
  private long announcedUpTo;

  /** When a value is needed for a machine that wants to be called. */
  private long wakeUpAt = Times.NEVER;

  /** Whether an Accept was sent since the last call of {@link #announce}. */
  private boolean acceptSent;

  /**
   * Begins when Phase 1 is complete.
   *
   * @param masterEntry the first own value, Rule L9; null in a group without election
   * @param delayedUntil when the leases of all lower ballots end; {@link Times#NEVER} if they have
   */
  Phase2(
      Phase1 phase1,
      @Nullable Value masterEntry,
      long delayedUntil,
      ReplicaState replica,
      Acceptor acceptor,
      Learner learner,
      Requests requests) {
    this.ballot = phase1.ballot();
    this.first = phase1.first();
    this.voters = phase1.voters();
    this.masterEntry = masterEntry;
    this.delayedUntil = delayedUntil;
    this.windowInstances = replica.options().windowInstances();
    this.acceptor = acceptor;
    this.instances = replica.instances();
    this.learner = learner;
    this.entryQueues = requests.entryQueues();
    this.requests = requests;
    this.time = replica.time();
    this.shortages = replica.shortages();
    this.lacksFeed = replica.options().lacksFeed();
    this.out = replica.out();
    this.window = new Window(first, voters, phase1.self());
    this.retry =
        new RetryTimer(
            replica.options().retryNanos(), out, () -> voters.stream().filter(window::lacksVoteOf));
    this.pace = new Pace(requests.distance(), windowInstances);
    this.learners = requests.learners();
    this.ownFirst = phase1.reported().top() + 1;
    this.reported = first < ownFirst ? phase1.reported() : null;
    this.announcedUpTo = first - 1;
  }

  /**
   * Whether Phase 1 reported a membership change, which this ballot has to propose again. Rule L8.
   */
  boolean recoversChange() {
    for (long instance = first; reported != null && instance < ownFirst; instance++) {
      if (reported.pick(instance).kind() == Value.Kind.CHANGE) {
        return true;
      }
    }
    return false;
  }

  /**
   * Proposes as many values as the window allows. Rule Q2.
   *
   * @param mayTakeNew whether new values may be proposed, or only recovered ones
   * @return whether a membership change was proposed: Rule L8
   */
  boolean pump(boolean mayTakeNew, long now) {
    boolean sentChange = false;
    while (!changing && window.next() <= instances.chosenUpTo() + windowInstances) {
      Value value = nextValue(mayTakeNew, now);
      if (value == null) {
        break;
      }
      if (value.kind() == Value.Kind.CHANGE) {
        changing = true;
        sentChange = true;
      }
      propose(value, now);
    }
    return sentChange;
  }

  private @Nullable Value nextValue(boolean mayTakeNew, long now) {
    if (reported != null && window.next() < ownFirst) {
      boolean isChange = reported.pick(window.next()).kind() == Value.Kind.CHANGE;
      return isChange && !mayChange() ? null : reported.take(window.next());
    }
    reported = null;
    if (!mayTakeNew) {
      return null;
    }
    Value entry = masterEntry;
    if (entry != null) {
      masterEntry = null;
      return entry;
    }
    if (requests.hasChanges() && mayChange()) {
      Value change = nextChange(now);
      if (change != null || requests.hasChanges()) {
        return change;
      }
    }
    // The recovered values may hold waiting entries. When they are executed, these entries are not
    // proposed again.
    boolean recovers = window.counted() < ownFirst - 1;
    if (recovers || !entryQueues.hasMore() || time.isAwaited(voters, now)) {
      if (!recovers && time.isWakeUpDue(voters, now)) {
        return markedBatch(List.of(), now);
      }
      return valueRequired && window.isEmpty() ? Value.NOOP : null;
    }
    boolean isDue = entryQueues.hasFullBatch() || pace.allows(window.size(), voters, now);
    List<Entry> batch = isDue ? entryQueues.next() : List.of();
    if (batch.isEmpty()) {
      return null;
    }
    return markedBatch(batch, now);
  }

  /**
   * Marks full disks and targets in the batch, so that all replicas refuse alike. Rules C15, O9.
   */
  private Value markedBatch(List<Entry> entries, long now) {
    return Value.batch(
        entries,
        time.give(window.next(), voters, now),
        shortages.marksFor(voters.nodes(), lacksFeed));
  }

  /** Returns true once, when the wait for the leases of lower ballots is over. Rule F3. */
  boolean endsDelay(Lease lease, long now) {
    boolean ends =
        delayedUntil != Times.NEVER && (delayedUntil - now <= 0 || lease.isConfirmedByAll());
    delayedUntil = ends ? Times.NEVER : delayedUntil;
    return ends;
  }

  /** Whether a change may be proposed. The new members would not know of an earlier lease. */
  private boolean mayChange() {
    return delayedUntil == Times.NEVER;
  }

  /** Returns the next change to propose, or null. Rule M2. */
  private @Nullable Value nextChange(long now) {
    boolean quiet = window.isEmpty() && instances.chosenUpTo() == window.next() - 1;
    if (!quiet) {
      return null;
    }
    if (window.next() == ownFirst) {
      // A ballot may refuse changes only after it has chosen a value of its own: Rule M5.
      Rare.reached("M5: a ballot chooses a value of its own before a change");
      return Value.NOOP;
    }
    return requests
        .changes()
        .next(learner.reachable(now), instances.chosenUpTo() - windowInstances);
  }

  @NotInlined
  private void propose(Value value, long now) {
    long instance = window.next();
    window.open(value, acceptor.acceptOwn(ballot, instance, value));
    announcedUpTo = window.counted();
    acceptSent = true;
    valueRequired = false;
    long named = learners.name(instance, value, voters, now);
    out.sendAll(voters, new Accept(ballot, instance, value, announcedUpTo, named));
    if (named != 0) {
      share(instance, named);
    }
    retry.sent(value.bytes().length, now);
    pace.begun(now);
  }

  /** Sends this node's vote to learners, which may then know first that the value is chosen. */
  private void share(long instance, long named) {
    for (int node : voters.nodes()) {
      if ((named & voters.bit(node)) != 0) {
        out.sendWhenDurable(node, new Message.Voted(ballot, instance));
      }
    }
  }

  /**
   * Makes sure that each member is sent a value soon: one that is open, or else the next one, which
   * may be a no-op. Rule R5.
   */
  void requireValue() {
    valueRequired = window.isEmpty();
  }

  /** Whether no instance is open. */
  boolean isEmpty() {
    return window.isEmpty();
  }

  int openInstances() {
    return window.size();
  }

  /** The read index, without the open instances that have learners. Rule R1. */
  long readIndex() {
    return Math.max(instances.chosenUpTo(), ownFirst - 1);
  }

  /** A member has voted for the value of an instance. */
  void accepted(long instance, int node) {
    window.accepted(instance, node);
  }

  /**
   * Returns the next instance that is chosen by the count, or null. Its value may end the ballot,
   * so the caller has to execute it before it asks for the next one.
   */
  Window.@Nullable Open pollChosen(long now) {
    Window.Open chosen = window.pollChosen(out);
    if (chosen != null && window.isEmpty()) {
      retry.stop();
    } else if (chosen != null) {
      retry.start(now);
    }
    return chosen;
  }

  /** Sends the members the count, unless an Accept of this step or a later one carries it. */
  void announce() {
    if (!acceptSent && !entryQueues.hasMore()) {
      announceLast();
    }
    acceptSent = false;
  }

  /** Sends the count to the followers that have forwarded entries. Rule E13. */
  void announceToFollowers(long now) {
    if (!followers.isEmpty() && window.counted() > followersUpTo) {
      followersUpTo = window.counted();
      followers.keySet().forEach(this::sendCount);
      followers.values().removeIf(until -> until - now < 0); // Last, because a value can be slow.
    }
  }

  /** A node has forwarded entries. A follower gets no Accepts, so it needs the count. */
  void forwardedBy(int node, long now) {
    if (!voters.contains(node)) {
      followers = followers.isEmpty() ? new TreeMap<>() : followers;
      followers.put(node, now + FOLLOWER_NANOS);
    } else {
      learners.asked(node, voters, now);
    }
  }

  /** Sends the members the count at the end of the ballot, since no other node may know it. */
  void announceLast() {
    if (window.counted() > announcedUpTo) {
      announcedUpTo = window.counted();
      out.sendAll(voters, new Message.Chosen(ballot, announcedUpTo));
    }
  }

  /** Finds out when a machine wants to be called. Rule T3. */
  void planWakeUp(boolean mayTakeNew, long now) {
    long due = mayTakeNew ? time.wakeUpDeadline(voters, now) : Times.NEVER;
    // If the call is due already, the window is full, so the timer waits for a short pause.
    wakeUpAt = due == Times.NEVER ? due : Math.max(due, now + GroupTime.MIN_PAUSE_NANOS);
  }

  /** Whether a clock that has become known can bring a value forward. Rules T1, T3. */
  boolean needsClocks(long now) {
    long due = time.wakeUpDeadline(voters, now);
    return entryQueues.hasMore()
        || (due != Times.NEVER
            && (wakeUpAt == Times.NEVER || wakeUpAt - due > 2 * GroupTime.MIN_PAUSE_NANOS));
  }

  long deadline() {
    return Math.min(Math.min(retry.at(), wakeUpAt), Math.min(delayedUntil, pace.deadline()));
  }

  void due(long now) {
    pace.due(now);
    if (retry.due(now)) {
      for (int node : voters.nodes()) {
        if (window.lacksVoteOf(node) && retry.mayRepeat(node)) {
          resend(node, RESENT_BYTES << (retry.doublings() - 1));
        }
      }
    }
  }

  /**
   * A member was connected: tells it the count, and sends it all open values that it has not
   * accepted.
   */
  void connected(int node) {
    learners.connected(node);
    sendCount(node);
    resend(node, Long.MAX_VALUE);
  }

  /** Answers a node that contends, so that it learns of this ballot. Rule A7. */
  void canvassed(int node) {
    sendCount(node);
    if (voters.contains(node)) {
      sendLastValue(node);
    }
  }

  /**
   * Sends a member the last value that was counted. Its vote raises its promise to this ballot, and
   * it stops contending. If the value is large or no longer in memory, a new one is proposed.
   */
  private void sendLastValue(int node) {
    long last = window.counted();
    Instances.Slot slot = last < first ? null : instances.get(last);
    if (slot != null && slot.value.bytes().length <= MAX_LAST_VALUE_BYTES) {
      out.send(node, new Accept(ballot, last, slot.value, last, 0));
    } else {
      requireValue();
    }
  }

  /** Tells a node the count. */
  void sendCount(int node) {
    out.send(node, new Message.Chosen(ballot, window.counted()));
  }

  /** Sends a member the open values again that it has not accepted. */
  private void resend(int node, long maxBytes) {
    if (voters.contains(node)) {
      for (Window.Open open : window.missing(node, MAX_RESENT, maxBytes)) {
        out.send(node, new Accept(ballot, open.instance, open.value, window.counted(), 0));
      }
    }
  }
}
