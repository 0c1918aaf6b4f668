package io.github.skywalker.paxos.virtual;

import java.lang.reflect.Method;
import java.time.Duration;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/** Gives each test a new {@link VirtualBed}, and fails a test that blocks its thread. */
final class VirtualTimeExtension
    implements BeforeEachCallback, AfterEachCallback, InvocationInterceptor {
  private static final long SEED = Long.getLong("seed", 1);

  /** A method that is parked for this time, while no event runs, waits in the wrong way. */
  private static final Duration BLOCKED = Duration.ofSeconds(Integer.getInteger("blocked", 30));

  /** Whether the tests run on this computer after all, to repeat them with real threads. */
  private static final boolean IN_REAL_TIME = Boolean.getBoolean("realTime");

  private Timeline timeline;

  @Override
  public void beforeEach(ExtensionContext test) {
    timeline = new Timeline(SEED);
    if (!IN_REAL_TIME) {
      VirtualBed.enter(timeline);
    }
  }

  @Override
  public void afterEach(ExtensionContext test) {
    VirtualBed.leave();
    if (Boolean.getBoolean("traces")) {
      String name = test.getRequiredTestClass().getSimpleName() + "." + test.getDisplayName();
      System.out.println("Trace of " + name + ": " + timeline);
    }
  }

  @Override
  public void interceptBeforeEachMethod(
      Invocation<Void> method, ReflectiveInvocationContext<Method> call, ExtensionContext test)
      throws Throwable {
    run(method);
  }

  @Override
  public void interceptTestMethod(
      Invocation<Void> method, ReflectiveInvocationContext<Method> call, ExtensionContext test)
      throws Throwable {
    run(method);
  }

  @Override
  public void interceptTestTemplateMethod(
      Invocation<Void> method, ReflectiveInvocationContext<Method> call, ExtensionContext test)
      throws Throwable {
    run(method);
  }

  @Override
  public void interceptAfterEachMethod(
      Invocation<Void> method, ReflectiveInvocationContext<Method> call, ExtensionContext test)
      throws Throwable {
    run(method);
  }

  private void run(Invocation<Void> method) throws Throwable {
    if (IN_REAL_TIME) {
      method.proceed();
    } else {
      timeline.runAlone(method::proceed, BLOCKED);
    }
  }
}
