package io.github.skywalker.paxos.core;

import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Ballot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The read barriers of this node, and at the prepared node also those of other nodes. Finds the
 * instance that must be applied before each read barrier completes.
 *
 * <p>The prepared node takes its read index: Rule R1. A majority must confirm its ballot for that,
 * or, for a read that may rely on clocks, its lease must be live: Rules R2, R3. Any other node asks
 * the prepared one, with one request for all its waiting read barriers.
 */
final class Reads {

  /**
   * The most reads that wait to be confirmed here. Further ones are dropped, and their nodes ask
   * again.
   */
  private static final int MAX_PENDING = 10_000;

  /** With this many requests open, the read barriers that arrive share the next one. */
  private static final int MAX_OPEN = 4;

  /** A read barrier of this node's user. */
  private record Barrier(long number, Object ticket, boolean majority, long deadline) {}

  /** The read barriers that one answer completes. */
  private static final class Request {
    final long id;
    final List<Barrier> barriers;
    final boolean majority;
    boolean sent;

    Request(long id, List<Barrier> barriers) {
      this.id = id;
      this.barriers = barriers;
      this.majority = barriers.stream().anyMatch(Barrier::majority);
    }
  }

  private final int self;
  private final StepOutput out;
  private final ReadRounds rounds;
  private final RetryTimer retry;

  /** The read barriers that are not answered, by number, with the oldest first. */
  private final Map<Long, Barrier> barriers = new LinkedHashMap<>();

  /** The read barriers that are in no request yet. Some may have been given up. */
  private final ArrayDeque<Barrier> waiting = new ArrayDeque<>();

  /** The requests that are not answered, by id. */
  private final Map<Long, Request> open = new LinkedHashMap<>();

  /** All nodes that this node was ever connected to. They are asked while it knows no member. */
  private final TreeSet<Integer> everConnected = new TreeSet<>();

  private Voters members;
  private long lastNumber;
  private long lastId;
  private int tries;

  /** Whether a pause is over, so that the open requests are sent again unless they are queued. */
  private boolean isOverdue;

  Reads(int self, int boot, long retryNanos, Voters voters, StepOutput out) {
    this.self = self;
    this.members = voters;
    this.out = out;
    this.rounds = new ReadRounds(self, retryNanos, voters, out, this::confirmed);
    this.retry =
        new RetryTimer(
            retryNanos,
            out,
            () ->
                IntStream.concat(
                    members.stream(), everConnected.stream().mapToInt(Integer::intValue)));
    // So that an answer to an earlier boot of this node does not fit a request of this one.
    this.lastId = (long) boot << 40;
  }

  /** A user asks for a read barrier. {@link #pump} decides where it is answered. */
  void read(Event.Read asked) {
    Barrier barrier =
        new Barrier(++lastNumber, asked.ticket(), asked.majority(), asked.deadlineNanos());
    barriers.put(barrier.number, barrier);
    waiting.add(barrier);
  }

  /** Whether any read barrier waits. */
  boolean isWaiting() {
    return !barriers.isEmpty();
  }

  /** This node is prepared in a ballot, and answers read barriers from now on, its own as well. */
  void begin(Ballot ballot, Voters voters) {
    rounds.begin(ballot, voters);
    retry.stop();
    startOver();
  }

  /**
   * The ballot has ended, or must confirm no more reads. The leader, if there is one, has to answer
   * this node's read barriers.
   */
  void end() {
    if (rounds.isActive()) {
      rounds.end();
      startOver();
    } else {
      reroute();
    }
  }

  private void startOver() {
    open.clear();
    waiting.clear();
    waiting.addAll(barriers.values());
  }

  /** Sends all requests again: there may be another leader, or the requests may be lost. */
  void reroute() {
    if (!rounds.isActive()) {
      open.values().forEach(request -> request.sent = false);
    }
  }

  /** A node was connected. */
  void connected(int node) {
    everConnected.add(node);
  }

  /** The membership has changed. */
  void members(Voters now) {
    members = now;
  }

  /* At the prepared node. */

  /** Another node asks for the read index. Only a prepared node answers. */
  void asked(int from, Message.Read asked, Lease lease, long index, long now) {
    if (!rounds.isActive()) {
      return;
    }
    if (!asked.majority() && lease.coversReads(now)) {
      out.send(from, new Message.ReadAt(asked.id(), index));
    } else if (rounds.size() < MAX_PENDING) {
      rounds.add(from, asked.id(), index, now);
    }
  }

  /** A member has confirmed a ballot, in answer to the request with this ticket. */
  void confirmed(int from, Ballot itsPromise, long ticket, long now) {
    rounds.confirmed(from, itsPromise, ticket, now);
  }

  /** A member has voted in this node's ballot, and had not promised it before. */
  void joined(int member) {
    rounds.joined(member);
  }

  private void confirmed(int node, long id, long index) {
    if (node == self) {
      answered(id, index);
    } else {
      out.send(node, new Message.ReadAt(id, index));
    }
  }

  /* The read barriers of this node. */

