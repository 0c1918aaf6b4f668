package io.github.skywalker.api;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The result of a proposal.
 *
 * @param status the outcome
 * @param instance the instance in which the proposal was executed; 0 if it was not executed, or the
 *     instance is unknown
 * @param output the value that {@link StateMachine#execute} has returned. Only a {@code byte[]}
 *     reaches a client, or a node that is no member of a managed group. It is null if the status is
 *     not {@link Status#OK}, or if the output is lost.
 * @param master the present master, if the proposal was refused and the master is known
 * @param detail an explanation for logs; empty if the status needs none
 * @param isOutputKnown whether {@code output} is that of the machine. If the status is {@link
 *     Status#OK} and this is false, the proposal was executed, and its output is lost.
 * @param isVersionTooLow whether the proposal was refused because the group has not reached its
 *     {@link ProposeOptions#requiredVersion}. The status is then {@link Status#UNAVAILABLE}.
 */
public record ProposeResult(
    Status status,
    long instance,
    @Nullable Object output,
    Optional<Member> master,
    String detail,
    boolean isOutputKnown,
    boolean isVersionTooLow) {

  /** Creates a result that has only a status and an explanation. */
  public static ProposeResult of(Status status, String detail) {
    return new ProposeResult(status, 0, null, Optional.empty(), detail, status == Status.OK, false);
  }

  /** Creates the refusal of a proposal whose group has not reached the required version. */
  public static ProposeResult ofLowVersion(String detail) {
    return new ProposeResult(Status.UNAVAILABLE, 0, null, Optional.empty(), detail, false, true);
  }

  /** Returns {@code status().fate()}. */
  public Status.Fate fate() {
    return status.fate();
  }

  /**
   * Returns the output of a machine that returns bytes. The array is not copied.
   *
   * @throws NoOutputException if the command was executed, but its output is lost or is no {@code
   *     byte[]}
   * @throws VersionTooLowException if {@link #isVersionTooLow}
   * @throws NodeException with the status of the proposal, if that is not {@link Status#OK}
   */
  public byte[] outputBytes() {
    if (status != Status.OK) {
      String why =
          "The proposal has ended with " + status + (detail.isEmpty() ? "" : ": " + detail);
      throw isVersionTooLow ? new VersionTooLowException(why) : new NodeException(status, why);
    }
    if (!isOutputKnown) {
      throw new NoOutputException(
          "The command was executed, but its result is lost; query the state instead");
    }
    if (!(output instanceof byte[] bytes)) {
      throw new NoOutputException(
          "The command was executed, but the machine has returned "
              + (output == null ? "null" : "a " + output.getClass().getName())
              + " instead of a byte[]; check the group and the machine id");
    }
    return bytes;
  }
}
