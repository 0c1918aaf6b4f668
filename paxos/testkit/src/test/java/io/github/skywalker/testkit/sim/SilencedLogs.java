package io.github.skywalker.testkit.sim;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/**
 * Turns the logs of nodes off while the tests of a class run: simulated nodes report thousands of
 * failures.
 */
public final class SilencedLogs implements BeforeAllCallback, AfterAllCallback {

  private static final List<String> PACKAGES =
      List.of(
          "io.github.skywalker.paxos",
          "io.github.skywalker.storage",
          "io.github.skywalker.network.feed",
          "io.github.skywalker.network.requests");

  @Override
  public void beforeAll(ExtensionContext context) {
    silence();
  }

  @Override
  public void afterAll(ExtensionContext context) {
    setLevel(null); // Other tests in this JVM read the logs.
  }

  /** Turns the logs off permanently, in a JVM that runs only simulations. */
  public static void silence() {
    setLevel(Level.OFF);
  }

  private static void setLevel(@Nullable Level level) {
    for (String name : PACKAGES) {
      if (LoggerFactory.getLogger(name) instanceof Logger logger) {
        logger.setLevel(level);
      }
    }
  }
}
