package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Status;
import io.github.skywalker.testkit.sim.world.SimProcess;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** One call of a client, and its outcome. */
public final class Operation {

  public enum Kind {
    PROPOSAL,
    READ,
    CHANGE,
    RETIREMENT
  }

  public final long number;
  public final Kind kind;
  public final SimProcess process;
  public final int group;
  final int machine;

  /** Of a membership change: the version that it applies to. */
  public long expectedVersion;

  /** Of a membership change: its steps. */
  public List<MembershipChange> steps = List.of();

  /** Of a membership change: its request numbers. The node uses a new one for each attempt. */
  final Set<Long> requests = new TreeSet<>();

  /** Of a read: the instance that must be applied before it completes. */
  public long required;

  /** Of a proposal whose latency is checked: the time of the call, else 0. */
  long checkedFrom;

  /** Of a proposal whose latency is checked: the version of the master at the call, else 0. */
  long checkedMaster;

  /** The status that the client has received; null while the operation waits. */
  public Status status;

  /** The reason for the status; empty if there is none. */
  public String detail = "";

  /** The time from the last hang of its node's disk until the answer. */
  public long nanosAfterHang;

  /** The instance that contains the operation in the chosen log; 0 if none does. */
  public long executedAt;

  /** The position among the executions of its machine, starting with 0. */
  int place;

  Operation(long number, Kind kind, SimProcess process, int group, int machine) {
    this.number = number;
    this.kind = kind;
    this.process = process;
    this.group = group;
    this.machine = machine;
  }

  @Override
  public String toString() {
    return kind
        + " "
        + number
        + " of node "
        + process.host().id()
        + "."
        + process.boot()
        + " in group "
        + group;
  }
}