  /**
   * Answers this node's read barriers if it is prepared, and otherwise asks the leader.
   *
   * @param leader the node that leads, as far as this node knows; 0 if it knows none
   * @param mayLead whether this node contends if no node leads
   */
  void pump(Lease lease, long index, int leader, boolean mayLead, long now) {
    if (barriers.isEmpty()) {
      return;
    }
    if (!rounds.isActive()) {
      ask(leader, mayLead, now);
    } else if (!waiting.isEmpty()) {
      boolean leased = lease.coversReads(now);
      List<Barrier> unconfirmed = new ArrayList<>();
      for (Barrier each = waiting.poll(); each != null; each = waiting.poll()) {
        if (each.majority || !leased) {
          unconfirmed.add(each);
        } else {
          complete(each, index);
        }
      }
      if (!unconfirmed.isEmpty()) {
        rounds.add(self, request(unconfirmed).id, index, now);
      }
    }
  }

  private Request request(List<Barrier> those) {
    Request request = new Request(++lastId, those);
    open.put(request.id, request);
    return request;
  }

  private void ask(int leader, boolean mayLead, long now) {
    int asked = nodeToAsk(leader, mayLead);
    if (asked == 0) {
      return;
    }
    boolean repeats = isOverdue && retry.mayRepeat(asked);
    isOverdue = false;
    if (!waiting.isEmpty() && open.size() < MAX_OPEN) {
      var unused = request(new ArrayList<>(waiting));
      waiting.clear();
    }
    for (Request request : open.values()) {
      if (!request.sent || repeats) {
        out.send(asked, new Message.Read(request.id, request.majority));
      }
      if (!request.sent) {
        request.sent = true;
        retry.ensure(now);
      }
    }
  }

  /**
   * The node to ask; 0 if there is none. It is the leader, if one is known. If that does not
   * answer, every second request goes to the members in turn. In a group without election, a
   * request also makes its receiver contend.
   */
  private int nodeToAsk(int leader, boolean mayLead) {
    boolean known = leader != 0 && leader != self;
    int[] nodes =
        members.nodes().length > 0
            ? members.nodes()
            : everConnected.stream().mapToInt(Integer::intValue).toArray();
    if (known && (tries % 2 == 0 || nodes.length == 0)) {
      return leader;
    }
    if (!known && mayLead) {
      return 0; // This node contends, or hears from another leader.
    }
    for (int i = 0; i < nodes.length; i++) {
      int node = nodes[(tries / 2 + i) % nodes.length];
      if (node != self) {
        return node;
      }
    }
    return 0;
  }

  /**
   * The prepared node has answered one of this node's requests.
   *
   * @return the latest deadline of the read barriers in the request; null if none waits any more
   */
  @Nullable Long readAt(long id, long index, long now) {
    Long until = answered(id, index);
    tries = 0;
    if (open.isEmpty()) {
      retry.stop();
    } else {
      retry.start(now);
    }
    return until;
  }

  private @Nullable Long answered(long id, long index) {
    Request request = open.remove(id);
    Long until = null;
    if (request != null) {
      for (Barrier barrier : request.barriers) {
        if (complete(barrier, index)) {
          until = barrier.deadline;
        }
      }
    }
    return until;
  }

  /**
   * Completes a read barrier.
   *
   * @return whether it was still waiting
   */
  private boolean complete(Barrier barrier, long index) {
    if (barriers.remove(barrier.number) == null) {
      return false;
    }
    out.report(new Outcome.ReadIndex(barrier.ticket, index));
    return true;
  }

  /* Time. */

  /**
   * The oldest read barrier. It has the earliest deadline, because all read barriers of a group
   * have the same timeout.
   */
  private @Nullable Barrier oldest() {
    return barriers.isEmpty() ? null : barriers.values().iterator().next();
  }

  long deadline() {
    long next = Math.min(retry.at(), rounds.deadline());
    Barrier oldest = oldest();
    return oldest == null ? next : Math.min(next, oldest.deadline);
  }

  /**
   * Repeats unanswered requests, and gives up the read barriers whose deadline has passed.
   *
   * @return whether members were asked again to confirm the ballot
   */
  boolean due(long now) {
    giveUpLate(now);
    if (open.isEmpty()) {
      retry.stop(); // This node leads by now, and has answered its own requests.
    } else if (retry.due(now)) {
      tries = Math.floorMod(tries + 1, Integer.MAX_VALUE);
      isOverdue = true;
    }
    return rounds.due(now);
  }

  private void giveUpLate(long now) {
    boolean any = false;
    for (Barrier late = oldest(); late != null && late.deadline - now <= 0; late = oldest()) {
      barriers.remove(late.number);
      giveUp(late, Status.TIMEOUT, "no majority has answered in time");
      any = true;
    }
    if (any) {
      waiting.removeIf(this::isOver);
      List<Request> over = new ArrayList<>(open.values());
      over.removeIf(request -> !request.barriers.stream().allMatch(this::isOver));
      for (Request request : over) {
        open.remove(request.id);
        rounds.forget(request.id, now);
      }
      if (open.isEmpty()) {
        retry.stop();
      }
    }
  }

  private boolean isOver(Barrier barrier) {
    return !barriers.containsKey(barrier.number);
  }

  /** The group halts or stops on this node: answers all read barriers. */
  void stop(Status status, String detail) {
    barriers.values().forEach(barrier -> giveUp(barrier, status, detail));
    barriers.clear();
    waiting.clear();
    open.clear();
    rounds.end();
  }

  private void giveUp(Barrier barrier, Status status, String detail) {
    out.report(new Outcome.Answered(barrier.ticket, status, 0, detail));
  }
}
