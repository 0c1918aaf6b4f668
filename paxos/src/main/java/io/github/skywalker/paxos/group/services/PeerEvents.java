package io.github.skywalker.paxos.group.services;

import com.google.common.collect.Iterators;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Passes an event of a peer to the replicas that know this peer: as a member, as the owner of a
 * ballot, or from a message. It also passes on the reports in the peer's heartbeats. It steps the
 * replicas in slices. A slice begins only after the group loops have done the one before, so that
 * requests run in between on a slow node too.
 *
 * <p>Thread: any.
 */
public final class PeerEvents {

  /** The most replicas that one slice visits. */
  static final int SLICE = 64;

  static final long PAUSE_NANOS = 1_000_000;

  /** Is listed in place of the members of a replica that does not know them yet. */
  public static final int ANY_PEER = 0;

  /** Stands for an event that concerns each replica. */
  public static final int ALL_PEERS = -1;

  /** A replica, as far as the events of peers concern it. */
  public interface Subscriber {
    GroupView view();

    /** See {@link io.github.skywalker.paxos.protocol.core.Replica#needsGrants}. */
    void checkGrants(boolean areSettled);

    /** Makes the replica ask for {@link #connectedAfter}. */
    void checkConnections();
  }

  private enum Kind {
    CONNECTED,
    GIVEN,
    HELD,
    SETTLED,
    GONE
  }

  private record Cause(Kind kind, int peer) {}

  private record Report(int group, int peer) {}

  private final RunLoop loop;
  private final List<? extends Executor> groupLoops;
  private final Clock clock;

  /* Guarded by this. */
  private final Map<Integer, Set<Subscriber>> byPeer = new TreeMap<>();

  /** The number of the last connection of each peer. */
  private final Map<Integer, Integer> lastConnections = new TreeMap<>();

  /** Also read without the lock. */
  private volatile int connections;

  /** The events whose first slice has not run. A repetition of such an event is dropped. */
  private final Set<Cause> waiting = new LinkedHashSet<>();

  /** The steps for the newest reports of the peers, in the order of their first arrival. */
  private final Map<Report, Runnable> reports = new LinkedHashMap<>();

  /** The rest of the wake-ups for the present event. */
  private Iterator<Runnable> rest = Collections.emptyIterator();

  private boolean isPaused;

  public PeerEvents(RunLoop loop, List<? extends Executor> groupLoops, Clock clock) {
    this.groupLoops = groupLoops;
    this.loop = loop;
    this.clock = clock;
  }

  /** Lets a replica get the events of a peer, or of {@link #ANY_PEER}. */
  public synchronized void subscribe(int peer, Subscriber replica) {
    byPeer.computeIfAbsent(peer, none -> new LinkedHashSet<>()).add(replica);
  }

  public synchronized void unsubscribe(int peer, Subscriber replica) {
    byPeer.computeIfPresent(peer, (id, all) -> all.remove(replica) && all.isEmpty() ? null : all);
  }

  /** A peer was connected, so messages over the former connection may be lost. */
  public void connected(int peer) {
    synchronized (this) {
      int number = connections + 1;
      lastConnections.put(peer, number);
      connections = number;
    }
    add(new Cause(Kind.CONNECTED, peer));
  }

  /** Returns the number of the connections that were made since the start. */
  public int connections() {
    return connections;
  }

  /** Returns the peers that were connected after {@link #connections} had returned a number. */
  public synchronized List<Integer> connectedAfter(int number) {
    return List.copyOf(Maps.filterValues(lastConnections, last -> last > number).keySet());
  }

  /** The grant of this node to a peer has begun or ended. Its groups may contend now. */
  public void givenGrantChanged(int peer) {
    add(new Cause(Kind.GIVEN, peer));
  }

  /** A grant of a peer to this node has begun or ended. Only leaders and candidates use it. */
  public void heldGrantChanged(int peer) {
    add(new Cause(Kind.HELD, peer));
  }

  /** The stamp of a peer's grants has not changed for some time. */
  public void stampSettled(int peer) {
    add(new Cause(Kind.SETTLED, peer));
  }

  /** The connection to a peer has stayed closed for long enough to fail over. Rule F1. */
  public void gone(int peer) {
    add(new Cause(Kind.GONE, peer));
  }

  /**
   * A heartbeat has reported the progress of a peer in some groups. After a restart, these are all
   * groups, and each step may ask for values. The requests of a slice share their frames, and the
   * answers share syncs. A report that still waits is replaced by the next one.
   *
   * @param steps passes each report to its replica, by the id of the group
   */
  public void reported(int peer, Map<Integer, Runnable> steps) {
    begin(() -> steps.forEach((group, step) -> reports.put(new Report(group, peer), step)));
  }

  /** Whether reports wait for a later slice. */
  public synchronized boolean hasReports() {
    return !reports.isEmpty();
  }

  private void add(Cause cause) {
    begin(() -> waiting.add(cause));
  }

  private void begin(Runnable addition) {
    List<Runnable> slice;
    synchronized (this) {
      addition.run();
      slice = isPaused ? List.of() : nextSlice();
    }
    run(slice);
  }

  private void resume() {
    List<Runnable> slice;
    synchronized (this) {
      slice = nextSlice();
    }
    run(slice);
  }

  private void run(List<Runnable> slice) {
    try {
      slice.forEach(Runnable::run);
    } finally {
      if (slice.size() == SLICE) {
        resumeAfterLoops();
      }
    }
  }

  private void resumeAfterLoops() {
    AtomicInteger busy = new AtomicInteger(groupLoops.size());
    for (Executor each : groupLoops) {
      each.execute(() -> {
        if (busy.decrementAndGet() == 0) {
          loop.execute(() -> loop.at(clock.nanos() + PAUSE_NANOS, this::resume));
        }
      });
    }
  }

  private List<Runnable> nextSlice() {
    List<Runnable> slice = new ArrayList<>();
    while (slice.size() < SLICE && (rest.hasNext() || !waiting.isEmpty())) {
      if (rest.hasNext()) {
        slice.add(rest.next());
      } else {
        Cause next = waiting.iterator().next();
        waiting.remove(next);
        rest = Iterators.transform(concernedBy(next.peer), replica -> () -> wake(replica, next));
      }
    }
    for (Iterator<Runnable> steps = reports.values().iterator();
        slice.size() < SLICE && steps.hasNext(); ) {
      slice.add(steps.next());
      steps.remove();
    }
    isPaused = slice.size() == SLICE;
    if (!isPaused) {
      rest = Collections.emptyIterator(); // Frees the replicas that are closed later.
    }
    return slice;
  }

  private Iterator<Subscriber> concernedBy(int peer) {
    if (peer == ALL_PEERS) {
      return byPeer.values().stream().flatMap(Set::stream).distinct().toList().iterator();
    }
    return Sets.union(byPeer.getOrDefault(peer, Set.of()), byPeer.getOrDefault(ANY_PEER, Set.of()))
        .stream()
        .toList()
        .iterator();
  }

  private static void wake(Subscriber replica, Cause cause) {
    if (cause.kind == Kind.CONNECTED) {
      replica.checkConnections();
    } else if (cause.kind == Kind.GIVEN
        || replica.view().leadsOrContends()
        || (cause.kind == Kind.GONE && replica.view().promised().node() == cause.peer)) {
      replica.checkGrants(cause.kind == Kind.SETTLED);
    }
  }
}
