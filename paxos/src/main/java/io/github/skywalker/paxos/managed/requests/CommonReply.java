package io.github.skywalker.paxos.managed.requests;

import io.github.skywalker.machine.SessionResult;
import io.github.skywalker.network.requests.Runs;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the results of a run that one reply can carry. */
final class CommonReply {

  private CommonReply() {}

  /**
   * Returns the output of the proposal at an index, and those of the following ones that were
   * executed in the same instance. If there are several, either all are null, or all are small
   * arrays.
   */
  static List<@Nullable Object> outputs(List<SessionResult> results, int from, int maxOutputBytes) {
    SessionResult first = results.get(from);
    long room = Math.min(maxOutputBytes, Runs.MAX_BYTES);
    int end = from;
    while (end < results.size()) {
      SessionResult next = results.get(end);
      Object output = next.output();
      room -= output instanceof byte[] bytes ? bytes.length : 0;
      boolean fits =
          first.output() == null ? output == null : output instanceof byte[] && room >= 0;
      if (!fits || next.kind() != SessionResult.Kind.EXECUTED || next.number() != first.number()) {
        break;
      }
      end++;
    }
    int count = Math.max(1, end - from);
    if (first.output() == null) {
      return Collections.<@Nullable Object>nCopies(count, null);
    }
    List<@Nullable Object> outputs = new ArrayList<>(count);
    results.subList(from, from + count).forEach(result -> outputs.add(result.output()));
    return outputs;
  }
}
