package io.github.skywalker.examples.journey.server.groups;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.operations.MachineExceptions;
import java.util.concurrent.CompletionException;

/**
 * Describes the failures of groups to clients. The first word of an error tells the client what it
 * may do next. {@code ERR}: the command is wrong. {@code TRYAGAIN}: the command had no effect, and
 * may be repeated. {@code UNKNOWN}: the command may have taken effect, or may still take effect.
 *
 * <p>A parameter {@code group} has the words for a group: {@code group 0} for a static one, and
 * {@code group "journey-0.0"} for a managed one.
 */
public final class GroupErrors {

  private GroupErrors() {}

  /** Returns the cause of a {@link CompletionException}, and any other exception unchanged. */
  public static Throwable cause(Throwable thrown) {
    return thrown instanceof CompletionException && thrown.getCause() != null
        ? thrown.getCause()
        : thrown;
  }

  /** Describes a proposal whose status is not {@link Status#OK}. */
  public static String ofProposal(String group, ProposeResult result) {
    String what = describe(group, reasonOf(result.status()), result.detail());
    return switch (result.status()) {
      case TOO_LARGE, CONFLICT -> "ERR " + what;
      default ->
          result.fate() == Status.Fate.NEVER
              ? "TRYAGAIN " + what + "; it had no effect"
              : "UNKNOWN " + what + "; it may have taken effect, or may still do so";
    };
  }

  /** Describes a read that has failed. A read never has an effect. */
  public static String ofRead(String group, Throwable thrown) {
    Throwable cause = cause(thrown);
    if (cause instanceof NodeException known) {
      // A query that throws has this status, for example because it reads a damaged file.
      String reason =
          known.status() == Status.CONFLICT ? "could not answer" : reasonOf(known.status());
      return "TRYAGAIN " + describe(group, reason, String.valueOf(known.getMessage()));
    }
    return "ERR " + group + ": " + cause.getMessage();
  }

  private static String reasonOf(Status status) {
    return switch (status) {
      case OVERLOADED -> "has too many commands waiting";
      case TIMEOUT, CANCELLED -> "did not decide in time";
      case HALTED -> "has halted on this node; see its log";
      case UNAVAILABLE -> "accepts no more commands on this node; see its log";
      case STOPPED -> "has stopped on this node";
      case CONFLICT -> "has refused the command";
      case NOT_MASTER, NOT_CAUGHT_UP -> "has changed its master or members";
      case INVALID_NODE -> "is not served by this node";
      case TOO_LARGE -> "does not accept a command of this size";
      case OK -> "has executed the command";
    };
  }

  private static String describe(String group, String reason, String detail) {
    return group
        + " "
        + reason
        + (detail.isEmpty() ? "" : " (" + MachineExceptions.show(detail) + ")");
  }
}
