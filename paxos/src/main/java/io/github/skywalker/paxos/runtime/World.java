package io.github.skywalker.paxos.runtime;

import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.machine.space.MachineShare;
import io.github.skywalker.network.BoundAddress;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.index.SegmentIndex;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import io.github.skywalker.util.TaskLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The clock, threads, disk and network of a node. In production, {@link SystemWorld} provides those
 * of the computer. The simulator replaces them, and runs all other code unchanged. No default
 * method may start a thread or wait in real time, because a simulated world would inherit that.
 */
public interface World {

  /** Returns the clock of the node. */
  Clock clock();

  /** Starts a loop, which the node closes. */
  RunLoop loop(String name);

  /**
   * Starts a loop whose tasks may also run on the thread of the network loop. The node closes it.
   *
   * @param limit the average time of work after each pause, up to which they may
   */
  default RunLoop inlineLoop(String name, Duration limit) {
    return loop(name);
  }

  /**
   * Starts loops that may share their threads. The node closes them.
   *
   * @param owner the first part of the names of the loops
   * @param roles the second part of the name of each loop
   */
  default List<? extends TaskLoop> sharedLoops(String owner, List<String> roles) {
    return roles.stream().map(role -> loop(owner + "-" + role)).toList();
  }

  /**
   * Creates a loop for the calls of operators. It has a thread only while it has work. The node
   * never closes it, because those calls must also end after the node is closed.
   */
  RunLoop onDemandLoop(String name);

  /** Creates the default executor of the subscribers of feeds. The node never closes it. */
  Executor subscribers();

  /**
   * Blocks a thread of the application, in a backup or in {@code close}, until a future is done or
   * a time has passed. A world with simulated time runs its events meanwhile.
   *
   * @return whether the future is done; it may have failed
   */
  boolean await(CompletableFuture<?> future, long nanos) throws InterruptedException;

  /** Starts a loop that can also serve the network. The node closes it. */
  RunLoop networkLoop(String name, Duration polling) throws IOException;

  /** Returns the file system of the data directory. */
  Disk disk();

  /**
   * Returns the space for the machines on the volume of a directory. By default, nobody reads it.
   */
  default MachineShare machineShare(Path directory) throws IOException {
    return new MachineShare();
  }

  /** Returns whether the process uses more than a part of its limit of open files. */
  default boolean hasFilesAbove(double part) {
    return false;
  }

  /** Returns the size of a log segment in bytes. */
  default int segmentBytes(NodeOptions options) {
    return options.segmentBytes();
  }

  /** Returns the bound of the log for a node with small checkpoints, in bytes. Rule C20. */
  default long leastLogBound(NodeOptions options) {
    return Math.max(512L << 20, 8L * options.segmentBytes());
  }

  /** Returns the commands that a start of a node with few, small groups may execute. Rule C24. */
  default long leastReplayBound() {
    return 100_000;
  }

  /** Returns the size of the node's {@code LagBudget} in bytes: an eighth of the heap. */
  default long lagBytes() {
    return Runtime.getRuntime().maxMemory() / 8;
  }

  /** Opens the index of the log. If it is missing, it is created again from the log. */
  SegmentIndex index(Path directory, long reserveBytes) throws IOException;

  /**
   * Binds the address of the node. Connections are accepted only after {@link BoundAddress#open}.
   *
   * @param loop a loop from {@link #networkLoop}, which calls the receiver of messages
   * @throws IOException if the address is in use
   */
  BoundAddress bind(RunLoop loop, NodeOptions options) throws IOException;

  /** Returns a new id for a data directory, which no other one has. */
  byte[] freshDataId();

  /** Returns a seed for random delays, which differs between nodes and starts. */
  long seed();
}
