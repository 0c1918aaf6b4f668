package io.github.skywalker.paxos.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.GroupAccess;
import io.github.skywalker.api.metrics.Observations;
import io.github.skywalker.api.records.ServiceShards;
import io.github.skywalker.client.Client;
import io.github.skywalker.paxos.ManagedCluster;
import io.micrometer.common.KeyValue;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each node and the caller have registries of their own, so only the network joins them. */
@Tag("extended")
@Tag("real-time")
class TracesTest {
  /** The path of each ended observation, with its keys. */
  private final Set<String> ended = ConcurrentHashMap.newKeySet();

  /** Passes the path of an observation on, as a tracer does with the ids of a span. */
  private final class Tracer implements ObservationHandler<Observation.Context> {
    @Override
    public boolean supportsContext(Observation.Context context) {
      return true;
    }

    @Override
    public void onStart(Observation.Context context) {
      String parent =
          context instanceof ReceiverContext<?> receiver
              ? extract(receiver)
              : context.getParentObservation() == null
                  ? ""
                  : context.getParentObservation().getContextView().get("path");
      context.put("path", parent + "/" + context.getName());
      if (context instanceof SenderContext<?> sender) {
        inject(sender);
      }
    }

    private static <C> String extract(ReceiverContext<C> context) {
      return context.getGetter().get(context.getCarrier(), "path");
    }

    private static <C> void inject(SenderContext<C> context) {
      context.getSetter().set(context.getCarrier(), "path", context.get("path"));
      context.getSetter().set(context.getCarrier(), "baggage", "x".repeat(1 << 20));
    }

    @Override
    public void onStop(Observation.Context context) {
      ended.add(
          context.getLowCardinalityKeyValues().stream()
              .map(KeyValue::getValue)
              .collect(Collectors.joining(" ", context.get("path") + " ", "")));
    }
  }

  private ObservationRegistry registry() {
    ObservationRegistry registry = ObservationRegistry.create();
    registry.observationConfig().observationHandler(new Tracer());
    return registry;
  }

  @Test
  void theTraceOfAClientOrANodeReachesTheReplica(@TempDir Path directory) throws Exception {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      cluster.managedOptions =
          managed -> managed.groupType("shelves", group -> group.machine(Shelves::new));
      cluster.startFirst(3).node(0).shards("shop").create("shelves", 2, 3).join();
      cluster.runningNodes().forEach(node -> Observations.serve(node, registry()));
      try (Client client = Client.connect(cluster.address(0), cluster.address(1))) {
        for (GroupAccess access :
            List.of(client, cluster.node(0), cluster.node(1), cluster.node(2))) {
          ended.clear();
          ObservationRegistry own = registry();
          GroupAccess observed = Observations.of(access, own);
          ServiceShards shop = Shelves.SERVICE.on(observed.shards("shop"));
          Observation.createNotStarted("order", own)
              .observe(() -> {
                shop.call(new Shelves.Put("ann", "Emma", 1, ""))
                    .thenCompose(_ -> shop.query(new Shelves.Has("ann", "Emma")))
                    .join();
                assertThrows(
                    CompletionException.class, observed.group("none").query(new byte[0])::join);
              });
          assertEquals(
              Set.of(
                  "/order ",
                  "/order/skywalker.call call OK",
                  "/order/skywalker.call/skywalker.serve OK Put",
                  "/order/skywalker.call query OK",
                  "/order/skywalker.call query INVALID_NODE"),
              // An attempt may have reached a node that was no longer master.
              ended.stream()
                  .filter(each -> !each.matches("/order/.*serve (?!OK).*"))
                  .collect(Collectors.toSet()));
        }
      }
    }
  }
}
