package io.github.skywalker.network.shards;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.Callbacks;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.RequestRouter.Limits;
import io.github.skywalker.util.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The numbers of shards that a node or a client has learned, and its requests that wait for one.
 * Rule G29. Thread: any.
 */
final class ShardCounts {
  private static final long LEAST_TIMEOUT_NANOS = 1_000_000;

  /** A request that needs the number of shards. */
  interface Request {
    /**
     * Sends the request. It must pass a result that arrives at once to {@link #outsideLock}.
     *
     * @param groups the groups of the shards, by their indexes
     * @param timeout the rest of the request's time
     */
    void send(List<GroupKey> groups, Duration timeout);

    /** Ends the request, which was never sent. */
    void fail(Status status, String why);
  }

  /** The groups of shards. They are doubtful after a request has not found one of them. */
  private record Known(List<GroupKey> groups, boolean isDoubtful) {}

  private record Held(Request request, int bytes, long deadline, int cluster) {}

  private final ShardLookup lookup;
  private final Clock clock;
  private final Limits limits;

  /** Changed under the lock, and read without it. */
  private final Map<String, Known> known = new ConcurrentHashMap<>();

  // All guarded by `this`. Each name in `held` has one lookup in progress.
  private final Map<String, ArrayDeque<Held>> held = new HashMap<>();
  private final List<Runnable> afterLock = new ArrayList<>();
  private int knownGroups;
  private int heldRequests;
  private long heldBytes;

  /** No held request has a later deadline. */
  private long latestDeadline;

  /** Counts the changes to another cluster. */
  private int cluster;

  ShardCounts(ShardLookup lookup, Clock clock, Limits limits) {
    this.lookup = lookup;
    this.clock = clock;
    this.limits = limits;
  }

  /** Returns the groups of shards by their indexes; null if requests must be held. */
  @Nullable List<GroupKey> groupsOf(String name) {
    Known last = known.get(name);
    return last == null || last.isDoubtful ? null : last.groups;
  }

  /** Returns the groups that shards had at the last answer; null if there was none. */
  @Nullable List<GroupKey> lastGroupsOf(String name) {
    Known last = known.get(name);
    return last == null ? null : last.groups;
  }

  synchronized boolean holdsRequests(String name) {
    return held.containsKey(name);
  }

  /** Returns whether a new request may wait behind one that ends after its own timeout. */
  synchronized boolean holdsLongerThan(String name, Duration timeout) {
    return held.containsKey(name) && latestDeadline - clock.nanos() > timeout.toNanos();
  }

  /** Asks the cluster for the groups of shards, even if they are known. */
  CompletableFuture<List<GroupKey>> ask(String name, Duration timeout) {
    int asked = cluster();
    return lookup.count(name, timeout).thenApply(count -> learn(name, count, asked));
  }

  synchronized int cluster() {
    return cluster;
  }

  /**
   * Notes the number of shards, sends the held requests, and returns the groups.
   *
   * @param asked the {@link #cluster} before the request that has told the number
   */
  List<GroupKey> learn(String name, int count, int asked) {
    List<GroupKey> groups =
        new Shard(name, 0, count).allGroups().stream().map(GroupKey::of).toList();
    List<Runnable> results;
    synchronized (this) {
      if (asked == cluster) {
        sendHeld(name, groups);
        remember(name, groups);
      }
      results = takeResults();
    }
    results.forEach(Callbacks::call);
    return groups;
  }

  private void remember(String name, List<GroupKey> groups) {
    Known before = known.put(name, new Known(groups, false));
    knownGroups += groups.size() - (before == null ? 0 : before.groups.size());
    if (knownGroups > Catalog.MAX_GROUPS) { // No cluster has as many, so some were deleted.
      known.keySet().removeIf(other -> !other.equals(name));
      knownGroups = groups.size();
    }
  }

  /** Lets the next request ask for the number again, because a group was not found. */
  synchronized void doubt(String name) {
    known.computeIfPresent(name, (same, last) -> new Known(last.groups, true));
  }

  /** Keeps the present requests and numbers out of the cluster to which a client changes. */
  synchronized void leaveCluster() {
    cluster++;
    known.keySet().forEach(this::doubt);
  }

