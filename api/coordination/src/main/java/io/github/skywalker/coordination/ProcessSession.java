package io.github.skywalker.coordination;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.FeedException;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.Status;
import io.github.skywalker.coordination.Protocol.Owner;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The lease of this process, from its start to its close. Thread: the loop. */
final class ProcessSession {
  private static final Logger log = LoggerFactory.getLogger(ProcessSession.class);

  private static final int RENEWALS_PER_LEASE = 5;

  /**
   * The part of a lease on which its holder relies. If its clock is slower than that of a replica
   * by a fifth, which is the library's default bound, a tenth of the lease is left for callbacks.
   * Rule Y2.
   */
  private static final int RELIED_PERCENT = 75;

  private static final long START_NANOS = SECONDS.toNanos(10);

  /** So long, the cluster and the group may be starting too, and a failure causes no warning. */
  private static final long QUIET_NANOS = SECONDS.toNanos(60);

  private enum Phase {
    /** Calls wait, so that none sees a lease that has ended while no process was running. */
    STARTING,
    OPEN,
    /** The lease is renewed and the map works, until all holds are handed over. */
    CLOSING,
    CLOSED
  }

  final GroupLink link;
  final Environment environment;
  final Owner owner;
  final Claims claims;
  final Suspension suspension;
  final long leaseNanos;
  final long retryNanos;
  final Set<Watch> watches = new LinkedHashSet<>();
  final List<Runnable> newLeaseListeners = new ArrayList<>();

  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private final long tokensAbove;
  private final Repetition renewals;
  private final Sweeper sweeper;

  /** They last as long as the renewals, and report the close of the node or client. */
  private final List<Watch> ownWatches = new ArrayList<>();

  private final Map<Runnable, Environment.Timer> waitingCalls = new LinkedHashMap<>();
  private Phase phase = Phase.STARTING;
  private boolean hasWarned;
  private long failingSince;

  /** Calls wait for the start at least until this moment, since the group may be new. Rule Y7. */
  private long patientUntil;

  private Environment.Timer lossTimer = () -> {};

  /** The lease, or the longest one of the group if that is shorter; 0 before it is known. */
  private long grantedNanos;

  /** The first stamp of the lease in the group; 0 before the first renewal. Thread: any. */
  private volatile long firstStamp;

  /** The last failure since the last renewal; empty if there was none. Thread: any. */
  private volatile String problem = "";

  /** No replica takes the lease for over before this moment. Thread: any. */
  private volatile long validUntil;

  ProcessSession(GroupLink link, String process, CoordinationOptions options) {
    this.link = link;
    this.environment = link.environment();
    this.owner = new Owner(environment.randomId() | 1, options.lease().toMillis(), process);
    this.leaseNanos = MILLISECONDS.toNanos(owner.millis());
    this.retryNanos = Math.min(leaseNanos / 20, MILLISECONDS.toNanos(200));
    this.tokensAbove = options.tokensAbove();
    this.validUntil = environment.nanos();
    this.patientUntil = validUntil;
    this.renewals = new Repetition(environment, this::renew);
    this.claims = new Claims(link, owner, this::isValid, renewals::soon);
    this.suspension = new Suspension(link, claims);
    this.sweeper = new Sweeper(link, retryNanos, this::open, this::failed);
  }

  static NodeException closedException() {
    return new NodeException(Status.UNAVAILABLE, "The Coordination is closed");
  }

  /** Thread: any. */
  private boolean isValid() {
    return environment.nanos() - validUntil < 0;
  }

  boolean isClosed() {
    return phase == Phase.CLOSING || phase == Phase.CLOSED;
  }

  /** The first command waits for an answer of the group, which shows that it has the right type. */
  void start() {
    follow(Protocol.grantKey(owner.lease()), this::grantArrived, this::groupAnswered);
    follow(new byte[] {Protocol.SUSPICION}, event -> sweeper.sweepSoon(), sweeper::sweepSoon);
  }

  private void follow(byte[] key, Consumer<ByteBuffer> onEvent, Runnable afterGap) {
    Watch.Follower follower =
        new Watch.Follower() {
          @Override
          public void changed(byte[] changed, byte[] row) {
            onEvent.accept(ByteBuffer.wrap(row));
          }

          @Override
          public void loaded() {
            afterGap.run();
          }
        };
    Watch watch = new Watch(this, key, follower, environment::execute);
    ownWatches.add(watch);
    watch.subscribe();
  }

  private void groupAnswered() {
    if (!renewals.hasBegun()) {
      patientUntil = environment.nanos() + START_NANOS + Math.max(START_NANOS, leaseNanos);
    }
    renewals.soon();
  }

