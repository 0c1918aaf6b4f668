package io.github.skywalker.spring;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.convert.ConverterNotFoundException;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;

/**
 * Handles the variables and system properties with our prefix that are no properties of the
 * starter. Spring refuses unknown names only in other sources.
 */
final class Variables {
  /**
   * The names that the library, our command and builds use, and those that Kubernetes sets for each
   * service.
   */
  private static final Pattern OF_OTHERS =
      Pattern.compile(
          "skywalker\\.(storeTypes|version)"
              + "|SKYWALKER_(ADMIN|ADMIN_CA|CACHE|JAVA_OPTS|TLS_KEY_PASSWORD|VERSION"
              + "|(.*_)?(SERVICE_HOST|SERVICE_PORT.*|PORT_[0-9]+_(TCP|UDP|SCTP).*))");

  private static final String LIST_ELEMENT = "(join|admin[._]host[-_]?names)[_\\[][0-9]+[_\\]]?";

  private Variables() {}

  /** Keeps {@code SKYWALKER_ADMIN}, the address for our command, from being bound. */
  static BindHandler ignoreAdmin(BindHandler parent) {
    return new AbstractBindHandler(parent) {
      @Override
      public @Nullable Object onFailure(
          ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error)
          throws Exception {
        // In a file, the name stays unbound, and is refused for that reason.
        return error instanceof ConverterNotFoundException
                && target.getType().toClass() == SkywalkerProperties.Admin.class
            ? null
            : super.onFailure(name, target, context, error);
      }
    };
  }

  /**
   * Stops the start at an unknown name. With a misspelt one, the process would use the value of a
   * file or a default, and so could get its locks from another cluster or group than the others.
   * Shows only names, because a value may be a secret.
   */
  static void refuseUnknown(ConfigurableEnvironment environment) {
    List<String> properties = Property.names();
    String known =
        properties.stream()
            .map(name -> name.replace("-", "[-_]?").replace(".", "[._]").replace("NAME", ".+"))
            .collect(Collectors.joining("|", "(?i)skywalker[._](" + LIST_ELEMENT + "|", ")"));
    Set<String> all = new TreeSet<>(environment.getSystemEnvironment().keySet());
    all.addAll(System.getProperties().stringPropertyNames());
    List<String> unknown = new ArrayList<>();
    for (String name : all) {
      boolean isOfOthers =
          OF_OTHERS.matcher(name).matches()
              || all.contains(name.replaceFirst("_PORT$", "") + "_SERVICE_HOST");
      if (name.matches("(?i)skywalker[._].*")
          && !name.matches(known)
          && !isOfOthers
          && !isInPlaceholder(environment, name)) {
        unknown.add(name);
      }
    }
    if (!unknown.isEmpty()) {
      throw new IllegalStateException(
          "These environment variables or system properties name no property: "
              + unknown
              + ". Correct their spelling, or remove them. The properties below skywalker are "
              + properties
              + ".");
    }
  }

  private static boolean isInPlaceholder(ConfigurableEnvironment environment, String variable) {
    for (PropertySource<?> source : environment.getPropertySources()) {
      if (source instanceof EnumerablePropertySource<?> listed) {
        for (String name : listed.getPropertyNames()) {
          if (source.getProperty(name) instanceof String value
              && (value.contains("${" + variable + "}") || value.contains("${" + variable + ":"))) {
            return true;
          }
        }
      }
    }
    return false;
  }
}