  /** Sends a request after the earlier ones, as soon as the number of shards is known. */
  void hold(String name, int bytes, Duration timeout, Request request) {
    List<Runnable> results;
    synchronized (this) {
      List<GroupKey> groups = groupsOf(name);
      if (groups != null) {
        request.send(groups, timeout);
      } else if (heldRequests >= limits.requests() || heldBytes + bytes > limits.bytes()) {
        fail(
            request,
            Status.OVERLOADED,
            "too many requests wait for the number of the shards \""
                + name
                + "\". Wait for Shards.count first");
      } else {
        add(name, new Held(request, bytes, clock.nanos() + timeout.toNanos(), cluster));
      }
      results = takeResults();
    }
    results.forEach(Callbacks::call);
  }

  private void add(String name, Held request) {
    ArrayDeque<Held> queue = held.computeIfAbsent(name, first -> new ArrayDeque<>());
    queue.add(request);
    if (heldRequests == 0 || request.deadline - latestDeadline > 0) {
      latestDeadline = request.deadline;
    }
    heldRequests++;
    heldBytes += request.bytes;
    if (queue.size() == 1) {
      lookUp(name, queue);
    }
  }

  private Held take(ArrayDeque<Held> queue) {
    Held first = queue.remove();
    heldRequests--;
    heldBytes -= first.bytes;
    return first;
  }

  /** Asks until the deadline of the first request. */
  private void lookUp(String name, ArrayDeque<Held> queue) {
    int earlier = queue.size();
    Duration timeout = timeLeft(queue.element());
    afterLock.add(
        () -> {
          var unused =
              ask(name, timeout)
                  .whenComplete((groups, failure) -> lookupEnded(name, queue, earlier, failure));
        });
  }

  /**
   * Ends the requests that a failure concerns, and asks again for the others.
   *
   * @param earlier the number of requests that were held before the lookup began
   */
  private void lookupEnded(
      String name, ArrayDeque<Held> queue, int earlier, @Nullable Throwable failure) {
    List<Runnable> results;
    synchronized (this) {
      if (queue.isEmpty()) {
        return;
      }
      if (failure != null) {
        failHeld(queue, earlier, ControlResult.ofFailure(failure));
      }
      if (queue.isEmpty()) {
        held.remove(name);
      } else {
        lookUp(name, queue);
      }
      results = takeResults();
    }
    results.forEach(Callbacks::call);
  }

  private void failHeld(ArrayDeque<Held> queue, int earlier, ControlResult why) {
    boolean isSilence = why.status() == Status.TIMEOUT || why.status() == Status.CANCELLED;
    Status status =
        isSilence
            ? Status.CANCELLED
            : why.status().fate() == Status.Fate.NEVER ? why.status() : Status.UNAVAILABLE;
    for (int i = 0; !queue.isEmpty(); i++) {
      boolean isLate = queue.element().deadline - clock.nanos() < LEAST_TIMEOUT_NANOS;
      if (!(isSilence ? isLate : i < earlier)) {
        return;
      }
      fail(take(queue).request, status, why.detail());
    }
  }

  private void sendHeld(String name, List<GroupKey> groups) {
    ArrayDeque<Held> queue = Objects.requireNonNullElseGet(held.remove(name), ArrayDeque::new);
    while (!queue.isEmpty()) {
      Held next = take(queue);
      if (next.cluster == cluster) {
        next.request.send(groups, timeLeft(next));
      } else {
        fail(next.request, Status.UNAVAILABLE, "the client has changed to another cluster");
      }
    }
  }

  private Duration timeLeft(Held request) {
    return Duration.ofNanos(Math.max(LEAST_TIMEOUT_NANOS, request.deadline - clock.nanos()));
  }

  private void fail(Request request, Status status, String why) {
    afterLock.add(() -> request.fail(status, why));
  }

  /** Runs code of the application: now, or when this thread has released the lock. */
  void outsideLock(Runnable result) {
    if (Thread.holdsLock(this)) {
      afterLock.add(result);
    } else {
      result.run();
    }
  }

  private List<Runnable> takeResults() {
    List<Runnable> results = List.copyOf(afterLock);
    afterLock.clear();
    return results;
  }
}
