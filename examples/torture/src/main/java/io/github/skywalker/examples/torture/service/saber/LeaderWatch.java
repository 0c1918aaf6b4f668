package io.github.skywalker.examples.torture.service.saber;

import io.github.skywalker.examples.torture.cluster.Addresses;
import io.github.skywalker.examples.torture.cluster.Background;
import io.github.skywalker.examples.torture.cluster.Cluster;
import io.github.skywalker.examples.torture.cluster.NodeProcess;
import io.github.skywalker.examples.torture.node.MasterReport;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds the times in which a node is master, from its metrics. A node wins an election for each
 * mastership, so it was master all the time between two answers with the same number of elections.
 * The start of such a period serves as the version of the mastership.
 */
final class LeaderWatch implements Background.Activity {

  /** The server reads its figures anew when they are older than this. */
  private static final long MAX_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final int PAUSE_MILLIS = 100;
  private static final int ANSWER_MILLIS = 8000;

  private record Term(NodeProcess process, long electionsWon) {}

  private final Cluster cluster;
  private final Addresses addresses;
  private final int place;
  private @Nullable Term term;
  private long sinceNanos;

  /** Watches the node at a place of {@link Cluster#nodeAt}. */
  LeaderWatch(Cluster cluster, Addresses addresses, int place) {
    this.cluster = cluster;
    this.addresses = addresses;
    this.place = place;
  }

  @Override
  public void run() throws IOException, InterruptedException {
    Thread.sleep(PAUSE_MILLIS);
    int node = cluster.nodeAt(place);
    Optional<NodeProcess> process = cluster.findProcess(node);
    long before = System.nanoTime();
    String metrics = new AdminPage(addresses, node, ANSWER_MILLIS).get("/metrics");
    long after = System.nanoTime();
    // A slow answer can mix figures of two moments.
    if (after - before >= MAX_AGE_NANOS
        || process.filter(NodeProcess::isAlive).isEmpty()
        || AdminPage.metric(metrics, "skywalker_groups_led") == 0) {
      return;
    }
    Term now = new Term(process.get(), AdminPage.metric(metrics, "skywalker_elections_won_total"));
    long untilNanos = before - MAX_AGE_NANOS;
    if (!now.equals(term)) {
      term = now;
      sinceNanos = after;
    } else if (untilNanos > sinceNanos) {
      cluster.masterships().add(new MasterReport(node, 0, sinceNanos, sinceNanos, untilNanos));
    }
  }
}
