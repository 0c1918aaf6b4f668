package io.github.skywalker.network.requests;

import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.Member;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The attempts of one session or query: chooses their node, and times their repetitions.
 *
 * <p>Thread: the loop of the router.
 */
final class Attempts<T> {
  /** The shortest time without a reply after which a node is probed. */
  private static final long MIN_PATIENCE_NANOS = 200_000_000;

  private static final long MAX_PATIENCE_NANOS = 5_000_000_000L;

  /** The pause grows by this time with each failure after the first. */
  private static final long PAUSE_STEP_NANOS = 10_000_000;

  private static final long MAX_PAUSE_NANOS = 200_000_000;

  private static final long PROBE_SEQUENCE = -1;

  /** The sequence number of a probe that asks another replica for its lag. */
  private static final long COMPARISON_SEQUENCE = -2;

  /** The probes that a node may leave unanswered after it has confirmed the attempt. */
  private static final int PROBES_OF_A_WORKING_NODE = 3;

  /** For how long the queries to a group avoid a replica that lags. */
  private static final long DETOUR_NANOS = 10_000_000_000L;

  /** The node that gets the queries to a group for a time, because another one lags. Rule E14. */
  private record Detour<T>(T lagging, T reader, long until) {}

  /** The state that all attempts of a router share. */
  static final class Shared<T> {
    final Destinations<T> destinations;
    final SplittableRandom random;

    /** The best known node of each group that has answered. */
    final Map<GroupKey, T> preferred = new HashMap<>();

    /** Like {@link #preferred}, for the queries that go to the nearest replica. Rule N8. */
    final Map<GroupKey, T> nearest = new HashMap<>();

    private final Map<GroupKey, Detour<T>> detours = new HashMap<>();

    /** The moving average of the waits for replies. */
    long waitNanos;

    Shared(Destinations<T> destinations, long seed) {
      this.destinations = destinations;
      this.random = new SplittableRandom(seed);
    }

    void forgetDetours(long now) {
      detours.values().removeIf(detour -> now - detour.until >= 0);
    }
  }

  private final Shared<T> shared;
  private final GroupKey group;

  /** One of the maps of {@link #shared}. */
  private final Map<GroupKey, T> preferred;

  /** The node of the present attempt; null between two attempts. */
  private @Nullable T node;

  private @Nullable T failed;
  private long id;
  private int failures;
  private int silences;
  private long pausedUntil;

  /** The later of the last reply and the first request after it. */
  private long waitingSince;

  /** Like {@link #waitingSince}, but also renewed by each attempt. */
  private long progressAt;

  /** Like {@link #progressAt}, but also renewed by each probe and its answer. */
  private long silentSince;

  /** The probes since the last answer of the node. */
  private int openProbes;

  /** How often the node has confirmed, since {@link #progressAt}, that it works on the attempt. */
  private int confirmations;

  /** Whether any node has confirmed that since the last result. */
  private boolean wasSlow;

  /** Whether the node has begun the query on a captured state. A repetition would be as slow. */
  private boolean isComputed;

  /** The last {@link Destinations#progressOfFrame} that has counted as a confirmation. */
  private long progressOfFrame;

  /** The replica that was asked for its lag; null if none was. */
  private @Nullable T compared;

  /** The instances that the node of the attempt had yet to execute at that time. */
  private long unexecuted;

  private String lastTrouble = "";

  Attempts(Shared<T> shared, GroupKey group, Map<GroupKey, T> preferred, long now) {
    this.preferred = preferred;
    this.shared = shared;
    this.group = group;
    this.pausedUntil = now;
    this.waitingSince = now;
  }

  /** Returns the attempts of one query in a run, which has had no probe and no failure. */
  Attempts<T> ofPart(int index) {
    Attempts<T> part = new Attempts<>(shared, group, preferred, waitingSince);
    part.node = node;
    part.id = id + index;
    part.progressed(progressAt);
    return part;
  }

  /** Begins an attempt, unless one is in progress. Returns false if none can begin now. */
  boolean begin(long now) {
    if (node == null && now - pausedUntil >= 0) {
      node = shared.destinations.pick(group, preferred.get(group), failed);
      id = Runs.firstId(shared.random.nextLong());
      progressed(now);
      waitingSince = failures == 0 ? now : waitingSince;
    }
    return node != null;
  }

