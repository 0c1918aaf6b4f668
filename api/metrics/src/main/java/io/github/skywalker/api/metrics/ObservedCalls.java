package io.github.skywalker.api.metrics;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Shards;
import io.github.skywalker.api.Status;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.SenderContext;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Passes all calls on to a handle, and observes its requests; see {@link Observations#of}. It is a
 * proxy, because later versions add methods to the handles. Thread: any.
 */
record ObservedCalls(Object target, ObservationRegistry registry) implements InvocationHandler {
  private static final Set<String> REQUESTS = Set.of("call", "propose", "query", "queryAll");

  static <T> T wrap(Class<T> type, T target, ObservationRegistry registry) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            new ObservedCalls(requireNonNull(target), requireNonNull(registry, "registry"))));
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // A proxy equals only itself.
  public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
      throws Throwable {
    if (arguments != null && method.getName().equals("equals")) {
      return proxy == arguments[0];
    } else if (arguments != null && REQUESTS.contains(method.getName())) {
      return observe(method, arguments);
    }
    return switch (passOn(method, arguments)) {
      case GroupHandle group -> wrap(GroupHandle.class, group, registry);
      case Shards shards -> wrap(Shards.class, shards, registry);
      case CompletableFuture<?> all when method.getName().equals("all") ->
          all.thenApply(groups ->
              ((List<?>) groups)
                  .stream()
                      .map(each -> wrap(GroupHandle.class, (GroupHandle) each, registry))
                      .toList());
      case Object other -> other;
      case null -> null;
    };
  }

  private @Nullable Object passOn(Method method, Object @Nullable [] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException thrown) {
      throw requireNonNull(thrown.getCause());
    }
  }

  private @Nullable Object observe(Method method, Object[] arguments) throws Throwable {
    Request request = new Request(method.getName());
    for (int i = 0; i < arguments.length; i++) {
      if (arguments[i] instanceof ProposeOptions options) {
        arguments[i] = options.withTrace(request.trace);
      } else if (arguments[i] instanceof ProposeCallback callback) {
        arguments[i] =
            (ProposeCallback) result -> request.end(result, null, () -> callback.done(result));
      }
    }
    try {
      return passOn(method, arguments) instanceof CompletableFuture<?> future
          ? request.follow(future)
          : null;
    } catch (RuntimeException invalid) {
      request.end(null, invalid, () -> {});
      throw invalid;
    }
  }

  /** The observation of one request. */
  private final class Request {
    final Map<String, String> trace = new HashMap<>();
    private final @Nullable Observation caller = registry.getCurrentObservation();
    private final Observation observation;

    Request(String method) {
      SenderContext<Map<String, String>> context =
          new SenderContext<>((_, name, value) -> trace.put(name, value), Kind.CLIENT);
      context.setCarrier(trace);
      context.setRemoteServiceName("skywalker");
      observation =
          Observation.createNotStarted("skywalker.call", () -> context, registry)
              .contextualName("skywalker " + method)
              .lowCardinalityKeyValue("method", method)
              .start();
    }

    /** Returns a future of the same kind, whose dependents run in the observation of the caller. */
    <T> CompletableFuture<T> follow(CompletableFuture<T> future) {
      CompletableFuture<T> next = future.newIncompleteFuture();
      var _ =
          future.whenComplete((result, failure) ->
              end(
                  result,
                  failure,
                  () -> {
                    var _ =
                        failure == null
                            ? next.complete(result)
                            : next.completeExceptionally(failure);
                  }));
      return next;
    }

    void end(@Nullable Object result, @Nullable Throwable thrown, Runnable delivery) {
      Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
      String status =
          switch (failure == null ? result : failure) {
            case NodeException failed -> failed.status().name();
            case ProposeResult proposal -> proposal.status().name();
            case Throwable _ -> "INVALID";
            case null, default -> Status.OK.name();
          };
      try {
        if (!status.equals(
            Status.OK.name())) { // The message of the failure could have users' data.
          observation.error(new IllegalStateException("The request has ended with " + status));
        }
        observation
            .lowCardinalityKeyValue("status", status)
            .highCardinalityKeyValue(
                "group", target instanceof GroupHandle one ? one.name() : ((Shards) target).name())
            .stop();
      } finally {
        if (caller == null) {
          delivery.run();
        } else {
          caller.scoped(delivery);
        }
      }
    }
  }
}
