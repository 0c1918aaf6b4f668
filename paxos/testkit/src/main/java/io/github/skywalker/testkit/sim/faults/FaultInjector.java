package io.github.skywalker.testkit.sim.faults;

import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.checks.Oracle;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Fault;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.SilentDiskFaults;
import io.github.skywalker.testkit.sim.world.SimProcess;
import io.github.skywalker.testkit.sim.world.Swarm;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

/**
 * Starts the faults of a run. Each kind of fault that the run has recurs at random times,
 * independently of the others. Most faults are counted in the figures only if they hit work in
 * progress.
 */
public final class FaultInjector {

  private final Swarm swarm;
  private final Scheduler scheduler;
  private final Agenda agenda;
  private final List<Host> hosts;
  private final Oracle oracle;
  private final Figures figures;
  private final Crashes crashes;
  private final LinkFaults links;
  private final DiskFaults disks;
  private final Rollbacks rollbacks;
  private final SecondProcesses secondProcesses;
  private final WrongValues wrongValues;

  public FaultInjector(Script script, Agenda agenda, Oracle oracle) {
    this.swarm = script.swarm;
    this.scheduler = script.fabric.scheduler();
    this.agenda = agenda;
    this.hosts = script.hosts;
    this.oracle = oracle;
    this.figures = script.fabric.figures();
    crashes = new Crashes(script, agenda, oracle);
    disks = new DiskFaults(script, agenda, oracle, crashes);
    rollbacks = new Rollbacks(script, agenda, oracle, crashes);
    secondProcesses = new SecondProcesses(script, agenda, crashes);
    wrongValues = new WrongValues(script, agenda, oracle);
    links = new LinkFaults(script, agenda, crashes);
  }

  /** An action that causes one fault, mostly at the given host. */
  private interface Injection {
    void inject(SplittableRandom random, Host host);
  }

  public void begin() {
    crashes.crashDuringWrites();
    schedule(Fault.KILLS, 1, (random, host) -> crashes.crash(random, host, false));
    schedule(Fault.POWER_CUTS, 1, (random, host) -> crashes.crash(random, host, true));
    schedule(Fault.PAUSES, 1, (random, host) -> pause(random, host, false));
    schedule(Fault.SUSPENSIONS, 1, (random, host) -> pause(random, host, true));
    schedule(Fault.PARTITIONS, 1, (random, host) -> links.partition(random));
    schedule(Fault.WANDERING_CUTS, 1, (random, host) -> links.wander(random, this::pickLeader));
    schedule(Fault.PARTED_PAIRS, 1, (random, host) -> links.part(random, pickLeader(random)));
    schedule(Fault.STALLS, 1, links::stall);
    schedule(Fault.RESETS, 1, (random, host) -> links.reset(random));
    schedule(Fault.SILENCES, 1, links::silence);
    schedule(Fault.DISK_ERRORS, 1, (random, host) -> disks.fail(random, host, false));
    schedule(Fault.FULL_DISKS, 1, (random, host) -> disks.fail(random, host, true));
    schedule(Fault.ROT, 1, disks::rot);
    schedule(
        Fault.MISDIRECTED_WRITES,
        1,
        (random, host) -> disks.spoilWrite(host, SilentDiskFaults.WriteFault.MISDIRECTED));
    schedule(
        Fault.SHORT_WRITES,
        1,
        (random, host) -> disks.spoilWrite(host, SilentDiskFaults.WriteFault.SHORT));
    schedule(Fault.MISREADS, 1, disks::misread);
    schedule(Fault.RESTARTS, 1, crashes::restart);
    schedule(Fault.BLACKOUTS, 3, (random, host) -> crashes.blackout(random));
    schedule(Fault.LOST_DISKS, 1, disks::lose);
    schedule(Fault.ROLLBACKS, 1, (random, host) -> rollbacks.inject(random));
    schedule(Fault.SECOND_PROCESSES, 1, (random, host) -> secondProcesses.inject(random));
    schedule(Fault.SCARCE_SPACE, 1, disks::shortenSpace);
    schedule(Fault.SLOW_DISKS, 1, disks::hang);
    schedule(Fault.CUT_LOGS, 1, disks::cut);
    schedule(Fault.WRONG_VALUES, 1, (random, host) -> wrongValues.inject(random));
    if (swarm.has(Feature.FULL_DISKS)) {
      agenda.recur("all disks fill up", swarm.runNanos / 2, disks::shortenAll);
    }
  }

  public Crashes crashes() {
    return crashes;
  }

  /**
   * Ends the second processes of nodes, and the silent connections. Called when the faults stop.
   */
  public void end() {
    secondProcesses.end();
    links.endSilentConnections();
  }

  private void schedule(Fault fault, int intervalFactor, Injection injection) {
    if (swarm.has(fault)) {
      agenda.recur(
          fault.name().toLowerCase(Locale.ROOT).replace('_', ' '),
          intervalFactor * swarm.everyNanos(fault),
          random -> {
            Host host = pick(random);
            agenda.note("node %d", host.id());
            injection.inject(random, host);
          });
    }
  }

  /** Picks the host for a fault: a random one, or mostly a leader if the run aims at leaders. */
  private Host pick(SplittableRandom random) {
    Host any = hosts.get(random.nextInt(hosts.size()));
    return swarm.aimsAtLeaders && random.nextInt(4) != 0 ? pickLeader(random) : any;
  }

  /** Picks the leader of a random group, or a random host if the group has no leader. */
  private Host pickLeader(SplittableRandom random) {
    int groups = swarm.seed.scenario().isManaged() ? oracle.groups().size() : swarm.groups;
    List<Host> leaders =
        groups == 0 ? List.of() : oracle.groups().get(random.nextInt(groups)).leaders();
    int last = leaders.size() - 1; // The leader in the highest ballot.
    return leaders.isEmpty() ? hosts.get(random.nextInt(hosts.size())) : leaders.get(last);
  }

  /** Pauses a running process for a random time; see {@link Host#pause}. */
  public void pause(SplittableRandom random, Host host, boolean withClock) {
    if (!host.isUp() || host.isPaused()) {
      return;
    }
    SimProcess process = host.process();
    host.pause(withClock);
    scheduler.after(
        crashes.randomDuration(random),
        () -> {
          if (host.process() == process && host.isPaused()) {
            String kind = withClock ? "suspensions" : "pauses";
            figures.count(kind + (host.parked() > 0 ? "" : " of idle nodes"));
            host.resume();
          }
        });
  }
}
