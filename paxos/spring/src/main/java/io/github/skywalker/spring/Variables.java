package io.github.skywalker.spring;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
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
  private static final Logger log = LoggerFactory.getLogger(Variables.class);

  /** The variables of our command and scripts, and those that Kubernetes sets for each service. */
  private static final Pattern OF_OTHERS =
      Pattern.compile(
          "SKYWALKER_(ADMIN|ADMIN_CA|CACHE|JAVA_OPTS|TLS_KEY_PASSWORD"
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

  /** Logs only names, because a value may be a secret. */
  static void warnOfUnknown(ConfigurableEnvironment environment) {
    List<String> properties = Property.names();
    String known =
        properties.stream()
            .map(name -> name.replace("-", "[-_]?").replace(".", "[._]").replace("NAME", ".+"))
            .collect(Collectors.joining("|", "(?i)skywalker[._](" + LIST_ELEMENT + "|", ")"));
    Set<String> all = new TreeSet<>(environment.getSystemEnvironment().keySet());
    all.addAll(System.getProperties().stringPropertyNames());
    for (String name : all) {
      boolean isOfOthers =
          OF_OTHERS.matcher(name).matches()
              || all.contains(name.replaceFirst("_PORT$", "") + "_SERVICE_HOST");
      if (name.matches("(?i)skywalker[._].*")
          && !name.matches(known)
          && !isOfOthers
          && !isInPlaceholder(environment, name)) {
        log.warn(
            "{} is ignored, because it names no property. Check its spelling. The properties below"
                + " skywalker are {}.",
            name,
            properties);
      }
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
