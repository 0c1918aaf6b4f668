package io.github.skywalker.paxos.tool;

import io.github.skywalker.api.Layout;
import io.github.skywalker.paxos.operations.NodeProgress;
import io.github.skywalker.paxos.operations.Operations;
import io.github.skywalker.paxos.operations.Report;
import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.paxos.operations.Row;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Waits until a node of a managed cluster has no replicas, and prints the progress. */
final class DrainWait {

  private static final long PERIOD_MILLIS = 500;

  /** An unchanged line is printed again after so many periods, with possible reasons. */
  private static final int QUIET_PERIODS = 10;

  private final Transport transport;
  private final PrintWriter progress;
  private final Set<String> explained = new HashSet<>();

  DrainWait(Transport transport, PrintWriter progress) {
    this.transport = transport;
    this.progress = progress;
  }

  /**
   * Returns when a node is empty.
   *
   * @param asked the node that has begun the drain, and so knows of it; 0 for the default
   * @throws IOException if the drain cannot end without an operator, or no node answers
   */
  void untilEmpty(long id, int asked) throws IOException {
    String printed = "";
    for (int quiet = 0; ; quiet++) {
      Report zones = call("zones", asked);
      Row node =
          zones.results().stream().filter(row -> row.is("node", id)).findFirst().orElse(null);
      // The catalog forgets a node that is empty and down. A node that starts has a note, and may
      // not know all nodes yet.
      if (node == null ? zones.notes().isEmpty() : isEmpty(node, zones.notes())) {
        return;
      }
      String line =
          node == null
              ? String.join(" ", zones.notes())
              : NodeProgress.draining(node, call("moves", asked).results());
      boolean isStalled = line.equals(printed) && quiet >= QUIET_PERIODS;
      if (!line.equals(printed) || isStalled) {
        progress.println(line);
        if (isStalled && node != null) {
          explain(id, zones.notes(), asked);
        }
        progress.flush();
        printed = line;
        quiet = 0;
      }
      Waiting.pause(PERIOD_MILLIS, "The command was interrupted. The node stays draining.");
    }
  }

  private Report call(String operation, int asked) throws IOException {
    return transport.call(new Request(Operations.named(operation), List.of(), asked));
  }

  /**
   * Prints the notes of the cluster and the warnings of the other nodes, each of them once. Only a
   * node itself knows for sure why it takes no replica, for example that its machine is too old.
   */
  private void explain(long id, List<String> notes, int asked) throws IOException {
    Stream<String> warnings =
        call("status", asked).results().stream()
            .filter(row -> !row.is("node", id))
            .flatMap(row ->
                row.all("warning").stream()
                    .map(warning -> "node " + row.text("address") + " warns: " + warning));
    for (String reason : Stream.concat(notes.stream(), warnings).toList()) {
      if (explained.add(reason)) {
        progress.println("  " + reason);
      }
    }
  }

  private static boolean isEmpty(Row node, List<String> notes) throws IOException {
    String name = "Node " + node.text("address");
    if (node.is("state", Layout.State.ACTIVE)) {
      throw new IOException(name + " is no longer draining: \"undrain\" has ended that.");
    }
    if (node.is("stuck", true)) {
      throw new IOException(
          name
              + " is not empty, and stays draining. Replicas left: "
              + node.text("replicas")
              + "."
              + Stream.concat(node.all("obstacle").stream(), notes.stream())
                  .map(reason -> System.lineSeparator() + "  " + reason)
                  .collect(Collectors.joining()));
    }
    return node.number("replicas") == 0;
  }
}
