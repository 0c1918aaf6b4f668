package io.github.skywalker.paxos.controllers.masters;

import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.protocol.heartbeats.Heartbeats;
import io.github.skywalker.paxos.protocol.heartbeats.LinkReport;
import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import io.github.skywalker.paxos.runtime.NodeResources;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds cut links and slow nodes from the reports in heartbeats, and writes the report of this
 * node. Rules N1, N2, N4.
 *
 * <p>Thread: heartbeat loop, unless a method says otherwise.
 */
public final class LinkWatch {

  private static final Logger log = LoggerFactory.getLogger(LinkWatch.class);

  /** A JVM is slow while its application starts. For this time, that causes no warning. */
  private static final long START_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** For how many leases a link that was cut, or a node that was slow, gets no masters. */
  static final int HOLD_LEASES = 10;

  /**
   * A node may be slow only while it leads. So its hold doubles each time, up to this number of
   * times.
   */
  private static final int MAX_DOUBLINGS = 5;

  private final NodeResources resources;
  private final int self;
  private final Heartbeats heartbeats;
  private final Network network;
  private final long startedAt;
  private boolean hasWarned;
  private final long leaseNanos;
  private final SteadyRoundTrips roundTrips;

  /** Since when each peer that runs has not been reached. */
  private final Map<Integer, Long> missedSince = new TreeMap<>();

  /** Until when the link to each peer is reported as cut. */
  private final Map<Integer, Long> cutUntil = new TreeMap<>();

  /** When this node was last slow. */
  private long slowAt;

  /** For how long after that it gets no masters; 0 if it was not slow for a long time. */
  private long holdNanos;

  private volatile Links links = Links.WHOLE;
  private volatile Distances distances = Distances.NONE;

  public LinkWatch(NodeResources resources, Heartbeats heartbeats, Network network) {
    this.resources = resources;
    this.network = network;
    this.self = resources.nodeId();
    this.heartbeats = heartbeats;
    this.startedAt = resources.clock().nanos();
    this.leaseNanos = heartbeats.leaseNanos();
    this.roundTrips = new SteadyRoundTrips(leaseNanos, heartbeats.roundTrips()::shortestTo);
  }

  /** Returns the result of the last check. Thread: any. */
  public Links links() {
    return links;
  }

  /** Returns the round trips at the last check. Thread: any. */
  public Distances distances() {
    return distances;
  }

  /**
   * Examines the reports. Called after each heartbeat.
   *
   * @param isCatchingUp whether this node has not caught up since its start or its last absence
   */
  public void check(boolean isCatchingUp) {
    long now = resources.clock().nanos();
    Map<Integer, LinkReport> reports = heartbeats.reports(now);
    Set<Integer> reached = heartbeats.reached(now);
    Set<Integer> running = new TreeSet<>(reports.keySet());
    reports.values().forEach(report -> running.addAll(report.reached()));
    // Nodes without a common group, and followers among themselves, need no connection.
    Set<Integer> wanted = new TreeSet<>(running);
    wanted.removeIf(node -> !heartbeats.hasMet(node) && network.failure(node).isEmpty());
    noteCuts(wanted, reached, now);
    boolean isSlow = noteSlowness(reports, now);
    // Rule N3: the groups in which this node has caught up may have no other good master.
    boolean isNeeded =
        links.cut().stream().anyMatch(link -> link.low() != self && link.high() != self);
    LinkReport own =
        new LinkReport(
            reached,
            new TreeSet<>(cutUntil.keySet()),
            heartbeats.slowPeers(),
            isHeld(now),
            (isCatchingUp && !isNeeded) || heartbeats.transfers() == Heartbeats.Transfers.RECEIVING,
            roundTrips.report(reached, now));
    heartbeats.setLinks(own);
    reports.put(self, own);
    running.add(self);
    links = combine(reports, running, isSlow);
    Map<Integer, Map<Integer, Integer>> times = new TreeMap<>();
    reports.forEach((node, report) -> times.put(node, report.roundTripMicros()));
    distances = new Distances(times);
  }

