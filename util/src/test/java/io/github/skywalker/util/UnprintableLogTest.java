package io.github.skywalker.util;

import static io.github.skywalker.util.PrintableCopy.printable;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The log has the stack trace of an exception whose message throws. */
final class UnprintableLogTest {
  private static final Logger log = LoggerFactory.getLogger(UnprintableLogTest.class);

  private static final class Unprintable extends RuntimeException {
    private static final long serialVersionUID = 1;

    @Override
    public String getMessage() {
      throw new IllegalStateException("no message");
    }
  }

  private static Unprintable faultyMethod() {
    return new Unprintable();
  }

  private static void assertTraceHas(LogLines lines, String... parts) {
    assertEquals(1, lines.stackTraces().size(), lines.all().toString());
    String trace = lines.stackTraces().get(0);
    for (String part : parts) {
      assertTrue(trace.contains(part), trace);
    }
  }

  @Test
  void theTraceHasTheClassTheFramesAndTheCause() {
    try (LogLines lines = new LogLines(UnprintableLogTest.class)) {
      log.error(
          "Group {} halts.", 7, printable(faultyMethod().initCause(new IOException("the cause"))));
      assertTraceHas(lines, "$Unprintable (its message throws", ".faultyMethod(", "the cause");
    }
  }

  @Test
  void aCauseOrASuppressedExceptionMayBeTheUnprintableOne() {
    Exception outer = new IOException("the outer one");
    outer.initCause(faultyMethod().initCause(outer)); // The causes form a cycle.
    outer.addSuppressed(faultyMethod());
    try (LogLines lines = new LogLines(UnprintableLogTest.class)) {
      log.warn("A call has failed.", printable(outer));
      assertTraceHas(lines, "the outer one", "Caused by", "Suppressed", ".faultyMethod(");
    }
  }

  @Test
  void theLineIsLoggedIfTheStackTraceThrows() {
    Exception traceless =
        new IOException() {
          private static final long serialVersionUID = 1;

          @Override
          public StackTraceElement[] getStackTrace() {
            throw new IllegalStateException("no trace");
          }
        };
    try (LogLines lines = new LogLines(UnprintableLogTest.class)) {
      log.warn("A call has failed.", printable(new Error(traceless)));
      assertTraceHas(lines, "java.lang.Error");
    }
  }

  @Test
  void theFaultOfATaskHasItsTraceToo() {
    try (LogLines lines = new LogLines(UnprintableLogTest.class)) {
      FaultReport.report(log, faultyMethod());
      assertTraceHas(lines, "$Unprintable (its message throws", ".faultyMethod(");
    }
  }
}
