package io.github.skywalker.api;

import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Learns of the commands and queries that the machines of a node serve; see {@link
 * ClusterControl#listen}. A command counts once in its cluster, on the replica that has put it into
 * the log. So the log that a node executes at its start does not count.
 *
 * <p>Thread: those of the node, several at a time. A call must be fast. An exception is logged, and
 * removes the listener.
 */
public interface RequestListener {

  /**
   * Requests that one machine has served. Those of a machine with {@linkplain MachineTypes#labelOf
   * labels} are reported one by one.
   *
   * @param group the name of the group, or the id of a static one
   * @param label empty if the machine does not tell the type
   * @param refused the number of these requests that the machine has refused
   * @param nanos the time that the machine has taken for all of them
   */
  record Served(
      String group,
      boolean isQuery,
      Optional<MachineTypes.Label> label,
      int count,
      int refused,
      long nanos) {}

  /** Called when a machine has executed commands, or answered a query. */
  default void served(Served requests) {}

  /**
   * Called when a command with a {@linkplain ProposeOptions#trace trace} arrives at the replica
   * that is to put it into the log, for each attempt.
   *
   * @return gets the status of the attempt
   */
  default Consumer<Status> received(
      String group, Optional<MachineTypes.Label> label, Map<String, String> trace) {
    return _ -> {};
  }
}
