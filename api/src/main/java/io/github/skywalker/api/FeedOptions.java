package io.github.skywalker.api;

import java.time.Duration;

/**
 * The options of the feed of a group. Immutable: each {@code with…} method returns a copy.
 *
 * <p>Events are deleted in whole files, so somewhat more are kept. Their space is free when the
 * checkpoints have been replaced. Below the {@code sinceVersion}, subscriptions and messages to the
 * group wait, and a replica with the former machine refuses subscriptions.
 *
 * @param sinceVersion the {@link Execution#version} from which the machine has its feed. Below it,
 *     the machine gets {@link Effects#NONE}, and no messages. Default: 0. <b>If groups exist
 *     already, raise {@link StateMachine#version} and name it here.</b> Never change it afterwards.
 * @param keptBytes the size of the newest events that are kept. Default: 64 MiB. Range: 1 KiB to 16
 *     GiB.
 * @param keptTime the age above which events are deleted, in the time of the group. Events from
 *     before the group had a time are deleted with the next ones. Default: 1 day. Range: 1 ms to
 *     100 years.
 * @param heldBytes the size up to which events are kept, at any age, while a named consumer has not
 *     committed them. Default: 1 GiB. Range: 0 to 16 GiB.
 */
public record FeedOptions(int sinceVersion, long keptBytes, Duration keptTime, long heldBytes) {
  private static final long MAX_BYTES = 16L << 30;

  /** Options with all defaults. */
  public static final FeedOptions DEFAULT =
      new FeedOptions(0, 64 << 20, Duration.ofDays(1), 1 << 30);

  /**
   * Checks the options.
   *
   * @throws IllegalArgumentException if one is outside its range
   */
  public FeedOptions {
    Checks.atLeast("FeedOptions.sinceVersion", sinceVersion, 0);
    Checks.between("FeedOptions.keptBytes", keptBytes, 1 << 10, MAX_BYTES);
    Checks.between("FeedOptions.keptTime", keptTime, Duration.ofMillis(1), Duration.ofDays(36_525));
    Checks.between("FeedOptions.heldBytes", heldBytes, 0, MAX_BYTES);
  }

  /** Returns a copy with this first version. */
  public FeedOptions withSinceVersion(int version) {
    return new FeedOptions(version, keptBytes, keptTime, heldBytes);
  }

  /** Returns a copy that keeps this size. */
  public FeedOptions withKeptBytes(long bytes) {
    return new FeedOptions(sinceVersion, bytes, keptTime, heldBytes);
  }

  /** Returns a copy that keeps events for this time. */
  public FeedOptions withKeptTime(Duration time) {
    return new FeedOptions(sinceVersion, keptBytes, time, heldBytes);
  }

  /** Returns a copy in which consumers hold back this size. */
  public FeedOptions withHeldBytes(long bytes) {
    return new FeedOptions(sinceVersion, keptBytes, keptTime, bytes);
  }
}
