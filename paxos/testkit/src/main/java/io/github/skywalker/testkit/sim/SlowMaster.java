package io.github.skywalker.testkit.sim;

import org.jspecify.annotations.NullMarked;

/**
 * One node is paused most of the time. It must hand its groups over, and get them back only when it
 * has been fast for a while. Before, all nodes are equally slow, and no master may move. Rules N2,
 * N3.
 */
@NullMarked
final class SlowMaster {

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
    Host slow = script.hosts.get(masters.all().get(0).member().nodeId() - 1);
    masters.expectNoChange(
        "after a single pause",
        () -> {
          slow.pause(false);
          script.pass(leaseNanos * 3 / 5);
          slow.resume();
          script.pass(3 * leaseNanos);
        });
    script.fabric.figures().add("groups of a slow master", masters.ledBy(slow.id()));
    pauseOften(slow, leaseNanos / 2, 12 * leaseNanos);
    script.pass(8 * leaseNanos);
    if (masters.ledBy(slow.id()) > 0) {
      script
          .fabric
          .judge()
          .fail("a slow master hands over", "node %d: %s", slow.id(), masters.all());
    }
    masters.expectNoChange(
        "while the node was slow, and just after", () -> script.pass(12 * leaseNanos));
    masters.awaitBalance();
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
