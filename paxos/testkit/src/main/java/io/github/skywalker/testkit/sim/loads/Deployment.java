package io.github.skywalker.testkit.sim.loads;

import io.github.skywalker.api.MachineVersion;
import io.github.skywalker.api.Node;
import io.github.skywalker.simulation.Draws;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.checks.HostedMachines;
import io.github.skywalker.testkit.sim.faults.Crashes;
import io.github.skywalker.testkit.sim.world.Experiment;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.SimProcess;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Restarts one node after the other with the new release of a user's machines. Some nodes first get
 * the new release and are rolled back. Does nothing in a run without a new release.
 *
 * <p>The versions rise by themselves. A rollback after that would halt the replica (Rule U4). So
 * fewer nodes are rolled back than a group has members, and these nodes get the new release for
 * good before any other node gets it.
 */
@NullMarked
public final class Deployment {

  /** The part of the run over which the steps are spread. The rest is left for the new version. */
  private static final double PART_OF_RUN = 0.6;

  private static final int MANAGED_REPLICAS = 3;

  /** Gives a host the new release, or the old one again. */
  private record Step(Host host, boolean isRollback) {}

  private final Script script;
  private final Scheduler scheduler;
  private final Crashes crashes;
  private final HostedMachines hosted;
  private final SplittableRandom random;

  /** The steps that have not ended. */
  private final Queue<Step> steps = new ArrayDeque<>();

  private long stepNanos;

  /** The earliest time at which the next step begins. */
  private long nextAt;

  public Deployment(Script script, Draws draws, Crashes crashes, HostedMachines hosted) {
    this.script = script;
    this.scheduler = script.fabric.scheduler();
    this.crashes = crashes;
    this.hosted = hosted;
    this.random = draws.of("deployment");
  }

  /** Plans the steps, and begins them. */
  public void begin() {
    if (script.swarm.experiment.subjects().stream().allMatch(each -> each.newRelease() == null)) {
      return;
    }
    List<Host> order = new ArrayList<>(script.hosts);
    Collections.shuffle(order, new Random(random.nextLong()));
    int members = script.swarm.experiment.isManaged() ? MANAGED_REPLICAS : order.size();
    List<Host> first = order.subList(0, members == 1 ? 0 : 1 + random.nextInt(members - 1));
    first.forEach(host -> steps.add(new Step(host, false)));
    first.forEach(host -> steps.add(new Step(host, true)));
    order.forEach(host -> steps.add(new Step(host, false)));
    stepNanos = (long) (PART_OF_RUN * script.swarm.runNanos / steps.size());
    nextAt = scheduler.now();
    scheduleNext();
  }

  private void scheduleNext() {
    Step step = steps.peek();
    if (step != null) {
      nextAt += stepNanos;
      scheduler.at(nextAt, () -> play(step));
    }
  }

  private void play(Step step) {
    Host host = step.host();
    script
        .fabric
        .trace()
        .event(host.id(), step.isRollback() ? "is rolled back" : "gets the new release");
    if (step.isRollback()) {
      script.fabric.figures().count(Experiment.ROLLBACKS);
    }
    hosted.install(host, !step.isRollback());
    awaitRestart(host, host.process());
  }

  /** Closes the former process of a host, unless a fault ends it, and waits for another one. */
  private void awaitRestart(Host host, @Nullable SimProcess former) {
    if (host.process() == former) {
      crashes.restart(random.split(), host);
    } else if (host.isOpen()) {
      steps.remove();
      scheduleNext();
      return;
    }
    scheduler.after(script.swarm.retryNanos, () -> awaitRestart(host, former));
  }

  /** Describes a step or a raise that has not ended; null if all groups have the newest version. */
  public @Nullable String missing() {
    Step step = steps.peek();
    if (step != null) {
      return "another release on node " + step.host().id();
    }
    for (Host host : script.hosts) {
      if (!host.isOpen()) {
        continue;
      }
      Node node = Script.node(host);
      for (int group : hosted.groups()) {
        List<MachineVersion> versions =
            node.groups().contains(group) ? node.control().versions(group) : List.of();
        for (MachineVersion each : versions) {
          if (each.groupVersion()
              < script.swarm.experiment.subject(each.machineId()).newestVersion()) {
            return "the newest version in group " + group + " on node " + host.id() + ": " + each;
          }
        }
      }
    }
    return null;
  }
}
