package io.github.skywalker.paxos.runtime;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.NodeControl;
import io.github.skywalker.util.CallbackFuture;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Passes the calls of {@link ClusterControl}, {@link NodeControl} and {@link Catalog} on, and makes
 * each of their futures a {@link CallbackFuture}. These futures are combined from many others, so
 * they are guarded where they leave the library. Thread: any.
 */
public final class GuardedControl implements InvocationHandler {
  private final Object target;
  private final Executor callbacks;

  private GuardedControl(Object target, Executor callbacks) {
    this.target = target;
    this.callbacks = callbacks;
  }

  /** Returns the control for the application. */
  public static ClusterControl of(ClusterControl control, Executor callbacks) {
    return (ClusterControl) guard(ClusterControl.class, control, callbacks);
  }

  private static Object guard(Class<?> type, Object target, Executor callbacks) {
    return Proxy.newProxyInstance(
        GuardedControl.class.getClassLoader(),
        new Class<?>[] {type},
        new GuardedControl(target, callbacks));
  }

  /** Returns the object behind a guarded one, and any other object itself. */
  public static Object targetOf(Object control) {
    return Proxy.isProxyClass(control.getClass())
            && Proxy.getInvocationHandler(control) instanceof GuardedControl guarded
        ? guarded.target
        : control;
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    if (method.getName().equals("equals")) {
      return arguments[0] != null && target.equals(targetOf(arguments[0]));
    }
    Object result;
    try {
      result = method.invoke(target, arguments);
    } catch (InvocationTargetException failed) {
      throw failed.getTargetException();
    }
    if (result instanceof CompletableFuture<?> future) {

      return CallbackFuture.following(future, callbacks);
    }
    Class<?> type = method.getReturnType();
    return type == NodeControl.class || type == Catalog.class
        ? guard(type, result, callbacks)
        : result;
  }
}
