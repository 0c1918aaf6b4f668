package io.github.skywalker.paxos.tool;

import io.github.skywalker.api.Layout;
import io.github.skywalker.paxos.operations.NodeProgress;
import io.github.skywalker.paxos.operations.Operations;
import io.github.skywalker.paxos.operations.Report;
import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.paxos.operations.Row;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Waits until a node of a managed cluster has no replicas, and prints the progress. */
final class DrainWait {

  private static final long PERIOD_MILLIS = 500;

  /** An unchanged line is printed again after so many periods. */
  private static final int QUIET_PERIODS = 10;

  private final Transport transport;
  private final PrintWriter progress;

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
      Report zones = transport.call(new Request(Operations.named("zones"), List.of(), asked));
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
              : NodeProgress.draining(
                  node,
                  transport
                      .call(new Request(Operations.named("moves"), List.of(), asked))
                      .results());
      if (!line.equals(printed) || quiet >= QUIET_PERIODS) {
        progress.println(line);
        progress.flush();
        printed = line;
        quiet = 0;
      }
      pause();
    }
  }

  private static boolean isEmpty(Row node, List<String> notes) throws IOException {
    String name = "Node " + node.text("node");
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

  private static void pause() throws InterruptedIOException {
    try {
      Thread.sleep(PERIOD_MILLIS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("The command was interrupted. The node stays draining.");
    }
  }
}
