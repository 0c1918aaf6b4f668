package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.world.Bounds;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Each member is at a site of its own, or five members are at three sites. Proposals and
 * linearizable reads must take about one round trip on each member, at a low and at a high rate.
 * Rules A10, A11, R6 and Q11.
 *
 * <p>The round trips between the sites take 30 or 100 ms.
 */
@NullMarked
final class Sites {
  private static final String INVARIANT = "one round trip from each member";

  private static final int[] ROUND_TRIP_MILLIS = {30, 100};

  /** The calls in one round trip: 20 and 5,000 in a second, with a round trip of 30 ms. */
  private static final double LOW_RATE = 0.6;

  private static final double HIGH_RATE = 150;

  private static final int LOW_CALLS = 20;
  private static final int HIGH_CALLS = 600;
  private static final int VALUE_BYTES = 100;

  /** The limits of the median, in round trips. The 99th percentile may take {@link #TAIL} more. */
  private static final double AT_MASTER = 1.1;

  private static final double AT_MEMBER = 1.2;
  private static final double TAIL = 0.2;

  /** On five sites, the vote of a third member needs another half round trip. */
  private static final double THIRD_VOTE = 0.5;

  /** Calls of one kind on one node, and the times of those that are answered. */
  private record Load(
      String name, Consumer<Consumer<String>> call, double limit, List<Long> nanos) {
    Load(String name, Consumer<Consumer<String>> call, double limit) {
      this(name, call, limit, new ArrayList<>());
    }
  }

  private final Script script;
  private final Scheduler scheduler;
  private final long roundTrip;

  Sites(Script script) {
    this.script = script;
    this.scheduler = script.fabric.scheduler();
    this.roundTrip =
        ROUND_TRIP_MILLIS[Math.floorMod(script.swarm.seed.number(), 2)] * Scheduler.MILLIS;
  }

  void play() {
    boolean hasPairs = script.hosts.size() == 5 && script.random.nextBoolean();
    script.fabric.conditions().separate(hasPairs ? 2 : 1, roundTrip / 2);
    script.hosts.forEach(Host::start);
    script.awaitReady(script.hosts);
    script.pass(4 * script.swarm.leaseNanos); // The master may move once.
    List<Host> members = new ArrayList<>(script.hosts);
    members.removeIf(host -> LocalReplica.of(Script.node(host), 0).isMaster());
    Host master =
        script.hosts.stream().filter(host -> !members.contains(host)).findAny().orElse(null);
    if (master == null) {
      script.fabric.judge().fail(INVARIANT, "no master: %s", script.healths());
      return;
    }
    Host writer = members.remove(script.random.nextInt(members.size()));
    Host reader = members.get(script.random.nextInt(members.size()));
    double withVotes = AT_MEMBER + (script.hosts.size() > 3 && !hasPairs ? THIRD_VOTE : 0);
    for (boolean isHigh : new boolean[] {false, true}) {
      measure(isHigh, proposals("the master", master, AT_MASTER));
      measure(isHigh, proposals("a member", writer, withVotes));
      measure(isHigh, reads("the master", master, AT_MASTER));
      measure(isHigh, reads("a member", reader, AT_MEMBER));
    }
    measure(
        true,
        proposals("the master, mixed", master, AT_MASTER),
        proposals("a member, mixed", writer, withVotes),
        reads("the master, mixed", master, AT_MASTER),
        reads("a member, mixed", reader, withVotes));
  }

  private Load proposals(String where, Host host, double limit) {
    return new Load(
        "proposal at " + where,
        done -> script.propose(host, 0, VALUE_BYTES, result -> done.accept(result.status().name())),
        limit);
  }

  private static Load reads(String where, Host host, double limit) {
    Bounds bounds = host.process().bounds();
    return new Load(
        "read at " + where,
        done -> {
          bounds.reading(0);
          var _ =
              LocalReplica.of(Script.node(host), 0)
                  .readBarrier(ReadConsistency.LINEARIZABLE)
                  .whenComplete((instance, failure) -> {
                    bounds.readAnswered(0);
                    done.accept(failure == null ? "OK" : failure.toString());
                  });
        },
        limit);
  }

  /** Runs loads at the same time. Their calls arrive at random, as those of many clients do. */
  private void measure(boolean isHigh, Load... loads) {
    int calls = isHigh ? HIGH_CALLS : LOW_CALLS;
    double meanPause = roundTrip / (isHigh ? HIGH_RATE : LOW_RATE);
    for (Load load : loads) {
      long at = scheduler.now();
      for (int i = 0; i < calls; i++) {
        at += (long) (meanPause * script.random.nextExponential());
        scheduler.at(at, () -> call(load));
      }
    }
    for (Load load : loads) {
      script.await("the answers of each " + load.name, () -> load.nanos.size() == calls);
      if (!script.hasFailed()) {
        check(load, isHigh ? "high rate" : "low rate");
      }
    }
  }

  private void call(Load load) {
    long start = scheduler.now();
    load.call.accept(status -> {
      load.nanos.add(scheduler.now() - start);
      if (!status.equals("OK")) {
        script.fabric.judge().fail(INVARIANT, "a %s ends with %s", load.name, status);
      }
    });
  }

  private void check(Load load, String rate) {
    Collections.sort(load.nanos);
    double median = (double) load.nanos.get(load.nanos.size() / 2) / roundTrip;
    double tail = (double) load.nanos.get(load.nanos.size() * 99 / 100) / roundTrip;
    script.fabric.figures().add("calls between sites", load.nanos.size());
    if (median > load.limit || tail > load.limit + TAIL) {
      script
          .fabric
          .judge()
          .fail(
              INVARIANT,
              "%s, %s: %s round trips at the median and the 99th percentile; the limit is %s",
              load.name,
              rate,
              String.format(Locale.ROOT, "%.2f and %.2f", median, tail),
              String.format(Locale.ROOT, "%.1f and %.1f", load.limit, load.limit + TAIL));
    }
  }
}
