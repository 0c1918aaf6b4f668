package io.github.skywalker.paxos.admin.gateway;

import com.google.gson.stream.JsonWriter;
import io.github.skywalker.api.FeedException;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.Status.Fate;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.StringWriter;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A failed request, with its answer in the form of RFC 9457. */
final class HttpProblem extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private static final Logger log = LoggerFactory.getLogger(HttpProblem.class);

  static final String MEDIA_TYPE = "application/problem+json";

  /** The starts of the details with which nodes explain some causes of {@link Status#CONFLICT}. */
  static final String DENIED = "the policy of the cluster does not allow ";

  private static final String NO_FEEDS = "the node does not let clients use feeds";

  private static final String REUSED = "a different command was executed with this request id";

  /** Can precede these details. */
  private static final Pattern GROUP = Pattern.compile("^group \".*?\": ");

  /** The types of problems. Callers rely on their names. */
  enum Kind {
    INVALID(400, "The request is invalid"),
    UNAUTHORIZED(401, "The token is missing or wrong"),
    FORBIDDEN(403, "The request is not allowed"),
    NOT_FOUND(404, "There is no such thing"),
    WRONG_METHOD(405, "The address needs another method"),
    REFUSED(409, "The service has refused the request"),
    RESULT_LOST(410, "The command was executed, and its result is lost"),
    FELL_BEHIND(410, "The next event is no longer kept"),
    HISTORY_CHANGED(410, "The position is not in the history of the group"),
    TOO_LARGE(413, "The request or its answer is too large"),
    NOT_JSON(415, "The body must be JSON"),
    WRONG_HOST(421, "The gateway has another name"),
    KEY_REUSED(422, "The Idempotency-Key belongs to another command"),
    OVERLOADED(429, "There are too many requests"),
    FAILED(500, "The request has failed"),
    UNAVAILABLE(503, "The service is not available"),
    OUTCOME_UNKNOWN(504, "It is unknown whether the command was executed"),
    DISKS_FULL(507, "The disks of the group are full");

    @SuppressWarnings("ImmutableEnumChecker") // A status never changes.
    final HttpResponseStatus status;

    final String title;

    Kind(int status, String title) {
      this.status = HttpResponseStatus.valueOf(status);
      this.title = title;
    }

    String uri() {
      return "urn:skywalker:problem:" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  final Kind kind;

  private final Fate fate;

  /** The JSON of a typed refusal. */
  private final @Nullable String refusal;

  HttpProblem(Kind kind, String detail) {
    this(
        kind,
        detail,
        switch (kind) {
          case RESULT_LOST -> Fate.APPLIED;
          case OUTCOME_UNKNOWN -> Fate.UNKNOWN;
          default -> Fate.NEVER;
        },
        null);
  }

  HttpProblem(Kind kind, String detail, Fate fate, @Nullable String refusal) {
    super(detail, null, false, false);
    this.kind = kind;
    this.fate = fate;
    this.refusal = refusal;
  }

  /** Returns the problem of a command that has not ended with {@link Status#OK}. */
  static HttpProblem ofCommand(Status status, String detail) {
    return status.fate() == Fate.UNKNOWN
        ? new HttpProblem(Kind.OUTCOME_UNKNOWN, detail)
        : withoutEffect(status, detail);
  }

  private static HttpProblem withoutEffect(Status status, String detail) {
    return switch (status) {
      case INVALID_NODE -> new HttpProblem(Kind.NOT_FOUND, detail);
      case OVERLOADED -> new HttpProblem(Kind.OVERLOADED, detail);
      case TOO_LARGE -> new HttpProblem(Kind.TOO_LARGE, detail);
      case CONFLICT ->
          hasCause(detail, REUSED)
              ? new HttpProblem(
                  Kind.KEY_REUSED, "Use a new key for each command, and repeat it unchanged.")
              : new HttpProblem(
                  hasCause(detail, DENIED) || hasCause(detail, NO_FEEDS)
                      ? Kind.FORBIDDEN
                      : Kind.FAILED,
                  detail);
      case OK, NOT_MASTER, UNAVAILABLE, CANCELLED, NOT_CAUGHT_UP, TIMEOUT, HALTED, STOPPED ->
          new HttpProblem(Kind.UNAVAILABLE, detail);
    };
  }

  private static boolean hasCause(String detail, String cause) {
    return GROUP.matcher(detail).replaceFirst("").startsWith(cause);
  }

  /** Returns the problem for the failure of a future. Only that of a command has had an effect. */
  static HttpProblem of(Throwable failure) {
    String detail = String.valueOf(failure.getMessage());
    return switch (failure) {
      case HttpProblem problem -> problem;
      case CompletionException wrapper when wrapper.getCause() != null -> of(wrapper.getCause());
      case NodeException ofNode -> withoutEffect(ofNode.status(), detail);
      case FeedException ofFeed ->
          new HttpProblem(
              switch (ofFeed.reason()) {
                case FELL_BEHIND -> Kind.FELL_BEHIND;
                case HISTORY_CHANGED -> Kind.HISTORY_CHANGED;
                case NO_GROUP -> Kind.NOT_FOUND;
                case REFUSED -> Kind.FORBIDDEN;
                case CLOSED, REPLACED -> Kind.UNAVAILABLE;
              },
              detail);
      default -> {
        log.warn("A request to the gateway has failed.", failure);
        yield new HttpProblem(
            Kind.FAILED, "The log of the gateway has the reason.", Fate.UNKNOWN, null);
      }
    };
  }

  /** Returns the body of the answer, on one line. */
  String json() {
    StringWriter text = new StringWriter();
    try (JsonWriter out = new JsonWriter(text)) {
      out.beginObject();
      out.name("type").value(kind.uri());
      out.name("title").value(kind.title);
      out.name("status").value(kind.status.code());
      out.name("detail").value(getMessage());
      out.name("fate").value(fate.name());
      if (refusal != null) {
        out.name("refusal").jsonValue(refusal);
      }
      out.endObject();
    } catch (IOException impossible) {
      throw new AssertionError("Writing to memory failed", impossible);
    }
    return text.toString();
  }
}
