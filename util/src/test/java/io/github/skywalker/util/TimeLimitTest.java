package io.github.skywalker.util;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import com.google.common.util.concurrent.Uninterruptibles;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * Tests the time limit that the build sets for every test, in the parent's {@code pom.xml}. A test
 * that exceeds it fails, and all threads are printed. This works wherever the test blocks, and even
 * if it ignores interrupts.
 */
@Tag("real-time")
final class TimeLimitTest {

  private static final String LIMIT = "junit.jupiter.execution.timeout.default";

  /** Blocks one of the test classes below until the gate is opened. */
  private static final class Gate {
    final CountDownLatch open = new CountDownLatch(1);
    volatile boolean left;
  }

  /** A blocked test ends after this time if the time limit does not work. */
  private static final long LONGEST_SECONDS = 60;

  private static volatile Gate gate = new Gate();

  private static void block() {
    Gate present = gate;
    var _ = Uninterruptibles.awaitUninterruptibly(present.open, LONGEST_SECONDS, TimeUnit.SECONDS);
    present.left = true;
  }

  /** A test that blocks. */
  static final class InTheTest {
    @Test
    void blocks() {
      block();
    }
  }

  /** A test that blocks in {@code close} after a failed assertion. */
  static final class WhileClosing {
    @Test
    void blocks() {
      try (AutoCloseable resource = TimeLimitTest::block) {
        assertNotNull(resource);
        throw new AssertionError("the check that failed");
      } catch (Exception impossible) {
        throw new AssertionError(impossible);
      }
    }
  }

  /** A test whose clean-up method blocks. */
  static final class AfterTheTest {
    @AfterEach
    void end() {
      block();
    }

    @Test
    void passes() {}
  }

  @Test
  void theBuildSetsATimeLimitForEveryTest() {
    assertNotNull(
        System.getProperty(LIMIT),
        "Set the property in the surefire configuration of the parent's pom.xml");
  }

  @ParameterizedTest
  @ValueSource(classes = {InTheTest.class, WhileClosing.class, AfterTheTest.class})
  void aTestThatBlocksFails(Class<?> blocking) {
    Gate closed = new Gate();
    gate = closed;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream out = System.out;
    System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
    TestExecutionSummary summary;
    boolean left;
    try {
      summary = run(blocking);
      left = closed.left;
    } finally {
      System.setOut(out);
      closed.open.countDown();
    }
    assertFalse(left, "the run waited for the blocked test");
    assertEquals(1, summary.getTestsFailedCount());
    assertInstanceOf(TimeoutException.class, summary.getFailures().get(0).getException());
    String threads = printed.toString(StandardCharsets.UTF_8);
    assertTrue(threads.contains("TimeLimitTest.block"), () -> "no blocked thread in: " + threads);
    assertTrue(threads.contains("Reference Handler"), () -> "not all threads in: " + threads);
  }

  /** Runs tests with the configuration of this build and a time limit of 200 ms. */
  private static TestExecutionSummary run(Class<?> tests) {
    LauncherDiscoveryRequest request =
        LauncherDiscoveryRequestBuilder.request()
            .selectors(selectClass(tests))
            .configurationParameter(LIMIT, "200 ms")
            .build();
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create().execute(request, listener);
    return listener.getSummary();
  }
}
