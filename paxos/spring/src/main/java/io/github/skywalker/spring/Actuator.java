package io.github.skywalker.spring;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * The health classes of the application's Spring Boot. Versions 3 and 4 have the same methods in
 * different packages, so they are called by reflection.
 */
record Actuator(Class<?> indicatorType, Class<?> healthType) {

  /** Returns nothing if the application has no Actuator. */
  static Optional<Actuator> find(@Nullable ClassLoader loader) {
    return Stream.of(
            "org.springframework.boot.health.contributor.",
            "org.springframework.boot.actuate.health.")
        .filter(prefix -> ClassUtils.isPresent(prefix + "HealthIndicator", loader))
        .findFirst()
        .map(prefix ->
            new Actuator(
                ClassUtils.resolveClassName(prefix + "HealthIndicator", loader),
                ClassUtils.resolveClassName(prefix + "Health", loader)));
  }

  /** Returns a {@code HealthIndicator}. */
  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  Object indicator(Supplier<HealthReport> check) {
    InvocationHandler calls =
        (proxy, method, arguments) ->
            method.isDefault()
                ? InvocationHandler.invokeDefault(proxy, method, arguments)
                : switch (method.getName()) {
                  case "health" -> healthOf(check.get());
                  case "equals" -> proxy == arguments[0];
                  default -> method.invoke(check, arguments);
                };
    return Proxy.newProxyInstance(
        indicatorType.getClassLoader(), new Class<?>[] {indicatorType}, calls);
  }

  private Object healthOf(HealthReport report) throws ReflectiveOperationException {
    Object builder =
        healthType.getMethod("status", String.class).invoke(null, report.status().name());
    builder.getClass().getMethod("withDetails", Map.class).invoke(builder, report.details());
    return builder.getClass().getMethod("build").invoke(builder);
  }
}
