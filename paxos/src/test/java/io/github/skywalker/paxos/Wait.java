package io.github.skywalker.paxos;

import com.google.common.base.Throwables;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Waits for a condition in the time of the {@link TestBed}, which may be virtual. */
public final class Wait {
  private final Duration limit;
  private final Duration interval;
  private final String what;
  private Predicate<Exception> isIgnored = failure -> false;

  /** The last value or ignored exception, for the message of a failure. */
  private Object last;

  private Wait(int seconds, int intervalMillis, String what) {
    this.limit = Duration.ofSeconds(seconds);
    this.interval = Duration.ofMillis(intervalMillis);
    this.what = what;
  }

  /** Checks at once, and then every millisecond. */
  public static Wait seconds(int limit) {
    return new Wait(limit, 1, "a condition");
  }

  /** Checks every 20 ms, for conditions that take long. */
  public static Wait slowly(int seconds, String what) {
    return new Wait(seconds, 20, what);
  }

  /** Continues to wait after an exception of this class. */
  public Wait ignoreException(Class<? extends Exception> ignored) {
    isIgnored = ignored::isInstance;
    return this;
  }

  /** Waits until a condition holds. */
  public void until(Callable<Boolean> condition) {
    until(condition, holds -> holds);
  }

  /** Waits until a value has a property, and returns this value. */
  public <T> T until(Callable<T> value, Predicate<? super T> property) {
    AtomicReference<T> found = new AtomicReference<>();
    if (!TestBed.current().poll(limit, interval, () -> check(value, property, found))) {
      throw new AssertionError(
          "Waited " + limit.toSeconds() + " s in vain for " + what + ". Last seen: " + last);
    }
    return found.get();
  }

  /** Fails if a condition ceases to hold before the limit. */
  public void throughout(BooleanSupplier condition) {
    if (TestBed.current().poll(limit, interval, () -> !condition.getAsBoolean())) {
      throw new AssertionError("Expected " + what + " for " + limit.toSeconds() + " s");
    }
  }

  /** Waits until an assertion holds. */
  public void untilAsserted(Runnable assertion) {
    until(() -> failureOf(assertion), Optional::isEmpty);
  }

  private static Optional<AssertionError> failureOf(Runnable assertion) {
    try {
      assertion.run();
      return Optional.empty();
    } catch (AssertionError failure) {
      return Optional.of(failure);
    }
  }

  private <T> boolean check(
      Callable<T> value, Predicate<? super T> property, AtomicReference<T> found) {
    try {
      found.set(value.call());
      last = found.get();
      return property.test(found.get());
    } catch (Exception failure) {
      if (!isIgnored.test(failure)) {
        Throwables.throwIfUnchecked(failure);
        throw new AssertionError("The check of " + what + " has failed", failure);
      }
      last = failure;
      return false;
    }
  }
}