  /** Like {@link #begin}, but avoids a replica that lags. */
  boolean beginQuery(long now) {
    Detour<T> detour = detour(now);
    if (detour == null || node != null || failed != null) {
      return begin(now);
    }
    node = shared.destinations.pick(group, detour.reader, detour.lagging);
    id = Runs.firstId(shared.random.nextLong());
    progressed(now);
    return node != null;
  }

  private @Nullable Detour<T> detour(long now) {
    Detour<T> detour = shared.detours.isEmpty() ? null : shared.detours.get(group);
    return detour == null || now - detour.until >= 0 ? null : detour;
  }

  /**
   * Takes the answer to the probe of a query. If its replica lags, asks the one that it names for
   * its own lag, or ends the attempt if a detour exists. Returns whether the attempt has ended.
   */
  boolean endIfLagging(long session, GroupReply answer, long now) {
    T other = isPresent(answer) && failures == 0 ? find(Replies.better(answer)) : null;
    if (other == null) {
      return false;
    }
    Detour<T> detour = detour(now);
    if (detour != null) {
      return isAt(detour.lagging) && leave();
    }
    compared = other;
    unexecuted = answer.getUnexecuted();
    shared.destinations.send(other, probe(~id, session, COMPARISON_SEQUENCE));
    return false;
  }

  static boolean answersComparison(long sequence) {
    return sequence == COMPARISON_SEQUENCE;
  }

  /** Begins a detour if the other replica has less than half the lag. Returns whether it has. */
  boolean endIfOtherIsAhead(GroupReply answer, long now) {
    if (node == null
        || compared == null
        || answer.getAttempt() != ~id
        || !answer.hasUnexecuted()
        || 2 * answer.getUnexecuted() >= unexecuted) {
      return false;
    }
    shared.detours.put(group, new Detour<>(node, compared, now + DETOUR_NANOS));
    return leave();
  }

  private boolean leave() {
    node = null;
    failures++;
    wasSlow = true;
    return true;
  }

  /** Ends the attempt without a failure, so that the next one chooses its node again. */
  void end() {
    node = null;
  }

  /** The random id of the present attempt. */
  long id() {
    return id;
  }

  /** Makes the next attempt go to a node. */
  void prefer(T next) {
    preferred.put(group, next);
    failed = null;
  }

  /** The node of the present attempt; null if there is none. */
  @Nullable T node() {
    return node;
  }

  boolean isAt(T other) {
    return other.equals(node);
  }

  boolean isPresent(GroupReply reply) {
    return isPresent(reply.getAttempt());
  }

  boolean isPresent(long attempt) {
    return node != null && attempt == id;
  }

  void send(SessionRequest request) {
    shared.destinations.send(Objects.requireNonNull(node), request);
  }

  void send(CallRequest request) {
    shared.destinations.send(Objects.requireNonNull(node), request);
  }

  /**
   * Notes a reply with a result. Returns whether it names a better node than the present one.
   *
   * @param named the node that the reply names; null if it names none
   */
  boolean succeeded(T from, @Nullable Member named, long now) {
    long waited = Math.min(now - waitingSince, 2 * patienceNanos());
    // Shorter waits are those within a batch of replies. A slow machine must not delay the
    // repetitions in other groups.
    if (waited > MIN_PATIENCE_NANOS / 100 && !wasSlow) {
      shared.waitNanos += (waited - shared.waitNanos) / 8;
    }
    waitingSince = now;
    progressed(now);
    wasSlow = false;
    failures = 0;
    silences = 0;
    failed = null;
    lastTrouble = "";
    if (!isAt(from)) {
      return false;
    }
    T better = find(named);
    preferred.put(group, better == null ? from : better);
    return better != null && !isAt(better);
  }

  /** Ends the attempt because its node cannot serve the request now. */
  void refused(GroupReply reply, long now) {
    fail(reply.getDetail(), now);
    T better = find(Replies.better(reply));
    if (better != null) {
      preferred.put(group, better);
    } else if (reply.hasBetter()) {
      String failure = shared.destinations.failureOf(reply.getBetter());
      lastTrouble += failure.isEmpty() ? "" : "; " + failure;
    }
  }

