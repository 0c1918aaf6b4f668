package io.github.skywalker.network.requests;

import com.google.protobuf.UnsafeByteOperations;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.util.HeldBytes;
import java.util.concurrent.CompletableFuture;

/** A query, which is repeated until it is answered. Thread: the loop of the router. */
final class Query<T> {
  /** The random id in all attempts, since the answer to any of them is recent enough. */
  final long id;

  private final GroupKey group;
  private final GroupRequest.Kind kind;
  private final int machine;
  private final byte[] question;
  private final ReadConsistency consistency;

  /** The zone near which the query should be served; empty if it goes to the master. */
  private final String zone;

  private final long deadline;
  private final long timeoutNanos;
  private final Attempts<T> attempts;

  /** Completed on the loop, with an array or with {@link HeldBytes}. */
  final CompletableFuture<Object> answer = new CompletableFuture<>();

  private boolean isSent;

  Query(
      GroupKey group,
      GroupRequest.Kind kind,
      int machine,
      byte[] question,
      ReadConsistency consistency,
      long deadline,
      Attempts.Shared<T> shared,
      long now) {
    this.id = shared.random.nextLong();
    this.group = group;

    this.kind = kind;
    this.machine = machine;
    this.question = question;
    this.consistency = consistency;
    this.deadline = deadline;
    this.timeoutNanos = deadline - now;
    this.zone = consistency == ReadConsistency.LOCAL ? shared.destinations.zone() : "";
    this.attempts =
        new Attempts<>(shared, group, zone.isEmpty() ? shared.preferred : shared.nearest, now);
  }

  int bytes() {
    return question.length;
  }

  boolean isOver(long now) {
    return deadline - now <= 0;
  }

  /** Sends the query if that is due, or ends it if its time is over. */
  void tick(long now) {
    if (isOver(now)) {
      fail(
          Status.TIMEOUT,
          attempts.explain(
              "The query to " + attempts.describeGroup() + " was not answered in time"));
      return;
    }
    isSent &= !attempts.endIfSilent(id, timeoutNanos, now);
    if (!isSent && attempts.begin(now)) {
      isSent = true;
      attempts.send(
          new CallRequest(
              group,
              kind,
              attempts.id(),
              id,
              machine,
              UnsafeByteOperations.unsafeWrap(question),
              consistency.name(),
              zone));
    }
  }

  void received(T from, Reply whole, long now) {
    Object output = whole.output(0);
    if (whole.result().kind() == GroupReply.Kind.DONE
        && (output instanceof byte[] || output instanceof HeldBytes)) {
      var unused = attempts.succeeded(from, whole.result().better(), now);
      answer.complete(output);
    } else {
      notAnswered(whole.message(), now);
    }
  }

  private void notAnswered(GroupReply reply, long now) {
    if (Attempts.answersProbe(reply.getSequence())) {
      if (attempts.endUnlessWorking(reply, now)) {
        isSent = false;
        tick(now);
      }
    } else if (reply.getKind() == GroupReply.Kind.REFUSED) {
      fail(Replies.statusOf(reply), reply.getDetail());
    } else if (reply.getKind() == GroupReply.Kind.NO_GROUP) {
      fail(Status.INVALID_NODE, reply.getDetail());
    } else if (Replies.isHalted(reply)) {
      fail(Status.HALTED, reply.getDetail());
    } else if (attempts.isPresent(reply)) {
      attempts.refused(reply, now);
      isSent = false;
      tick(now);
    }
  }

  /** Ends the attempt if it is at a node that cannot serve it any more. Returns whether it was. */
  boolean left(T node, String why, long now) {
    boolean isThere = attempts.isAt(node);
    if (isThere) {
      attempts.fail(why, now);
      isSent = false;
    }
    return isThere;
  }

  void fail(Status status, String why) {
    answer.completeExceptionally(new NodeException(status, why));
  }
}
