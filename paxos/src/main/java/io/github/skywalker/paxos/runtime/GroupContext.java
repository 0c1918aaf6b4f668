package io.github.skywalker.paxos.runtime;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.RunLoop;
import java.util.concurrent.Executor;

/**
 * The threads and devices of a node that one of its groups uses.
 *
 * @param node the id of the node
 * @param loop steps the group
 * @param checkpointLoop writes checkpoints
 * @param work the budget for checkpoints
 * @param callbacks runs the callbacks and listeners of the group in their order
 * @param progressed tells the controllers of a change that is no step of the core
 */
public record GroupContext(
    int node,
    GroupOptions options,
    RunLoop loop,
    Executor checkpointLoop,
    BackgroundWork work,
    Executor callbacks,
    Clock clock,
    Disk disk,
    NodeObserver observer,
    Labels labels,
    Runnable progressed) {

  /** The group in a log line. */
  public String groupLabel() {
    return labels.ofGroup(options.id());
  }

  /** This node in a log line. */
  public String nodeLabel() {
    return labels.ofNode(node);
  }

  /** Whether this replica has no state machines, because it belongs to a witness. */
  public boolean isWitness() {
    return NoMachine.isIn(options);
  }
}
