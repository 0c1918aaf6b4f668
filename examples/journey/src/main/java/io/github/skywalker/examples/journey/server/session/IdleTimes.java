package io.github.skywalker.examples.journey.server.session;

/** The value of each {@link IdleSetting}. */
public record IdleTimes(int keepaliveSeconds, int timeoutSeconds) {

  /** The defaults of Redis. */
  public static final IdleTimes DEFAULT = new IdleTimes(300, 0);

  /** Checks the times. The messages name the options of the command line. */
  public IdleTimes {
    check("--tcp-keepalive", keepaliveSeconds);
    check("--timeout", timeoutSeconds);
  }

  private static void check(String option, int seconds) {
    if (seconds < 0) {
      throw new IllegalArgumentException(
          option + " must be a number of seconds, or 0 for never; got " + seconds);
    }
  }

  int get(IdleSetting setting) {
    return switch (setting) {
      case TCP_KEEPALIVE -> keepaliveSeconds;
      case TIMEOUT -> timeoutSeconds;
    };
  }

  IdleTimes with(IdleSetting setting, int seconds) {
    return switch (setting) {
      case TCP_KEEPALIVE -> new IdleTimes(seconds, timeoutSeconds);
      case TIMEOUT -> new IdleTimes(keepaliveSeconds, seconds);
    };
  }
}
