package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.proto.Envelope;
import io.github.skywalker.simulation.Scheduler;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that a node answers requests for pieces of its checkpoints: it must send each piece that
 * another node keeps asking for, or report that the checkpoint is gone.
 */
final class PieceRequests {

  /** The smallest number of unanswered requests that fails the check. */
  private static final int MIN_ASKED = 8;

  /**
   * The longest time without an answer, in retry periods. Time in which the bandwidth limit allows
   * the node to send nothing does not count.
   */
  private static final int MAX_WAIT_PERIODS = 40;

  /**
   * A pause between requests, in retry periods, after which the next request counts as the first
   * one. The node that asks may have been paused.
   */
  private static final int MAX_PAUSE_PERIODS = 8;

  private record Requester(int node, int group) {}

  private static final class Unanswered {
    long first;
    long last;
    int times;
  }

  private final SimProcess process;
  private final Fabric fabric;
  private final Map<Requester, Unanswered> unanswered = new HashMap<>();

  /** The time from which on the bandwidth limit lets the node send again. */
  private long mayBeSentFrom;

  PieceRequests(SimProcess process, Fabric fabric) {
    this.process = process;
    this.fabric = fabric;
  }

  /** Called when the node receives a message. */
  void received(int from, Envelope message) {
    if (!message.hasPieceWanted() || !process.isOpen()) {
      return;
    }
    Requester requester = new Requester(from, message.getGroup());
    if (!process.api().groups().contains(message.getGroup())) {
      unanswered.remove(requester);
      return;
    }
    long now = fabric.scheduler().now();
    long retryNanos = process.host().swarm().retryNanos;
    Unanswered request = unanswered.computeIfAbsent(requester, one -> new Unanswered());
    if (request.times == 0 || now - request.last > MAX_PAUSE_PERIODS * retryNanos) {
      request.first = now;
      request.times = 0;
    }
    request.last = now;
    request.times++;
    long waited = now - Math.max(request.first, mayBeSentFrom);
    if (request.times >= MIN_ASKED && waited > MAX_WAIT_PERIODS * retryNanos) {
      fabric
          .judge()
          .fail(
              "each checkpoint request is answered",
              "group %d, node %d has asked node %d for pieces %d times in %d ms",
              message.getGroup(),
              from,
              process.host().id(),
              request.times,
              waited / Scheduler.MILLIS);
    }
  }

  /** Called when the node sends a message. */
  void sent(int to, Envelope message) {
    if (message.hasPiece() || message.hasCheckpointGone()) {
      unanswered.remove(new Requester(to, message.getGroup()));
    }
    if (message.hasPiece() || message.hasLearned()) {
      Swarm swarm = process.host().swarm();
      double slowestClock = 1 - swarm.clockPpm / 1e6; // The node measures the rate with its clock.
      double nanos = message.getSerializedSize() * 1e9 / swarm.catchUpBytesPerSecond / slowestClock;
      mayBeSentFrom = Math.max(mayBeSentFrom, fabric.scheduler().now()) + (long) nanos;
    }
  }
}
