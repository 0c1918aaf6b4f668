package io.github.skywalker.paxos.managed.requests;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.Replies;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.network.requests.Runs;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupReply.Kind;
import io.github.skywalker.proto.GroupRequest;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The relayed requests of all clients of a node that wait for their replies, up to one bound. Rule
 * Q20.
 *
 * <p>Thread: any. All fields are guarded by this object.
 */
final class RelayTickets {
  /** A client probes a silent node at least three times in this time, if it still waits. */
  static final long LOST_NANOS = 15_000_000_000L;

  /** Counts for each request besides its size, so that the bound also limits their number. */
  private static final int OVERHEAD_BYTES = 256;

  /** The requests of one client to one group. */
  private record Pair(Object client, Object group) {}

  /** Consecutive requests of one attempt of a client. */
  static final class Ticket {
    final long id;
    final int node;
    final Requester client;
    final boolean isPoll;
    private final GroupReply retry;
    private final Object share;
    private final Object owner;
    private final long bytes;
    private final long sentAt;
    private int unanswered;

    /** The number of consecutive attempts. Each query of a run has its own. Rule E21. */
    private final int attemptCount;

    private Ticket(long id, int node, Requester client, List<GroupRequest> requests, long now) {
      GroupRequest first = requests.get(0);
      this.id = id;
      this.node = node;
      this.client = client;
      this.owner = client.connection();
      this.isPoll = first.getKind() == GroupRequest.Kind.FEED_POLL;
      this.retry = Replies.to(first, Kind.RETRY).build();
      this.share =
          switch (first.getKind()) {
            case PROBE, NODES, FEED_POLL -> first.getKind();
            default -> GroupKey.of(first);
          };
      this.bytes = requests.stream().mapToLong(Ticket::sizeOf).sum();
      this.sentAt = now;
      this.unanswered = requests.stream().mapToInt(Runs::count).sum();
      this.attemptCount = Runs.isOfQueries(first) ? unanswered : 1;
    }

    private static long sizeOf(GroupRequest request) {
      long attempts = Runs.isOfQueries(request) ? Runs.count(request) : 1;
      return request.getSerializedSize() + attempts * OVERHEAD_BYTES;
    }

    /** Returns the keys under which the ticket counts. */
    private List<Object> shares() {
      return isForGroup() ? List.of(share, owner, new Pair(owner, share)) : List.of(share);
    }

    private boolean isForGroup() {
      return share instanceof GroupKey;
    }

    /** Begins the one reply to all unanswered requests of a ticket that has ended. */
    GroupReply.Builder retry() {
      return retry.toBuilder().setFurther(unanswered - 1);
    }
  }

  /** The open tickets of one attempt, in their order, and the last news from its node. */
  private static final class Attempt {
    final Set<Ticket> tickets = new LinkedHashSet<>(2);
    long heardAt;

    /** The last answer to a probe that has confirmed the attempt; null if a result has followed. */
    @Nullable GroupReply working;

    /** The ticket of the last probe, if the node has denied that it works; otherwise 0. */
    long deniedAt;

    GroupReply describe(GroupReply.Builder reply) {
      if (working != null) {
        reply.setIsComputing(working.getIsComputing());
        if (working.hasBetter()) {
          reply.setBetter(working.getBetter()).setUnexecuted(working.getUnexecuted());
        }
      }
      return reply.build();
    }
  }

  private final long maxBytes;
  private final Map<Long, Ticket> tickets = new LinkedHashMap<>();
  private final Map<Long, Attempt> attempts = new HashMap<>();
  private final Map<Object, Long> shares = new HashMap<>();

  /** The size of all tickets except {@link #oversized}. */
  private long bytes;

  /**
   * The one ticket that would have taken more than half of the free room; null if there is none.
   */
  private @Nullable Ticket oversized;

  private long lastId;

  /**
   * Creates an empty table.
   *
   * @param seed must differ between the starts of a node, so that no late reply reaches another
   *     client
   */
  RelayTickets(long maxBytes, long seed) {
    this.maxBytes = maxBytes;
    this.lastId = seed >>> 2; // No id is 0.
  }

  /** Returns a new ticket; null if there is no room. */
  synchronized @Nullable Ticket open(
      int node, Requester client, List<GroupRequest> requests, long now) {
    Ticket ticket = new Ticket(++lastId, node, client, requests, now);
    long free = maxBytes - bytes;
    boolean isOversized = ticket.bytes > free / 2;
    if (!isWithinShares(ticket, free) || (isOversized && oversized != null)) {
      return null;
    }
    tickets.put(ticket.id, ticket);
    ticket.shares().forEach(share -> shares.merge(share, ticket.bytes, Long::sum));
    if (isOversized) {
      oversized = ticket;
    } else {
      bytes += ticket.bytes;
    }
    for (int i = 0; i < ticket.attemptCount; i++) {
      Attempt attempt =
          attempts.computeIfAbsent(ticket.retry.getAttempt() + i, first -> new Attempt());
      if (attempt.tickets.isEmpty()) {
        attempt.heardAt = now;
      }
      attempt.tickets.add(ticket);
    }
    return ticket;
  }

