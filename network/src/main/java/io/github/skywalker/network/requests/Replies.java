package io.github.skywalker.network.requests;

import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.proto.FeedAnswer;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates replies. */
public final class Replies {
  public static final String INVALID_KIND =
      "the kind or the sequence number of the request is invalid";

  /**
   * The result of a proposal with the request id of a new caller, for which the group has no room.
   * Rule E20.
   */
  public static final ProposeResult TOO_MANY_CALLERS =
      ProposeResult.of(
          Status.OVERLOADED,
          "the group has had 100,000 callers or 500,000 keys of requests in the last 10 minutes,"
              + " and this one is new. Repeat the call later, and let each caller keep its id for"
              + " all its calls. Keys also need a finalized upgrade");

  /** The result of a proposal whose request id the group may have forgotten. Rules E9, E20. */
  public static final ProposeResult TOO_OLD =
      ProposeResult.of(
          Status.TIMEOUT,
          "the request is too old to be executed, and it is unknown whether an earlier attempt"
              + " was. Further attempts with this id get the same answer. A new call with"
              + " RequestId.ofCaller needs a higher number, such as the time in microseconds");

  private Replies() {}

  /** Begins the reply to a request. */
  public static GroupReply.Builder to(GroupRequest request, GroupReply.Kind kind) {
    return GroupReply.newBuilder()
        .setKind(kind)
        .setAttempt(request.getAttempt())
        .setGroup(request.getGroup())
        .setSession(request.getSession())
        .setSequence(request.getSequence());
  }

  /** Returns the reply to a request that must not be repeated. */
  public static GroupReply refusal(GroupRequest request, Status status, String detail) {
    return to(request, GroupReply.Kind.REFUSED).setStatus(status.name()).setDetail(detail).build();
  }

  /**
   * Returns the reply to a request of a session that the policy refuses. A refusal of the usual
   * kind would be followed by a cancellation, which the client may not write either. This kind ends
   * the session.
   */
  public static GroupReply denial(GroupRequest request, String detail) {
    return to(request, GroupReply.Kind.NO_GROUP)
        .setStatus(Status.CONFLICT.name())
        .setDetail(detail)
        .setFurther(Runs.count(request) - 1)
        .build();
  }

  /** Whether a reply of the kind {@code NO_GROUP} is a {@link #denial}. */
  static boolean isDenial(GroupReply reply) {
    return reply.getStatus().equals(Status.CONFLICT.name());
  }

  /** Returns the refusal of a request whose value is too large; null if it is not. */
  public static @Nullable GroupReply tooLarge(GroupRequest request, int maxBytes, String option) {
    int bytes = request.getValue().size();
    return bytes <= maxBytes
        ? null
        : refusal(
            request,
            Status.TOO_LARGE,
            String.format(
                "a proposal or question has at most %s bytes (%s); got %s",
                maxBytes, option, bytes));
  }

  /** Refuses the requests of a client whose values are too large, and returns the others. */
  public static List<GroupRequest> refuseTooLarge(
      Consumer<GroupReply> refusals, List<GroupRequest> requests, int maxValueBytes) {
    List<GroupRequest> accepted = new ArrayList<>(requests.size());
    for (GroupRequest whole : requests) {
      for (GroupRequest request : Runs.fit(whole, maxValueBytes)) {
        GroupReply refusal = tooLarge(request, maxValueBytes, ClientTransport.VALUE_OPTION);
        if (refusal == null) {
          accepted.add(request);
        } else {
          refusals.accept(refusal);
        }
      }
    }
    return accepted;
  }

  /** Whether a reply says that a majority of the group has failed at a command. Rule K2. */
  static boolean isHalted(GroupReply reply) {
    return reply.getStatus().equals(Status.HALTED.name());
  }

  /** Whether a reply of the kind {@code RETRY} says that a bound of the node is reached. */
  static boolean isOverloaded(GroupReply reply) {
    return reply.getStatus().equals(Status.OVERLOADED.name());
  }

  /** Returns the node that a reply names for further requests; null if it names none. */
  static @Nullable Member better(GroupReply reply) {
    return reply.hasBetter() ? reply.getBetter() : null;
  }

  /** Decodes the output of a call to a feed. */
  public static FeedAnswer feedAnswer(byte[] output) {
    try {
      return FeedAnswer.parseFrom(output);
    } catch (InvalidProtocolBufferException malformed) {
      throw new IllegalStateException("The answer of a node cannot be read", malformed);
    }
  }

  static Status statusOf(GroupReply refusal) {
    return Stream.of(Status.TOO_LARGE, Status.UNAVAILABLE)
        .filter(status -> status.name().equals(refusal.getStatus()))
        .findFirst()
        .orElse(Status.CONFLICT);
  }
}
