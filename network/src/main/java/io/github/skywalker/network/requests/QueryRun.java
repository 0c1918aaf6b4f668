package io.github.skywalker.network.requests;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.util.HeldBytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One query that is repeated until it is answered, or several that share their first request. These
 * only take answers. Before anything else happens to one of them, they are {@linkplain #divide
 * divided}, so each has its own deadline, probes and repetitions. Rule E21.
 *
 * <p>Thread: the loop of the router.
 */
final class QueryRun<T> {
  /** The random id of the first query in all attempts, since any answer is recent enough. */
  final long id;

  final Queries<T> queue;

  /** The queries with consecutive ids. Those that have ended are null. */
  private final @Nullable PendingQuery[] queries;

  /** The zone near which the queries should be served; empty if they go to the master. */
  private final String zone;

  private final long firstDeadline;
  private final Attempts<T> attempts;

  private int unanswered;
  private boolean isSent;

  QueryRun(Queries<T> queue, List<PendingQuery> queries, Attempts.Shared<T> shared, long now) {
    PendingQuery first = queries.get(0);
    this.id = Runs.firstId(shared.random.nextLong());
    this.queue = queue;
    this.queries = queries.toArray(new PendingQuery[queries.size()]);
    this.unanswered = queries.size();
    long deadline = first.deadline;
    for (PendingQuery each : queries) {
      deadline = each.deadline - deadline < 0 ? each.deadline : deadline;
    }
    this.firstDeadline = deadline;
    this.zone = first.consistency == ReadConsistency.LOCAL ? shared.destinations.zone() : "";
    this.attempts =
        new Attempts<>(
            shared, first.group, zone.isEmpty() ? shared.preferred : shared.nearest, now);
  }

  private QueryRun(QueryRun<T> run, int index) {
    PendingQuery query = requireNonNull(run.queries[index]);
    this.id = run.id + index;
    this.queue = run.queue;
    this.queries = new PendingQuery[] {query};
    this.unanswered = 1;
    this.firstDeadline = query.deadline;
    this.zone = run.zone;
    this.attempts = run.attempts.ofPart(index);
    this.isSent = run.isSent;
  }

  boolean isSingle() {
    return queries.length == 1;
  }

  boolean hasEnded() {
    return unanswered == 0;
  }

  int bytes() {
    return requireNonNull(queries[0]).question.length;
  }

  boolean isOver(long now) {
    return firstDeadline - now <= 0;
  }

  boolean isAt(T node) {
    return attempts.isAt(node);
  }

  /** Whether {@link #tick} would end or probe a query. */
  boolean isLate(long now) {
    return isOver(now) || attempts.isSilent(now);
  }

  /** Returns the unanswered queries, each in the state that it would have if it was sent alone. */
  List<QueryRun<T>> divide() {
    List<QueryRun<T>> singles = new ArrayList<>(unanswered);
    for (int i = 0; i < queries.length; i++) {
      if (queries[i] != null) {
        singles.add(new QueryRun<>(this, i));
      }
    }
    return singles;
  }

  /** Sends the queries if that is due. Only a single one may be {@linkplain #isLate late}. */
  void tick(long now) {
    if (isOver(now)) {
      fail(
          Status.TIMEOUT,
          attempts.explain(
              "The query to " + attempts.describeGroup() + " was not answered in time"));
      return;
    }
    isSent &=
        !(isSingle() && attempts.endIfSilent(id, requireNonNull(queries[0]).timeoutNanos, now));
    if (!isSent && attempts.beginQuery(now)) {
      isSent = true;
      List<ByteString> questions = new ArrayList<>(queries.length);
      for (PendingQuery each : queries) {
        questions.add(UnsafeByteOperations.unsafeWrap(requireNonNull(each).question));
      }
      PendingQuery first = requireNonNull(queries[0]);
      attempts.send(
          new CallRequest(
              first.group,
              first.kind,
              attempts.id(),
              id,
              first.machine,
              questions,
              first.consistency.name(),
              zone));
    }
  }

  /** Takes the answers in a reply that belong to these queries. Returns false if it has none. */
  boolean answered(T from, Reply reply, long now) {
    SessionReply result = reply.result();
    int offset = (int) (result.session() - id);
    int end = Math.min(queries.length, offset + result.count());
    if (result.kind() != GroupReply.Kind.DONE) {
      return false;
    }
    for (int i = Math.max(0, offset); i < end; i++) {
      Object output = reply.output(i - offset);
      if (!(output instanceof byte[] || output instanceof HeldBytes)) {
        return false;
      }
      end(i, output);
    }
    if (hasEnded()) {
      var _ = attempts.succeeded(from, result.better(), now);
    }
    return true;
  }

  /** Takes a reply without an answer to a single query. */
  void notAnswered(GroupReply reply, long now) {
    if (Attempts.answersProbe(reply.getSequence())) {
      if (attempts.endIfLagging(id, reply, now) || attempts.endUnlessWorking(reply, now)) {
        isSent = false;
        tick(now);
      }
    } else if (Attempts.answersComparison(reply.getSequence())) {
      if (attempts.endIfOtherIsAhead(reply, now)) {
        isSent = false;
        tick(now);
      }
    } else if (reply.getKind() == GroupReply.Kind.REFUSED) {
      fail(Replies.statusOf(reply), reply.getDetail());
    } else if (reply.getIsSplit()) {
      end(0, new ShardSplitException());
    } else if (reply.getKind() == GroupReply.Kind.NO_GROUP) {
      fail(Status.INVALID_NODE, reply.getDetail());
    } else if (Replies.isHalted(reply)) {
      fail(Status.HALTED, reply.getDetail());
    } else if (attempts.isPresent(reply.getAttempt() + (id - reply.getSession()))) {
      attempts.refused(reply, now);
      isSent = false;
      tick(now);
    }
  }

  /** Ends the attempt of a single query, because its node cannot serve it any more. */
  void left(String why, long now) {
    attempts.fail(why, now);
    isSent = false;
  }

  void fail(Status status, String why) {
    for (int i = 0; i < queries.length; i++) {
      end(i, new NodeException(status, why));
    }
  }

  private void end(int index, Object outcome) {
    PendingQuery query = queries[index];
    if (query != null) {
      queries[index] = null;
      unanswered--;
      queue.ended(this, query, outcome);
    }
  }
}
