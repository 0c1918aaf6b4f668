package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.Formats;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.storage.node.NodeMeta;
import io.github.skywalker.testkit.sim.loads.CatalogOperator;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Lets a managed cluster begin in the format of the last release, and finalizes its upgrade. */
@NullMarked
final class OlderFormat {

  private static final Path DATA = Path.of("/data").toAbsolutePath();

  private final Script script;
  private final CatalogOperator operator;

  /** Whether a finalization has succeeded, or the run needs none. */
  private boolean isOver;

  OlderFormat(Script script, CatalogOperator operator) {
    this.script = script;
    this.operator = operator;
    this.isOver = !script.swarm.has(Feature.OLDER_FORMAT);
  }

  /** Gives the founders data directories as they have them in a cluster of the last release. */
  void createDirectories(List<Host> founders) {
    if (isOver) {
      return;
    }
    for (Host host : founders) {
      host.start();
      host.kill();
      try {
        NodeMeta meta = Objects.requireNonNull(NodeDirectory.stored(host.disk(), DATA));
        try (NodeDirectory directory =
            NodeDirectory.open(host.disk(), DATA, meta.clusterName(), meta.nodeId(), new byte[1])) {
          directory.finalizeFormat(Releases.LAST_FORMAT);
        }
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
    }
  }

  /** Whether some nodes run, and all of them use the older format. */
  boolean isInUse() {
    return !isOver
        && formats().findAny().isPresent()
        && formats().allMatch(formats -> formats.enabled() == Releases.LAST_FORMAT);
  }

  /** Whether the cluster has the features of the newest format. */
  private boolean isOver() {
    return isOver && formats().allMatch(Formats::isFinalized);
  }

  private Stream<Formats> formats() {
    return script.hosts.stream().filter(Host::isOpen).map(host -> Script.node(host).formats());
  }

  /** Asks a host to finalize the upgrade. That fails while a node is down. */
  void tryToFinalize(Host host) {
    if (!isOver
        && host.isOpen()
        && !host.isWitness()
        && !Script.node(host).control().catalog().layout().clusterId().isEmpty()) {
      operator.call(
          host, "finalize", node -> node.control().finalizeUpgrade().thenRun(() -> isOver = true));
    }
  }

  /** Finalizes the upgrade of a cluster without faults. */
  void finish() {
    script.await(
        "the newest format",
        () -> {
          if (!operator.isCalling()) {
            tryToFinalize(script.hosts.get(0));
          }
          return isOver();
        });
  }

  boolean needsFinalization() {
    return !isOver;
  }
}
