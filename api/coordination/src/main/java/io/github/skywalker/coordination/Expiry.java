package io.github.skywalker.coordination;

import java.time.Duration;

/** When an entry of the {@link SharedMap} is deleted. Each write replaces the expiry of its key. */
public final class Expiry {
  /** The entry stays until it is deleted. */
  public static final Expiry NEVER = new Expiry(Protocol.NO_EXPIRY);

  /**
   * The entry is deleted when its writer closes, or loses its lease. A writer that lives on writes
   * it again in {@link Coordination#onNewLease}.
   */
  public static final Expiry WITH_LEASE = new Expiry(Protocol.WITH_LEASE);

  final long code;

  private Expiry(long code) {
    this.code = code;
  }

  /**
   * Deletes the entry after a span of the group's time. That time follows the clocks of the nodes,
   * so the entry ends early if they are set forward.
   *
   * @throws IllegalArgumentException unless the span is between 1 ms and 100 years
   */
  public static Expiry after(Duration time) {
    Bytes.check(
        time.compareTo(Duration.ofMillis(1)) >= 0
            && time.compareTo(Duration.ofMillis(Protocol.MAX_EXPIRY_MILLIS)) <= 0,
        "An expiry must be between 1 ms and 100 years; got " + time);
    return new Expiry(time.toMillis());
  }
}
