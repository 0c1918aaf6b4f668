package io.github.skywalker.machine;

import io.github.skywalker.util.ExceptionText;
import org.jspecify.annotations.Nullable;

/**
 * Takes the place of an output if a request was not executed, because an earlier attempt was, or
 * because it is refused.
 */
public sealed interface FirstResult {

  /** The explanation of {@link Refusal#CONFLICT} for the caller. */
  String CONFLICT_DETAIL =
      "a different command was executed with this request id. Create a new id for each command, and"
          + " repeat a command with the same bytes";

  /**
   * An earlier attempt was executed.
   *
   * @param output the output of that execution: an array, or {@code HeldBytes} in place of a large
   *     one
   * @param isOutputKnown whether the output was kept
   */
  record Executed(long instance, @Nullable Object output, boolean isOutputKnown)
      implements FirstResult {}

  /**
   * The command has thrown on this replica, and the group has skipped it. Rule K8.
   *
   * @param detail the explanation for the caller, with the exception
   */
  record Thrown(String detail) implements FirstResult {
    static Thrown of(String problem) {
      return new Thrown(
          "the command has thrown, and was skipped without any effect: "
              + ExceptionText.quote(problem));
    }
  }

  /** The reason why a request is not executed, and gets no earlier result. */
  enum Refusal implements FirstResult {
    /** The request is too old. It is unknown whether an earlier attempt was executed. */
    TOO_OLD,

    /** The time of the request lies in the future. No attempt was executed. */
    AHEAD,

    /** An operator has skipped the command. Rule K3. */
    SKIPPED,

    /** Another command was executed with the id of the request. Rule E8. */
    CONFLICT,

    /** The caller is new, and the group has no room for it. No attempt was executed. Rule E20. */
    TOO_MANY_CALLERS
  }
}
