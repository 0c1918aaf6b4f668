package io.github.skywalker.paxos.tool;

import io.github.skywalker.paxos.operations.Operations;
import io.github.skywalker.paxos.operations.Report;
import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.paxos.operations.Row;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Waits until shards have their new number, and prints the progress. */
final class SplitWait {

  private static final long PERIOD_MILLIS = 200;

  /** An unchanged line is printed again after so many periods, with the warnings of the nodes. */
  private static final int QUIET_PERIODS = 25;

  private SplitWait() {}

  /** Returns the final result. */
  static Report untilDone(Transport transport, Request request, Report first, PrintWriter progress)
      throws IOException {
    Row begun = first.results().getFirst();
    // With the number, a repetition cannot begin a further split.
    Request again =
        new Request(
            request.operation(), List.of(begun.text("name"), begun.text("count")), request.node());
    Set<String> explained = new HashSet<>();
    String printed = "";
    Report report = first;
    for (int quiet = 0; report.results().stream().anyMatch(row -> row.has("awaits")); quiet++) {
      String line = request.show(report);
      if (!line.equals(printed) || quiet >= QUIET_PERIODS) {
        progress.print(line);
        if (line.equals(printed)) {
          transport
              .call(new Request(Operations.named("status"), List.of(), request.node()))
              .results()
              .stream()
              .flatMap(row ->
                  row.all("warning").stream()
                      .map(text -> "  node " + row.text("address") + " warns: " + text))
              .filter(explained::add)
              .forEach(progress::println);
        }
        progress.flush();
        printed = line;
        quiet = 0;
      }
      Waiting.pause(PERIOD_MILLIS, "The command was interrupted. The present doubling continues.");
      report = transport.call(again);
    }
    return report;
  }
}
