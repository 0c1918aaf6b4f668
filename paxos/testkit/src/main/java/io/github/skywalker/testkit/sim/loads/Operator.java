package io.github.skywalker.testkit.sim.loads;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.checks.GroupOracle;
import io.github.skywalker.testkit.sim.checks.Oracle;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Exclusions;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.SimProcess;
import io.github.skywalker.testkit.sim.world.Swarm;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiFunction;

/**
 * Creates further groups while the nodes run, and removes groups for good. A node that is down or
 * not open yet creates or removes the group later.
 */
public final class Operator {

  private static final long RETRY_NANOS = 50 * Scheduler.MILLIS;

  private final Swarm swarm;
  private final Scheduler scheduler;
  private final Agenda agenda;
  private final List<Host> hosts;
  private final Oracle oracle;
  private final BiFunction<SimProcess, Integer, GroupOptions> options;
  private final Exclusions exclusions;
  private final Judge judge;
  private final Figures figures;
  private int next;

  public Operator(
      Script script,
      Agenda agenda,
      Oracle oracle,
      BiFunction<SimProcess, Integer, GroupOptions> options,
      Exclusions exclusions) {
    this.swarm = script.swarm;
    this.scheduler = script.fabric.scheduler();
    this.agenda = agenda;
    this.hosts = script.hosts;
    this.oracle = oracle;
    this.options = options;
    this.exclusions = exclusions;
    this.judge = script.fabric.judge();
    this.figures = script.fabric.figures();
    this.next = script.swarm.groups;
  }

  public void begin() {
    if (swarm.comingGroups > 0) {
      long every = swarm.runNanos / (2 * swarm.comingGroups + 1);
      agenda.recur("create a group", every, this::create);
      agenda.recur("remove a group", 3 * every, this::remove);
    }
  }

  private void create(SplittableRandom random) {
    if (next < swarm.allGroups()) {
      int group = next++;
      agenda.note("group %d", group);
      oracle.group(group).begin();
      for (Host host : hosts) {
        long delay = random.nextLong(4 * swarm.retryNanos);
        scheduler.after(delay, () -> createAt(host, group));
      }
    }
  }

  private void createAt(Host host, int group) {
    if (oracle.group(group).isLeaving()) {
      return;
    }
    SimProcess process = host.process();
    if (process != null && !host.isOpen()) {
      scheduler.after(RETRY_NANOS, () -> createAt(host, group));
      return;
    }
    host.groups().add(group);
    if (process == null || swarm.isWitness(host.id())) {
      return; // The node opens the group when it starts, or when a peer reports it.
    }
    if (process.api().groups().contains(group)) {
      return; // The node has restarted with the group.
    }
    var _ =
        process
            .api()
            .control()
            .createGroup(options.apply(process, group))
            .whenComplete((nothing, fault) -> created(process, group, fault));
  }

  private void created(SimProcess process, int group, Throwable fault) {
    if (fault == null) {
      figures.count("groups created");
      return;
    }
    boolean mayFail =
        !process.isOpen()
            || process.host().storage().mayHalt()
            || exclusions.isReason(process, String.valueOf(fault.getMessage()));
    if (!mayFail && !oracle.group(group).isLeaving()) {
      judge.fail(
          "groups come", "group %d at node %d: %s", group, process.host().id(), fault.getMessage());
    }
  }

  private void remove(SplittableRandom random) {
    List<GroupOracle> existing = new ArrayList<>();
    for (GroupOracle group : oracle.groups()) {
      if (group.isActive()) {
        existing.add(group);
      }
    }
    if (existing.size() < 2) {
      return;
    }
    GroupOracle group = existing.get(random.nextInt(existing.size()));
    agenda.note("group %d", group.group());
    group.end();
    for (Host host : hosts) {
      long delay = random.nextLong(4 * swarm.retryNanos);
      boolean again = random.nextBoolean();
      scheduler.after(delay, () -> removeAt(host, group, again));
    }
  }

  private void removeAt(Host host, GroupOracle group, boolean again) {
    int id = group.group();
    if (!host.groups().contains(id) || host.isGivenUp()) {
      return;
    }
    SimProcess process = host.process();
    if (!host.isOpen() || !process.api().groups().contains(id)) {
      if (host.isOpen() && swarm.isWitness(host.id())) {
        host.groups().remove(id); // No peer may ever report it.
      }
      scheduler.after(RETRY_NANOS, () -> removeAt(host, group, again));
      return;
    }
    var _ =
        process
            .api()
            .control()
            .local()
            .removeGroup(id)
            .thenRun(() -> {
              figures.count("groups removed");
              host.groups().remove(id);
              group.observed(host).removed();
              if (again && process.isOpen() && !swarm.isWitness(host.id())) {
                createRemoved(process, id);
              }
            });
    // The node may be killed before the removal is complete.
    scheduler.after(RETRY_NANOS, () -> removeAt(host, group, again));
  }

  /** Tries to create a group again that was removed from the node. The node must refuse. */
  private void createRemoved(SimProcess process, int group) {
    var _ =
        process
            .api()
            .control()
            .createGroup(options.apply(process, group))
            .whenComplete((nothing, fault) -> {
              if (!(fault instanceof NodeException)) {
                judge.fail(
                    "a removed group stays removed",
                    "group %d at node %d was created again: %s",
                    group,
                    process.host().id(),
                    fault);
              }
              figures.count("groups refused since they were removed");
            });
  }
}
