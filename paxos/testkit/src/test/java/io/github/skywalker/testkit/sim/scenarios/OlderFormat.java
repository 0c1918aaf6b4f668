package io.github.skywalker.testkit.sim.scenarios;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.github.skywalker.api.Formats;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.testkit.sim.loads.CatalogOperator;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Lets a managed cluster begin in format 3, and finalizes its upgrade. */
@NullMarked
final class OlderFormat {

  private static final int FORMAT = 3;
  private static final Path MADE_FOR = Path.of("/data/made-for-format").toAbsolutePath();

  private final Script script;
  private final CatalogOperator operator;

  /** Whether a finalization has succeeded, or the run needs none. */
  private boolean isOver;

  OlderFormat(Script script, CatalogOperator operator) {
    this.script = script;
    this.operator = operator;
    this.isOver = !script.swarm.has(Feature.OLDER_FORMAT);
  }

  /** Gives a host a new data directory, as the version with the older format creates it. */
  void createDirectory(Host host) {
    host.start();
    host.kill();
    try {
      DurableFiles.write(host.disk(), MADE_FOR, Integer.toString(FORMAT).getBytes(US_ASCII));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Whether some nodes run, and all of them use the older format. */
  boolean isInUse() {
    return !isOver
        && formats().findAny().isPresent()
        && formats().allMatch(formats -> formats.enabled() <= FORMAT);
  }

  /** Whether the cluster has the features of the newest format. */
  boolean isOver() {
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
        && Script.node(host).formats().enabled() >= FORMAT) {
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
