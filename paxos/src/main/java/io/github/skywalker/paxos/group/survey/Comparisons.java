package io.github.skywalker.paxos.group.survey;

import io.github.skywalker.machine.Applier;
import io.github.skywalker.paxos.group.digest.StateComparison;
import io.github.skywalker.paxos.group.services.NodeServices;
import io.github.skywalker.paxos.group.status.LifeLoop;
import io.github.skywalker.paxos.group.status.ReplicaStatus;
import io.github.skywalker.paxos.protocol.budget.ComparisonAttempts;
import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import io.github.skywalker.paxos.runtime.GroupContext;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks for comparisons of one replica until its state is compared with those of the running full
 * members. A request names one instance, after which each replica captures its state. A replica
 * whose state is compared has no timer. Rules H23, I10.
 *
 * <p>Thread: any, unless a method says otherwise.
 */
public final class Comparisons {
  private static final Logger log = LoggerFactory.getLogger(Comparisons.class);

  /** Each further member waits this much longer, so that usually only the first one asks. */
  private static final long STAGGER_NANOS = 500_000_000;

  /** Gives access to a part that is created after this one. */
  public interface Host {
    Applier applier();
  }

  /** The work that remains. Guarded by the enclosing object, except for the volatile field. */
  private static final class Pending {
    final ComparisonAttempts attempts;

    /** No lower instance is asked for. */
    volatile long wantedFrom = Long.MAX_VALUE;

    /** Whether another replica has asked since the timer was set. */
    boolean wasAsked;

    /**
     * Whether a task of the apply loop is about to look at {@link #isDemanded} and the requests.
     */
    boolean isPosted;

    boolean isDemanded;

    /** The new members of a move that waits. */
    List<Integer> joining = List.of();

    Pending(ComparisonAttempts attempts) {
      this.attempts = attempts;
    }
  }

  private final GroupContext context;
  private final NodeServices.Peers peers;
  private final ReplicaStatus status;
  private final LifeLoop life;
  private final Host host;
  private final StateCapture capture;

  /** Null while the state is compared. Written under the lock of this object. */
  private volatile @Nullable Pending pending;

  /** Whether a digest is known to take very little time. Thread: apply loop. */
  private boolean isCheap;

  public Comparisons(
      GroupContext context,
      NodeServices.Peers peers,
      ReplicaStatus status,
      LifeLoop life,
      Host host) {
    this.context = context;
    this.peers = peers;
    this.status = status;
    this.life = life;
    this.host = host;
    this.capture = new StateCapture(context, peers, status, life);
  }

  private StateComparison comparison() {
    return peers.comparison();
  }

  private int id() {
    return context.options().id();
  }

  /* Changes of the state. */

  /** Thread: apply loop. */
  public void applied(long instance) {
    if (context.isWitness()) {
      return;
    }
    Pending present = pending;
    boolean mayBeWanted = instance >= (present == null ? begin() : present).wantedFrom;
    capture.applied(instance, host.applier(), mayBeWanted && isWanted(instance));
  }

  /** Called when the machines have loaded a checkpoint. Thread: apply loop. */
  public void restored() {
    capture.restored();
    resume();
  }

  /** Looks again whether the state is compared, after the usual pause. */
  public void resume() {
    if (!context.isWitness()) {
      var _ = begin();
    }
  }

  private synchronized Pending begin() {
    Pending present = pending;
    if (present == null) {
      present =
          new Pending(new ComparisonAttempts(status.view().chosenUpTo(), context.clock().nanos()));
      pending = present;
      setTimer();
    }
    return present;
  }

  private void setTimer() {
    List<Integer> full = status.roles().full();
    int rank = full.contains(context.node()) ? full.indexOf(context.node()) : full.size();
    long due = comparison().nextTurn() + rank * STAGGER_NANOS;
    context.loop().at(due, () -> onApplyLoop(this::takeTurn));
  }

  /** Runs a task between two values, also if the machines have stopped. */
  private void onApplyLoop(Runnable task) {
    host.applier().whenApplied(0, task, task);
  }

  /* Requests. */

  /** Takes the request of another replica for the digests after an instance. */
  public synchronized void asked(long instance, boolean isUrgent) {
    if (!context.isWitness()) {
      Pending present = begin();
      present.wasAsked = true;
      present.wantedFrom = comparison().want(id(), instance, isUrgent);
      post(present);
    }
  }

  private void post(Pending present) {
    if (!present.isPosted) {
      present.isPosted = true;
      onApplyLoop(() -> serve(present));
    }
  }

  /** Thread: apply loop. */
  private void serve(Pending present) {
    boolean isDemanded;
    synchronized (this) {
      isDemanded = present.isDemanded;
      present.isDemanded = false;
      present.isPosted = false;
    }
    if (isDemanded
        && pending == present
        && canCapture()
        && comparison().mayCapture()
        && capture.hasDigests(host.applier())) {
      ask(present, true);
    }
    answer();
  }

  /** Captures the present state if a request names its instance. Thread: apply loop. */
  private void answer() {
    Applier applier = host.applier();
    if (isWanted(applier.appliedUpTo())) {
      capture.answer(applier);
    }
  }

  /** Ends the requests up to an instance. Thread: apply loop. */
  private synchronized boolean isWanted(long instance) {
    Pending present = pending;
    if (present == null || instance < present.wantedFrom) {
      return false;
    }
    boolean isWanted = comparison().isWanted(id(), instance);
    present.wantedFrom = comparison().reached(id(), instance);
    return isWanted && canCapture();
  }

