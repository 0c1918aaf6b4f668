package io.github.skywalker.paxos.managed;

import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.machine.SessionResult;
import io.github.skywalker.network.requests.Runs;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the results of a run that one reply can carry. */
final class CommonReply {

  private CommonReply() {}

  /**
   * Returns the outputs of the proposals from an index on that were executed in the same instance.
   * Either all of them are null, or all are small arrays. Empty if the first result needs a reply
   * of its own.
   */
  static List<@Nullable Object> outputs(List<ProposeResult> results, int from, int maxOutputBytes) {
    List<@Nullable Object> outputs = new ArrayList<>(results.size() - from);
    SessionResult first = null;
    long room = Math.min(maxOutputBytes, Runs.MAX_BYTES);
    for (int i = from; i < results.size(); i++) {
      if (!(results.get(i).output() instanceof SessionResult next)
          || next.kind() != SessionResult.Kind.EXECUTED) {
        break;
      }
      first = first == null ? next : first;
      Object output = next.output();
      room -= output instanceof byte[] bytes ? bytes.length : 0;
      boolean fits =
          first.output() == null ? output == null : output instanceof byte[] && room >= 0;
      if (!fits || next.number() != first.number()) {
        break;
      }
      outputs.add(output);
    }
    return outputs;
  }
}
