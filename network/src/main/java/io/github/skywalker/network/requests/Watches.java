package io.github.skywalker.network.requests;

import io.github.skywalker.proto.FeedPoll;
import io.github.skywalker.proto.FeedResults.Result;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The watches of a node or a client for the events of feeds. All watches at one node share a
 * <em>line</em>: a sequence of numbered polls. After any loss, the line ends, and its watches are
 * placed again. Rule O4.
 *
 * <p>Thread: the loop.
 *
 * @param <T> identifies a node
 */
public final class Watches<T> {
  /** A node answers each poll within a second. */
  private static final long SILENCE_NANOS = 4_000_000_000L;

  private static final long PAUSE_STEP_NANOS = 20_000_000;
  private static final long MAX_PAUSE_NANOS = 1_000_000_000;
  private static final int MAX_POLL_BYTES = 48 << 10;
  private static final int MAX_REMOVED = 4_096;

  /** One poll waits at the node, and a second one brings changes. */
  private static final int MAX_OPEN_POLLS = 2;

  private final RunLoop loop;
  private final Clock clock;
  private final Destinations<T> destinations;
  private final SplittableRandom random;
  private final Map<T, Line> lines = new HashMap<>();
  private final long subscriber;
  private final AtomicLong subscriptions = new AtomicLong();
  private long lastWatch;

  /**
   * Creates an object without watches.
   *
   * @param seed must differ between all subscribers and routers
   */
  public Watches(RunLoop loop, Clock clock, Destinations<T> destinations, long seed) {
    this.loop = loop;
    this.clock = clock;
    this.destinations = destinations;
    this.random = new SplittableRandom(seed);
    this.subscriber = random.nextLong();
  }

  /** Returns a number that no other subscription of any process has. Thread: any. */
  public long newSubscription() {
    return subscriber + subscriptions.incrementAndGet();
  }

  /** Waits for one result at a time, at any node that can give it. */
  public final class Watcher {
    private final GroupKey group;
    private final Consumer<Result> receiver;

    /** Null while no result is wanted. */
    private FeedPoll.Watch.@Nullable Builder watch;

    private @Nullable Line line;
    private @Nullable T preferred;
    private @Nullable T failed;
    private int failures;
    private long placedAt;

    /** The nodes that lack the next event, and those that they have named. */
    private final Set<T> asked = new HashSet<>(0);

    /** The last of these nodes, until the watch is placed there. */
    private @Nullable T toAsk;

    private Watcher(GroupKey group, Consumer<Result> receiver) {
      this.group = group;
      this.receiver = receiver;
    }

    /** Asks for the next result. */
    public void await(FeedPoll.Watch.Builder next) {
      cancel();
      watch = next;
      asked.clear();
      place();
    }

    public void cancel() {
      if (line != null && watch != null) {
        line.remove(watch.getId());
      }
      line = null;
      watch = null;
    }

    private void place() {
      if (watch == null || line != null) {
        return;
      }
      placedAt = clock.nanos();
      // A node would pick its own replica again, although that lacks the event.
      T node =
          preferred != null && preferred.equals(toAsk)
              ? toAsk
              : destinations.pick(group, preferred, failed);
      toAsk = null;
      if (node == null) {
        retry(null, null);
      } else {
        line = lines.computeIfAbsent(node, Line::new);
        line.add(watch.setId(++lastWatch).setZone(destinations.zone()).build(), this);
      }
    }

    private void retry(@Nullable T node, @Nullable T better) {
      long now = clock.nanos();
      line = null;
      failed = node;
      preferred = better;
      failures = now - placedAt > MAX_PAUSE_NANOS ? 0 : failures;
      loop.at(now + Math.min(MAX_PAUSE_NANOS, PAUSE_STEP_NANOS * failures++), this::place);
    }

    private void received(T node, Result result, @Nullable T better) {
      if (result.getKind() == Result.Kind.ELSEWHERE) {
        retry(node, better);
        return;
      }
      // A replica that was short of space keeps fewer events than the others. Rule C17.
      if (result.getKind() == Result.Kind.FELL_BEHIND) {
        asked.add(node);
        if (better != null && asked.add(better)) {
          toAsk = better;
          retry(node, better);
          return;
        }
      }
      line = null;
      watch = null;
      failed = null;
      failures = 0;
      preferred = better == null ? node : better;
      receiver.accept(result);
    }
  }