  private @Nullable T find(@Nullable Member named) {
    return named == null ? null : shared.destinations.find(named);
  }

  /** Ends the attempt, and makes the next one avoid its node. */
  void fail(String why, long now) {
    failed = node;
    node = null;
    preferred.remove(group, failed);
    shared.detours.computeIfPresent(
        group, (_, detour) -> detour.reader.equals(failed) ? null : detour);
    lastTrouble = why;
    pausedUntil = now + Math.min(MAX_PAUSE_NANOS, PAUSE_STEP_NANOS * failures);
    failures++;
  }

  /**
   * Probes a node that has not replied for long, and ends the attempt if the probe gets no answer
   * either. Returns whether the attempt has ended. Rule E14.
   *
   * @param session the id by which the router finds the receiver of the answer
   * @param timeoutNanos the timeout of the oldest request
   */
  boolean endIfSilent(long session, long timeoutNanos, long now) {
    if (node == null || !isSilent(now)) {
      return false;
    }
    if (confirmations > 0 && !isComputed && now - progressAt > timeoutNanos / 2) {
      // Its machines may hang.
      fail("a node has worked on the request for half of the timeout", now);
      return true;
    }
    long progress = shared.destinations.progressOfFrame(node);
    if (openProbes > 0 && progress != 0 && progress != progressOfFrame) {
      // The answer to the probe is behind a large reply, which is still arriving.
      progressOfFrame = progress;
      openProbes = 0;
      confirmations++;
      wasSlow = true;
    }
    if (openProbes >= (confirmations > 0 ? PROBES_OF_A_WORKING_NODE : 1)) {
      silences += 2;
      failSilently(now);
      return true;
    }
    openProbes++;
    silentSince = now;
    shared.destinations.send(node, probe(id, session, PROBE_SEQUENCE));
    return false;
  }

  private GroupRequest probe(long attempt, long session, long sequence) {
    return group
        .request(GroupRequest.Kind.PROBE)
        .setAttempt(attempt)
        .setSession(session)
        .setSequence(sequence)
        .build();
  }

  /** Whether the node is due for a probe. */
  boolean isSilent(long now) {
    return node != null && now - silentSince >= silenceNanos();
  }

  /** Returns the time after which the node gets a probe, or counts as silent. */
  private long silenceNanos() {
    int doublings =
        confirmations > 0 && openProbes == 0
            ? Math.min(confirmations, 2)
            : Math.min(silences / 2, 3);
    return Math.min(MAX_PATIENCE_NANOS, patienceNanos() << doublings);
  }

  static boolean answersProbe(long sequence) {
    return sequence == PROBE_SEQUENCE;
  }

  /** Takes the answer to a probe. Returns whether the attempt has ended. */
  boolean endUnlessWorking(GroupReply answer, long now) {
    if (!isPresent(answer) || openProbes == 0) { // A result has arrived since the probe.
      return false;
    }
    openProbes = 0;
    if (answer.getKind() == GroupReply.Kind.WORKING) {
      confirmations++;
      wasSlow = true;
      isComputed |= answer.getIsComputing();
      silentSince = now;
      return false;
    }
    if (silences++ == 0) { // The request or its reply may only be lost.
      node = null;
      failures++;
    } else {
      failSilently(now);
    }
    return true;
  }

  private void failSilently(long now) {
    fail(lastTrouble.isEmpty() ? "no node has replied" : lastTrouble, now);
  }

  /** Notes the begin of an attempt, or a result. */
  private void progressed(long now) {
    progressAt = now;
    silentSince = now;
    openProbes = 0;
    confirmations = 0;
    isComputed = false;
  }

  private long patienceNanos() {
    return Math.min(MAX_PATIENCE_NANOS, Math.max(MIN_PATIENCE_NANOS, 4 * shared.waitNanos));
  }

  /** Adds the reason of the last failure to the detail of a result. */
  String explain(String detail) {
    String trouble =
        shared.destinations.trouble().isEmpty() ? lastTrouble : shared.destinations.trouble();
    return trouble.isEmpty() ? detail : detail + "; the last attempt failed: " + trouble;
  }

  String describeGroup() {
    return group.describe(shared.destinations.labels());
  }
}
