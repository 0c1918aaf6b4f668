package io.github.skywalker.paxos.managed.requests;

import io.github.skywalker.network.requests.CallRequest;
import io.github.skywalker.network.requests.Runs;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends the answers to a run of queries. Consecutive small answers that are found together share a
 * reply. Any other outcome has its own reply. Rule E21.
 *
 * <p>Thread: the group loop for answers, and any for failures and probes.
 */
final class QueryAnswers implements QueryTurns.Answers, OpenAttempts.Run {
  /** The most bytes that an answer needs in a reply besides its own. */
  private static final int OVERHEAD_BYTES = 4;

  private final CallRequests calls;
  private final OpenAttempts attempts;
  private final CallRequests.Recipient to;
  private final CallRequest request;
  private final int maxBytes;

  /** The answers for the next reply, from that to the query with the index {@link #first} on. */
  private List<Object> gathered = List.of();

  private int first;
  private int gatheredBytes;

  /** The indexes of the queries whose replies are sent. Guarded by `this`. */
  private final BitSet sent = new BitSet();

  private int sentCount;

  QueryAnswers(
      CallRequests calls,
      OpenAttempts attempts,
      CallRequests.Recipient to,
      CallRequest request,
      int maxOutputBytes) {
    this.calls = calls;
    this.attempts = attempts;
    this.to = to;
    this.request = request;
    this.maxBytes = Math.min(maxOutputBytes, Runs.MAX_BYTES);
  }

  @Override
  public void done(int index, @Nullable Object answer, @Nullable Throwable failure) {
    if (!(answer instanceof byte[] small) || small.length > maxBytes) {
      calls.answer(to, request.single(index), answer, failure);
      noteSent(index, 1);
      return;
    }
    int bytes = small.length + OVERHEAD_BYTES;
    if (index != first + gathered.size() || gatheredBytes + bytes > maxBytes) {
      flush();
    }
    if (gathered.isEmpty()) {
      gathered = new ArrayList<>();
      first = index;
    }
    gathered.add(small);
    gatheredBytes += bytes;
  }

  @Override
  public void flush() {
    List<Object> answers = gathered;
    if (!answers.isEmpty()) {
      gathered = List.of();
      gatheredBytes = 0;
      calls.send(to, request, first, answers);
      noteSent(first, answers.size());
    }
  }

  /** Called after the reply, so that the answer to a later probe cannot overtake the reply. */
  private synchronized void noteSent(int index, int count) {
    sent.set(index, index + count);
    sentCount += count;
    if (sentCount == request.count()) {
      attempts.ended(request.attempt(), this);
    }
  }

  @Override
  public synchronized boolean isOpen(int index) {
    return index < request.count() && !sent.get(index);
  }
}
