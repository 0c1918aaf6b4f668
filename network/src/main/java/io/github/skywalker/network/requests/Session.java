package io.github.skywalker.network.requests;

import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.util.Invariant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The proposals of one sender to one group. They get sequence numbers, and are repeated until the
 * group has executed them or their cancellations. Rules E10, E12, Q17.
 *
 * <p>Thread: the loop of the router.
 */
final class Session<T> {
  private static final int MAX_SENT_BYTES = 4 << 20;

  /**
   * After this time without a reply, the next proposal opens a new session. The group's may end.
   */
  static final long MAX_IDLE_NANOS = TimeUnit.MINUTES.toNanos(4);

  /**
   * For this time after the split of the shard is known, proposals are passed on without a request.
   * Later, the name may belong to another group.
   */
  private static final long SPLIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  static final ProposeResult UNWANTED =
      ProposeResult.of(
          Status.CANCELLED, "not executed while its condition was true, and never will be");

  final GroupKey key;
  private final Attempts<T> attempts;
  private final SplittableRandom random;
  private final Map<Long, Session<T>> byId;
  private final Consumer<List<Proposal>> report;

  /** The proposals whose results the user has not got yet. */
  private final ArrayDeque<Proposal> unreported = new ArrayDeque<>();

  // The unanswered proposals, in this order.
  private final ArrayDeque<Proposal> sent = new ArrayDeque<>();
  private final ArrayDeque<Proposal> toRepeat = new ArrayDeque<>();
  private final ArrayDeque<Proposal> unnumbered = new ArrayDeque<>();

  /** Also keeps the outputs of a window within the bound of the stored results. Rule E11. */
  private final ExpectedAnswers outputs = new ExpectedAnswers();

  private final AbandonedAttempt<T> abandoned = new AbandonedAttempt<>();

  /** The node that has got the proposals in {@link #sent}. */
  private @Nullable T sentTo;

  private enum Phase {
    CLOSED,
    /** The session is closed, because its shard is split. */
    SPLIT,
    /** The session must be opened, or the request for that must be repeated. */
    TO_OPEN,
    OPENING,
    OPEN
  }

  private Phase phase = Phase.CLOSED;

  /** The id of the session; while it is being opened, the random number of that request. */
  private long id;

  private int group;
  private long answeredUpTo;
  private long nextSequence;
  private long repliedAt;

  /** The highest sequence number that an earlier attempt has sent. */
  private long repeatedUpTo;

  /** As the last result has said; see {@link SessionReply}. */
  private boolean takesCalls;

  /**
   * The first request of the present attempt that the policy has refused; null if there is none.
   */
  private @Nullable GroupReply denial;

  private long sentBytes;

  private final SessionWindow window = new SessionWindow();

  /**
   * The first sequence number of the present attempt for which the node had no place, while it
   * works on earlier ones; 0 if there is none. Nothing is sent until these are answered.
   */
  private long overflowFrom;

  /**
   * Creates a session that is not open yet.
   *
   * @param byId the sessions of the router, in which this one keeps its own entry
   * @param report receives the proposals with their results, in order
   */
  Session(
      GroupKey key,
      Attempts.Shared<T> shared,
      Map<Long, Session<T>> byId,
      Consumer<List<Proposal>> report,
      long now) {
    this.key = key;
    this.attempts = new Attempts<>(shared, key, shared.preferred, now);
    this.random = shared.random;
    this.byId = byId;
    this.report = report;
  }

  /** Whether any proposal or cancellation waits for its reply. */
  boolean isActive() {
    return oldest() != null || !unnumbered.isEmpty();
  }

  /** Whether the session has nothing to remember. */
  boolean isClosed() {
    return phase == Phase.CLOSED && !isActive();
  }

  private @Nullable Proposal oldest() {
    return sent.isEmpty() ? toRepeat.peek() : sent.peek();
  }

  void closeIfIdle(long now) {
    if ((phase == Phase.OPEN && !isActive() && now - repliedAt > MAX_IDLE_NANOS)
        || (phase == Phase.SPLIT && now - repliedAt > SPLIT_NANOS)) {
      enter(Phase.CLOSED, 0);
    }
  }

  /** Returns the request that ends the session in its group; null unless it is open and idle. */
  @Nullable SessionRequest lastRequest() {
    return phase == Phase.OPEN && !isActive() ? SessionRequest.end(GroupKey.of(group), id) : null;
  }

  /** Closes the session if no proposal waits, and its group is an earlier one than the given. */
  void closeIfBefore(int newGroup) {
    if ((phase == Phase.OPEN || phase == Phase.SPLIT) && !isActive() && group < newGroup) {
      enter(Phase.CLOSED, 0);
    }
  }

