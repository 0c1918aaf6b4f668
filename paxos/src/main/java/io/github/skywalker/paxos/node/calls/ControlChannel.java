package io.github.skywalker.paxos.node.calls;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.node.NodePeers;
import io.github.skywalker.paxos.runtime.CallClock;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.paxos.runtime.Inquiries;
import io.github.skywalker.proto.ControlAnswer;
import io.github.skywalker.proto.ControlRequest;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.ImportStep;
import io.github.skywalker.proto.StartRecord;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.RunLoop;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Sends the requests of an operator to other nodes, and waits for their answers. A request is never
 * repeated, because the other node would carry it out again. Thread: any.
 */
final class ControlChannel {

  /** The time in which another node must answer a request that needs no disk and no proposal. */
  static final long ANSWER_SECONDS = 3;

  private final NodePeers peers;
  private final RunLoop loop;

  final Labels labels;

  /** Thread: {@link #loop}. */
  private final Inquiries<ControlAnswer> inquiries;

  /**
   * Creates a channel.
   *
   * @param clock its loop sends the requests, and completes their futures
   * @param boot the upper half of the ids; see {@link Inquiries}
   */
  ControlChannel(NodePeers peers, CallClock clock, int boot) {
    this.peers = peers;
    this.labels = peers.admission.labels();
    this.loop = clock.loop();
    this.inquiries = new Inquiries<>(loop, clock::nanos, boot);
  }

  /**
   * Sends a request. The future fails with {@link NodeException} after the time limit, or earlier
   * if the other node is lost or restarts, or this one is closed.
   */
  CompletableFuture<ControlAnswer> ask(int to, ControlRequest.Builder request, long seconds) {
    if (peers.admission.startOf(to) == null) {
      String reason = peers.network.failure(to).map(each -> ": " + each).orElse("");
      return Completions.failed(
          Status.UNAVAILABLE, "node " + labels.ofNode(to) + " is not connected" + reason);
    }
    CompletableFuture<ControlAnswer> answer = peers.calls.begin();
    long start = startOf(to);
    // The files of a state must delay no vote, and their deletion must not overtake them.
    ImportStep.Kind step = request.getImportStep().getKind();
    Network.Lane lane =
        step == ImportStep.Kind.WRITE || step == ImportStep.Kind.DISCARD
            ? Network.Lane.BULK
            : Network.Lane.PROMPT;
    Inquiries.Sender send =
        (node, id) ->
            peers.network.send(
                node, lane, Envelope.newBuilder().setControlRequest(request.setId(id)).build());
    Inquiries.Timing timing =
        Inquiries.Timing.once(SECONDS.toNanos(seconds), SECONDS.toNanos(ANSWER_SECONDS));
    loop.execute(() ->
        inquiries.ask(
            () -> answer.isDone() || startOf(to) != start ? List.of() : List.of(to),
            send,
            timing,
            result -> {
              ControlAnswer given = result.answers().get(to);
              if (given != null) {
                answer.complete(given);
              } else {
                answer.completeExceptionally(unanswered(to, seconds, result.ending()));
              }
            }));
    return answer;
  }

  private NodeException unanswered(int node, long seconds, Inquiries.Ending ending) {
    return new NodeException(
        Status.TIMEOUT,
        ending == Inquiries.Ending.LATE
            ? "node " + labels.ofNode(node) + " has not answered within " + seconds + " seconds"
            : "the connection to node " + labels.ofNode(node) + " has ended before its answer");
  }

  /** Returns the id of the present start of a node; 0 if it is not connected. */
  private long startOf(int node) {
    StartRecord start = peers.admission.startOf(node);
    return start == null ? 0 : start.getId();
  }

  void received(int from, ControlAnswer answer) {
    loop.execute(() -> inquiries.received(from, answer.getId(), answer));
  }

  /** Answers the request of another node. The piece of a backup must delay no vote. */
  void answer(int to, ControlRequest request, ControlAnswer.Builder answer) {
    peers.network.send(
        to,
        answer.getPiece().isEmpty() ? Network.Lane.PROMPT : Network.Lane.BULK,
        Envelope.newBuilder().setControlAnswer(answer.setId(request.getId())).build());
  }
}
