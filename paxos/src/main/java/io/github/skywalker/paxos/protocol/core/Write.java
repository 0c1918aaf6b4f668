package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.Value;

/**
 * A record for the log. Each record carries {@code chosenUpTo} as a hint: after a restart, an
 * instance up to the hint counts as chosen if the log holds a value for it. Nothing but its chosen
 * value is written for an instance once it is known to be chosen. Rule D6.
 */
public sealed interface Write {

  /** {@code chosenUpTo} when the record was made. */
  long hint();

  /**
   * The promised ballot. {@code dropped} marks a group that was removed from this node: Rule D8.
   */
  record Promised(Ballot ballot, boolean dropped, long hint) implements Write {}

  /** A vote. The promise that was written before it is at least as high as its ballot. */
  record Accepted(long instance, Ballot ballot, Value value, long hint) implements Write {}

  /** A learned value, which replaces the vote for this instance. Rule D5. */
  record Chosen(long instance, Value value, long hint) implements Write {}

  /**
   * A checkpoint of another node covers everything up to this instance. The log's records of these
   * instances do not count from now on, since they may be votes for values that were never chosen.
   * Rule C4.
   */
  record Covered(long instance, long hint) implements Write {}
}