  void add(Proposal proposal, long now) {
    closeIfIdle(now);
    Proposal previous = unreported.peekLast();
    proposal.deadline = proposal.admittedAt + proposal.timeoutNanos;
    if (previous != null
        && previous.ifCancelled == null
        && previous.deadline - proposal.deadline > 0) {
      proposal.deadline = previous.deadline;
    }
    unreported.add(proposal);
    if (phase == Phase.SPLIT) {
      proposal.end(Proposal.SPLIT);
    } else {
      unnumbered.add(proposal);
    }
  }

  private void enter(Phase next, long nextId) {
    byId.remove(id, this);
    phase = next;
    id = nextId;
    if (next != Phase.CLOSED && next != Phase.SPLIT) {
      byId.put(id, this);
    }
  }

  /** Sends the proposals that the window allows, and reports the results that are known. */
  void pump(long now) {
    List<Proposal> ended = new ArrayList<>(0);
    while (!unreported.isEmpty() && unreported.element().result != null) {
      ended.add(unreported.remove());
    }
    if (!ended.isEmpty()) {
      report.accept(ended);
    }
    if (!isActive()) {
      attempts.end();
      if (phase != Phase.OPEN && phase != Phase.SPLIT) {
        enter(Phase.CLOSED, 0);
      }
    } else if (phase != Phase.OPENING && attempts.begin(now)) {
      if (phase == Phase.OPEN) {
        sendProposals(now);
      } else {
        enter(Phase.OPENING, phase == Phase.CLOSED ? random.nextLong() : id);
        attempts.send(
            new SessionRequest(
                key, attempts.id(), id, 0, 0, ProposeOptions.DEFAULT, List.of(), List.of()));
      }
    }
  }

  private void sendProposals(long now) {
    sentTo = attempts.node();
    for (List<Proposal> run = nextRun(now); !run.isEmpty(); run = nextRun(now)) {
      Proposal first = run.get(0);
      attempts.send(
          new SessionRequest(
              GroupKey.of(group),
              attempts.id(),
              id,
              first.sequence,
              answeredUpTo,
              first.sentOptions(),
              Proposal.valuesOf(run),
              run.size() == 1 || first.how.requestId().isEmpty()
                  ? List.of()
                  : run.stream().map(each -> each.how.requestId().orElseThrow()).toList()));
    }
  }

  /** Moves the proposals for the next request to {@link #sent}, and returns them. */
  private List<Proposal> nextRun(long now) {
    List<Proposal> run = new ArrayList<>();
    long bytes = 0;
    while (hasRoom() && run.size() < Batches.MAX_ITEMS) {
      ArrayDeque<Proposal> waiting = toRepeat.isEmpty() ? unnumbered : toRepeat;
      Proposal next = waiting.peek();
      if (next == null
          || !(run.isEmpty()
              || (bytes + next.bytes <= Runs.MAX_BYTES
                  && next.canFollow(run.get(0), takesCalls)))) {
        break;
      }
      if (next.isUnwanted()) {
        next.cancel(UNWANTED, now);
      }
      if (next.sequence == 0) {
        next.sequence = nextSequence++;
      }
      long due = answeredUpTo + sent.size() + 1;
      Invariant.check(
          next.sequence == due, "A session sends the number %d in place of %d", next.sequence, due);
      run.add(next);
      bytes += next.bytes;
      sent.add(waiting.remove());
      sentBytes += next.bytes;
    }
    return run;
  }

  private boolean hasRoom() {
    return overflowFrom == 0
        && sent.size() < window.size()
        && sentBytes < MAX_SENT_BYTES
        && outputs.hasRoom(sent.size());
  }

  /** Makes the next attempt begin with the oldest unanswered request. */
  private void rewind() {
    attempts.end();
    phase = phase == Phase.OPENING ? Phase.TO_OPEN : phase;
    if (!sent.isEmpty()) {
      abandoned.add(sentTo, sent.getFirst().sequence, sent.getLast().sequence);
      repeatedUpTo = Math.max(repeatedUpTo, sent.getLast().sequence);
    }
    while (!sent.isEmpty()) {
      toRepeat.addFirst(sent.removeLast());
    }
    denial = null;
    overflowFrom = 0;
    sentBytes = 0;
    window.set(1);
  }

  /* Replies. */

  void received(T from, Reply whole, long now) {
    if (Attempts.answersProbe(whole.result().sequence())) {
      if (attempts.endUnlessWorking(whole.message(), now)) {
        rewind();
      }
      return;
    }
    switch (whole.result().kind()) {
      case OPENED -> opened(from, whole.result(), now);
      case DONE, OUTPUT_LOST, CANCELLED, FORGOTTEN, UNKNOWN -> answered(from, whole, now);
      case EXPIRED ->
          close(
              ProposeResult.of(
                  Status.TIMEOUT,
                  "the session with "
                      + attempts.describeGroup()
                      + " has expired, so it is unknown whether the proposal was executed"));
      case NO_GROUP -> foundNoGroup(whole.message(), now);
      case REFUSED -> refused(whole.message(), now);
      case RETRY, WORKING, NOT_WORKING, RUNNING_NODES, UNRECOGNIZED -> retry(whole.message(), now);
    }
  }

