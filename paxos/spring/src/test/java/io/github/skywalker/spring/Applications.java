package io.github.skywalker.spring;

import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.coordination.Candidacy;
import io.github.skywalker.coordination.Hold;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Applications in this process. The first three addresses are those to join. */
final class Applications {
  /** The properties that each test needs in order to read the health. */
  static final String EXPOSE_HEALTH = "management.endpoints.jmx.exposure.include=health";

  static final String ALONE = "skywalker.join=alone";

  static final String JMX = "spring.jmx.enabled=true";

  @EnableAutoConfiguration
  static class Application {
    @Bean
    SkywalkerCustomizer smallAndQuick() {
      return new SkywalkerCustomizer() {
        @Override
        public void node(NodeOptions.Builder node, ManagedOptions.Builder managed) {
          node.segmentBytes(4 << 20).diskReserveBytes(0);
          managed.foundingDelay(Duration.ZERO);
        }
      };
    }
  }

  final List<String> addresses = Stream.generate(Applications::freeAddress).limit(3).toList();

  private final Path directory;
  private final List<ConfigurableApplicationContext> started = new ArrayList<>();

  Applications(Path directory) {
    this.directory = directory;
  }

  static String freeAddress() {
    return "127.0.0.1:" + FreePorts.find();
  }

  String join() {
    return "skywalker.join=" + String.join(",", addresses);
  }

  /** Returns the properties of a node, followed by further ones. */
  List<String> ofNode(int place, String... more) {
    return Stream.concat(
            Stream.of(
                join(),
                "skywalker.address=" + addresses.get(place),
                "skywalker.data-directory=" + directory.resolve("node-" + place)),
            Stream.of(more))
        .toList();
  }

  /** Starts an application. A later property replaces an earlier one. */
  ConfigurableApplicationContext start(List<String> properties, Class<?>... beans) {
    ConfigurableApplicationContext application =
        new SpringApplicationBuilder(Application.class)
            .sources(beans)
            .bannerMode(Banner.Mode.OFF)
            .registerShutdownHook(false)
            .properties(EXPOSE_HEALTH, JMX, "spring.jmx.unique-names=true")
            .properties(properties.toArray(String[]::new))
            .run();
    started.add(application);
    return application;
  }

  /** Waits for a term on a thread that then ends, because a shutdown would wait for this one. */
  static Hold awaitTerm(Candidacy candidacy) {
    return CompletableFuture.supplyAsync(
            () -> Await.seconds(30).until(candidacy::leadership, Optional::isPresent).orElseThrow(),
            task -> new Thread(task).start())
        .join();
  }

  static Status health(ApplicationContext application, String... path) {
    return application.getBean(HealthEndpoint.class).healthForPath(path).getStatus();
  }

  static void awaitReadiness(ApplicationContext application, Status status) {
    Await.slowly(90, "the readiness").until(() -> health(application, "readiness"), status::equals);
  }

  /** Closes the applications side by side, because each waits for a lease if it has no majority. */
  void close() throws InterruptedException {
    List<Thread> closing = started.stream().map(each -> new Thread(each::close)).toList();
    closing.forEach(Thread::start);
    for (Thread each : closing) {
      each.join();
    }
  }
}
