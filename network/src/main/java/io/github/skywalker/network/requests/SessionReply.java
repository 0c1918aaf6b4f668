package io.github.skywalker.network.requests;

import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.Member;
import org.jspecify.annotations.Nullable;

/**
 * The result of consecutive single requests of a session, or of a {@link CallRequest}, without
 * their outputs. It becomes a message only at a socket.
 *
 * @param sequence the number of the first request
 * @param number the id of an opened session, the instance in which the proposals were executed, or
 *     the time of the group if it has refused a request id
 * @param isBusy whether the sender should keep fewer proposals in progress. Rule Q17.
 * @param takesCalls whether a run may have request ids and a required version. Rule E10.
 * @param better the node to which further requests should go; null for the one that answers
 */
public record SessionReply(
    GroupReply.Kind kind,
    int group,
    long attempt,
    long session,
    long sequence,
    int count,
    long number,
    String detail,
    boolean isBusy,
    boolean takesCalls,
    @Nullable Member better) {

  static SessionReply of(GroupReply message) {
    return new SessionReply(
        message.getKind(),
        message.getGroup(),
        message.getAttempt(),
        message.getSession(),
        message.getSequence(),
        Runs.count(message),
        message.getKind() == GroupReply.Kind.OPENED ? message.getOpened() : message.getInstance(),
        message.getDetail(),
        message.getIsBusy(),
        message.getTakesCalls(),
        Replies.better(message));
  }

  /** Returns the time of a group that has refused a request id for its time; otherwise 0. */
  long groupMillis() {
    return kind == GroupReply.Kind.CANCELLED || kind == GroupReply.Kind.UNKNOWN ? number : 0;
  }

  /** Begins the message. Its sender adds the outputs and the better node. */
  public GroupReply.Builder message() {
    GroupReply.Builder message =
        GroupReply.newBuilder()
            .setKind(kind)
            .setGroup(group)
            .setAttempt(attempt)
            .setSession(session)
            .setSequence(sequence)
            .setFurther(count - 1)
            .setDetail(detail)
            .setIsBusy(isBusy)
            .setTakesCalls(takesCalls);
    return kind == GroupReply.Kind.OPENED ? message.setOpened(number) : message.setInstance(number);
  }
}