  /** Returns a watcher that waits for nothing yet. Thread: any. */
  public Watcher watcher(GroupKey group, Consumer<Result> receiver) {
    return new Watcher(group, receiver);
  }

  /** Takes a reply of a node, and ignores it unless it is that to a poll. */
  public void received(T node, GroupReply reply) {
    Line line = reply.getSession() == subscriber ? lines.get(node) : null;
    if (line != null && reply.getAttempt() == line.id) {
      line.received(reply);
    }
  }

  /** Moves the watches at a node to other nodes. */
  public void unreachable(T node) {
    Line line = lines.get(node);
    if (line != null) {
      line.end();
    }
  }

  private final class Line {
    final long id = random.nextLong();
    private final T node;
    private final Map<Long, Watcher> watchers = new LinkedHashMap<>();
    private final Map<Long, FeedPoll.Watch> added = new LinkedHashMap<>();
    private final ArrayDeque<Long> removed = new ArrayDeque<>();
    private long sent;
    private long answered;
    private long heardAt = clock.nanos();
    private long progressOfFrame;
    private boolean isPollDue;
    private boolean hasEnded;

    Line(T node) {
      this.node = node;
      loop.at(heardAt + SILENCE_NANOS, this::checkSilence);
    }

    void add(FeedPoll.Watch watch, Watcher watcher) {
      watchers.put(watch.getId(), watcher);
      added.put(watch.getId(), watch);
      pollSoon();
    }

    void remove(long watch) {
      watchers.remove(watch);
      if (added.remove(watch) == null) {
        removed.add(watch);
        pollSoon();
      }
    }

    private void pollSoon() {
      if (!isPollDue) {
        isPollDue = true;
        loop.execute(this::poll);
      }
    }

    private void poll() {
      isPollDue = false;
      boolean hasChanges = !added.isEmpty() || !removed.isEmpty();
      if (hasEnded || sent - answered >= (hasChanges ? MAX_OPEN_POLLS : 1)) {
        return;
      }
      if (!hasChanges && watchers.isEmpty()) {
        end();
        return;
      }
      FeedPoll.Builder poll = FeedPoll.newBuilder();
      int bytes = 0;
      for (Iterator<FeedPoll.Watch> all = added.values().iterator();
          all.hasNext() && bytes < MAX_POLL_BYTES;
          all.remove()) {
        FeedPoll.Watch next = all.next();
        bytes += next.getSerializedSize();
        poll.addAdded(next);
      }
      while (!removed.isEmpty() && poll.getRemovedCount() < MAX_REMOVED) {
        poll.addRemoved(removed.remove());
      }
      destinations.send(
          node,
          GroupRequest.newBuilder()
              .setKind(GroupRequest.Kind.FEED_POLL)
              .setSession(subscriber)
              .setAttempt(id)
              .setSequence(++sent)
              .setPoll(poll)
              .build());
      poll();
    }

    void received(GroupReply reply) {
      if (reply.getSequence() <= answered) {
        return;
      }
      if (!reply.hasPolled() || reply.getSequence() != answered + 1) {
        end();
        return;
      }
      answered++;
      heardAt = clock.nanos();
      Map<Integer, @Nullable T> named = new HashMap<>();
      reply
          .getNodesList()
          .forEach(member -> named.put(member.getNode(), destinations.find(member)));
      for (Result result : reply.getPolled().getResultsList()) {
        Watcher watcher = watchers.remove(result.getWatch());
        if (watcher != null) {
          watcher.received(node, result, named.get(result.getBetter()));
        }
      }
      pollSoon();
    }

    private void checkSilence() {
      long progress = destinations.progressOfFrame(node);
      if (progress != 0 && progress != progressOfFrame) {
        heardAt = clock.nanos(); // A large reply is arriving on a slow link.
      }
      progressOfFrame = progress;
      if (clock.nanos() - heardAt >= SILENCE_NANOS) {
        end();
      } else if (!hasEnded) {
        loop.at(heardAt + SILENCE_NANOS, this::checkSilence);
      }
    }

    void end() {
      hasEnded = true;
      lines.remove(node, this);
      watchers.values().forEach(watcher -> watcher.retry(node, null));
      watchers.clear();
    }
  }
}
