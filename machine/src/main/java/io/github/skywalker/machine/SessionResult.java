package io.github.skywalker.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

/**
 * Takes the place of the output for an entry that belongs to a session.
 *
 * @param number the id of an opened session, the instance in which the proposal was executed, or
 *     the time of the group if the request id is too old or ahead of it
 * @param output the output of the machine, with {@link Kind#EXECUTED}; {@code HeldBytes} in place
 *     of a large array
 */
public record SessionResult(Kind kind, long number, @Nullable Object output) {
  /** The effect of the entry, or of the first entry with its sequence number. */
  public enum Kind {
    /** The proposal was executed. */
    EXECUTED,
    /** The proposal was executed, and this node does not know its output. */
    OUTPUT_LOST,
    /** The proposal will never be executed. */
    CANCELLED,
    /** The request id of the proposal is too old; see {@link FirstResult.Refusal#TOO_OLD}. */
    UNKNOWN,
    /** Another command has used the request id; see {@link FirstResult.Refusal#CONFLICT}. */
    CONFLICT,
    /** The sequence number was used, and its result is no longer stored. */
    FORGOTTEN,
    /** An earlier sequence number is missing, so the entry has no effect. */
    EARLY,
    /** The shard is about to be split, so the proposal has no effect now. Rule Z1. */
    HELD,
    /** The shard is sealed, and never executes the proposal or a later one. Rule Z3. */
    SEALED,
    /** The session does not exist, so the entry has no effect. */
    EXPIRED,
    /** A session was opened. */
    OPENED,
    /** See {@link FirstResult.Thrown}. The output is its detail in UTF-8. */
    THROWN
  }

  /** Returns the explanation of a result of the kind {@link Kind#THROWN}. */
  public String detail() {
    return output instanceof byte[] text ? new String(text, UTF_8) : "";
  }

  static SessionResult of(Kind kind) {
    return new SessionResult(kind, 0, null);
  }
}
