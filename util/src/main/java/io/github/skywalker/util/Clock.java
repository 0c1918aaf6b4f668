package io.github.skywalker.util;

/**
 * A monotonic clock: nanoseconds since an arbitrary origin. A node measures all leases, deadlines
 * and timers with a single clock. It also has the time of day.
 */
@FunctionalInterface
public interface Clock {

  /** The monotonic clock of this computer. It detects suspensions of the computer. */
  Clock SYSTEM =
      new Clock() {
        private final SuspensionClocks clocks = new SuspensionClocks();
        private final SuspensionDetector detector =
            new SuspensionDetector(System::nanoTime, clocks);

        @Override
        public long nanos() {
          return System.nanoTime();
        }

        @Override
        public long awakeSince(long now) {
          return detector.awakeSince(now);
        }

        @Override
        public long wallMillis() {
          return SuspensionClocks.timeOfDayMillis();
        }

        @Override
        public long suspendedNanos() {
          return clocks.suspendedNanos();
        }
      };

  /** The shortest suspension that is always detected. */
  long MIN_DETECTED_SUSPENSION_NANOS = 25_000_000;

  /**
   * The current time. Only differences between two values are meaningful. The clock stops while the
   * computer is suspended. Thread: any.
   */
  long nanos();

  /**
   * The time at which the last suspension of the computer was detected. A time span that began
   * earlier may have lasted longer than this clock shows. Thread: any.
   *
   * @param now the value that {@link #nanos} has just returned
   * @return a time on the scale of {@link #nanos}; a time in the distant past if no suspension was
   *     detected
   */
  default long awakeSince(long now) {
    return Long.MIN_VALUE / 2;
  }

  /**
   * The time of day in milliseconds since 1970. It may be wrong and may jump, so only the time of
   * groups depends on it, and only while it agrees with the clocks of other nodes. Thread: any.
   */
  default long wallMillis() {
    return Math.max(1, nanos() / 1_000_000);
  }

  /**
   * The total length of all suspensions of the computer, as far as the operating system tells it.
   * Only differences between two values are meaningful. May read a file. Thread: any.
   */
  default long suspendedNanos() {
    return 0;
  }
}
