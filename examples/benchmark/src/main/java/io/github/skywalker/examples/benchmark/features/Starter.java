package io.github.skywalker.examples.benchmark.features;

import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.records.ServiceShards;
import io.github.skywalker.client.Client;
import io.github.skywalker.coordination.Coordination;
import io.github.skywalker.spring.SkywalkerAutoConfiguration;
import java.io.Closeable;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** An application with the starter for Spring Boot, as a client in this process. */
final class Starter implements Closeable {
  private final AnnotationConfigApplicationContext application =
      new AnnotationConfigApplicationContext();

  /** Starts the application, with a bean for each name of shards. */
  Starter(List<String> nodes, Collection<String> shards) {
    Map<String, Object> properties = new HashMap<>();
    properties.put("skywalker.client", true);
    properties.put("skywalker.join", String.join(",", nodes));
    properties.put("skywalker.coordination.group", FeatureNode.COORDINATION);
    shards.forEach(name -> properties.put("skywalker.shards." + name + ".count", 1));
    application
        .getEnvironment()
        .getPropertySources()
        .addFirst(new MapPropertySource("benchmark", properties));
    application.registerBean(Service.class, () -> Items.SERVICE);
    application.register(SkywalkerAutoConfiguration.class);
    application.refresh();
  }

  /** Returns a caller that uses the beans. */
  JavaCaller caller() {
    return new JavaCaller(
        application.getBean(Client.class),
        name ->
            BeanFactoryAnnotationUtils.qualifiedBeanOfType(
                application.getBeanFactory(), ServiceShards.class, name),
        application.getBean(Coordination.class));
  }

  @Override
  public void close() {
    application.close();
  }
}
