package io.github.skywalker.network.requests;

import com.google.protobuf.ByteString;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * A run is one request with several consecutive proposals of a session, or with several queries to
 * a group. They are routed and admitted together, and proposals share an entry of the log. A run
 * has the same effects as the single requests. So every unusual case is handled by dividing the
 * run.
 */
public final class Runs {

  /** The most bytes of the values in a run, and of the outputs in a reply to it. */
  public static final int MAX_BYTES = 64 << 10;

  private Runs() {}

  public static boolean isRun(GroupRequest request) {
    return request.getValuesCount() > 0
        && (request.getKindValue() == GroupRequest.Kind.PROPOSE_RUN_VALUE || isOfQueries(request));
  }

  public static boolean isOfQueries(GroupRequest request) {
    return request.getKindValue() == GroupRequest.Kind.QUERY_RUN_VALUE;
  }

  /**
   * Returns the id or the attempt of the first query in a run, from that of any query in it. A
   * sender uses only such numbers for a first query. Rule E21.
   */
  public static long firstId(long id) {
    return id & -Batches.MAX_ITEMS;
  }

  public static int count(GroupRequest request) {
    return isRun(request) ? request.getValuesCount() : 1;
  }

  /** Returns the number of single requests that a reply answers. */
  public static int count(GroupReply reply) {
    return 1 + Math.max(0, reply.getFurther());
  }

  /** Returns the single requests of a run, and any other request as it is. */
  public static List<GroupRequest> divide(GroupRequest run) {
    if (!isRun(run)) {
      return List.of(run);
    }
    if (isOfQueries(run)) {
      return CallRequest.of(run).divide().stream()
          .map(single -> single.message().toBuilder().setRelayTo(run.getRelayTo()).build())
          .toList();
    }
    GroupRequest.Builder single = run.toBuilder().clearValues().clearRequestIds();
    single.setKind(SessionRequest.kindOfSingle(run.getRequiredVersion()));
    List<GroupRequest> singles = new ArrayList<>();
    for (int i = 0; i < run.getValuesCount(); i++) {
      if (2 * i + 1 < run.getRequestIdsCount()) {
        single.setRequestMillis(run.getRequestIds(2 * i));
        single.setRequestRandom(run.getRequestIds(2 * i + 1));
      }
      singles.add(single.setSequence(run.getSequence() + i).setValue(run.getValues(i)).build());
    }
    return List.copyOf(singles);
  }

  /**
   * Divides a run if its receiver may have to refuse one of its values. Returns any other request
   * as it is.
   */
  public static List<GroupRequest> fit(GroupRequest request, int maxValueBytes) {
    return hasLarger(request.getValuesList(), maxValueBytes) ? divide(request) : List.of(request);
  }

  public static boolean hasLarger(List<ByteString> values, int maxValueBytes) {
    for (int i = 0; i < values.size(); i++) {
      if (values.get(i).size() > maxValueBytes) {
        return true;
      }
    }
    return false;
  }
}
