package io.github.skywalker.api.metrics;

import static io.github.skywalker.api.metrics.TestNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Binds the metrics to a registry other than Prometheus, whose classes may be missing. */
@Tag("real-time")
final class OtherRegistriesTest {

  @TempDir private Path directory;

  @Test
  void otherRegistriesGetTheNumberAndTheSumOfDurations() throws Exception {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    try (TestNodes nodes = new TestNodes(directory, 1).startAll()) {
      NodeMetrics metrics = new NodeMetrics(nodes.node(1)).withGroups(List.of(0));
      metrics.bindTo(registry);
      nodes.node(1).propose(0, new byte[10]).get(30, TimeUnit.SECONDS);

      await(() -> registry.get("skywalker.proposal.duration").functionTimer().count() == 1);
      assertTrue(
          registry.get("skywalker.proposal.duration").functionTimer().totalTime(TimeUnit.SECONDS)
              > 0);
      assertEquals(
          1, registry.get("skywalker.proposals").tag("status", "OK").functionCounter().count());
      await(() -> registry.get("skywalker.group.led").gauge().value() == 1);

      metrics.close();
      assertEquals(List.of(), registry.getMeters());
    }
  }
}
