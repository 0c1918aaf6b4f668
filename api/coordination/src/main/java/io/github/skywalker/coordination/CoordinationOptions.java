package io.github.skywalker.coordination;

import java.time.Duration;

/**
 * The options of a {@link Coordination}. Immutable: each {@code with…} method returns a copy.
 *
 * @param lease the time after which the locks, leaderships and keys of a silent process end. The
 *     process renews its lease five times in this span. It is told of a loss when three quarters
 *     have passed without a renewal, so it bears an outage of half a lease. Default: 10 s. Range:
 *     100 ms to 1 hour.
 * @param tokensAbove all tokens that this process gets are higher than this number. Set it to the
 *     highest token of a former cluster whose time was ahead. Default: 0. Range: 0 to 2^62.
 * @param environment the clock and the threads. Default: {@link Environment#system}.
 */
public record CoordinationOptions(Duration lease, long tokensAbove, Environment environment) {
  /** Options with all defaults. */
  public static final CoordinationOptions DEFAULT =
      new CoordinationOptions(Duration.ofSeconds(10), 0, Environment.system());

  /**
   * Checks the options.
   *
   * @throws IllegalArgumentException if one is outside its range
   */
  public CoordinationOptions {
    Bytes.check(
        lease.compareTo(Duration.ofMillis(Protocol.MIN_LEASE_MILLIS)) >= 0
            && lease.compareTo(Duration.ofMillis(Protocol.MAX_LEASE_MILLIS)) <= 0,
        "CoordinationOptions.lease must be between 100 ms and 1 hour; got " + lease);
    Bytes.check(
        tokensAbove >= 0 && tokensAbove <= Protocol.MAX_TOKEN_FLOOR,
        "CoordinationOptions.tokensAbove must be between 0 and 2^62; got " + tokensAbove);
  }

  /** Returns a copy with this lease. */
  public CoordinationOptions withLease(Duration time) {
    return new CoordinationOptions(time, tokensAbove, environment);
  }

  /** Returns a copy whose tokens are higher than this one. */
  public CoordinationOptions withTokensAbove(long token) {
    return new CoordinationOptions(lease, token, environment);
  }

  /** Returns a copy with this clock and these threads. */
  public CoordinationOptions withEnvironment(Environment other) {
    return new CoordinationOptions(lease, tokensAbove, other);
  }
}
