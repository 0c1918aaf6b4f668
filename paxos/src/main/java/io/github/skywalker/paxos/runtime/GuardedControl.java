package io.github.skywalker.paxos.runtime;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.NodeControl;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.StopCheck;
import io.github.skywalker.util.CallbackFuture;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Passes the calls of {@link ClusterControl}, {@link NodeControl} and {@link Catalog} on, and makes
 * each of their futures a {@link CallbackFuture}. These futures are combined from many others, so
 * they are guarded where they leave the library. Refusals get their labels here. Thread: any.
 */
public final class GuardedControl implements InvocationHandler {
  private final Object target;
  private final Executor callbacks;
  private final NodeLabels labels;

  private GuardedControl(Object target, Executor callbacks, NodeLabels labels) {
    this.target = target;
    this.callbacks = callbacks;
    this.labels = labels;
  }

  /** Returns the control for the application. */
  public static ClusterControl of(ClusterControl control, Executor callbacks, NodeLabels labels) {
    return (ClusterControl) guard(ClusterControl.class, control, callbacks, labels);
  }

  private static Object guard(Class<?> type, Object target, Executor callbacks, NodeLabels labels) {
    return Proxy.newProxyInstance(
        GuardedControl.class.getClassLoader(),
        new Class<?>[] {type},
        new GuardedControl(target, callbacks, labels));
  }

  /** Returns the object behind a guarded one, and any other object itself. */
  static Object targetOf(Object control) {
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
      throw label(failed.getTargetException());
    }
    if (result instanceof CompletableFuture<?> future) {
      CompletableFuture<?> labeled = labels.exist() ? label(future) : future;
      return CallbackFuture.following(labeled, callbacks);
    }
    Class<?> type = method.getReturnType();
    return type == NodeControl.class || type == Catalog.class
        ? guard(type, result, callbacks, labels)
        : result;
  }

  private CompletableFuture<@Nullable Object> label(CompletableFuture<?> source) {
    CompletableFuture<@Nullable Object> future = new CompletableFuture<>();
    var unusedResult =
        source.handle(
            (value, failure) ->
                failure == null
                    ? future.complete(labelResult(value))
                    : future.completeExceptionally(label(failure)));
    var unusedCancel =
        future.handle((value, failure) -> future.isCancelled() && source.cancel(false));
    return future;
  }

  private @Nullable Object labelResult(@Nullable Object value) {
    if (value instanceof StopCheck check) {
      return new StopCheck(labels.in(check.obstacles()));
    }
    return value instanceof ControlResult result
        ? new ControlResult(
            result.status(),
            labels.in(result.detail()),
            result.membershipVersion(),
            result.master())
        : value;
  }

  private Throwable label(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (!(cause instanceof NodeException refusal)) {
      return failure;
    }
    String message = String.valueOf(refusal.getMessage());
    String labeled = labels.in(message);
    if (labeled.equals(message)) {
      return failure;
    }
    Throwable copy = new NodeException(refusal.status(), labeled).initCause(refusal.getCause());
    copy.setStackTrace(refusal.getStackTrace());
    return failure instanceof CompletionException ? new CompletionException(copy) : copy;
  }
}
