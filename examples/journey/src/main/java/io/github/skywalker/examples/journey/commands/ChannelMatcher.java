package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.CommandException;
import java.util.function.LongConsumer;

/** Compares channels with patterns for one command, and limits that work. */
final class ChannelMatcher {
  private static final long MAX_STEPS = 50_000_000;

  /** The steps of a comparison besides those for its bytes. */
  private static final int COMPARISON_STEPS = 8;

  private final LongConsumer work;
  private long steps;

  /** Creates a matcher that also passes its steps to {@link Keyspace#countWork}. */
  ChannelMatcher(LongConsumer work) {
    this.work = work;
  }

  /** Throws the error reply if the command has reached its limit. */
  boolean matches(byte[] pattern, byte[] channel) {
    return Glob.matchesOrFails(
        pattern,
        channel,
        bytes -> count(COMPARISON_STEPS + (bytes + pattern.length + channel.length / 16) / 4));
  }

  private void count(long more) {
    work.accept(more);
    steps += more;
    if (steps > MAX_STEPS) {
      throw CommandException.limit(
          "ERR comparing the channels with the patterns takes too long; use fewer or shorter ones");
    }
  }
}
