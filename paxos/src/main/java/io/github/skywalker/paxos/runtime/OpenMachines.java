package io.github.skywalker.paxos.runtime;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.machine.RequestMeter;
import io.github.skywalker.util.Labels;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The machines of a node that are not closed yet, including those of replicas that are being opened
 * or removed. Thread: any.
 */
public final class OpenMachines {
  /** By the options of each replica, which are compared by identity. Guarded by this object. */
  private final Map<GroupOptions, ReplicaMachines> replicas = new LinkedHashMap<>();

  /** Measures the requests of all these machines. */
  public final RequestMeter meter;

  private final Labels labels;
  private final SharedStates sharing = new SharedStates();

  /** Equal for all starts of a node with the same data directory. */
  private final Object node;

  OpenMachines(NodeOptions options, Labels labels, RequestMeter meter) {
    this.meter = meter;
    this.node =
        options.storage() == NodeOptions.Storage.MEMORY
            ? new Object()
            : List.of(
                options.self().nodeId(), options.dataDirectory().toAbsolutePath().normalize());
    this.labels = labels;
  }

  /** Returns the life of the machines in some options. The first call takes the machines. */
  public MachineLife of(GroupOptions options) {
    return sourceOf(options).life();
  }

  /** Like {@link #of}, but returns the source of the objects that execute. */
  public synchronized ReplicaMachines sourceOf(GroupOptions options) {
    return replicas.computeIfAbsent(
        options,
        first ->
            new ReplicaMachines(
                options,
                new MachineLife(options.id(), options.machines(), () -> forget(options), labels),
                node,
                sharing,
                labels,
                meter));
  }

  private synchronized void forget(GroupOptions options) {
    ReplicaMachines ended = replicas.remove(options);
    if (ended != null) {
      ended.end();
    }
  }

  private synchronized List<MachineLife> all() {
    return replicas.values().stream().map(ReplicaMachines::life).toList();
  }

  /** Tells all machines that the node closes. */
  public void announceEnd() {
    all().forEach(MachineLife::announceEnd);
  }

  /** Calls {@link MachineLife#end} for all machines. */
  public CompletableFuture<Void> endAll() {
    return Completions.allOf(all().stream().map(MachineLife::end));
  }

  /** Closes all machines on the calling thread. All threads of the node must have ended. */
  void closeAll() {
    all().forEach(MachineLife::close);
  }
}
