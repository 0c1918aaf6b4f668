package io.github.skywalker.network.requests;

import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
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
  /** The shortest time without a reply after which a request is repeated. */
  private static final long MIN_PATIENCE_NANOS = 200_000_000;

  private static final long MAX_PATIENCE_NANOS = 5_000_000_000L;

  /** The pause grows by this time with each failure after the first. */
  private static final long PAUSE_STEP_NANOS = 10_000_000;

  private static final long MAX_PAUSE_NANOS = 200_000_000;

  /** The state that all attempts of a router share. */
  static final class Shared<T> {
    final Routes<T> routes;
    final SplittableRandom random;

    /** The best known node of each group that has answered. */
    final Map<GroupKey, T> preferred = new HashMap<>();

    /** The moving average of the waits for replies. */
    long waitNanos;

    Shared(Routes<T> routes, long seed) {
      this.routes = routes;
      this.random = new SplittableRandom(seed);
    }
  }

  private final Shared<T> shared;
  private final GroupKey group;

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
  private long silentSince;

  private String lastTrouble = "";

  Attempts(Shared<T> shared, GroupKey group, long now) {
    this.shared = shared;
    this.group = group;
    this.pausedUntil = now;
    this.waitingSince = now;
  }

  /** Begins an attempt, unless one is in progress. Returns false if none can begin now. */
  boolean begin(long now) {
    if (node == null && now - pausedUntil >= 0) {
      node = shared.routes.pick(group, shared.preferred.get(group), failed);
      id = shared.random.nextLong();
      silentSince = now;
      waitingSince = failures == 0 ? now : waitingSince;
    }
    return node != null;
  }

  /** Ends the attempt without a failure, so that the next one chooses its node again. */
  void end() {
    node = null;
  }

  /** The random id of the present attempt. */
  long id() {
    return id;
  }

  boolean isAt(T other) {
    return other.equals(node);
  }

  boolean isPresent(GroupReply reply) {
    return node != null && reply.getAttempt() == id;
  }

  void send(GroupRequest.Builder request) {
    shared.routes.send(Objects.requireNonNull(node), request.build());
  }

  /** Notes a reply with a result. Returns whether it names a better node than the present one. */
  boolean succeeded(T from, GroupReply reply, long now) {
    long waited = Math.min(now - waitingSince, 2 * patienceNanos());
    if (waited > MIN_PATIENCE_NANOS / 100) { // Shorter waits are those within a batch of replies.
      shared.waitNanos += (waited - shared.waitNanos) / 8;
    }
    waitingSince = now;
    silentSince = now;
    failures = 0;
    silences = 0;
    failed = null;
    lastTrouble = "";
    if (!isAt(from)) {
      return false;
    }
    T better = better(reply);
    shared.preferred.put(group, better == null ? from : better);
    return better != null && !isAt(better);
  }

  /** Ends the attempt because its node cannot serve the request now. */
  void refused(GroupReply reply, long now) {
    fail(reply.getDetail(), now);
    T better = better(reply);
    if (better != null) {
      shared.preferred.put(group, better);
    }
  }

  private @Nullable T better(GroupReply reply) {
    return reply.hasBetter() ? shared.routes.find(reply.getBetter()) : null;
  }

  /** Ends the attempt, and makes the next one avoid its node. */
  void fail(String why, long now) {
    failed = node;
    node = null;
    shared.preferred.remove(group, failed);
    lastTrouble = why;
    pausedUntil = now + Math.min(MAX_PAUSE_NANOS, PAUSE_STEP_NANOS * failures);
    failures++;
  }

  /** Ends the attempt if its node has not replied for long. Returns whether it has. */
  boolean endIfSilent(long now) {
    if (node == null
        || now - silentSince
            < Math.min(MAX_PATIENCE_NANOS, patienceNanos() << Math.min(silences / 2, 3))) {
      return false;
    }
    if (silences++ == 0) { // The request or its reply may only be lost.
      node = null;
      failures++;
    } else {
      fail(lastTrouble.isEmpty() ? "no node has replied" : lastTrouble, now);
    }
    return true;
  }

  private long patienceNanos() {
    return Math.min(MAX_PATIENCE_NANOS, Math.max(MIN_PATIENCE_NANOS, 4 * shared.waitNanos));
  }

  /** Adds the reason of the last failure to the detail of a result. */
  String explain(String detail) {
    String trouble = shared.routes.trouble().isEmpty() ? lastTrouble : shared.routes.trouble();
    return trouble.isEmpty() ? detail : detail + "; the last attempt failed: " + trouble;
  }
}
