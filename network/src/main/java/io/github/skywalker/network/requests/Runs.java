package io.github.skywalker.network.requests;

import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A run is one request with several consecutive proposals of a session, which are routed, admitted
 * and written to the log together. It has the same effects as the single requests. So every unusual
 * case is handled by dividing the run.
 */
public final class Runs {

  /** The most bytes of the values in a run, and of the outputs in a reply to it. */
  public static final int MAX_BYTES = 64 << 10;

  private Runs() {}

  public static boolean isRun(GroupRequest request) {
    return request.getKind() == GroupRequest.Kind.PROPOSE_RUN && request.getValuesCount() > 0;
  }

  /** Returns the number of single requests that a request stands for. */
  public static int count(GroupRequest request) {
    return isRun(request) ? request.getValuesCount() : 1;
  }

  /** Returns the number of single requests that a reply answers. */
  public static int count(GroupReply reply) {
    return 1 + Math.max(0, reply.getFurther());
  }

  /** Returns the single requests of a run. */
  public static List<GroupRequest> divide(GroupRequest run) {
    GroupRequest.Builder single = run.toBuilder().setKind(GroupRequest.Kind.PROPOSE).clearValues();
    return IntStream.range(0, run.getValuesCount())
        .mapToObj(
            index ->
                single
                    .setSequence(run.getSequence() + index)
                    .setValue(run.getValues(index))
                    .build())
        .toList();
  }

  /**
   * Divides a run if its receiver does not know runs, or may have to refuse one of its values.
   * Returns any other request as it is.
   */
  public static List<GroupRequest> fit(GroupRequest request, boolean takesRuns, int maxValueBytes) {
    boolean fits = !isRun(request) || (takesRuns && !hasLarger(request, maxValueBytes));
    return fits ? List.of(request) : divide(request);
  }

  private static boolean hasLarger(GroupRequest run, int maxValueBytes) {
    for (int i = 0; i < run.getValuesCount(); i++) {
      if (run.getValues(i).size() > maxValueBytes) {
        return true;
      }
    }
    return false;
  }
}
