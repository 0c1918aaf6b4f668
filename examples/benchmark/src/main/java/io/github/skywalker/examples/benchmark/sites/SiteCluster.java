package io.github.skywalker.examples.benchmark.sites;

import io.github.skywalker.examples.benchmark.load.Load;
import io.github.skywalker.examples.benchmark.load.LoadTotals;
import io.github.skywalker.examples.benchmark.load.Sample;
import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import io.github.skywalker.examples.benchmark.system.ChildProcess;
import io.github.skywalker.examples.benchmark.system.Endpoint;
import io.github.skywalker.examples.benchmark.system.Endpoints;
import io.github.skywalker.examples.benchmark.system.RemoteNode;
import io.github.skywalker.examples.service.relay.Relay;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * One group whose members reach each other only through a {@link Relay}. The first node is the
 * master, and the second one takes the calls for another member.
 */
public final class SiteCluster implements Closeable {

  private static final Duration LONGEST_ELECTION = Duration.ofMinutes(1);
  private static final Duration LONGEST_LAG = Duration.ofMinutes(1);
  private static final Duration LONGEST_SILENCE = Duration.ofMinutes(1);
  private static final double NANOS_PER_SECOND = 1e9;

  private final Relay relay;
  private final LongLink longLink;
  private final LinkProbe probe;
  private final Workload work;
  private final List<Endpoint> nodes = new ArrayList<>();

  /** A client at its own site, which keeps the window full in place of the master. */
  private @Nullable Endpoint client;

  private LoadTotals answers = LoadTotals.none(1);

  /**
   * Starts the relay of a cluster that has no nodes yet.
   *
   * @param work gives the size of the values, the window, and the times of each measurement
   */
  public SiteCluster(Duration roundTrip, Workload work) throws IOException {
    this.work = work;
    this.relay = new Relay();
    this.longLink = new LongLink(roundTrip);
    this.probe = new LinkProbe(relay, longLink);
  }

  /** Corrects the delay of the relay. Returns its round trips afterwards, in nanoseconds. */
  public Histogram calibrateLink() throws IOException {
    Duration time = work.duration().dividedBy(4);
    longLink.correct(Duration.ofNanos(probe.measure(time).getMinValue()));
    return probe.measure(time);
  }

  /** Returns the number of processes for the members, and for the client if there is one. */
  public int processesFor(int members) {
    return members + (work.proposeAt() == Workload.ProposeAt.CLIENT ? 1 : 0);
  }

  /** Starts one node in each process. If there is a client, it gets the last process. */
  public void startNodes(List<ChildProcess> processes, Path directory) throws IOException {
    List<Site> sites = Site.find(processes.size() - processesFor(0));
    for (Site site : sites) {
      relay.forward(site.relayAddress(), site.nodeAddress(), longLink, longLink);
    }
    List<String> words = sites.stream().map(Site::toString).toList();
    for (int id = 1; id <= sites.size(); id++) {
      Path own = directory.resolve("node-" + id);
      nodes.add(RemoteNode.open(processes.get(id - 1), id, words, work, own));
    }
    if (processes.size() > sites.size()) {
      client =
          RemoteNode.open(processes.get(sites.size()), processes.size(), words, work, directory);
    }
  }

  /** Measures calls that start at a fixed rate per second. */
  public Measurement atRate(Call call, long rate) throws IOException {
    return measure(nodes.get(call.isAtMaster() ? 0 : 1), call, 1, rate, work.warmup());
  }

  /** Measures proposals of the master or of the client that keep the window full. */
  public Measurement withFullWindow(Duration warmup) throws IOException {
    return measure(
        client != null ? client : nodes.get(0), Call.PROPOSAL_AT_MASTER, work.window(), 0, warmup);
  }

  private Measurement measure(Endpoint node, Call call, int lanes, long rate, Duration warmup)
      throws IOException {
    Endpoints.moveLeaderToFirst(nodes, LONGEST_ELECTION);
    node.begin(
        new Load(
            1,
            Collections.nCopies(lanes, List.of(0)),
            work.valueBytes(),
            call.isRead() ? 1 : 0,
            Workload.Consistency.LINEARIZABLE,
            rate));
    Waiting.sleep(warmup);
    Measurement measurement = measureAndFinish(node, call);
    // Also waits for lagging replicas, whose work would disturb the next load.
    Endpoints.check(nodes, answers, LONGEST_LAG);
    return measurement;
  }

  /** Measures a running load for one duration, or for several if no call succeeds in the first. */
  private Measurement measureAndFinish(Endpoint node, Call call) throws IOException {
    Histogram latencies = new Histogram(Sample.DIGITS);
    Histogram link = new Histogram(Sample.DIGITS);
    long failures = 0;
    long nanos;
    // The clock is read before each request: a node ends its period at once, and answers later.
    long begun = System.nanoTime();
    node.take();
    do {
      link.add(probe.measure(work.duration()));
      nanos = System.nanoTime() - begun;
      Sample sample = node.take();
      latencies.add(call.isRead() ? sample.reads() : sample.proposals());
      failures += sample.errors();
    } while (latencies.getTotalCount() == 0 && nanos < LONGEST_SILENCE.toNanos());
    answers = answers.plus(node.finish());
    boolean masterStayed = !nodes.get(0).ledGroups().isEmpty();
    return new Measurement(latencies, failures, nanos / NANOS_PER_SECOND, link, masterStayed);
  }

  /** Closes the nodes and the relay. The processes can then start other nodes. */
  @Override
  public void close() throws IOException {
    try (relay;
        probe) {
      if (client != null) {
        nodes.add(client);
      }
      // The master is last, so that no other node has to take over.
      Collections.reverse(nodes);
      Endpoints.close(nodes);
    }
  }
}
