package io.github.skywalker.network.requests;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.proto.GroupRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A request of a session, from the {@link Session} to the queue of a replica. It becomes a message
 * only at a socket, or for a refusal.
 *
 * @param sequence the number of the first value; 0 to open the session
 * @param how the options of all values. A message does not carry the timeout and the condition.
 * @param values consecutive proposals, see {@link Runs}; empty to open the session, or to cancel a
 *     proposal
 * @param ids the request id of each value of a run; empty if {@code how} has the only one, or none
 */
public record SessionRequest(
    GroupKey group,
    long attempt,
    long session,
    long sequence,
    long answeredUpTo,
    ProposeOptions how,
    List<ByteString> values,
    List<RequestId> ids) {

  /**
   * Reads a message of one of the kinds that {@link #message} writes.
   *
   * @throws IllegalArgumentException if its sequence number or its options are invalid
   */
  public static SessionRequest of(GroupRequest message) {
    boolean opens = message.getKind() == GroupRequest.Kind.OPEN;
    if (opens ? message.getSequence() != 0 : message.getSequence() < 1) {
      throw new IllegalArgumentException(Replies.INVALID_KIND);
    }
    List<ByteString> values =
        switch (message.getKind()) {
          case PROPOSE, PROPOSE_IN_VERSION -> List.of(message.getValue());
          case PROPOSE_RUN -> message.getValuesList();
          default -> List.of();
        };
    List<RequestId> ids = new ArrayList<>(message.getRequestIdsCount() / 2);
    for (int i = 1; i < message.getRequestIdsCount(); i += 2) {
      ids.add(new RequestId(message.getRequestIds(i - 1), message.getRequestIds(i)));
    }
    if (ids.size() != (values.size() > 1 && message.getRequestMillis() != 0 ? values.size() : 0)) {
      throw new IllegalArgumentException("a run needs one request id for each value, or none");
    }
    return new SessionRequest(
        GroupKey.of(message),
        message.getAttempt(),
        message.getSession(),
        message.getSequence(),
        message.getAnsweredUpTo(),
        values.isEmpty() ? ProposeOptions.DEFAULT : optionsOf(message),
        values,
        ids);
  }

  private static ProposeOptions optionsOf(GroupRequest message) {
    ProposeOptions how = ProposeOptions.DEFAULT;
    how = message.getMachine() == 0 ? how : how.withMachine(message.getMachine());
    how = message.getMasterVersion() == 0 ? how : how.withMasterVersion(message.getMasterVersion());
    how =
        message.getRequiredVersion() == 0
            ? how
            : how.withRequiredVersion(message.getRequiredVersion());
    how = message.getTraceCount() == 0 ? how : how.withTrace(message.getTraceMap());
    return message.getRequestMillis() == 0
        ? how
        : how.withRequestId(new RequestId(message.getRequestMillis(), message.getRequestRandom()));
  }

  /**
   * Returns the request that ends a session. It cancels the first proposal, which has its result,
   * and confirms a result that cannot exist. A node ends the session then. Rule E11.
   */
  static SessionRequest end(GroupKey group, long session) {
    return new SessionRequest(
        group, 0, session, 1, Long.MAX_VALUE, ProposeOptions.DEFAULT, List.of(), List.of());
  }

  public boolean isEnd() {
    return answeredUpTo == Long.MAX_VALUE && sequence == 1 && values.isEmpty();
  }

  /**
   * Whether proposals with these options can share a request and an entry of the log.
   *
   * @param takesCalls see {@link SessionReply}
   */
  public static boolean allowsRun(ProposeOptions how, boolean takesCalls) {
    return how.condition().isEmpty()
        && how.masterVersion().isEmpty()
        && (how.requestId().isEmpty() || (takesCalls && how.trace().isEmpty()))
        && (how.requiredVersion() == 0 || takesCalls);
  }

  public int count() {
    return Math.max(1, values.size());
  }

  /** Returns the single requests that this one stands for. */
  public List<SessionRequest> divide() {
    return count() == 1
        ? List.of(this)
        : IntStream.range(0, count()).mapToObj(this::single).toList();
  }

  /** Returns the request for one of the values. */
  public SessionRequest single(int index) {
    ProposeOptions own = ids.isEmpty() ? how : how.withRequestId(ids.get(index));
    List<ByteString> value = List.of(values.get(index));
    return new SessionRequest(
        group, attempt, session, sequence + index, answeredUpTo, own, value, List.of());
  }

  public GroupRequest message() {
    GroupRequest.Builder message =
        group
            .request(kind())
            .setAttempt(attempt)
            .setSession(session)
            .setSequence(sequence)
            .setAnsweredUpTo(answeredUpTo)
            .setRequiredVersion(how.requiredVersion())
            .setMachine(how.machineId().orElse(0))
            .setMasterVersion(how.masterVersion().orElse(0));
    if (!how.trace().isEmpty()) {
      message.putAllTrace(how.trace());
    }
    how.requestId()
        .ifPresent(id -> message.setRequestMillis(id.millis()).setRequestRandom(id.random()));
    ids.forEach(id -> message.addRequestIds(id.millis()).addRequestIds(id.random()));
    return (values.size() == 1 ? message.setValue(values.get(0)) : message.addAllValues(values))
        .build();
  }

  private GroupRequest.Kind kind() {
    if (values.isEmpty()) {
      return sequence == 0 ? GroupRequest.Kind.OPEN : GroupRequest.Kind.CANCEL;
    }
    return values.size() > 1 ? GroupRequest.Kind.PROPOSE_RUN : kindOfSingle(how.requiredVersion());
  }

  static GroupRequest.Kind kindOfSingle(int requiredVersion) {
    return requiredVersion == 0 ? GroupRequest.Kind.PROPOSE : GroupRequest.Kind.PROPOSE_IN_VERSION;
  }
}
