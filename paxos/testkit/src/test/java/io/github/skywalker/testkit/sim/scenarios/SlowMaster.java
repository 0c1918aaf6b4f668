package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.Master;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.loads.Masters;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * One node is paused most of the time, or has 256 kbit/s under load. It must hand its groups over,
 * and get them back only when it has been fast for a while. Before, all nodes are equally slow, and
 * no master may move. Rules N2, N3.
 */
@NullMarked
final class SlowMaster {

  private static final int BYTES_PER_SECOND = 32_000;
  private static final int VALUE_BYTES = 4_000;

  private final Script script;
  private final Masters masters;
  private final long leaseNanos;

  SlowMaster(Script script) {
    this.script = script;
    this.masters = new Masters(script);
    this.leaseNanos = script.swarm.leaseNanos;
  }

  void play() {
    script.fabric.conditions().calm();
    script.hosts.forEach(Host::start);
    masters.awaitBalance();
    masters.expectNoChange(
        "while all nodes were equally slow",
        () -> {
          script.hosts.forEach(host -> pauseOften(host, leaseNanos / 6, 10 * leaseNanos));
          script.pass(12 * leaseNanos);
        });
    Host slow =
        Collections.max(script.hosts, Comparator.comparingLong(host -> masters.ledBy(host.id())));
    masters.expectNoChange(
        "after a single pause",
        () -> {
          slow.pause(false);
          script.pass(leaseNanos * 3 / 5);
          slow.resume();
          script.pass(3 * leaseNanos);
        });
    script.fabric.figures().add("groups of a slow master", masters.ledBy(slow.id()));
    boolean isPaused = script.random.nextBoolean();
    if (isPaused) {
      pauseOften(slow, leaseNanos / 2, 12 * leaseNanos);
    } else {
      narrow(slow, 12 * leaseNanos);
    }
    script.pass(8 * leaseNanos);
    if (isPaused) {
      masters.expectNoChange("while the node was slow, and just after", () -> watch(slow));
    } else {
      watch(slow); // Its links to the others may count as cut, one after the other.
    }
    masters.awaitBalance();
  }

  /** Checks that the slow node leads no group, and that the masters change a few times at most. */
  private void watch(Host slow) {
    Set<List<Master>> placements = new HashSet<>();
    for (int lease = 0; lease < 12; lease++) {
      placements.add(masters.all());
      if (masters.ledBy(slow.id()) > 0 || placements.size() > script.hosts.size() + 1) {
        script
            .fabric
            .judge()
            .fail("a slow master hands over", "node %d: %s", slow.id(), masters.all());
      }
      script.pass(leaseNanos);
    }
  }

  /** Gives a node a slow link, while the others write about three times as much as it carries. */
  private void narrow(Host slow, long nanos) {
    Scheduler scheduler = script.fabric.scheduler();
    script.fabric.conditions().narrow(slow.id(), BYTES_PER_SECOND, 0);
    scheduler.after(nanos, script.fabric.conditions()::calm);
    List<Host> others = script.hosts.stream().filter(host -> host != slow).toList();
    long pause = Scheduler.SECONDS * VALUE_BYTES * script.swarm.groups / (3 * BYTES_PER_SECOND);
    for (long at = 0; at < nanos; at += pause) {
      Host writer = others.get(script.random.nextInt(others.size()));
      scheduler.after(at, () -> masters.propose(writer, VALUE_BYTES));
    }
  }

  /** Pauses a node for nine tenths of each period. The periods vary a little. */
  private void pauseOften(Host host, long periodNanos, long nanos) {
    Scheduler scheduler = script.fabric.scheduler();
    for (long at = script.random.nextLong(periodNanos); at < nanos; ) {
      long period = periodNanos - script.random.nextLong(periodNanos / 5);
      scheduler.after(at, () -> host.pause(false));
      scheduler.after(at + period * 9 / 10, host::resume);
      at += period;
    }
  }
}
