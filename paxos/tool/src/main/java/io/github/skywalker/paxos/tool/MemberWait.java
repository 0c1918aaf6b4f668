package io.github.skywalker.paxos.tool;

import io.github.skywalker.paxos.operations.Report;
import io.github.skywalker.paxos.operations.Request;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.HashSet;
import java.util.Set;

/** Repeats a change of members in a managed cluster until its moves have ended. */
final class MemberWait {

  private static final long PERIOD_MILLIS = 500;

  /** The progress is printed after so many periods. */
  private static final int QUIET_PERIODS = 10;

  /** A node that is to join may be starting. It gets so many periods to appear. */
  private static final int START_PERIODS = 60;

  private MemberWait() {}

  /** Returns the final result, which is {@code first} if that awaits nothing. */
  static Report untilDone(Transport transport, Request request, Report first, PrintWriter progress)
      throws IOException {
    Set<String> explained = new HashSet<>();
    Report report = first;
    int absent = 0;
    for (int period = 0; ; period++) {
      long moving = awaiting(report, "moves");
      absent = moving > 0 ? 0 : absent + 1;
      if (moving == 0 && (awaiting(report, "node") == 0 || absent > START_PERIODS)) {
        return report;
      }
      if (period % QUIET_PERIODS == 0) {
        progress.println(
            moving == 0 ? "Waiting for the new node" : "Groups that wait for a move: " + moving);
        report.notes().stream().filter(explained::add).forEach(progress::println);
        progress.flush();
      }
      Waiting.pause(PERIOD_MILLIS, "The command was interrupted. The moves continue.");
      report = transport.call(request);
    }
  }

  private static long awaiting(Report report, String subject) {
    return report.results().stream().filter(row -> row.is("awaits", subject)).count();
  }
}
