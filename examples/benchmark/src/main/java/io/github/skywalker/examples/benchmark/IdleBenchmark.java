package io.github.skywalker.examples.benchmark;

import io.github.skywalker.api.Member;
import io.github.skywalker.examples.benchmark.load.Workload;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import io.github.skywalker.examples.benchmark.system.Endpoints;
import io.github.skywalker.examples.benchmark.system.RemoteNode;
import io.github.skywalker.examples.benchmark.system.SkywalkerSystem;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/**
 * Measures three processes with thousands of idle groups: their processor time, the time to restart
 * a node, and the time until the groups of a killed node have new masters. The groups have fast
 * failover.
 */
final class IdleBenchmark {

  /** The time limit for the election of all masters. */
  private static final Duration LONGEST = Duration.ofMinutes(10);

  /** The time in which a restarted node becomes master of its share of the groups. */
  private static final Duration SETTLING = Duration.ofSeconds(10);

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
      awaitMasters(all(), begun, "had a master");
      watch();
      Member restarted = members.get(0);
      restart(restarted);
      kill(mostLeading());
    } finally {
      Endpoints.close(new ArrayList<>(endpoints.values()));
    }
  }

  private void start(Member member) throws IOException {
    Path own = directory.resolve("node-" + member.nodeId());
    endpoints.put(member.nodeId(), RemoteNode.start(member, members, work, own, "--fast-failover"));
  }

  private BitSet all() {
    BitSet groups = new BitSet();
    groups.set(0, work.groups());
    return groups;
  }

  /** Waits until each of these groups has a master. Prints the times. */
  private void awaitMasters(BitSet groups, long begun, String what) throws IOException {
    BitSet missing = (BitSet) groups.clone();
    List<Double> times = new ArrayList<>();
    long said = System.nanoTime();
    while (!missing.isEmpty()) {
      for (RemoteNode endpoint : endpoints.values()) {
        for (int group : endpoint.electedGroups()) {
          if (missing.get(group)) {
            missing.clear(group);
            times.add(since(begun));
          }
        }
      }
      if (since(begun) > LONGEST.toSeconds()) {
        throw new IOException(stuck(missing));
      }
      if (since(said) >= 1 && !missing.isEmpty()) {
        said = System.nanoTime();
        say("  %,d of %,d groups after %.0f s", times.size(), groups.cardinality(), since(begun));
      }
      Waiting.sleep(LOOK);
    }
    say(
        "%,d groups %s after %.2f s (median), %.2f s (99th percentile), %.2f s (last)",
        times.size(), what, at(times, 0.5), at(times, 0.99), at(times, 1));
  }

  private String stuck(BitSet missing) throws IOException {
    int group = missing.nextSetBit(0);
    StringBuilder text = new StringBuilder();
    text.append(missing.cardinality()).append(" groups still have no master; one of them:");
    for (RemoteNode endpoint : endpoints.values()) {
      text.append(System.lineSeparator()).append(endpoint.report(group));
    }
    return text.toString();
  }

  /** Returns a quantile of times in ascending order. */
  private static double at(List<Double> times, double share) {
    return times.isEmpty() ? 0 : times.get((int) Math.ceil(share * times.size()) - 1);
  }

  private void watch() throws IOException {
    say("warming up for %d s", work.warmup().toSeconds());
    Waiting.sleep(work.warmup());
    for (RemoteNode endpoint : endpoints.values()) {
      var unused = endpoint.take();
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
    BitSet ledGroups = ledGroups(member.nodeId());
    long closing = System.nanoTime();
    try (RemoteNode leaving = remove(member.nodeId())) {
      leaving.beginToClose();
      awaitMasters(ledGroups, closing, "had another master");
    }
    say(
        "node %d closed in %.1f s; it was master of %,d groups",
        member.nodeId(), since(closing), ledGroups.cardinality());
    long begun = System.nanoTime();
    start(member);
    say("node %d started again in %.1f s", member.nodeId(), since(begun));
    Waiting.sleep(SETTLING);
  }

  private RemoteNode remove(int node) {
    RemoteNode removed = endpoints.remove(node);
    if (removed == null) {
      throw new IllegalStateException("Node " + node + " does not run");
    }
    return removed;
  }

  private BitSet ledGroups(int node) throws IOException {
    BitSet ledGroups = new BitSet();
    RemoteNode endpoint = endpoints.get(node);
    if (endpoint != null) {
      endpoint.ledGroups().forEach(ledGroups::set);
    }
    return ledGroups;
  }

  private int mostLeading() throws IOException {
    int most = 0;
    int found = members.get(0).nodeId();
    for (int node : endpoints.keySet()) {
      int leads = ledGroups(node).cardinality();
      if (leads > most) {
        most = leads;
        found = node;
      }
    }
    return found;
  }

  /** Kills a node, which simulates a crash. */
  private void kill(int node) throws IOException {
    BitSet ledGroups = ledGroups(node);
    say("killing node %d, the master of %,d groups", node, ledGroups.cardinality());
    long begun = System.nanoTime();
    remove(node).kill();
    awaitMasters(ledGroups, begun, "had another master");
  }

  private static double since(long nanos) {
    return (System.nanoTime() - nanos) / NANOS_PER_SECOND;
  }

  private void say(String format, Object... arguments) {
    out.println(String.format(Locale.ROOT, format, arguments));
  }
}
