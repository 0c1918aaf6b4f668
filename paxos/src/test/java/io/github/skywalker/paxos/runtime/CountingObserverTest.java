package io.github.skywalker.paxos.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.RepairCause;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests {@link CountingObserver}. */
final class CountingObserverTest {

  private static final Map<Class<?>, Object> NUMBERS =
      Map.of(
          int.class,
          1,
          long.class,
          2L,
          boolean.class,
          true,
          Duration.class,
          Duration.ZERO,
          RepairCause.class,
          RepairCause.NO_ROOM);

  /** Covers all methods of the interface, so that a new one cannot be forgotten. */
  @Test
  void everyEventIsForwarded() throws Exception {
    List<String> received = new ArrayList<>();
    InvocationHandler receiver =
        (proxy, method, arguments) -> {
          received.add(method.getName());
          return null;
        };
    NodeObserver users =
        (NodeObserver)
            Proxy.newProxyInstance(
                NodeObserver.class.getClassLoader(), new Class<?>[] {NodeObserver.class}, receiver);
    NodeObserver counting = new CountingObserver(users, () -> 0);
    List<String> sent = new ArrayList<>();
    for (Method method : NodeObserver.class.getMethods()) {
      Class<?>[] types = method.getParameterTypes();
      Object[] arguments = new Object[types.length];
      for (int i = 0; i < types.length; i++) {
        arguments[i] = NUMBERS.get(types[i]);
      }
      method.invoke(counting, arguments);
      sent.add(method.getName());
    }
    assertEquals(sent, received);
  }
}
