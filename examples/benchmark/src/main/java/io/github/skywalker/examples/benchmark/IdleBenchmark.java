package io.github.skywalker.examples.benchmark;

import io.github.skywalker.api.Member;
import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import io.github.skywalker.examples.benchmark.system.ChildProcess;
import io.github.skywalker.examples.benchmark.system.Deployment;
import io.github.skywalker.examples.benchmark.system.Endpoints;
import io.github.skywalker.examples.benchmark.system.RemoteNode;
import io.github.skywalker.examples.benchmark.system.SkywalkerSystem;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Measures three processes with thousands of idle groups: their processor time, the time to restart
 * a node, and the time until the groups of a killed node have new masters. The groups have fast
 * failover.
 */
final class IdleBenchmark {

  /** The time limit for the election of all masters. */
  private static final Duration LONGEST = Duration.ofMinutes(10);

  private static final Duration SECOND = Duration.ofSeconds(1);

  /** The time between two checks for new masters. */
  private static final Duration LOOK = Duration.ofMillis(50);

  private static final double NANOS_PER_SECOND = 1e9;

  private final Workload work;
  private final Path directory;
  private final PrintStream out;
  private final List<Member> members;
  private final TreeMap<Integer, RemoteNode> endpoints = new TreeMap<>();

  /**
   * Creates a measurement.
   *
   * @param work the number of groups, and the duration of the idle time
   * @param out receives the results, and the progress every second
   */
  IdleBenchmark(Workload work, Path directory, PrintStream out) throws IOException {
    this.work = work;
    this.directory = directory;
    this.out = out;
    this.members = SkywalkerSystem.members();
  }

  void run() throws IOException {
    try {
      long begun = System.nanoTime();
      for (Member member : members) {
        start(member);
      }
      say("three nodes with %,d groups started in %.1f s", work.groups(), since(begun));
      awaitMasters(0, work.groups(), begun, "had a master");
      watch();
      Member restarted = members.get(0);
      awaitBalance();
      restart(restarted);
      awaitBalance();
      kill(members.get(1).nodeId());
    } finally {
      List<Closeable> exits = new ArrayList<>();
      endpoints.values().forEach(node -> exits.add(node::exit));
      Endpoints.close(exits);
    }
  }

  private void start(Member member) throws IOException {
    Path own = directory.resolve("node-" + member.nodeId());
    List<String> addresses = members.stream().map(Member::toString).toList();
    ChildProcess process = Deployment.startProcess(Main.class);
    try {
      endpoints.put(
          member.nodeId(), RemoteNode.open(process, member.nodeId(), addresses, work, own));
    } catch (IOException failed) {
      process.close();
      throw failed;
    }
  }

  /**
   * Waits until a running node knows a new master of each group of another node. Prints the times.
   * The node only counts, since lists of groups would take processor time from the elections.
   *
   * @param former the former master; 0 at the start
   */
  private void awaitMasters(int former, int groups, long begun, String what) throws IOException {
    RemoteNode observer = endpoints.firstEntry().getValue();
    List<Double> times = new ArrayList<>();
    long said = System.nanoTime();
    for (int missing = groups; missing > 0; Waiting.sleep(LOOK)) {
      missing = observer.groupsWithoutSuccessor(former);
      times.addAll(Collections.nCopies(Math.max(0, groups - missing - times.size()), since(begun)));
      if (since(begun) > LONGEST.toSeconds()) {
        throw new IOException(missing + " groups still have no master; see the log of the nodes");
      }
      if (since(said) >= 1 && missing > 0) {
        said = System.nanoTime();
        say("  %,d of %,d groups after %.0f s", times.size(), groups, since(begun));
      }
    }
    say(
        "%,d groups %s after %.2f s (median), %.2f s (99th percentile), %.2f s (last)",
        times.size(), what, at(times, 0.5), at(times, 0.99), at(times, 1));
  }

  /** Returns a quantile of times in ascending order. */
  private static double at(List<Double> times, double share) {
    return times.isEmpty() ? 0 : times.get((int) Math.ceil(share * times.size()) - 1);
  }

  private void watch() throws IOException {
    say("warming up for %d s", work.warmup().toSeconds());
    Waiting.sleep(work.warmup());
    for (RemoteNode endpoint : endpoints.values()) {
      var _ = endpoint.take();
    }
    long begun = System.nanoTime();
    while (System.nanoTime() - begun < work.duration().toNanos()) {
      Waiting.sleep(SECOND);
      say("  idle for %.0f of %d s", since(begun), work.duration().toSeconds());
    }
    double seconds = since(begun);
    double all = 0;
    StringBuilder each = new StringBuilder();
    for (RemoteNode endpoint : endpoints.values()) {
      double share = endpoint.take().cpuNanos() / NANOS_PER_SECOND / seconds;
      all += share;
      each.append(String.format(Locale.ROOT, " %.2f %%", 100 * share));
    }
    say(
        "%,d idle groups take %.2f %% of one core in three nodes, over %.0f s:%s",
        work.groups(), 100 * all, seconds, each);
  }

  /** Closes a node normally, and starts it again. */
  private void restart(Member member) throws IOException {
    int ledGroups = ledGroups(member.nodeId());
    long closing = System.nanoTime();
    RemoteNode leaving = remove(member.nodeId());
    try {
      leaving.beginToClose();
      awaitMasters(member.nodeId(), ledGroups, closing, "had another master");
    } finally {
      leaving.exit();
    }
    say(
        "node %d closed in %.1f s; it was master of %,d groups",
        member.nodeId(), since(closing), ledGroups);
    long begun = System.nanoTime();
    start(member);
    say("node %d started again in %.1f s", member.nodeId(), since(begun));
  }

  private RemoteNode remove(int node) {
    RemoteNode removed = endpoints.remove(node);
    if (removed == null) {
      throw new IllegalStateException("Node " + node + " does not run");
    }
    return removed;
  }

  private int ledGroups(int node) throws IOException {
    return Objects.requireNonNull(endpoints.get(node)).ledGroups().size();
  }

  /**
   * Waits until the nodes lead equal shares, so that each failure concerns a third of the groups.
   */
  private void awaitBalance() throws IOException {
    long begun = System.nanoTime();
    while (true) {
      List<Integer> shares = new ArrayList<>();
      for (int node : endpoints.keySet()) {
        shares.add(ledGroups(node));
      }
      if (Collections.min(shares) >= work.groups() / shares.size()) {
        return;
      }
      if (since(begun) > LONGEST.toSeconds()) {
        throw new IOException("The masters are not balanced: the nodes lead " + shares + " groups");
      }
      say("  waiting for balanced masters: %s", shares);
      Waiting.sleep(SECOND);
    }
  }

  /** Kills a node, which simulates a crash. */
  private void kill(int node) throws IOException {
    int ledGroups = ledGroups(node);
    say("killing node %d, the master of %,d groups", node, ledGroups);
    long begun = System.nanoTime();
    remove(node).kill();
    awaitMasters(node, ledGroups, begun, "had another master");
  }

  private static double since(long nanos) {
    return (System.nanoTime() - nanos) / NANOS_PER_SECOND;
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private void say(String format, Object... arguments) {
    out.println(String.format(Locale.ROOT, format, arguments));
  }
}
