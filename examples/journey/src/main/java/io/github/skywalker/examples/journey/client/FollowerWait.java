package io.github.skywalker.examples.journey.client;

import static io.github.skywalker.examples.journey.client.ClientPortTransport.clientAddress;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Member;
import io.github.skywalker.examples.journey.protocol.ClusterName;
import io.github.skywalker.examples.journey.protocol.Fields;
import io.github.skywalker.examples.service.cli.LaunchCommand;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.examples.service.shell.ShellException;
import io.github.skywalker.paxos.operations.NodeProgress;
import io.github.skywalker.paxos.operations.Row;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The shell command {@code add-follower}. */
record FollowerWait(Servers servers, Router.Pause pause, PrintWriter out, PrintWriter err) {

  private static final int POLL_MILLIS = 1_000;

  /** The number of polls without progress after which the shell stops waiting. */
  private static final int MAX_IDLE_POLLS = 60;

  /** Waits until a follower has learned everything that is chosen now. Prints its progress. */
  int awaitFollower(Member follower) throws ShellException, InterruptedException {
    servers.findNewServers(); // The follower may be a witness.
    List<Fields> goals = askFirst("REPORT", follower);
    boolean isManaged = Servers.isManaged(goals);
    if (isManaged) { // Such a node follows only the catalog, and gets other groups by moves.
      goals = goals.stream().filter(group -> isCatalog(group.toRow())).toList();
    }
    long before = -1;
    int idlePolls = 0;
    while (idlePolls < MAX_IDLE_POLLS) {
      List<Row> all = reportOf(follower);
      if (all == null) {
        err.println(hintToStart(follower, isManaged));
        return 1;
      }
      List<Row> report = isManaged ? all.stream().filter(FollowerWait::isCatalog).toList() : all;
      if (hasCaughtUp(report, goals)) {
        out.printf(
            "node %d follows %s%n",
            follower.nodeId(), isManaged ? "the catalog" : report.size() + " groups");
        return 0;
      }
      out.println(NodeProgress.catchingUp(follower.nodeId(), report));
      out.flush();
      idlePolls = NodeProgress.amount(report) > before ? 0 : idlePolls + 1;
      before = Math.max(before, NodeProgress.amount(report));
      pause.millis(POLL_MILLIS);
    }
    err.printf("Node %d makes no progress; see its log.%n", follower.nodeId());
    return 1;
  }

  private static boolean isCatalog(Row group) {
    return group.number("group") == Catalog.GROUP;
  }

  /** Tells the user how to start a follower that does not answer. */
  private String hintToStart(Member follower, boolean isManaged) throws ShellException {
    List<Fields> groups = askFirst("MEMBERS", follower);
    String members = groups.isEmpty() ? "" : String.join(",", groups.get(0).all("member"));
    String self = follower.toString();
    List<String> words = new ArrayList<>(List.of("server", "--id"));
    words.add(Integer.toString(follower.nodeId()));
    words.addAll(List.of("--address", self.substring(self.indexOf('=') + 1)));
    words.addAll(List.of("--follow", members));
    if (!isManaged) {
      words.addAll(List.of("--groups", Integer.toString(groups.size())));
      askFirst("BACKUP", follower).stream()
          .flatMap(line -> line.get("cluster").flatMap(ClusterName::parse).stream())
          .filter(cluster -> !cluster.name().isEmpty())
          .forEach(cluster -> words.addAll(List.of("--cluster", cluster.name())));
    }
    words.addAll(List.of("--data", "DIRECTORY"));
    return "Node "
        + follower.nodeId()
        + " does not answer at "
        + Addresses.show(clientAddress(follower))
        + ". To start it, run on its machine\n  "
        + LaunchCommand.line(words);
  }

  private List<Fields> askFirst(String what, Member except) throws ShellException {
    for (InetSocketAddress address : servers.all()) {
      try {
        if (!address.equals(clientAddress(except))) {
          return servers.inspect(address, what);
        }
      } catch (IOException unreachable) {
        // Ask the next server.
      }
    }
    throw new ShellException("No server answers (" + servers.failures() + ").");
  }

  /** Returns the report of a node; null if the node does not answer, and empty while it joins. */
  private @Nullable List<Row> reportOf(Member node) {
    try {
      return new ClientPortTransport(servers).reportOf(node);
    } catch (IOException unreachable) {
      return null;
    }
  }

  private static boolean hasCaughtUp(List<Row> report, List<Fields> goals) {
    for (int i = 0; i < goals.size(); i++) {
      long applied = i < report.size() ? report.get(i).number("appliedUpTo") : -1;
      if (applied < goals.get(i).number("chosenUpTo").orElse(0L)) {
        return false;
      }
    }
    return true;
  }
}
