package io.github.skywalker.spring;

import io.github.skywalker.coordination.Coordination;
import io.github.skywalker.coordination.SharedMap;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/**
 * Creates the beans of the starter. Name it in {@code spring.autoconfigure.exclude} to get none.
 */
@AutoConfiguration(
    afterName =
        "org.springframework.boot.health.autoconfigure.actuate.endpoint"
            + ".AvailabilityProbesAutoConfiguration")
@EnableConfigurationProperties(SkywalkerProperties.class)
@Import({NodeBeans.class, ClientBeans.class, HealthBeans.class})
public final class SkywalkerAutoConfiguration {

  SkywalkerAutoConfiguration() {}

  @Bean
  SharedMap skywalkerMap(Coordination coordination) {
    return coordination.map();
  }

  @Bean
  HandOver skywalkerHandOver(Coordination coordination) {
    return new HandOver(coordination);
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LockProvider.class)
  static class ShedLockBeans {
    @Bean
    @ConditionalOnMissingBean
    LockProvider skywalkerLockProvider(Coordination coordination) {
      return new MapLockProvider(coordination.map());
    }
  }
}
