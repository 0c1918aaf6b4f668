package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.testkit.sim.world.SimProcess;
import java.util.ArrayList;
import java.util.List;

/** All calls of clients in a run, by number. */
public final class Operations {

  private final List<Operation> all = new ArrayList<>();

  public Operation add(Operation.Kind kind, SimProcess process, int group, int machine) {
    Operation fresh = new Operation(all.size(), kind, process, group, machine);
    all.add(fresh);
    return fresh;
  }

  /** Returns the operation with this number, or null if there is none. */
  Operation find(long number) {
    return number < 0 || number >= all.size() ? null : all.get((int) number);
  }

  public List<Operation> all() {
    return all;
  }
}
