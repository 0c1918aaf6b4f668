package io.github.skywalker.spring;

import io.github.skywalker.api.Address;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/** Passes the values of properties to the library, and adds their names to its refusals. */
final class Property {
  private static final String PREFIX = "skywalker.";

  private Property() {}

  /** Returns the names of all properties, sorted and without their prefix. */
  static List<String> names() {
    return namesIn(SkywalkerProperties.class).sorted().toList();
  }

  private static Stream<String> namesIn(Class<?> properties) {
    return Stream.of(properties.getRecordComponents())
        .flatMap(component -> {
          String name = component.getName().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT);
          Class<?> type = component.getType();
          if (component.getGenericType() instanceof ParameterizedType generic
              && type == Map.class
              && generic.getActualTypeArguments()[1] instanceof Class<?> values
              && values.isRecord()) {
            return namesIn(values).map(inner -> name + ".NAME." + inner);
          }
          return type.isRecord()
              ? namesIn(type).map(inner -> name + "." + inner)
              : Stream.of(type == Map.class ? name + ".NAME" : name);
        });
  }

  /** Returns the result of a call that checks a value. */
  static <T, R> R parse(String name, T value, Function<T, R> call) {
    try {
      return call.apply(value);
    } catch (IllegalArgumentException refusal) {
      throw invalid(
          name,
          value,
          String.valueOf(refusal.getMessage())
              .replaceAll("\\b[A-Z][a-z]+Options\\.\\w+", Matcher.quoteReplacement(PREFIX + name)));
    }
  }

  /** Calls a setter, unless the property is missing. */
  static <T> void set(String name, @Nullable T value, Consumer<T> setter) {
    if (value != null) {
      var _ =
          parse(
              name,
              value,
              present -> {
                setter.accept(present);
                return present;
              });
    }
  }

  /** Returns a value that must be present. */
  static <T> T required(String name, @Nullable T value, String why) {
    if (value == null) {
      throw invalid(name, null, "It is missing. " + why);
    }
    return value;
  }

  /** Returns an address on which this computer listens. */
  static InetSocketAddress localAddress(String hostAndPort) {
    Address address = Address.parse(hostAndPort);
    return new InetSocketAddress(address.host(), address.port());
  }

  static RuntimeException invalid(String name, @Nullable Object value, String reason) {
    return new InvalidConfigurationPropertyValueException(PREFIX + name, value, reason);
  }

  /** Returns the reason for which a node or client has not started, in terms of properties. */
  static String reasonOf(IOException failure) {
    return String.valueOf(failure.getMessage())
        .replace("TlsOptions.withKeyPassword", PREFIX + "tls.key-password-file");
  }
}
