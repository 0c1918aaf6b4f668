package io.github.skywalker.api;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The result of a proposal.
 *
 * <p>The output of an executed command is lost in these cases:
 *
 * <ul>
 *   <li>The caller is a client, or a node that is no member of the group, and the output is neither
 *       a {@code byte[]} nor null, or exceeds half of {@link NodeOptions#maxFrameBytes}.
 *   <li>The library has repeated the request after a lost reply, and the output has given way to
 *       newer ones. For that, a node keeps 16 MiB of outputs above 1 KiB, and 8 MiB of other
 *       results. Set {@link NodeOptions#maxOutgoingBytes} to at least twice the largest output, so
 *       that the first reply fits.
 *   <li>You have repeated a request id, and the output is no {@code byte[]}, exceeds 1 MiB, or has
 *       given way to newer ones. For that, a node keeps 16 MiB of outputs above 1 KiB. Of other
 *       results, it keeps 16 MiB for one group, and 32 MiB for all.
 *   <li>You have repeated a request id after a crash, the machine stores its own state, and the
 *       output is newer than the last checkpoint. The node then has the newest 16 MiB or 50,000
 *       outputs of all groups in a file. That file lacks about the last second before a power
 *       failure, a time with a full disk, and a release before 0.8.0.
 *   <li>In the same situation, the machine had stored the command, but had not returned its output.
 *       To avoid that, override {@link StateMachine#executeEach}, and pass all outputs on before
 *       you store the state. A {@code RocksMachine} has no such moment.
 * </ul>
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
