package io.github.skywalker.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests {@link GuardedObserver}. */
final class GuardedObserverTest {

  private static final Map<Class<?>, Object> ARGUMENTS =
      Map.of(
          int.class,
          1,
          long.class,
          2L,
          boolean.class,
          true,
          String.class,
          "three",
          Status.class,
          Status.OK,
          Duration.class,
          Duration.ofMillis(4));

  /** Covers all methods of the interface, so that a new one cannot be forgotten. */
  @Test
  void everyEventIsForwardedWithoutItsExceptionOrInterrupt() throws Exception {
    List<String> received = new ArrayList<>();
    NodeObserver failing =
        (NodeObserver)
            Proxy.newProxyInstance(
                NodeObserver.class.getClassLoader(),
                new Class<?>[] {NodeObserver.class},
                (proxy, method, arguments) -> {
                  received.add(method.getName() + Arrays.toString(arguments));
                  Thread.currentThread().interrupt();
                  throw new AssertionError("thrown by the test");
                });
    NodeObserver guarded = new GuardedObserver(failing);
    List<String> sent = new ArrayList<>();
    for (Method method : NodeObserver.class.getMethods()) {
      Object[] arguments = Arrays.stream(method.getParameterTypes()).map(ARGUMENTS::get).toArray();
      method.invoke(guarded, arguments);
      sent.add(method.getName() + Arrays.toString(arguments));
      // The caller of answered() handles interrupts, because the thread may be the application's.
      assertEquals(method.getName().equals("answered"), Thread.interrupted(), method.getName());
    }
    assertEquals(sent, received);
  }
}
