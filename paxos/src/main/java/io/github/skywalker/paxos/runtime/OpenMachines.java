package io.github.skywalker.paxos.runtime;

import io.github.skywalker.api.GroupOptions;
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
  private final Map<GroupOptions, MachineLife> lives = new LinkedHashMap<>();

  private final Labels labels;

  OpenMachines(Labels labels) {
    this.labels = labels;
  }

  /** Returns the life of the machines in some options. The first call takes the machines. */
  public synchronized MachineLife of(GroupOptions options) {
    return lives.computeIfAbsent(
        options,
        first -> new MachineLife(options.id(), options.machines(), () -> forget(options), labels));
  }

  private synchronized void forget(GroupOptions options) {
    lives.remove(options);
  }

  private synchronized List<MachineLife> all() {
    return List.copyOf(lives.values());
  }

  /** Tells all machines that the node closes. */
  public void announceEnd() {
    all().forEach(MachineLife::announceEnd);
  }

  /** Calls {@link MachineLife#end} for all machines. */
  public CompletableFuture<Void> endAll() {
    return CompletableFuture.allOf(
        all().stream().map(MachineLife::end).toArray(CompletableFuture<?>[]::new));
  }

  /** Closes all machines on the calling thread. All threads of the node must have ended. */
  void closeAll() {
    all().forEach(MachineLife::close);
  }
}
