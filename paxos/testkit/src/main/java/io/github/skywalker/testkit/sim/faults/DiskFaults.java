package io.github.skywalker.testkit.sim.faults;

import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.checks.Oracle;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Fabric;
import io.github.skywalker.testkit.sim.world.Fault;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.SilentDiskFaults;
import io.github.skywalker.testkit.sim.world.SimProcess;
import io.github.skywalker.testkit.sim.world.Swarm;
import io.github.skywalker.testkit.sim.world.Trace;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * Causes disk errors, full disks, lost disks and silent damage. Only the disks of a minority of the
 * founders are damaged permanently.
 */
final class DiskFaults {

  /** The free space that the log of each node leaves unused. */
  static final long RESERVE_BYTES = 1 << 20;

  /** The shortest time for which a disk hangs. Groups notice it after 5 seconds. */
  private static final long LEAST_HANG_NANOS = 4 * Scheduler.SECONDS;

  private final Swarm swarm;
  private final Scheduler scheduler;
  private final Agenda agenda;
  private final Fabric fabric;
  private final List<Host> hosts;
  private final Oracle oracle;
  private final Crashes crashes;
  private final Figures figures;
  private final Trace trace;

  /** The nodes whose disks may be damaged permanently. */
  private final Set<Integer> damageable = new TreeSet<>();

  private boolean diskLost;

  DiskFaults(Script script, Agenda agenda, Oracle oracle, Crashes crashes) {
    this.swarm = script.swarm;
    this.scheduler = script.fabric.scheduler();
    this.agenda = agenda;
    this.fabric = script.fabric;
    this.hosts = script.hosts;
    this.oracle = oracle;
    this.crashes = crashes;
    this.figures = script.fabric.figures();
    this.trace = script.fabric.trace();
    SplittableRandom random = agenda.draws().of("fragile disks");
    List<Integer> founders = new ArrayList<>();
    for (int id = 1; id <= script.swarm.founders; id++) {
      founders.add(id);
    }
    while (damageable.size() < (script.swarm.founders - 1) / 2) {
      damageable.add(founders.remove(/* index */ random.nextInt(founders.size())));
    }
  }

  /**
   * Makes a write or sync of the log fail, or fills the disk. The process is restarted some time
   * later.
   */
  void fail(SplittableRandom random, Host host, boolean full) {
    if (!host.isUp()) {
      return;
    }
    SimProcess process = host.process();
    if (full) {
      trace.event(host.id(), "has a full disk");
      figures.count("full disks");
      host.storage().fill();
    } else {
      host.storage().failSoon();
    }
    scheduler.after(
        crashes.randomDuration(random),
        () -> {
          if (host.process() == process && !agenda.hasStopped()) {
            host.kill();
            crashes.startLater(random, host);
          }
        });
  }

  /** Flips a few bits on a disk, or kills its node and flips one in the last batch. */
  void rot(SplittableRandom random, Host host) {
    if (mayDamage(host) && host.isUp() && random.nextInt(3) == 0) {
      trace.event(host.id(), "is killed, and its last batch rots");
      host.kill();
      host.storage().silentFaults().rotLastBatch();
      crashes.startLater(random, host);
    } else if (mayDamage(host)) {
      int bits = 1 + random.nextInt(3);
      trace.event(host.id(), "%d bits rot", bits);
      for (int i = 0; i < bits; i++) {
        host.storage().silentFaults().rot();
      }
    }
  }

  /** Makes one of the next writes to a disk go wrong, without an error. */
  void spoilWrite(Host host, SilentDiskFaults.WriteFault how) {
    if (mayDamage(host)) {
      trace.event(host.id(), "a write will be %s", how);
      host.storage().silentFaults().spoilWrite(how);
    }
  }

  /**
   * Makes reads return wrong pages for a while. Any disk may be affected, because the stored data
   * stays intact.
   */
  void misread(SplittableRandom random, Host host) {
    trace.event(host.id(), "misreads");
    host.storage().silentFaults().misread(true);
    scheduler.after(
        crashes.randomDuration(random),
        () -> {
          host.storage().silentFaults().misread(false);
          if (host.isUp() && host.storage().mayReturnWrongData() && !agenda.hasStopped()) {
            host.kill();
            crashes.startLater(random, host);
          }
        });
  }

  /** Makes a disk report little free space for a while. */
  void shortenSpace(SplittableRandom random, Host host) {
    long bytes = random.nextLong(RESERVE_BYTES + 6L * swarm.segmentBytes);
    trace.event(host.id(), "only %d bytes are free on the disk", bytes);
    figures.count("disks short of space");
    host.storage().reportSpace(bytes);
    scheduler.after(
        crashes.randomDuration(random), () -> host.storage().reportSpace(Long.MAX_VALUE));
  }

  /**
   * Makes all disks report less space than their reserve, so that no majority can grow. Rule C15.
   */
  void shortenAll(SplittableRandom random) {
    trace.event(0, "has only full disks");
    for (Host host : hosts) {
      host.storage().reportSpace(random.nextLong(RESERVE_BYTES * 3 / 4, RESERVE_BYTES));
      scheduler.after(
          random.nextLong(2 * swarm.leaseNanos, 6 * swarm.leaseNanos),
          () -> host.storage().reportSpace(Long.MAX_VALUE));
    }
  }

  /** Makes the next write of the log take several seconds. */
  void hang(SplittableRandom random, Host host) {
    long nanos = LEAST_HANG_NANOS + random.nextLong(LEAST_HANG_NANOS);
    trace.event(host.id(), "has a disk that hangs for %d ms", nanos / Scheduler.MILLIS);
    figures.count("disks that hang");
    host.hangUntil(scheduler.now() + nanos);
  }

  /** Closes a node, and cuts the newest file of its log before the node starts again. */
  void cut(SplittableRandom random, Host host) {
    if (mayDamage(host)) {
      crashes.restart(random, host, () -> host.storage().silentFaults().cut());
    }
  }

  private boolean mayDamage(Host host) {
    return damageable.contains(host.id()) && !host.mustNotVote();
  }

  /**
   * Replaces the disk of a node by an empty one. This happens at most once in a run, and only if
   * all memberships have a majority without the node.
   */
  void lose(SplittableRandom random, Host host) {
    boolean hasMajority =
        oracle.groups().stream()
            .allMatch(group ->
                group.chosen().memberships().values().stream()
                    .allMatch(members -> members.size() >= 3));
    boolean isAllowed =
        !diskLost
            && hasMajority
            && mayDamage(host)
            && !swarm.has(Fault.CHANGES)
            && !swarm.seed.scenario().isManaged();
    if (isAllowed && fabric.knowsAll(host, hosts)) {
      diskLost = true;
      figures.count("lost disks");
      trace.event(host.id(), "loses its disk");
      host.loseDisk();
      crashes.startLater(random, host);
    }
  }
}