  /**
   * A link is cut only after a lease, since nodes notice the start or the end of a peer at
   * different times.
   */
  private void noteCuts(Set<Integer> running, Set<Integer> reached, long now) {
    missedSince.keySet().removeIf(node -> reached.contains(node) || !running.contains(node));
    for (int node : running) {
      if (!reached.contains(node)
          && now - missedSince.computeIfAbsent(node, id -> now) >= leaseNanos) {
        cutUntil.put(node, now + HOLD_LEASES * leaseNanos);
      }
    }
    cutUntil.values().removeIf(until -> until - now <= 0);
  }

  /** Returns whether most peers, and at least two, find this node slow. */
  private boolean noteSlowness(Map<Integer, LinkReport> reports, long now) {
    Map<Integer, Integer> delays = new TreeMap<>();
    // Rule C8 lets the data for a node that lags cause a short queue.
    long excusedMillis =
        heartbeats.transfers() != Heartbeats.Transfers.NONE
            ? TimeUnit.NANOSECONDS.toMillis(leaseNanos / 3)
            : 0;
    reports.forEach((node, report) -> {
      Integer millis = report.delayMillis().get(self);
      if (millis != null && millis >= excusedMillis) {
        delays.put(node, millis);
      }
    });
    long shortestHold = HOLD_LEASES * leaseNanos;
    long longestHold = shortestHold << MAX_DOUBLINGS;
    if (delays.size() < 2 || !Majority.isReached(delays.size(), reports.size())) {
      holdNanos = now - slowAt > 2 * longestHold ? 0 : holdNanos;
      return false;
    }
    boolean isStarting = now - startedAt < START_NANOS;
    if (!isHeld(now)) {
      holdNanos = Math.min(longestHold, Math.max(shortestHold, 2 * holdNanos));
      hasWarned = false;
      if (isStarting) {
        log.info(
            "Node {} is slow after its start, and leads no groups until it is fast.",
            resources.selfLabel());
      }
    }
    if (!hasWarned && !isStarting) {
      hasWarned = true;
      log.warn(
          "Node {} is much slower than the other nodes: nodes {} wait at least {} ms longer than"
              + " usual for its answers. It hands over the groups that it leads, and gets none"
              + " until it has been fast for {} s. Check its processors, the pauses of its JVM, and"
              + " its network.",
          resources.selfLabel(),
          resources.labels().ofNodes(delays.keySet()),
          Collections.min(delays.values()),
          TimeUnit.NANOSECONDS.toSeconds(holdNanos));
    }
    slowAt = now;
    return true;
  }

  private boolean isHeld(long now) {
    return holdNanos > 0 && now - slowAt < holdNanos;
  }

  private static Links combine(
      Map<Integer, LinkReport> reports, Set<Integer> running, boolean isSelfSlow) {
    Set<Links.Link> cut = new LinkedHashSet<>();
    Set<Links.Link> avoided = new LinkedHashSet<>();
    Set<Integer> slow = new TreeSet<>();
    Set<Integer> catchingUp = new TreeSet<>();
    reports.forEach((node, report) -> {
      for (int other : report.cut()) {
        avoided.add(Links.Link.of(node, other));
        if (!report.reached().contains(other) && running.contains(other)) {
          cut.add(Links.Link.of(node, other));
        }
      }
      if (report.isCatchingUp()) {
        catchingUp.add(node);
      }
      if (report.isSlow()) {
        slow.add(node);
      }
    });
    return new Links(
        cut,
        avoided,
        cut.isEmpty() ? Set.of() : unreached(reports, running),
        slow,
        catchingUp,
        isSelfSlow);
  }

  private static Set<Links.Link> unreached(Map<Integer, LinkReport> reports, Set<Integer> running) {
    Set<Links.Link> pairs = new LinkedHashSet<>();
    reports.forEach((node, report) ->
        running.stream()
            .filter(other ->
                !other.equals(node)
                    && !report.reached().isEmpty()
                    && !report.reached().contains(other))
            .forEach(other -> pairs.add(Links.Link.of(node, other))));
    return pairs;
  }
}
