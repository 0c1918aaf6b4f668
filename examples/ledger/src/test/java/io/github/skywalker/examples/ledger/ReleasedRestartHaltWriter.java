package io.github.skywalker.examples.ledger;

import io.github.skywalker.api.GroupReport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Writes the test data for {@link ReleasedRestartHaltTest}: the directories of {@link FeedNodes}
 * whose group has halted at an orderly restart. It runs with the ledger's jar of version 0.4.0, and
 * fails with a version that does not halt.
 *
 * <p>The data has two clusters:
 *
 * <ul>
 *   <li>In {@link #HALTED}, the group has halted on all three nodes. It has halted on node 0 for so
 *       long before the others that the catalog lists that replica as failed.
 *   <li>In {@link #REPLACED}, it has first halted on node 0. The catalog has moved that replica to
 *       node 3, and node 0 has set its files aside. Then the group has halted on nodes 1 and 2.
 * </ul>
 */
final class ReleasedRestartHaltWriter {
  static final String HALTED = "halted";
  static final String REPLACED = "replaced";

  private static final Duration REPLACE_AFTER = Duration.ofSeconds(10);
  private static final List<String> ADDRESSES =
      IntStream.range(0, 4).mapToObj(node -> "127.0.0.1:" + (27_231 + node)).toList();

  private ReleasedRestartHaltWriter() {}

  /** Fills the directory that the argument names. */
  public static void main(String[] arguments) throws Exception {
    Path halted = Path.of(arguments[0], HALTED);
    try (FeedNodes nodes = new FeedNodes(halted, ADDRESSES, REPLACE_AFTER)) {
      nodes.found();
      nodes.serveClients();
      halt(nodes, 0);
      await("the note of the catalog", () -> nodes.notes(1).toString().contains("does not work"));
      halt(nodes, 1, 2);
    }

    Path replaced = Path.of(arguments[0], REPLACED);
    try (FeedNodes nodes = new FeedNodes(replaced, ADDRESSES, REPLACE_AFTER)) {
      nodes.found();
      nodes.serveClients();
      nodes.start(3);
      nodes.node(3).ready().get(60, TimeUnit.SECONDS);
      halt(nodes, 0);
      Path aside = setAside(replaced, nodes.group(1).orElseThrow().id());
      await("the replacement", () -> Files.exists(aside));
      halt(nodes, 1, 2);
    }
  }

  /** Returns the directory in which node 0 keeps its replaced replica. */
  static Path setAside(Path cluster, int group) {
    return FeedNodes.dataOf(cluster, 0).resolve("set-aside").resolve(Integer.toString(group));
  }

  private static void halt(FeedNodes nodes, int... inOrder) throws Exception {
    for (int node : inOrder) {
      nodes.restart(node);
      awaitHalt(nodes, node);
    }
  }

  private static void awaitHalt(FeedNodes nodes, int node) throws InterruptedException {
    await(
        "the halt on node " + node,
        () ->
            nodes
                .report(node)
                .flatMap(GroupReport::haltReason)
                .filter(reason -> reason.contains("cannot be applied"))
                .isPresent());
  }

  /** The jar of the release has no library for waiting. */
  private static void await(String what, BooleanSupplier condition) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - end > 0) {
        throw new IllegalStateException("Timeout while waiting for " + what);
      }
      Thread.sleep(50);
    }
  }
}