  private void grantArrived(ByteBuffer event) {
    claims.granted(event.getLong(), event.getLong());
  }

  /** A group that replaces this one waits only for its longest lease. Rule Y7. */
  private void limitLease(ByteBuffer answer) {
    byte[] row = Bytes.array(answer);
    long longest = row.length == 0 ? 0 : ByteBuffer.wrap(row).getLong();
    grantedNanos = leaseNanos;
    if (longest > 0 && longest < owner.millis()) {
      grantedNanos = MILLISECONDS.toNanos(longest);
      log.warn(
          "The group {} grants {} a lease of only {} ms, instead of {} ms. Pass the longer lease to"
              + " Coordination.groupType on the nodes, or set skywalker.coordination.longest-lease"
              + " there.",
          link.group().name(),
          owner.process(),
          longest,
          owner.millis());
    }
    renew();
  }

  private void renewalFailed(Throwable failure) {
    failed(failure);
    renewals.failed(retryNanos);
  }

  private void renew() {
    if (phase == Phase.CLOSED) {
      return;
    } else if (grantedNanos == 0) {
      Bytes question = new Bytes().tag(Protocol.GET).array(new byte[] {Protocol.LONGEST_LEASE});
      link.then(link.query(question), this::limitLease, this::renewalFailed);
      return;
    }
    long sentAt = environment.nanos();
    long mark = claims.mark();
    Bytes command = owner.writeTo(new Bytes().tag(Protocol.RENEW));
    link.then(
        link.propose(
            command.number(Math.max(tokensAbove, claims.highestToken())),
            ProposeOptions.DEFAULT.withTimeout(Duration.ofMillis(owner.millis()))),
        output -> renewed(output, sentAt, mark),
        this::renewalFailed);
  }

  private void renewed(ByteBuffer output, long sentAt, long mark) {
    if (phase == Phase.CLOSED) {
      return;
    }
    long stamp = output.getLong();
    boolean hasSuspects = Bytes.flag(output);
    Map<Long, Long> inGroup = new TreeMap<>();
    while (output.hasRemaining()) {
      inGroup.put(output.getLong(), output.getLong());
    }
    claims.loseUnconfirmed(inGroup, mark);
    validUntil = sentAt + grantedNanos / 100 * RELIED_PERCENT;
    lossTimer.cancel();
    if (firstStamp != 0 || isValid()) { // A new group answers the first renewal late.
      lossTimer = environment.schedule(validUntil - environment.nanos(), this::lapse);
    }
    claims.reconcile(inGroup, mark);

    problem = "";
    hasWarned = false;
    if (firstStamp != 0 && firstStamp != stamp) {
      log.warn("The lease of {} had ended, with its keys. It has a new one.", owner.process());
      newLeaseListeners.forEach(environment::callBack);
    }
    firstStamp = stamp;
    if (hasSuspects) {
      sweeper.sweepSoon();
    } else {
      open();
    }
    renewals.succeeded(sentAt + grantedNanos / RENEWALS_PER_LEASE - environment.nanos());
  }

  private void lapse() {
    log.warn("{} has not renewed its lease in time, and holds nothing.", owner.process());
    claims.loseAll();
  }

  void failed(Throwable failure) {
    String text = ControlResult.ofFailure(failure).detail();
    if (failure instanceof FeedException end && end.reason() == FeedException.Reason.CLOSED) {
      close(Thread.currentThread());
      stopRenewals(); // The node or client is closed.
      closed.complete(null);
    } else if (!isClosed()) {
      if (problem.isEmpty()) {
        failingSince = environment.nanos();
      }
      boolean isRefused =
          failure instanceof FeedException end && end.reason() == FeedException.Reason.REFUSED;
      boolean isEarly =
          !isRefused && phase == Phase.STARTING && environment.nanos() - failingSince < QUIET_NANOS;
      if (isEarly && problem.isEmpty()) {
        log.info("The coordination waits for the group {}.", link.group().name());
      } else if (!isEarly && !hasWarned) {
        hasWarned = true;
        log.warn("The coordination cannot use the group {}: {}", link.group().name(), text);
      }
      problem = text;
    }
  }

  /** Returns the end of a message about a call that has timed out. Thread: any. */
  String explanation() {
    String last = problem;
    if (!last.isEmpty()) {
      return ". The group " + link.group().name() + " is not usable: " + last;
    }
    return firstStamp != 0
        ? ""
        : ". This process has no lease yet. A new group grants none in its first seconds, so wait"
            + " for Coordination.ready";
  }

