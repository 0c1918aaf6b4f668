package io.github.skywalker.network.requests;

import com.google.protobuf.ByteString;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;

/**
 * A request that needs no session, and has one answer. A query becomes a message only at a socket,
 * or for a refusal.
 *
 * @param id is equal in all repetitions of the request
 * @param consistency the name of a {@code ReadConsistency}, unless the sender is faulty
 * @param zone the zone near which the request should be served; empty if it goes to the master
 */
public record CallRequest(
    GroupKey group,
    GroupRequest.Kind kind,
    long attempt,
    long id,
    int machine,
    ByteString value,
    String consistency,
    String zone) {

  public static CallRequest of(GroupRequest message) {
    return new CallRequest(
        GroupKey.of(message),
        message.getKind(),
        message.getAttempt(),
        message.getSession(),
        message.getMachine(),
        message.getValue(),
        message.getConsistency(),
        message.getZone());
  }

  /** Whether the value is a question for a machine, and no call of the library. */
  public boolean isQuery() {
    return kind == GroupRequest.Kind.QUERY || kind == GroupRequest.Kind.QUERY_MACHINE;
  }

  /** Returns the result that precedes the answer. */
  public SessionReply done() {
    return new SessionReply(
        GroupReply.Kind.DONE, group.id(), attempt, id, 0, 1, 0, "", false, null);
  }

  public GroupRequest message() {
    return group
        .request(kind)
        .setMachine(machine)
        .setAttempt(attempt)
        .setSession(id)
        .setValue(value)
        .setZone(zone)
        .setConsistency(consistency)
        .build();
  }
}
