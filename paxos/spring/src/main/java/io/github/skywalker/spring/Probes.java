package io.github.skywalker.spring;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.health.actuate.endpoint.AdditionalHealthEndpointPath;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroup;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroups;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroupsPostProcessor;
import org.springframework.boot.health.actuate.endpoint.HttpCodeStatusMapper;
import org.springframework.boot.health.actuate.endpoint.StatusAggregator;
import org.springframework.core.env.Environment;

/**
 * Adds the indicators of the starter to the health groups {@code readiness} and {@code liveness}. A
 * group whose members the application has chosen stays as it is.
 */
record Probes(Environment environment) implements HealthEndpointGroupsPostProcessor {
  private static final Map<String, String> INDICATORS =
      Map.of("readiness", "skywalker", "liveness", "skywalkerLiveness");

  @Override
  public HealthEndpointGroups postProcessHealthEndpointGroups(HealthEndpointGroups groups) {
    Map<String, HealthEndpointGroup> all = new LinkedHashMap<>();
    for (String name : groups.getNames()) {
      HealthEndpointGroup group = groups.get(name);
      String indicator = INDICATORS.get(name);
      if (group != null) {
        all.put(name, indicator == null || isChosen(name) ? group : new Extended(group, indicator));
      }
    }
    return HealthEndpointGroups.of(groups.getPrimary(), all);
  }

  private boolean isChosen(String group) {
    Binder binder = Binder.get(environment);
    String prefix = "management.endpoint.health.group." + group;
    return binder.bind(prefix + ".include", String[].class).isBound()
        || binder.bind(prefix + ".exclude", String[].class).isBound();
  }

  /** A health group with one more member. */
  private record Extended(HealthEndpointGroup group, String member) implements HealthEndpointGroup {
    @Override
    public boolean isMember(String name) {
      return name.equals(member) || group.isMember(name);
    }

    @Override
    public boolean showComponents(SecurityContext context) {
      return group.showComponents(context);
    }

    @Override
    public boolean showDetails(SecurityContext context) {
      return group.showDetails(context);
    }

    @Override
    public StatusAggregator getStatusAggregator() {
      return group.getStatusAggregator();
    }

    @Override
    public HttpCodeStatusMapper getHttpCodeStatusMapper() {
      return group.getHttpCodeStatusMapper();
    }

    @Override
    public @Nullable AdditionalHealthEndpointPath getAdditionalPath() {
      return group.getAdditionalPath();
    }
  }
}
