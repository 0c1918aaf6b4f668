package io.github.skywalker.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.records.ServiceShards;
import io.github.skywalker.machine.tables.Row;
import io.github.skywalker.machine.tables.Table;
import io.github.skywalker.machine.tables.TableMachine;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.NestedExceptionUtils;

/** Shards in the properties, and their typed beans. */
@Tag("extended")
@Tag("real-time")
final class ShardsTest {
  record Visit(String page) implements Command<Long> {}

  record Total() implements Query<Long> {}

  private static final Service SERVICE = Service.of(Visit.class, Total.class).withKey("page");

  static final class Visits extends TableMachine {
    final Table<String, Long> counts = table("counts", String.class, Long.class);

    Visits() {
      super(SERVICE);
      onCommand(
          Visit.class,
          visit -> {
            long count = counts.get(visit.page()).orElse(0L) + 1;
            counts.put(visit.page(), count);
            return count;
          });
      onQuery(Total.class, _ -> counts.all().stream().mapToLong(Row::value).sum());
    }
  }

  static class Beans {
    @Bean
    GroupType visits() {
      return group -> group.machine(Visits::new);
    }

    @Bean
    Service visitService() {
      return SERVICE;
    }
  }

  record Both(@Qualifier("visits") ServiceShards visits, @Qualifier("bots") ServiceShards bots) {}

  @TempDir Path directory;

  private Applications applications;

  @BeforeEach
  void create() {
    applications = new Applications(directory);
  }

  @AfterEach
  void close() throws InterruptedException {
    applications.close();
  }

  @Test
  void aProcessAloneHasABeanForEachName() {
    List<String> properties =
        List.of(
            Applications.ALONE,
            "skywalker.shards.visits.count=4",
            "skywalker.shards.bots.count=2",
            "skywalker.shards.bots.type=visits");
    Both both = applications.start(properties, Beans.class, Both.class).getBean(Both.class);

    assertEquals(1, both.visits.call(new Visit("/")).join());
    assertEquals(4, both.visits.queryAll(new Total()).join().size());
    assertEquals(List.of(0L, 0L), both.bots.queryAll(new Total()).join());
  }

  @Test
  void threeNodesCreateTheShardsAndAClientCallsThem() {
    String shards = "skywalker.shards.visits.count=4";
    List<ConfigurableApplicationContext> nodes =
        IntStream.range(0, 3)
            .mapToObj(place -> applications.ofNode(place, shards, "skywalker.max-clients=1"))
            .map(properties -> applications.start(properties, Beans.class))
            .toList();
    nodes.forEach(node -> Applications.awaitReadiness(node, Status.UP));
    ServiceShards ofClient =
        applications
            .start(List.of(applications.join(), "skywalker.client=true", shards), Beans.class)
            .getBean(ServiceShards.class);

    assertEquals(1, ofClient.call(new Visit("/")).join());
    assertEquals(2, nodes.get(2).getBean(ServiceShards.class).call(new Visit("/")).join());
  }

  @ParameterizedTest
  @CsvSource({
    "skywalker.shards.visits.count=0, skywalker.shards.visits.count",
    "skywalker.shards.visits.type=visits, skywalker.shards.visits.count",
    "skywalker.shards.other.count=2, skywalker.shards.other.type",
    "skywalker.shards.visits.service=none, skywalker.shards.visits.service",
    "skywalker.shards.coordination.count=2, A group in the properties has this name"
  })
  void aWrongPropertyStopsTheStart(String property, String named) {
    RuntimeException failure =
        assertThrows(
            RuntimeException.class,
            () -> applications.start(List.of(Applications.ALONE, property), Beans.class));

    String message = NestedExceptionUtils.getMostSpecificCause(failure).getMessage();
    assertTrue(message.contains(named), message);
  }
}