  private void open() {
    if (phase == Phase.STARTING && firstStamp != 0) {
      phase = Phase.OPEN;
      claims.start();
      runWaitingCalls();
    }
  }

  private void runWaitingCalls() {
    waitingCalls.values().forEach(Environment.Timer::cancel);
    List.copyOf(waitingCalls.keySet()).forEach(Runnable::run);
    waitingCalls.clear();
  }

  /**
   * Makes a call for the application, in the order of these calls, after the start. Thread: any.
   */
  <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> call) {
    CompletableFuture<T> result = link.group().newFuture();
    Runnable task =
        () ->
            link.deliver(
                phase == Phase.OPEN || phase == Phase.CLOSING ? call.get() : refusal(), result);
    environment.execute(() -> {
      if (phase == Phase.STARTING) {
        waitingCalls.put(task, environment.schedule(START_NANOS, () -> giveUp(task)));
      } else {
        task.run();
      }
    });
    return result;
  }

  private void giveUp(Runnable task) {
    long left = patientUntil - environment.nanos();
    if (left > 0) {
      waitingCalls.put(task, environment.schedule(left, () -> giveUp(task)));
    } else {
      waitingCalls.remove(task);
      task.run();
    }
  }

  private <T> CompletableFuture<T> refusal() {
    String late = "The coordination has not started in time" + explanation();
    return CompletableFuture.failedFuture(
        isClosed() ? closedException() : new NodeException(Status.UNAVAILABLE, late));
  }

  void suspend(long graceNanos, BooleanSupplier hasWorkEnded, CompletableFuture<Void> result) {
    if (isClosed()) {
      link.deliver(closed, result);
    } else {
      suspension.begin(graceNanos, hasWorkEnded, result);
    }
  }

  void resume() {
    if (!isClosed()) {
      suspension.resume();
    }
  }

  boolean allows(Watch watch) {
    return !isClosed() || (phase == Phase.CLOSING && ownWatches.contains(watch));
  }

  /** Closes the session, and completes the result after that, or after a lease. */
  void closeAndAnswer(Thread caller, CompletableFuture<Void> result) {
    close(caller);
    Runnable answer = () -> environment.callBack(() -> result.complete(null));
    Environment.Timer limit =
        environment.schedule(
            leaseNanos,
            () -> {
              if (phase == Phase.CLOSING) {
                log.warn(
                    "{} is closed, but work under its holds has not ended. It renews its lease"
                        + " until then, or until its node or client is closed.",
                    owner.process());
              }
              answer.run();
            });
    var _ = closed.thenRun(limit::cancel).thenRun(answer);
  }

  /** The lease is renewed until all work under its holds has ended. Rule Y3. */
  private void close(Thread caller) {
    if (isClosed()) {
      return;
    }
    phase = Phase.CLOSING;
    sweeper.stop();
    suspension.endGrace();
    if (!claims.isStopped()) {
      suspension.handOverEachAfterItsWork(caller);
    }
    watches.stream().filter(watch -> !allows(watch)).forEach(Watch::close);
    var _ = claims.stop(ProcessSession::closedException).thenRun(this::endLease);
  }

  private void stopRenewals() {
    phase = Phase.CLOSED;
    renewals.stop();
    suspension.cancel();
    lossTimer.cancel();
    runWaitingCalls();
    ownWatches.forEach(Watch::close);
  }

  /** The wait is short, because the last node of a cluster that stops has no majority. */
  private void endLease() {
    stopRenewals();
    if (!renewals.hasBegun()) {
      closed.complete(null);
      return;
    }
    Environment.Timer limit =
        environment.schedule(Math.min(leaseNanos, Hold.RELEASE_NANOS), () -> closed.complete(null));
    var _ = closed.thenRun(limit::cancel);
    proposeEnd();
  }

  /**
   * Repeats the command if its outcome is unknown, as after an expired session, because no renewal
   * follows that would repair its loss. It is the last command, and a second one has no effect.
   */
  private void proposeEnd() {
    link.then(
        link.propose(
            new Bytes().tag(Protocol.END_LEASE).number(owner.lease()).number(Protocol.ANY)),
        none -> closed.complete(null),
        failure -> {
          ControlResult result = ControlResult.ofFailure(failure);
          if (result.status() == Status.TIMEOUT && !closed.isDone()) {
            proposeEnd();
          } else {
            log.info("The lease of {} ends by itself: {}", owner.process(), result.detail());
            closed.complete(null);
          }
        });
  }
}