  /**
   * A client gets room while it holds less than is free, so it leaves room for other clients. Its
   * groups share that room by the same rule, and so do the groups of all clients together.
   */
  private boolean isWithinShares(Ticket ticket, long free) {
    return held(ticket.share) < free
        && (!ticket.isForGroup()
            || held(new Pair(ticket.owner, ticket.share)) < free - held(ticket.owner));
  }

  private long held(Object share) {
    return shares.getOrDefault(share, 0L);
  }

  /** Counts a reply, and returns its ticket; null if the reply is late or a duplicate. */
  synchronized @Nullable Ticket answered(int node, GroupReply reply, long now) {
    Ticket ticket = tickets.get(reply.getTicket());
    if (ticket == null || ticket.node != node || Runs.count(reply) > ticket.unanswered) {
      return null;
    }
    long index = reply.getAttempt() - ticket.retry.getAttempt();
    Attempt attempt = attemptOf(ticket, index > 0 && index < ticket.attemptCount ? (int) index : 0);
    if (reply.getKind() == Kind.NOT_WORKING) {
      attempt.deniedAt = ticket.id;
    } else {
      attempt.heardAt = now;
      attempt.working = reply.getKind() == Kind.WORKING ? reply : null;
      attempt.deniedAt = 0;
    }
    ticket.unanswered -= Runs.count(reply);
    if (ticket.unanswered == 0) {
      remove(ticket);
    }
    return ticket;
  }

  /** Answers a probe by the last news of its attempt; null if no request of that is open. */
  synchronized @Nullable GroupReply answer(GroupRequest probe) {
    Attempt attempt = attempts.get(probe.getAttempt());
    if (attempt == null) {
      return null;
    }
    return attempt.tickets.stream()
        .filter(Ticket::isForGroup)
        .findFirst()
        .map(oldest -> oldest.id < attempt.deniedAt ? Kind.NOT_WORKING : Kind.WORKING)
        .map(kind -> attempt.describe(Replies.to(probe, kind)))
        .orElse(null);
  }

  /** Ends a ticket, and returns it; null if it is not open. */
  synchronized @Nullable Ticket end(int node, long id) {
    Ticket ticket = tickets.get(id);
    if (ticket == null || ticket.node != node) {
      return null;
    }
    remove(ticket);
    return ticket;
  }

  /** Ends the tickets of some nodes, and returns them. */
  synchronized List<Ticket> endAt(IntPredicate nodes) {
    return endIf(ticket -> nodes.test(ticket.node));
  }

  /** Ends the tickets whose requests or replies are lost, and returns them. */
  synchronized List<Ticket> endLost(long now) {
    // Only a request to a group can take long. Those of other kinds may share the id of an attempt.
    return endIf(ticket ->
        now - ticket.sentAt > LOST_NANOS && (!ticket.isForGroup() || isSilent(ticket, now)));
  }

  private boolean isSilent(Ticket ticket, long now) {
    return IntStream.range(0, ticket.attemptCount)
        .allMatch(index -> now - attemptOf(ticket, index).heardAt > LOST_NANOS);
  }

  synchronized boolean isEmpty() {
    return tickets.isEmpty();
  }

  private List<Ticket> endIf(Predicate<Ticket> condition) {
    List<Ticket> ended = tickets.values().stream().filter(condition).toList();
    ended.forEach(this::remove);
    return ended;
  }

  private Attempt attemptOf(Ticket ticket, int index) {
    return requireNonNull(attempts.get(ticket.retry.getAttempt() + index));
  }

  private void remove(Ticket ticket) {
    tickets.remove(ticket.id);
    if (ticket.equals(oversized)) {
      oversized = null;
    } else {
      bytes -= ticket.bytes;
    }
    for (Object share : ticket.shares()) {
      shares.merge(share, -ticket.bytes, (held, less) -> held + less == 0 ? null : held + less);
    }
    for (int i = 0; i < ticket.attemptCount; i++) {
      Set<Ticket> ofAttempt = attemptOf(ticket, i).tickets;
      ofAttempt.remove(ticket);
      if (ofAttempt.isEmpty()) {
        attempts.remove(ticket.retry.getAttempt() + i);
      }
    }
  }
}