  private void foundNoGroup(GroupReply reply, long now) {
    if (reply.getIsSplit()) {
      foundSplit(reply, now);
    } else if (!Replies.isDenial(reply) && !key.hasId() && isNeverAccepted(reply)) {
      beginAgain();
    } else if (!Replies.isDenial(reply)) {
      end(
          ProposeResult.of(Status.STOPPED, attempts.describeGroup() + " was deleted"),
          ProposeResult.of(Status.INVALID_NODE, reply.getDetail()));
    } else if (denial == null && attempts.isPresent(reply)) {
      denial = reply;
      endIfDenied();
    }
  }

  /**
   * Leaves the proposals to the children of the shard, if it cannot have executed them. Rule Z3.
   */
  private void foundSplit(GroupReply reply, long now) {
    Proposal oldest = oldest();
    if (reply.getIsSealed() && oldest != null && reply.getSequence() > oldest.sequence) {
      if (attempts.isPresent(reply)) { // An earlier reply is lost.
        rewind();
      }
      return;
    }
    if (reply.getIsSealed() || isNeverAccepted(reply)) {
      beginAgain();
    }
    end(
        ProposeResult.of(
            Status.TIMEOUT,
            attempts.describeGroup()
                + " was split and deleted, so it is unknown whether the proposal was executed"),
        Proposal.SPLIT);
    repliedAt = now;
    enter(Phase.SPLIT, 0);
  }

  /** Whether a deleted group has refused the only copy of the oldest proposal. */
  private boolean isNeverAccepted(GroupReply reply) {
    return attempts.isPresent(reply)
        && !sent.isEmpty()
        && reply.getSequence() == sent.element().sequence
        && reply.getSequence() > repeatedUpTo;
  }

  /** Gives the unanswered proposals to a new session, with the present group of the name. */
  private void beginAgain() {
    rewind();
    while (!toRepeat.isEmpty()) {
      Proposal last = toRepeat.removeLast();
      last.sequence = 0;
      if (last.ifCancelled != null) {
        last.end(last.ifCancelled);
      } else {
        unnumbered.addFirst(last);
      }
    }
    enter(Phase.CLOSED, 0);
  }

  private void retry(GroupReply reply, long now) {
    if (attempts.isPresent(reply) && !overflows(reply)) {
      attempts.refused(reply, now);
      rewind();
      if (Replies.isHalted(reply)) {
        halted(reply.getDetail(), now);
      }
    }
  }

  /** Whether a refusal concerns only the end of the window, so that the attempt can go on. */
  private boolean overflows(GroupReply refusal) {
    long accepted = sent.isEmpty() ? 0 : refusal.getSequence() - sent.element().sequence;
    if (overflowFrom == 0 && accepted > 0 && Replies.isOverloaded(refusal)) {
      overflowFrom = refusal.getSequence();
      window.set((int) Math.min(window.size(), accepted));
    }
    return overflowFrom != 0 && refusal.getSequence() >= overflowFrom;
  }

  /** Sends the refused proposals to the same node again, when it has answered the earlier ones. */
  private void continueAfterOverflow() {
    if (overflowFrom != 0 && answeredUpTo + 1 >= overflowFrom) {
      int accepted = window.size();
      rewind();
      window.set(accepted);
    }
  }

  /** Tells the users why the group serves nothing. Their sequence numbers must still be used up. */
  private void halted(String why, long now) {
    ProposeResult unknown = ProposeResult.of(Status.HALTED, why);
    for (Proposal each : toRepeat) {
      if (each.result == null) {
        each.cancel(unknown, now);
        each.end(unknown);
      }
    }
    unnumbered.forEach(each -> each.end(ProposeResult.of(Status.UNAVAILABLE, why)));
    unnumbered.clear();
  }

