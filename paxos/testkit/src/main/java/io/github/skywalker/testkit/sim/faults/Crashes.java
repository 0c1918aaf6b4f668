package io.github.skywalker.testkit.sim.faults;

import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.checks.GroupOracle;
import io.github.skywalker.testkit.sim.checks.ObservedReplica;
import io.github.skywalker.testkit.sim.checks.Oracle;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Fault;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.SimProcess;
import io.github.skywalker.testkit.sim.world.Swarm;
import io.github.skywalker.testkit.sim.world.Trace;
import java.util.List;
import java.util.SplittableRandom;

/** Kills processes, cuts the power of hosts, and starts them again later. */
public final class Crashes {

  private static final int RESTORES_FOR_ONE_CRASH = 8;

  private final Swarm swarm;
  private final Scheduler scheduler;
  private final Agenda agenda;
  private final List<Host> hosts;
  private final Oracle oracle;
  private final Figures figures;
  private final Trace trace;

  Crashes(Script script, Agenda agenda, Oracle oracle) {
    this.swarm = script.swarm;
    this.scheduler = script.fabric.scheduler();
    this.agenda = agenda;
    this.hosts = script.hosts;
    this.oracle = oracle;
    this.figures = script.fabric.figures();
    this.trace = script.fabric.trace();
  }

  /** Draws a duration of up to four leases, but no more than a sixth of the run. */
  long randomDuration(SplittableRandom random) {
    long most = Math.min(4 * swarm.leaseNanos, swarm.runNanos / 6);
    return (long) (most * Math.pow(random.nextDouble(), 2)) + 1;
  }

  /** Lets writes to the log and restores of state machines cause crashes from now on. */
  void crashDuringWrites() {
    if (swarm.has(Fault.KILLS) || swarm.has(Fault.POWER_CUTS)) {
      for (Host host : hosts) {
        SplittableRandom writes = agenda.draws().of("writes that attract a crash", host.id());
        host.onWrite(() -> wrote(host, writes));
        SplittableRandom restores = agenda.draws().of("restores that attract a crash", host.id());
        host.onRestore(() -> restores(host, restores));
      }
    }
  }

  private void wrote(Host host, SplittableRandom writes) {
    if (host.isUp() && writes.nextInt(swarm.writesForOneCrash) == 0 && !agenda.hasStopped()) {
      agenda.play(
          "crash while node " + host.id() + " writes",
          random -> {
            boolean either = swarm.has(Fault.KILLS) && swarm.has(Fault.POWER_CUTS);
            boolean power = either ? random.nextBoolean() : swarm.has(Fault.POWER_CUTS);
            scheduler.after(random.nextLong(swarm.diskNanos), () -> crash(random, host, power));
          });
    }
  }

  private void restores(Host host, SplittableRandom restores) {
    if (host.isUp() && restores.nextInt(RESTORES_FOR_ONE_CRASH) == 0 && !agenda.hasStopped()) {
      agenda.play(
          "crash while a machine of node " + host.id() + " restores",
          random -> {
            figures.count("crashes while machines restore");
            crash(random, host, !swarm.has(Fault.KILLS));
          });
    }
  }

  /** Returns whether a node has proposals or open instances that a crash could lose. */
  boolean isBusy(Host host) {
    for (GroupOracle group : oracle.groups()) {
      ObservedReplica observed = group.observed(host);
      if (observed.replica() != null
          && (observed.replica().pendingProposals() > 0
              || observed.replica().openInstances() > 0)) {
        return true;
      }
    }
    return false;
  }

  /** Kills a process or cuts the power of its host, and starts it again later. */
  public void crash(SplittableRandom random, Host host, boolean power) {
    if (!host.isUp() || agenda.hasStopped()) {
      return;
    }
    String kind = power ? "power cuts" : "kills";
    if (host.storage().isWriteInFlight()) {
      figures.count(kind + " with a write in flight");
    }
    figures.count(
        kind + (host.storage().isWriteInFlight() || isBusy(host) ? "" : " of idle nodes"));
    stop(host, power);
    startLater(random, host);
  }

  private void stop(Host host, boolean power) {
    trace.event(host.id(), power ? "loses power" : "is killed");
    if (power) {
      host.cutPower();
    } else {
      host.kill();
    }
  }

  /** Starts a host after a random time. */
  public void startLater(SplittableRandom random, Host host) {
    boolean soon = random.nextBoolean();
    scheduler.after(
        soon ? random.nextLong(50 * Scheduler.MILLIS) : randomDuration(random),
        () -> start(random, host));
  }

  /** Starts a host. Sometimes its power fails while it reads its log. */
  private void start(SplittableRandom random, Host host) {
    if (host.isUp() || host.isGivenUp()) {
      return;
    }
    if (!agenda.hasStopped() && swarm.has(Fault.POWER_CUTS) && random.nextInt(8) == 0) {
      host.storage().cutPowerAfter(random.nextInt(60));
    }
    host.start();
    host.storage().cutNoPower();
    if (!host.isUp()) {
      if (!host.wasRefused()) {
        figures.count("power cuts during start");
        host.cutPower();
      }
      if (!agenda.hasStopped()) {
        startLater(random, host);
      }
    }
  }

  /** Kills all processes at once, or cuts the power of all hosts. */
  void blackout(SplittableRandom random) {
    boolean power = random.nextBoolean();
    boolean hit = hosts.stream().anyMatch(this::isBusy);
    figures.count(hit ? "blackouts" : "blackouts of idle clusters");
    for (Host host : hosts) {
      if (host.isUp()) {
        stop(host, power);
        startLater(random.split(), host);
      }
    }
  }

  /** Closes a node and starts it again. If closing takes too long, the process is killed. */
  public void restart(SplittableRandom random, Host host) {
    restart(random, host, () -> {});
  }

  /**
   * Closes a node and starts it again.
   *
   * @param whileClosed runs before the start if the node has closed in time
   */
  void restart(SplittableRandom random, Host host, Runnable whileClosed) {
    if (!host.isOpen()) {
      return;
    }
    SimProcess process = host.process();
    figures.count(isBusy(host) ? "stops in good order" : "stops of idle nodes");
    trace.event(host.id(), "begins to close");
    var _ =
        process
            .closing()
            .close()
            .thenRun(() -> scheduler.after(0, () -> closed(random, process, whileClosed)));
    scheduler.after(
        swarm.runNanos / 4,
        () -> {
          if (process.isAlive()) {
            crash(random, host, false);
          }
        });
  }

  private void closed(SplittableRandom random, SimProcess process, Runnable whileClosed) {
    if (process.isAlive()) {
      figures.count("stops in good order that ended");
      process.host().closed(process);
      whileClosed.run();
      startLater(random, process.host());
    }
  }
}
