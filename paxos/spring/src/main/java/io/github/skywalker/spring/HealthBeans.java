package io.github.skywalker.spring;

import io.github.skywalker.api.Node;
import java.util.Map;
import java.util.function.Supplier;
import org.springframework.beans.factory.aot.BeanRegistrationAotProcessor;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/** Defines the health indicators. Spring names each after the start of its bean's name. */
final class HealthBeans implements BeanDefinitionRegistryPostProcessor {
  private final ConfigurableApplicationContext context;

  HealthBeans(ConfigurableApplicationContext context) {
    this.context = context;
  }

  @Override
  public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
    ConfigurableEnvironment environment = context.getEnvironment();
    boolean byDefault =
        environment.getProperty("management.health.defaults.enabled", Boolean.class, true);
    Actuator actuator = Actuator.find(context.getClassLoader()).orElse(null);
    if (actuator == null
        || !environment.getProperty(
            "management.health.skywalker.enabled", Boolean.class, byDefault)) {
      return;
    }
    Probes probes = new Probes(environment, registry);
    probes.include("readiness", "skywalker");
    if (Role.isClient(environment)) {
      registry.registerBeanDefinition(
          "skywalkerHealthContributor", define(actuator, this::readinessOfClient));
    } else {
      registry.registerBeanDefinition(
          "skywalkerHealthIndicator", define(actuator, this::readinessOfNode));
      registry.registerBeanDefinition(
          "skywalkerLivenessHealthIndicator", define(actuator, this::livenessOfNode));
      probes.include("liveness", "skywalkerLiveness");
    }
  }

  private RootBeanDefinition define(
      Actuator actuator, Supplier<Supplier<HealthReport>> createCheck) {
    RootBeanDefinition definition = new RootBeanDefinition(actuator.indicatorType());
    definition.setInstanceSupplier(() -> {
      Supplier<HealthReport> check = createCheck.get();
      return actuator.indicator(showsDetailsToAll() ? () -> check.get().withoutDetails() : check);
    });
    // AOT processing cannot write code for a supplier. This class defines the bean at each start.
    definition.setAttribute(BeanRegistrationAotProcessor.IGNORE_REGISTRATION_ATTRIBUTE, true);
    return definition;
  }

  /**
   * Whether the endpoint or one of its groups shows details without a login. The details name
   * groups and nodes, for which the admin port requires a token.
   */
  private boolean showsDetailsToAll() {
    return Binder.get(context.getEnvironment())
        .bind("management.endpoint.health", Bindable.mapOf(String.class, String.class))
        .orElseGet(Map::of)
        .entrySet()
        .stream()
        .anyMatch(each ->
            each.getKey().matches("(?i)(.*\\.)?show[-_.]?details")
                && each.getValue().strip().equalsIgnoreCase("always"));
  }

  private Supplier<HealthReport> readinessOfNode() {
    Node node = context.getBean(Node.class);
    GroupCreator creator = context.getBean(GroupCreator.class);
    return () -> HealthReport.readinessOfNode(node, creator);
  }

  private Supplier<HealthReport> livenessOfNode() {
    Node node = context.getBean(Node.class);
    return () -> HealthReport.livenessOfNode(node);
  }

  private Supplier<HealthReport> readinessOfClient() {
    String name = new Setup(context.getBean(SkywalkerProperties.class)).coordinationGroup();
    Groups groups = context.getBean(Groups.class);
    return () -> HealthReport.readinessOfClient(groups.group(name));
  }
}
