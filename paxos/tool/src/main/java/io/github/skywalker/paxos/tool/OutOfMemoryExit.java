package io.github.skywalker.paxos.tool;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.github.skywalker.paxos.OutOfMemoryWatch;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Ends the process after an {@code OutOfMemoryError} in any thread. It learns of an error that the
 * library catches, that ends a thread, or that is passed to a logger, as Netty does.
 *
 * <p>The launcher also sets {@code -XX:+ExitOnOutOfMemoryError}. That option cannot be set in a
 * jar, and does not apply to direct memory or to new threads.
 */
final class OutOfMemoryExit {

  /** The exit status. {@code -XX:+ExitOnOutOfMemoryError} uses the same one. */
  private static final int STATUS = 3;

  // These objects are obtained in advance, because even the first use of a class needs memory.
  private final Runtime runtime = Runtime.getRuntime();
  private final PrintStream err = System.err;
  private final byte[] message =
      String.format(
              "The server exits: the JVM has run out of memory. Start it with a larger heap (-Xmx),"
                  + " or raise the limit that the error names.%n")
          .getBytes(UTF_8);

  private final OutOfMemoryWatch alarm = new OutOfMemoryWatch("exit-out-of-memory", this::exit);

  private OutOfMemoryExit() {}

  /** Applies to the whole process, for good. */
  static void install() {
    var _ = new OutOfMemoryExit();
    org.slf4j.Logger log = LoggerFactory.getLogger(OutOfMemoryExit.class);
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
      OutOfMemoryWatch.check(failure);
      log.error("The thread {} has ended with an exception", thread.getName(), failure);
    });
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      TurboFilter filter = new LoggedErrors();
      filter.start();
      context.addTurboFilter(filter);
    }
  }

  /** Skips the shutdown hooks, because they could store a state that was changed only in part. */
  private void exit() {
    try {
      try {
        OutOfMemoryError cause = alarm.cause();
        if (cause != null) {
          cause.printStackTrace(err);
        }
      } finally {
        err.write(message, 0, message.length);
        err.flush();
      }
    } finally {
      runtime.halt(STATUS);
    }
  }

  /** Checks the exception of each call of a logger, even if its level is disabled. */
  private static final class LoggedErrors extends TurboFilter {

    @Override
    public FilterReply decide(
        @Nullable Marker marker,
        Logger logger,
        Level level,
        @Nullable String format,
        @Nullable Object @Nullable [] arguments,
        @Nullable Throwable failure) {
      if (failure != null) {
        OutOfMemoryWatch.check(failure);
      } else if (arguments != null
          && arguments.length > 0
          && arguments[arguments.length - 1] instanceof Throwable last) {
        OutOfMemoryWatch.check(last);
      }
      return FilterReply.NEUTRAL;
    }
  }
}
