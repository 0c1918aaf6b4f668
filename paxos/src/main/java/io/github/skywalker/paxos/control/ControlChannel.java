package io.github.skywalker.paxos.control;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.admission.OpenCalls;
import io.github.skywalker.paxos.admission.PeerAdmission;
import io.github.skywalker.paxos.stages.NodePeers;
import io.github.skywalker.proto.ControlAnswer;
import io.github.skywalker.proto.ControlRequest;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.StartRecord;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends the requests of an operator to other nodes, and waits for their answers. It has one thread,
 * which ends when there is nothing to do. Thread: any.
 */
final class ControlChannel {

  /** The time in which another node must answer a request that needs no disk and no proposal. */
  static final long ANSWER_SECONDS = 3;

  /** The time after which the idle thread ends. */
  private static final long IDLE_SECONDS = 5;

  /** The first format whose nodes answer requests. */
  private static final int FIRST_FORMAT = 2;

  private final PeerAdmission peerAdmission;
  private final Network network;
  private final OpenCalls calls;
  private final ScheduledThreadPoolExecutor thread;
  private final AtomicLong requests = new AtomicLong();

  /** The requests that other nodes have not answered yet, by their number. */
  private final Map<Long, CompletableFuture<ControlAnswer>> pending = new ConcurrentHashMap<>();

  ControlChannel(NodePeers peers, String threadName) {
    this(peers, threadName, 0);
  }

  /** Creates a channel whose requests have numbers above {@code lastId}. */
  ControlChannel(NodePeers peers, String threadName, long lastId) {
    requests.set(lastId);
    this.peerAdmission = peers.admission;
    this.network = peers.network;
    this.calls = peers.calls;
    this.thread =
        new ScheduledThreadPoolExecutor(
            1,
            task -> {
              Thread created = new Thread(task, threadName);
              created.setDaemon(true);
              return created;
            });
    thread.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    thread.allowCoreThreadTimeOut(true);
    thread.setRemoveOnCancelPolicy(true);
  }

  Executor thread() {
    return thread;
  }

  /** Returns the reason why a node cannot be asked; empty if it can. */
  Optional<NodeException> whyNotAsked(int to) {
    StartRecord start = peerAdmission.startOf(to);
    if (start == null) {
      String reason = network.failure(to).map(each -> ": " + each).orElse("");
      return Optional.of(
          new NodeException(Status.UNAVAILABLE, "node " + to + " is not connected" + reason));
    }
    return start.getNewestFormat() < FIRST_FORMAT
        ? Optional.of(
            new NodeException(
                Status.INVALID_NODE, "node " + to + " runs version 0.1.0, which gives no details"))
        : Optional.empty();
  }

  /**
   * Sends a request. The future fails with {@link NodeException} after the time limit, or earlier
   * if the other node is lost or restarts, or this one is closed.
   */
  CompletableFuture<ControlAnswer> ask(int to, ControlRequest.Builder request, long seconds) {
    Optional<NodeException> reason = whyNotAsked(to);
    if (reason.isPresent()) {
      return CompletableFuture.failedFuture(reason.get());
    }
    CompletableFuture<ControlAnswer> answer = calls.begin();
    long start = startOf(to);
    long id = requests.incrementAndGet();
    pending.put(id, answer);
    AtomicLong waited = new AtomicLong();
    Runnable check =
        () -> {
          if (waited.addAndGet(ANSWER_SECONDS) >= seconds) {
            answer.completeExceptionally(
                new NodeException(
                    Status.TIMEOUT,
                    "node " + to + " has not answered within " + seconds + " seconds"));
          } else if (startOf(to) != start) {
            answer.completeExceptionally(
                new NodeException(
                    Status.TIMEOUT,
                    "the connection to node " + to + " has ended before its answer"));
          }
        };
    var timer = thread.scheduleAtFixedRate(check, ANSWER_SECONDS, ANSWER_SECONDS, TimeUnit.SECONDS);
    var unused =
        answer.whenComplete(
            (done, failed) -> {
              pending.remove(id);
              timer.cancel(false);
            });
    network.send(
        to,
        Network.Lane.PROMPT,
        Envelope.newBuilder().setControlRequest(request.setId(id)).build());
    return answer;
  }

  /** Returns the id of the present start of a node; 0 if it is not connected. */
  private long startOf(int node) {
    StartRecord start = peerAdmission.startOf(node);
    return start == null ? 0 : start.getId();
  }

  /** Receives the answer of another node. */
  void received(ControlAnswer answer) {
    CompletableFuture<ControlAnswer> asked = pending.get(answer.getId());
    if (asked != null) {
      thread.execute(() -> asked.complete(answer));
    }
  }

  /** Answers the request of another node. */
  void answer(int to, ControlAnswer.Builder answer) {
    network.send(to, Network.Lane.PROMPT, Envelope.newBuilder().setControlAnswer(answer).build());
  }
}
