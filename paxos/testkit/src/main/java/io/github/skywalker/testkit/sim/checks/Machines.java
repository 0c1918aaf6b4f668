package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.simulation.Draws;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.MachineDisk;
import io.github.skywalker.testkit.sim.world.SimProcess;
import io.github.skywalker.testkit.sim.world.Swarm;
import java.util.HashMap;
import java.util.Map;

/** The state machines of all processes of the run, and their disks. */
public final class Machines {

  private record Key(SimProcess process, int group, int machine) {}

  private record DiskKey(int host, int group, int machine) {}

  private final Draws draws;
  private final boolean durable;
  private final Map<Key, RecordingMachine> all = new HashMap<>();
  private final Map<DiskKey, MachineDisk> disks = new HashMap<>();

  public Machines(Swarm swarm, Draws draws) {
    this.durable = swarm.durableMachines;
    this.draws = draws;
  }

  /** Returns the disk of a machine, or null if its state is not durable. */
  public MachineDisk disk(Host host, int group, int machine) {
    if (!durable || host.mustNotVote()) {
      return null;
    }
    String name = "what machine " + machine + " of group " + group + " has lost";
    return disks.computeIfAbsent(
        new DiskKey(host.id(), group, machine), key -> new MachineDisk(draws.of(name, host.id())));
  }

  public void add(SimProcess process, int group, RecordingMachine machine) {
    all.put(new Key(process, group, machine.machineId()), machine);
  }

  /** Counts the checkpoint captures of a process that were not closed. */
  public int openCaptures(SimProcess process) {
    int open = 0;
    for (Map.Entry<Key, RecordingMachine> each : all.entrySet()) {
      open += each.getKey().process == process ? each.getValue().openCaptures() : 0;
    }
    return open;
  }

  RecordingMachine of(SimProcess process, int group, int machine) {
    return all.get(new Key(process, group, machine));
  }
}
