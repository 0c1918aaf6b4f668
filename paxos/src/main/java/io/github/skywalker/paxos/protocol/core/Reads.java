package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.Ballot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The read barriers of this node, and at the prepared node also those of other nodes. Finds the
 * instance that must be applied before each read barrier completes.
 *
 * <p>The prepared node takes its read index: Rule R1. A majority must confirm its ballot for that,
 * or, for a read that may rely on clocks, its lease must be live: Rules R2, R3. Any other node asks
 * the prepared one, with one request for all its waiting read barriers. A member may complete the
 * request earlier, with {@link DirectReads}.
 */
final class Reads {

  /**
   * The most reads that wait to be confirmed here. Further ones are dropped, and their nodes ask
   * again.
   */
  private static final int MAX_PENDING = 10_000;

  /** The most open requests. The leader's confirmed answer takes two round trips. */
  private static final int MAX_OPEN = 64;

  /** The read barriers that one answer completes. */
  private static final class Request {
    final long id;
    final List<Event.Read> barriers;
    final boolean majority;
    boolean sent;

    /** The first answer of the leader, which is not confirmed; null if none has arrived. */
    Message.@Nullable Leads unconfirmed;

    Request(long id, List<Event.Read> barriers) {
      this.id = id;
      this.barriers = barriers;
      this.majority = barriers.stream().anyMatch(Event.Read::majority);
    }
  }

  private final int self;
  private final StepOutput out;
  private final ReadRounds rounds;
  private final RetryTimer retry;
  private final Pace pace;
  private final DirectLearners learners;
  private final DirectReads direct;
  private final LongSupplier chosenUpTo;

  /** The read barriers that are not answered, with the oldest first. */
  private final Map<WaitingReads, Event.Read> barriers = new LinkedHashMap<>();

  /** The read barriers that are in no request yet. Some may have been given up. */
  private final ArrayDeque<Event.Read> waiting = new ArrayDeque<>();

  /** The requests that are not answered, by id. */
  private final Map<Long, Request> open = new LinkedHashMap<>();

  /** All nodes that this node was ever connected to. They are asked while it knows no member. */
  private final TreeSet<Integer> everConnected = new TreeSet<>();

  private Voters members;

  private long lastId;
  private int tries;

  /** Whether a pause is over, so that the open requests are sent again unless they are queued. */
  private boolean isOverdue;

  Reads(
      int self,
      int boot,
      long retryNanos,
      Voters voters,
      Distance distance,
      DirectLearners learners,
      DirectReads direct,
      LongSupplier chosenUpTo,
      StepOutput out) {
    this.self = self;
    this.members = voters;
    this.out = out;
    this.rounds = new ReadRounds(self, retryNanos, voters, distance, out, this::confirmed);
    this.pace = new Pace(distance, MAX_OPEN);
    this.learners = learners;
    this.direct = direct;
    this.chosenUpTo = chosenUpTo;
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

  /** Users ask for a read index. {@link #pump} decides where it is found. */
  void read(Event.Read asked) {
    barriers.put(asked.reads(), asked);
    waiting.add(asked);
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
    rounds.settle(chosenUpTo.getAsLong(), now);
    if (!asked.majority() && lease.coversReads(now) && servesByLease(index, now)) {
      out.send(from, new Message.ReadAt(asked.id(), index));
    } else if (rounds.size() < MAX_PENDING) {
      if (learners.asked(from, members, now)) {
        out.send(from, new Message.Leads(rounds.ballot(), asked.id(), withShared(index)));
      }
      rounds.add(from, asked.id(), withShared(index), now);
    }
  }

  /** Notes a read that the lease covers. Returns whether it need not wait for an open instance. */
  private boolean servesByLease(long index, long now) {
    learners.readByLease(now);
    return withShared(index) <= chosenUpTo.getAsLong();
  }

  /** Adds the open instances that a learner may have acknowledged to a read index. Rule R1. */
  private long withShared(long index) {
    return Math.max(index, learners.sharedUpTo());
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
    if (rounds.isActive()) {
      rounds.settle(chosenUpTo.getAsLong(), now);
    }
    if (barriers.isEmpty()) {
      return;
    }
    if (!rounds.isActive()) {
      completeDirectly(now);
      ask(leader, mayLead, now);
    } else if (!waiting.isEmpty()) {
      boolean leased = lease.coversReads(now);
      List<Event.Read> unconfirmed = new ArrayList<>();
      for (Event.Read each = waiting.poll(); each != null; each = waiting.poll()) {
        if (each.majority() || !leased || !servesByLease(index, now)) {
          unconfirmed.add(each);
        } else {
          complete(each, index);
        }
      }
      if (!unconfirmed.isEmpty()) {
        rounds.add(self, request(unconfirmed).id, withShared(index), now);
      }
    }
  }

  private Request request(List<Event.Read> those) {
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
    if (!waiting.isEmpty() && pace.allows(open.size(), members, now)) {
      direct.asked(request(new ArrayList<>(waiting)).id, asked, members, now);
      waiting.clear();
      pace.begun(now);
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

  /** The prepared node has sent a read index that this node has to confirm. */
  void leads(Message.Leads answer) {
    Request request = open.get(answer.id());
    if (request != null) {
      request.unconfirmed = answer;
    }
  }

  /** A member has confirmed the ballot of another node, for a request of this one. */
  void confirmedDirectly(int from, Ballot itsPromise, long id) {
    if (id <= lastId && members.contains(from)) {
      direct.confirmed(from, itsPromise, id);
    }
  }

  /** Completes the oldest requests, as far as they need no further answer of the leader. */
  private void completeDirectly(long now) {
    while (!open.isEmpty()) {
      Message.Leads answer = open.values().iterator().next().unconfirmed;
      if (answer == null || !direct.completes(answer, members)) {
        return;
      }
      var _ = readAt(answer.id(), answer.index(), now);
    }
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
      for (Event.Read barrier : request.barriers) {
        if (complete(barrier, index)) {
          until = until == null || barrier.untilNanos() - until > 0 ? barrier.untilNanos() : until;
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
  private boolean complete(Event.Read barrier, long index) {
    if (barriers.remove(barrier.reads()) == null) {
      return false;
    }
    out.report(new Outcome.ReadIndex(barrier.reads(), index));
    return true;
  }

  /** Forgets read barriers that have timed out, and the requests that only they needed. */
  void giveUp(List<WaitingReads> late, long now) {
    late.forEach(barriers::remove);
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

  private boolean isOver(Event.Read barrier) {
    return !barriers.containsKey(barrier.reads());
  }

  /** The group halts or stops on this node: forgets all read barriers. */
  void stop() {
    barriers.clear();
    waiting.clear();
    open.clear();
    rounds.end();
  }

  /* Time. */

  long deadline() {
    return Math.min(Math.min(retry.at(), pace.deadline()), rounds.deadline());
  }

  /**
   * Repeats unanswered requests.
   *
   * @return whether members were asked again to confirm the ballot
   */
  boolean due(long now) {
    pace.due(now);
    if (open.isEmpty()) {
      retry.stop(); // This node leads by now, and has answered its own requests.
    } else if (retry.due(now)) {
      tries = Math.floorMod(tries + 1, Integer.MAX_VALUE);
      isOverdue = true;
    }
    return rounds.due(now);
  }
}
