package io.github.skywalker.spring;

import java.util.HashMap;
import java.util.Map;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Adds indicators to the health groups {@code readiness} and {@code liveness}, with defaults for
 * the properties of these groups. A group whose members the application has chosen stays as it is.
 */
record Probes(ConfigurableEnvironment environment, BeanDefinitionRegistry beans) {

  /** The behaviour of a probe without properties. With some, it would follow the whole endpoint. */
  private static final Map<String, String> OF_A_PROBE =
      Map.of(
          ".show-details", "never",
          ".show-components", "never",
          ".status.order", "down,out-of-service,up,unknown",
          ".status.http-mapping.down", "503",
          ".status.http-mapping.out-of-service", "503");

  void include(String group, String indicator) {
    String prefix = "management.endpoint.health.group." + group;
    boolean hasProbe =
        beans.containsBeanDefinition(group + "StateHealthIndicator")
            && environment.getProperty(
                "management.endpoint.health.probes.enabled", Boolean.class, true);
    if (!hasProbe || isSet(prefix + ".include") || isSet(prefix + ".exclude")) {
      return;
    }
    Map<String, Object> defaults = new HashMap<>();
    if (!isSet(prefix)) {
      OF_A_PROBE.forEach((name, value) -> defaults.put(prefix + name, value));
    } else if (String.valueOf(SpringBootVersion.getVersion()).matches("(3|4\\.[01])\\..*")) {
      return; // Before Spring Boot 4.2, a group with other properties includes all indicators.
    }
    defaults.put(prefix + ".include", group + "State," + indicator);
    environment.getPropertySources().addLast(new MapPropertySource("skywalker-" + group, defaults));
  }

  /** Whether a property, or one below it, has a value. */
  private boolean isSet(String property) {
    ConfigurationPropertyName name = ConfigurationPropertyName.of(property);
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      if (source.getConfigurationProperty(name) != null
          || source.containsDescendantOf(name) == ConfigurationPropertyState.PRESENT) {
        return true;
      }
    }
    return false;
  }
}
