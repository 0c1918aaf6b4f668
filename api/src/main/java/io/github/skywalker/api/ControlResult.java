package io.github.skywalker.api;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;

/**
 * The result of an operator's call: see {@link Node#control}.
 *
 * @param status the outcome
 * @param detail the reason for a refusal, or a remark on a success; may be empty
 * @param membershipVersion the {@link Membership#version} that contains a change of the members;
 *     empty for other calls, and if the change was not made
 * @param master the present master, if the call was refused and the master is known
 */
public record ControlResult(
    Status status, String detail, OptionalLong membershipVersion, Optional<Member> master) {

  /** Creates a result that has only a status and an explanation. */
  public static ControlResult of(Status status, String detail) {
    return new ControlResult(status, detail, OptionalLong.empty(), Optional.empty());
  }

  /** Creates the result of a call from that of its proposal. It has no membership version. */
  public static ControlResult of(ProposeResult proposal) {
    return new ControlResult(
        proposal.status(), proposal.detail(), OptionalLong.empty(), proposal.master());
  }

  /**
   * Creates a refusal from the failure of a future. It has the status of a {@link NodeException},
   * and otherwise {@link Status#UNAVAILABLE}.
   */
  public static ControlResult ofFailure(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    String message = cause.getMessage();
    return of(
        cause instanceof NodeException refusal ? refusal.status() : Status.UNAVAILABLE,
        message == null || message.isEmpty() ? cause.getClass().getName() : message);
  }

  /** Whether the status is {@link Status#OK}. */
  public boolean isOk() {
    return status == Status.OK;
  }

  /**
   * Returns the result in the form of a proposal's result, whose {@link ProposeResult#instance} is
   * the membership version.
   */
  public ProposeResult toProposeResult() {
    return new ProposeResult(
        status, membershipVersion.orElse(0), null, master, detail, status == Status.OK, false);
  }
}
