package io.github.skywalker.examples.ledger;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.NodeOptions;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of {@code server} that replace defaults of the library. */
final class TuningFlags {
  @Option(names = "--lease-ms", paramLabel = "MILLIS", description = "lease of a master")
  private Optional<Long> leaseMillis = Optional.empty();

  @Option(
      names = "--checkpoint-instances",
      paramLabel = "N",
      description = "instances between two checkpoints of a tenant")
  private Optional<Long> checkpointInstances = Optional.empty();

  @Option(
      names = "--kept-instances",
      paramLabel = "N",
      description = "instances before a checkpoint that stay in the log")
  private Optional<Long> keptInstances = Optional.empty();

  @Option(
      names = "--digest-instances",
      paramLabel = "N",
      description = "instances between two comparisons of the replicas; equal on all nodes")
  private Optional<Long> digestInstances = Optional.empty();

  /** Returns the options of a node. Also checks those of the groups, which open only later. */
  NodeOptions.Builder nodeOptions() {
    applyTo(GroupOptions.builder(0));
    NodeOptions.Builder node = NodeOptions.builder();
    leaseMillis.map(Duration::ofMillis).ifPresent(node::lease);
    return node;
  }

  void applyTo(GroupOptions.Builder group) {
    checkpointInstances.ifPresent(group::checkpointInstances);
    keptInstances.ifPresent(group::keptInstances);
    digestInstances.ifPresent(group::digestInstances);
  }
}
