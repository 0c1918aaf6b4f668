package io.github.skywalker.testkit.sim.faults;

import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Fabric;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.SimConnection;
import io.github.skywalker.testkit.sim.world.Swarm;
import io.github.skywalker.testkit.sim.world.Trace;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;

/** Causes network faults: broken connections, delayed links and partitions. */
final class LinkFaults {

  private final Swarm swarm;
  private final Scheduler scheduler;
  private final Agenda agenda;
  private final Fabric fabric;
  private final List<Host> hosts;
  private final Crashes crashes;
  private final Figures figures;
  private final Trace trace;
  private long wandersUntil;

  LinkFaults(Script script, Agenda agenda, Crashes crashes) {
    this.swarm = script.swarm;
    this.scheduler = script.fabric.scheduler();
    this.agenda = agenda;
    this.fabric = script.fabric;
    this.hosts = script.hosts;
    this.crashes = crashes;
    this.figures = script.fabric.figures();
    this.trace = script.fabric.trace();
  }

  /** Ends a random connection. */
  void reset(SplittableRandom random) {
    List<SimConnection> connections = fabric.connections();
    if (!connections.isEmpty()) {
      SimConnection connection = connections.get(random.nextInt(connections.size()));
      figures.count(connection.inFlight() > 0 ? "resets" : "resets of idle connections");
      connection.end();
    }
  }

  /** Silences some connections to and from a node. */
  void silence(SplittableRandom random, Host host) {
    for (SimConnection connection : fabric.connections()) {
      boolean isOfHost = connection.toHost() == host.id() || connection.from().host() == host.id();
      if (isOfHost && random.nextBoolean()) {
        connection.silence();
        figures.count("connections silenced");
      }
    }
  }

  /** The nodes would replace them only after ten seconds, which are many leases in most runs. */
  void endSilentConnections() {
    List.copyOf(fabric.connections()).stream()
        .filter(SimConnection::isSilent)
        .forEach(SimConnection::end);
  }

  /** Delays the messages on some links of a node, in one direction or both. */
  void stall(SplittableRandom random, Host host) {
    long until = scheduler.now() + crashes.randomDuration(random);
    boolean to = random.nextBoolean();
    boolean from = !to || random.nextInt(3) == 0;
    for (Host other : hosts) {
      if (other != host && random.nextInt(3) != 0) {
        if (to) {
          fabric.conditions().stall(other.id(), host.id(), until);
        }
        if (from) {
          fabric.conditions().stall(host.id(), other.id(), until);
        }
      }
    }
    figures.count("stalls");
  }

  /** Cuts random links for a while. */
  void partition(SplittableRandom random) {
    boolean oneWay = random.nextInt(3) == 0;
    List<int[]> links = links(random, oneWay);
    if (links.isEmpty()) {
      return;
    }
    trace.event(0, "cuts %s", links.stream().map(link -> link[0] + "→" + link[1]).toList());
    long before = figures.of("messages cut off");
    links.forEach(link -> fabric.conditions().cut(link[0], link[1]));
    scheduler.after(
        random.nextLong(swarm.hasFastFailover() ? swarm.leaseNanos / 4 : 2 * Scheduler.SECONDS),
        () -> List.copyOf(fabric.connections()).forEach(this::endIfCut));
    scheduler.after(
        crashes.randomDuration(random),
        () -> {
          if (agenda.hasStopped()) {
            return;
          }
          trace.event(0, "heals");
          links.forEach(link -> fabric.conditions().heal(link[0], link[1]));
          String kind = oneWay ? "one-way partitions" : "partitions";
          boolean hit = figures.of("messages cut off") > before;
          figures.count(hit ? kind : kind + " that cut off nothing");
        });
  }

  /** The links of a node that are cut: those to it, those from it, or both. */
  private enum CutDirection {
    BOTH("in both directions"),
    TO("receives nothing"),
    FROM("sends nothing");

    final String text;

    CutDirection(String text) {
      this.text = text;
    }
  }

