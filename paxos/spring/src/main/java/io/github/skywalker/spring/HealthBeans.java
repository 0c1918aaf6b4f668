package io.github.skywalker.spring;

import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.coordination.Coordination;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroupsPostProcessor;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** The health indicators for Actuator. Spring names each after the start of its bean's name. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(
    name = {
      "org.springframework.boot.health.contributor.HealthIndicator",
      "org.springframework.boot.actuate.endpoint.SecurityContext"
    })
@ConditionalOnEnabledHealthIndicator("skywalker")
class HealthBeans {
  /** A probe of Kubernetes waits for one second by default. */
  private static final Duration CLIENT_TIMEOUT = Duration.ofMillis(900);

  @Bean("skywalkerHealthIndicator")
  @Conditional(Role.IsNode.class)
  HealthIndicator readinessOfNode(Node node, GroupCreator creator) {
    return () -> {
      io.github.skywalker.api.Health health = node.health();
      List<String> problems = new ArrayList<>(creator.problems());
      boolean isReady = health.isReady() && problems.isEmpty();
      health.problems().forEach(problem -> problems.add(problem.toString()));
      return (isReady ? Health.up() : Health.outOfService())
          .withDetail("node", node.self().toString())
          .withDetail("problems", problems)
          .withDetail("warnings", health.warnings().stream().map(Object::toString).toList())
          .build();
    };
  }

  /** Follows the admin port: only a node whose replicas have all ended needs a restart. */
  @Bean
  @Conditional(Role.IsNode.class)
  HealthIndicator skywalkerLivenessHealthIndicator(Node node) {
    return () -> {
      List<Integer> groups = List.copyOf(node.groups());
      return groups.isEmpty() || !groups.stream().allMatch(group -> needsRestart(node, group))
          ? Health.up().build()
          : Health.down().withDetail("problems", node.health().toString()).build();
    };
  }

  private static boolean needsRestart(Node node, int group) {
    try {
      return node.report(group).needsRestart();
    } catch (NodeException hasLeft) {
      return true; // It does not keep the process alive.
    }
  }

  @Bean("skywalkerHealthContributor")
  @Conditional(Role.IsClient.class)
  HealthIndicator readinessOfClient(Groups groups, SkywalkerProperties properties) {
    String name = new Setup(properties).coordinationGroup();
    return () -> {
      try {
        var unused = Coordination.holders(groups.group(name).withTimeout(CLIENT_TIMEOUT)).join();
        return Health.up().build();
      } catch (CompletionException failed) {
        return Health.outOfService()
            .withDetail("problems", List.of(String.valueOf(failed.getCause())))
            .build();
      }
    };
  }

  /** Runs after the post processor that adds the probes, as it is defined later. */
  @Bean
  HealthEndpointGroupsPostProcessor skywalkerProbes(Environment environment) {
    return new Probes(environment);
  }
}
