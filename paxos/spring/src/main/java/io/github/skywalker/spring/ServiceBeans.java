package io.github.skywalker.spring;

import io.github.skywalker.api.Shard;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.records.ServiceShards;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.support.AutowireCandidateQualifier;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Offers the shards of the properties as beans, with the types of their services. */
@Configuration(value = ServiceBeans.NAME, proxyBeanMethods = false)
@ConditionalOnClass(Service.class)
class ServiceBeans {
  static final String NAME = "skywalkerServices";

  private final BeanFactory beans;

  ServiceBeans(BeanFactory beans) {
    this.beans = beans;
  }

  /** Runs after the configuration of the application, so that it finds its services. */
  @Bean
  static BeanDefinitionRegistryPostProcessor skywalkerServiceDefinitions(Environment environment) {
    return registry ->
        Binder.get(environment)
            .bind(
                "skywalker.shards",
                Bindable.mapOf(String.class, SkywalkerProperties.ShardsProperties.class))
            .orElse(Map.of())
            .forEach((name, shards) -> define(registry, name, shards.service()));
  }

  private static void define(BeanDefinitionRegistry registry, String name, @Nullable String given) {
    List<String> services =
        List.of(((ListableBeanFactory) registry).getBeanNamesForType(Service.class, true, false));
    String bean = "skywalkerShards." + name;
    // AOT processing has defined the bean before.
    if ((given == null && services.isEmpty()) || registry.containsBeanDefinition(bean)) {
      return;
    }
    if (given == null ? services.size() > 1 : !services.contains(given)) {
      throw Property.invalid(
          "shards." + name + ".service", given, "Name one of the Service beans " + services + ".");
    }
    RootBeanDefinition definition = new RootBeanDefinition();
    definition.setTargetType(ServiceShards.class);
    definition.setFactoryBeanName(NAME);
    definition.setUniqueFactoryMethodName("shards");
    definition.getConstructorArgumentValues().addIndexedArgumentValue(0, name);
    definition
        .getConstructorArgumentValues()
        .addIndexedArgumentValue(1, given == null ? services.getFirst() : given);
    definition.addQualifier(new AutowireCandidateQualifier(Qualifier.class, name));
    // Spring then closes the node after the users of the bean.
    definition.setDependsOn(ShardFinder.BEAN);
    registry.registerBeanDefinition(bean, definition);
  }

  ServiceShards shards(String name, String service) {
    Property.set("shards." + name, name, Shard::checkName);
    return beans.getBean(service, Service.class).on(beans.getBean(ShardFinder.class).shards(name));
  }
}