  /** A replica in dispute is still compared, because that can yield a majority. */
  private boolean canCapture() {
    Applier applier = host.applier();
    LifeView now = life.view();
    return (!now.isStopped() || now.isOutvoted())
        && !applier.isStopped()
        && applier.appliedUpTo() >= Math.max(1, applier.heldUpTo());
  }

  /** Ends the work, or asks once more and sets the next timer. Thread: apply loop. */
  private void takeTurn() {
    Pending present = begin();
    Applier applier = host.applier();
    boolean isReady = canCapture() && comparison().mayCapture();
    boolean hasDigests = isReady && capture.hasDigests(applier);
    boolean wasAsked;
    synchronized (this) {
      wasAsked = present.wasAsked;
      present.wasAsked = false;
      isCheap = comparison().isCheap(id(), isCheap);
      boolean isDone =
          applier.isStopped()
              || applier.appliedUpTo() == 0
              || (isReady && (!hasDigests || isSettled(applier.appliedUpTo())));
      if (isDone && !present.isPosted && comparison().rest(id(), applier.appliedUpTo())) {
        pending = null;
        if (hasDigests && !capture.lacking(applier.appliedUpTo(), otherMembers()).isEmpty()) {
          comparison().afterNextConnection(id(), this::resume);
        }
        return;
      }
      setTimer();
    }
    if (hasDigests && !wasAsked && !missing(applier.appliedUpTo()).isEmpty()) {
      ask(present, false);
      answer();
    }
  }

  /** A member that has just connected counts, although it has not reported its replica yet. */
  private boolean isSettled(long instance) {
    List<Integer> unreported =
        otherMembers().stream()
            .filter(node -> comparison().answersRequests(node))
            .filter(node -> !factsOf(node).isUp() || !factsOf(node).progress().isCurrent())
            .toList();
    return missing(instance).isEmpty() && capture.lacking(instance, unreported).isEmpty();
  }

  /** Thread: apply loop. */
  private synchronized void ask(Pending present, boolean isDemanded) {
    long now = context.clock().nanos();
    long newest =
        awaited().stream()
            .mapToLong(node -> factsOf(node).chosenUpTo())
            .reduce(status.view().chosenUpTo(), Math::max);
    long roundTrip = peers.roundTrips().toMajority();
    if ((isDemanded && !present.attempts.mayRepeat(now, roundTrip))
        || !comparison().mayAsk(id(), newest, isDemanded, isCheap)) {
      return;
    }
    boolean hasResult = missing(present.attempts.asked()).isEmpty();
    long instance = present.attempts.next(newest, hasResult, now, roundTrip);
    // The other nodes exceed their budgets once for new machines.
    boolean isUrgent = isDemanded || !capture.hasCaptured();
    comparison().ask(id(), instance, isUrgent, capture.askedHosts());
    present.wantedFrom = comparison().want(id(), instance, isUrgent);
  }

  /* The other replicas. */

  private ReplicaFacts factsOf(int node) {
    return peers.facts().find(node, id());
  }

  /** A witness has the state of the catalog, but serves nothing from it, and gets no digests. */
  private List<Integer> otherMembers() {
    return peers.grants().isWitness(context.node())
        ? List.of()
        : status.roles().fullExcept(context.node());
  }

  /** Returns the other members, present or joining, that can answer a request. */
  private synchronized List<Integer> awaited() {
    Pending present = pending;
    List<Integer> joining = present == null ? List.of() : present.joining;
    return Stream.concat(otherMembers().stream(), joining.stream())
        .distinct()
        .filter(this::canAnswer)
        .toList();
  }

  private boolean canAnswer(int node) {
    ReplicaFacts facts = factsOf(node);
    return node != context.node()
        && comparison().answersRequests(node)
        && (facts.executes() || (facts.isOpen() && facts.condition() == StateCondition.IN_DISPUTE));
  }

  private List<Integer> missing(long instance) {
    return capture.lacking(instance, awaited());
  }

  /* Stops and moves. */

  /**
   * Asks for a comparison now, unless there is one of an instance or a later one. If the budget
   * forbids a further digest, the last comparison with the same machines counts.
   *
   * @return the nodes whose states are not compared with that of this replica yet
   */
  public synchronized List<Integer> demand(long instance) {
    LifeView now = life.view();
    if (instance == 0
        || context.isWitness()
        || capture.isBlank()
        || now.isStopped()
        || now.isInDispute()
        || status.hangs()) {
      return List.of();
    }
    List<Integer> nodes = awaited();
    List<Integer> lacking = capture.lacking(comparison().affordable(id(), instance), nodes);
    if (!lacking.isEmpty()) {
      Pending present = begin();
      present.isDemanded = true;
      post(present);
    }
    return capture.hasUntoldDifference() ? nodes : lacking;
  }

  /**
   * Returns whether a move may change the members now. Repeated calls wait for the comparison of
   * the instance at the first one. Thread: group loop.
   *
   * @param members the members after the move
   */
  public synchronized boolean allowsMove(List<Integer> members) {
    Pending present = begin();
    long now = context.clock().nanos();
    long goal = present.attempts.goalOfMove(status.view().chosenUpTo(), now);
    present.joining = members;
    List<Integer> lacking = demand(goal);
    if (!lacking.isEmpty()) {
      // A move may be the only remedy for a member that cannot keep up.
      if (capture.hasUntoldDifference()
          || !present.attempts.hasMoveWaited(comparison().pauseNanos(id()), now)) {
        return false;
      }
      log.warn(
          "Group {}: a move continues, although the nodes {} have not compared their states.",
          context.groupLabel(),
          context.labels().ofNodes(lacking));
    }
    present.joining = List.of();
    present.attempts.endMove();
    return true;
  }
}
