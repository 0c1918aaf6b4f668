package io.github.skywalker.examples.benchmark.tenants;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A system with many groups on three nodes. The groups are numbered from 0. */
public interface TenantSystem {

  /** A client of all nodes. Each call ends, at the latest with a timeout. Thread: any. */
  interface Tenants {
    /** Creates a group with three replicas. Completes with false if that has failed. */
    CompletableFuture<Boolean> create(int group);

    /** Proposes a value, and tells whether it was executed. */
    void propose(int group, byte[] value, Consumer<Boolean> done);
  }

  /**
   * Starts a node in this process, with the groups in its directory. It runs until the process
   * ends.
   *
   * @param index the position of this node in the addresses, which have the form HOST:PORT
   * @return tells whether the node serves all its groups
   */
  BooleanSupplier startNode(int index, List<String> addresses, Path directory) throws IOException;

  Tenants connect(List<String> addresses) throws IOException;
}
