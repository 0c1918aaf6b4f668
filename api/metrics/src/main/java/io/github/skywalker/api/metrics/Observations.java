package io.github.skywalker.api.metrics;

import io.github.skywalker.api.GroupAccess;
import io.github.skywalker.api.MachineTypes;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.RequestListener;
import io.github.skywalker.api.Status;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Continues the traces of callers, through the observations of Micrometer:
 *
 * <pre>{@code
 * Observations.serve(node, registry);                      // on each node
 * GroupAccess observed = Observations.of(client, registry); // in the caller
 * FILES.on(observed.shards("files")).call(command);
 * }</pre>
 *
 * <table>
 *   <caption>The observations</caption>
 *   <tr><th>name<th>where<th>parent
 *   <tr><td>{@code skywalker.call}<td>the caller of a command, a proposal or a query<td>the current
 *       observation of the calling thread
 *   <tr><td>{@code skywalker.serve}<td>the node that puts a command into the log, from its arrival
 *       to its result, once for each attempt<td>{@code skywalker.call}, through {@link
 *       ProposeOptions#trace}. Queries and plain proposals travel in batches, and have none.
 * </table>
 *
 * <p>Both have the keys {@code status} and, with high cardinality, {@code group}. The first has
 * {@code method}, and the second {@code type}. No key has data of a request. Thread: any.
 */
public final class Observations {
  private Observations() {}

  /**
   * Returns the groups and shards of a node or a client, with an observation for each request. The
   * futures and callbacks of the requests complete within the observation of their caller, so the
   * next request of a chain has the same parent.
   */
  public static GroupAccess of(GroupAccess access, ObservationRegistry registry) {
    return ObservedCalls.wrap(GroupAccess.class, access, registry);
  }

  /**
   * Observes the commands with a trace that a node gets for its managed groups.
   *
   * @return ends the observing
   */
  public static Runnable serve(Node node, ObservationRegistry registry) {
    return node.control().listen(new Serving(registry));
  }

  private record Serving(ObservationRegistry registry) implements RequestListener {
    @Override
    public Consumer<Status> received(
        String group, Optional<MachineTypes.Label> label, Map<String, String> trace) {
      ReceiverContext<Map<String, String>> context = new ReceiverContext<>(Map::get, Kind.SERVER);
      context.setCarrier(trace);
      String type = label.map(MachineTypes.Label::type).orElse("unknown");
      Observation observation =
          Observation.createNotStarted("skywalker.serve", () -> context, registry)
              .contextualName("serve " + type)
              .lowCardinalityKeyValue("type", type)
              .highCardinalityKeyValue("group", group)
              .start();
      return status -> observation.lowCardinalityKeyValue("status", status.name()).stop();
    }
  }
}
