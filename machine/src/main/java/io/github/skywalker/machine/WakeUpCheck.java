package io.github.skywalker.machine;

import io.github.skywalker.api.StateMachine;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a machine that overrides {@link StateMachine#wakeUp} and is never woken. The node cannot
 * wake it anyway: replicas that have executed the same log without these calls would then have
 * another state. Thread: any.
 */
public final class WakeUpCheck {
  private static final Logger log = LoggerFactory.getLogger(WakeUpCheck.class);

  /** Whether a class was checked. A node can have thousands of machines of one class. */
  private static final ClassValue<AtomicBoolean> CHECKED =
      new ClassValue<>() {
        @Override
        protected AtomicBoolean computeValue(Class<?> type) {
          return new AtomicBoolean();
        }
      };

  private WakeUpCheck() {}

  /** Logs an error for the first machine of a class that lacks a method. */
  public static void report(StateMachine machine) {
    String missing = CHECKED.get(machine.getClass()).getAndSet(true) ? null : missing(machine);
    if (missing != null) {
      log.error(
          "The machine {} overrides wakeUp, but is never woken. Also override {}.",
          machine.getClass().getName(),
          missing);
    }
  }

  /** Names the methods that a machine with {@code wakeUp} lacks; null if it lacks none. */
  private static @Nullable String missing(StateMachine machine) {
    if (!overrides(machine, "wakeUp")) {
      return null;
    }
    boolean namesTime = overrides(machine, "wakeUpTime");
    if (!overrides(machine, "usesTime")) {
      return namesTime ? "usesTime, and return true" : "wakeUpTime, and usesTime to return true";
    }
    return namesTime ? null : "wakeUpTime";
  }

  private static boolean overrides(StateMachine machine, String name) {
    return Stream.of(machine.getClass().getMethods())
        .anyMatch(
            each -> each.getName().equals(name) && each.getDeclaringClass() != StateMachine.class);
  }
}