  private void opened(T from, SessionReply reply, long now) {
    if (phase != Phase.OPEN) {
      var _ = attempts.succeeded(from, reply.better(), now);
      attempts.end();
      enter(Phase.OPEN, reply.number());
      group = reply.group();
      answeredUpTo = 0;
      nextSequence = 1;
      repeatedUpTo = 0;
      abandoned.clear();
      repliedAt = now;
      window.open();
      takesCalls = reply.takesCalls();
      Proposal first = unnumbered.peek();
      if (first != null && first.lateLimits != null) {
        first.lateLimits.refuseExcess(key, unnumbered);
      }
    }
  }

  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  private void answered(T from, Reply whole, long now) {
    SessionReply reply = whole.result();
    Proposal oldest = oldest();
    boolean isPresent = attempts.isPresent(reply.attempt());
    if (oldest == null || reply.sequence() > oldest.sequence) {
      if (isPresent) { // An earlier reply is lost.
        rewind();
      }
      return;
    }
    int count = Math.min(reply.count(), SessionWindow.MAX);
    if (isPresent && overflowFrom == 0) {
      window.answered(reply, sent.size(), nextSequence - 1);
    }
    if (reply.sequence() + count <= oldest.sequence) {
      return;
    }
    T holder = abandoned.nodeWithOutput(from, reply, isPresent);
    if (holder != null) {
      if (isPresent) {
        rewind();
        attempts.prefer(holder);
      }
      return;
    }
    ProposeResult result = null;
    while (oldest != null && oldest.sequence < reply.sequence() + count) {
      if (sent.poll() != null) {
        sentBytes -= oldest.bytes;
      } else {
        toRepeat.remove();
      }
      int index = (int) (oldest.sequence - reply.sequence());
      outputs.answered(whole.outputBytes(index));
      Object output = whole.output(index);
      if (result == null || reply.kind() != GroupReply.Kind.DONE || result.output() != output) {
        result = oldest.resultOf(reply, output); // Executions without outputs share one result.
      }
      oldest.end(result);
      answeredUpTo = oldest.sequence;
      oldest = oldest();
    }
    repliedAt = now;
    takesCalls = reply.takesCalls();
    endIfDenied();
    if (attempts.succeeded(from, reply.better(), now)) {
      rewind();
    }
    continueAfterOverflow();
  }

  /**
   * Ends the session when the proposals before a denied one are answered. The later ones can never
   * be executed without it. Rule Q14.
   */
  private void endIfDenied() {
    Proposal oldest = oldest();
    if (denial == null || (oldest != null && oldest.sequence < denial.getSequence())) {
      return;
    }
    ProposeResult refused =
        ProposeResult.of(Status.CONFLICT, attempts.describeGroup() + ": " + denial.getDetail());
    ProposeResult unknown =
        ProposeResult.of(
            Status.TIMEOUT,
            "it is unknown whether an earlier attempt was executed, and now " + denial.getDetail());
    end(denial.getSequence() <= repeatedUpTo ? unknown : refused, refused);
  }

  /** Cancels a refused proposal. An earlier attempt may have been accepted by another node. */
  private void refused(GroupReply reply, long now) {
    if (attempts.isPresent(reply)) {
      for (Proposal each : sent) {
        if (each.sequence == reply.getSequence() && each.ifCancelled == null) {
          each.cancel(each.refusalOf(reply), now);
        }
      }
      rewind();
    }
  }

  /** Repeats the requests elsewhere if they were sent to a node that cannot serve them any more. */
  void left(T node, String why, long now) {
    if (attempts.isAt(node)) {
      attempts.fail(why, now);
      rewind();
    }
    abandoned.left(node);
  }

  /* Time and the end. */

  /** Repeats requests without replies, and cancels the proposals whose time is over. */
  void tick(long now) {
    Proposal first = oldest() != null ? oldest() : unnumbered.peek();
    boolean repeats = first != null && attempts.endIfSilent(id, first.timeoutNanos, now);
    for (ArrayDeque<Proposal> numbered : List.of(sent, toRepeat)) {
      for (Proposal each : numbered) {
        if (each.deadline - now > 0 && each.ifCancelled == null) {
          break; // Later proposals have no earlier deadlines.
        }
        repeats |= each.deadline - now <= 0 && timeOut(each, now);
      }
    }
    while (!unnumbered.isEmpty() && unnumbered.element().deadline - now <= 0) {
      unnumbered.remove().end(cancelled());
    }
    if (repeats) {
      rewind();
    }
  }

  /** Returns whether a cancellation must be sent now. */
  private boolean timeOut(Proposal late, long now) {
    if (late.ifCancelled == null) {
      late.cancel(cancelled(), now);
      return true;
    }
    if (late.result == null) {
      late.end(
          ProposeResult.of(
              Status.TIMEOUT,
              attempts.explain(
                  "it is unknown whether the proposal to "
                      + attempts.describeGroup()
                      + " will be executed")));
    }
    return false;
  }

  private ProposeResult cancelled() {
    return ProposeResult.of(
        Status.CANCELLED, attempts.explain(Proposal.tooLate(attempts.describeGroup())));
  }

  /** Ends the proposals with a number. The others get a new session. */
  private void close(ProposeResult ofNumbered) {
    rewind();
    toRepeat.forEach(each -> each.end(ofNumbered));
    toRepeat.clear();
    enter(Phase.CLOSED, 0);
  }

  void end(ProposeResult ofNumbered, ProposeResult ofUnsent) {
    close(ofNumbered);
    unnumbered.forEach(each -> each.end(ofUnsent));
    unnumbered.clear();
  }
}
