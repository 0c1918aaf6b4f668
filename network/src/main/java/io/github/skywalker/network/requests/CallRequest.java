package io.github.skywalker.network.requests;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A request that needs no session and has one answer, or a run of queries; see {@link Runs}. A
 * query becomes a message only at a socket, or for a refusal.
 *
 * @param kind that of each single request
 * @param attempt that of the first request. The others have the next numbers.
 * @param id is equal in all repetitions of the first request. The others have the next numbers.
 * @param consistency the name of a {@code ReadConsistency}, unless the sender is faulty
 * @param zone the zone near which the request should be served; empty if it goes to the master
 */
public record CallRequest(
    GroupKey group,
    GroupRequest.Kind kind,
    long attempt,
    long id,
    int machine,
    List<ByteString> values,
    String consistency,
    String zone) {

  public static CallRequest of(GroupRequest message) {
    boolean isRun = Runs.isOfQueries(message) && Runs.isRun(message);
    GroupRequest.Kind inRun =
        message.getNamesMachine() ? GroupRequest.Kind.QUERY_MACHINE : GroupRequest.Kind.QUERY;
    return new CallRequest(
        GroupKey.of(message),
        isRun ? inRun : message.getKind(),
        message.getAttempt(),
        message.getSession(),
        message.getMachine(),
        isRun ? message.getValuesList() : List.of(message.getValue()),
        message.getConsistency(),
        message.getZone());
  }

  /** Whether the values are questions for a machine, and no call of the library. */
  public boolean isQuery() {
    return isQuery(kind);
  }

  static boolean isQuery(GroupRequest.Kind kind) {
    return kind == GroupRequest.Kind.QUERY || kind == GroupRequest.Kind.QUERY_MACHINE;
  }

  public int count() {
    return values.size();
  }

  public CallRequest single(int index) {
    List<ByteString> value = List.of(values.get(index));
    return new CallRequest(
        group, kind, attempt + index, id + index, machine, value, consistency, zone);
  }

  /** Returns the single requests that this one stands for. */
  public List<CallRequest> divide() {
    return IntStream.range(0, count()).mapToObj(this::single).toList();
  }

  /** Returns the result that precedes the answers to consecutive single requests. */
  public SessionReply done(int first, int count) {
    return new SessionReply(
        GroupReply.Kind.DONE,
        group.id(),
        attempt + first,
        id + first,
        0,
        count,
        0,
        "",
        false,
        false,
        null);
  }

  public GroupRequest message() {
    GroupRequest.Builder message =
        count() == 1
            ? group.request(kind).setValue(values.get(0))
            : group
                .request(GroupRequest.Kind.QUERY_RUN)
                .setNamesMachine(kind == GroupRequest.Kind.QUERY_MACHINE)
                .addAllValues(values);
    return message
        .setMachine(machine)
        .setAttempt(attempt)
        .setSession(id)
        .setZone(zone)
        .setConsistency(consistency)
        .build();
  }

  /**
   * Reads the consistency of a query. A program of version 0.8.0 can send {@code MAJORITY}, which
   * means {@code LINEARIZABLE}.
   *
   * @throws IllegalArgumentException if the name is unknown
   */
  public static ReadConsistency consistencyOf(String name) {
    return switch (name) {
      case "LINEARIZABLE", "MAJORITY" -> ReadConsistency.LINEARIZABLE;
      case "LOCAL" -> ReadConsistency.LOCAL;
      case "LEASE" -> ReadConsistency.LEASE;
      default -> throw new IllegalArgumentException("the consistency of the query is unknown");
    };
  }
}
