package io.github.skywalker.spring;

import io.github.skywalker.coordination.Coordination;
import io.github.skywalker.coordination.SharedMap;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.scheduling.annotation.SchedulingConfigurer;

/**
 * Creates the beans of the starter. Name it in {@code spring.autoconfigure.exclude} to get none.
 */
@AutoConfiguration
@EnableConfigurationProperties(SkywalkerProperties.class)
@Import({NodeBeans.class, ClientBeans.class, ServiceBeans.class})
public final class SkywalkerAutoConfiguration {
  private static final String COORDINATION = "skywalkerCoordination";

  SkywalkerAutoConfiguration() {}

  @Bean
  static HealthBeans skywalkerHealthBeans(ConfigurableApplicationContext context) {
    return new HealthBeans(context);
  }

  /**
   * Runs before the properties are bound, so that a misspelt name is reported, and not its effect.
   */
  @Bean
  static ConfigurationPropertiesBindHandlerAdvisor skywalkerVariables(
      ConfigurableEnvironment environment) {
    Variables.refuseUnknown(environment);
    return Variables::ignoreAdmin;
  }

  /** The coordination of the starter is the primary one only if the application has none. */
  @Bean
  static BeanFactoryPostProcessor skywalkerPrimaryCoordination() {
    return beans -> {
      if (Stream.of(beans.getBeanNamesForType(Coordination.class, true, false))
          .filter(name -> !name.equals(COORDINATION) && beans.containsBeanDefinition(name))
          .anyMatch(name -> beans.getBeanDefinition(name).isPrimary())) {
        beans.getBeanDefinition(COORDINATION).setPrimary(false);
      }
    };
  }

  @Bean
  SharedMap skywalkerMap(Coordination coordination) {
    return coordination.map();
  }

  @Bean
  JobLocks skywalkerJobLocks() {
    return new JobLocks();
  }

  @Bean
  static JobThreads skywalkerJobThreads(ConfigurableEnvironment environment) {
    return new JobThreads(environment);
  }

  /** It runs after the configurers of the application, which may choose the scheduler. */
  @Bean
  SchedulingConfigurer skywalkerScheduledJobs() {
    return JobScheduler::install;
  }

  /** The dependency starts the node also if beans are lazy. */
  @Bean
  @DependsOn(COORDINATION)
  HandOver skywalkerHandOver(
      ConfigurableApplicationContext context, JobLocks jobs, JobThreads threads) {
    return new HandOver(context, jobs, threads);
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LockProvider.class)
  static class ShedLockBeans {
    @Bean
    @ConditionalOnMissingBean
    LockProvider skywalkerLockProvider(Coordination coordination, JobLocks jobs) {
      return new MapLockProvider(coordination.map(), jobs);
    }
  }
}