  /**
   * Cuts one node off, and the next one at the moment when the first returns. So the nodes that
   * have missed messages must decide without a node that knows them.
   */
  void wander(SplittableRandom random, Function<SplittableRandom, Host> next) {
    CutDirection shape = CutDirection.values()[random.nextInt(CutDirection.values().length)];
    // In half of the cases slightly longer than a lease, which is how long a leader may not know
    // that it was replaced. Otherwise any time up to four leases.
    double leases = random.nextBoolean() ? 1.1 + random.nextDouble() : 4 * random.nextDouble();
    long stay = (long) (swarm.leaseNanos * leases) + 1;
    int stations = 2 + random.nextInt(4);
    if (scheduler.now() < wandersUntil) {
      return; // Two such series at once would leave no node that could lead.
    }
    wandersUntil = scheduler.now() + stations * stay;
    for (int station = 0; station < stations; station++) {
      scheduler.after(
          station * stay,
          () -> {
            if (!agenda.hasStopped()) {
              cutOff(random, next.apply(random), shape, stay);
            }
          });
    }
    figures.count("cuts that wander");
  }

  private void cutOff(SplittableRandom random, Host host, CutDirection shape, long nanos) {
    boolean broken = random.nextBoolean();
    trace.event(host.id(), "is cut off for %d ms: %s", nanos / Scheduler.MILLIS, shape.text);
    for (Host other : hosts) {
      if (other != host && shape != CutDirection.FROM) {
        cut(other, host, nanos);
      }
      if (other != host && shape != CutDirection.TO) {
        cut(host, other, nanos);
      }
    }
    if (broken) { // Otherwise the connections survive and only lose messages.
      scheduler.after(
          random.nextLong(swarm.hasFastFailover() ? nanos / 8 + 1 : nanos),
          () -> List.copyOf(fabric.connections()).forEach(this::endIfCut));
    }
  }

  private void cut(Host from, Host to, long nanos) {
    fabric.conditions().cut(from.id(), to.id());
    scheduler.after(
        nanos,
        () -> {
          if (!agenda.hasStopped()) {
            fabric.conditions().heal(from.id(), to.id());
          }
        });
  }

  /**
   * Cuts the links between a leader and one other node, in one direction or both. The other node
   * may then try to lead, although all others still hear the leader.
   */
  void part(SplittableRandom random, Host host) {
    Host other = hosts.get(random.nextInt(hosts.size()));
    long nanos = (long) (swarm.leaseNanos * (1 + 3 * random.nextDouble()));
    int dice = random.nextInt(3);
    if (other == host) {
      return;
    }
    trace.event(
        host.id(), "is parted from node %d for %d ms", other.id(), nanos / Scheduler.MILLIS);
    if (dice != 0) {
      cut(host, other, nanos);
    }
    if (dice != 1) {
      cut(other, host, nanos);
    }
    figures.count("pairs parted");
  }

  /** Draws the links that a partition cuts, each as the ids of the sender and the receiver. */
  private List<int[]> links(SplittableRandom random, boolean oneWay) {
    List<int[]> links = new ArrayList<>();
    int one = 1 + random.nextInt(hosts.size());
    int shape = random.nextInt(4);
    long half = random.nextLong(1, 1L << hosts.size());
    for (Host a : hosts) {
      for (Host b : hosts) {
        boolean cut =
            switch (shape) {
              case 0 -> a.id() == one; // All links from one node, or also those to it.
              case 1 -> b.id() == one; // All links to one node, or also those from it.
              // From some nodes to all others.
              case 2 -> ((half >> (a.id() - 1)) & 1) > ((half >> (b.id() - 1)) & 1);
              default -> random.nextInt(3) == 0; // Random links.
            };
        if (cut && a != b) {
          links.add(new int[] {a.id(), b.id()});
          if (!oneWay) {
            links.add(new int[] {b.id(), a.id()});
          }
        }
      }
    }
    return links;
  }

  private void endIfCut(SimConnection connection) {
    if (fabric.conditions().isCut(connection.from().host(), connection.toHost())) {
      connection.end();
    }
  }
}
