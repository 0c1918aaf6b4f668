package io.github.skywalker.paxos.virtual;

import com.google.common.reflect.TypeToken;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.paxos.runtime.CallClock;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Passes the calls of an interface of the API on, and makes each returned future an {@link
 * AwaitableFuture}. A returned interface, such as the control of a node, is treated alike.
 */
record AwaitableCalls(Object target, Timeline timeline) implements InvocationHandler {

  /** Returns the handler behind an object from {@link #proxy}. */
  static AwaitableCalls of(Object proxy) {
    return (AwaitableCalls) Proxy.getInvocationHandler(proxy);
  }

  /**
   * Returns an object with those interfaces of the target that belong to the API, and its clock.
   */
  Object proxy() {
    Class<?>[] interfaces =
        Stream.concat(
                TypeToken.of(target.getClass()).getTypes().rawTypes().stream()
                    .filter(AwaitableCalls::isOfApi),
                Stream.of(CallClock.Owner.class))
            .toArray(Class<?>[]::new);
    return Proxy.newProxyInstance(Node.class.getClassLoader(), interfaces, this);
  }

  private static boolean isAwaitable(Object object) {
    return Proxy.isProxyClass(object.getClass())
        && Proxy.getInvocationHandler(object) instanceof AwaitableCalls;
  }

  private static boolean isOfApi(Class<?> type) {
    return type.isInterface()
        && !type.isSealed()
        && type.getPackageName().equals(Node.class.getPackageName());
  }

  @Override
  public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    if (method.getName().equals("equals")) {
      Object other = arguments[0];
      return other != null && isAwaitable(other) && target.equals(of(other).target);
    }
    if (method.getDeclaringClass() == CallClock.Owner.class) {
      return CallClock.of(target);
    }

    Object result = call(proxy, method, arguments);
    if (result instanceof CompletableFuture<?> future) {
      return AwaitableFuture.of(future, timeline);
    }
    if (result instanceof Optional<?> found && found.orElse(null) instanceof LocalReplica replica) {
      return Optional.of(LocalReplica.of((Node) proxy, replica.group()));
    }
    return result != null && isOfApi(method.getReturnType()) && !isAwaitable(result)
        ? new AwaitableCalls(result, timeline).proxy()
        : result;
  }

  private Object call(Object proxy, Method method, Object[] arguments) throws Throwable {
    if (method.isDefault()
        && target.getClass().getMethod(method.getName(), method.getParameterTypes()).isDefault()) {
      // A default method may wait for the future of another method.
      return InvocationHandler.invokeDefault(proxy, method, arguments);
    }
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException failed) {
      throw failed.getCause();
    }
  }
}
