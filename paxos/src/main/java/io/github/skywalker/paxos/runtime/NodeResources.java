package io.github.skywalker.paxos.runtime;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.machine.RequestMeter;
import io.github.skywalker.machine.StoredResults;
import io.github.skywalker.machine.feed.BlockCache;
import io.github.skywalker.machine.space.MachineShare;
import io.github.skywalker.network.BoundAddress;
import io.github.skywalker.paxos.runtime.changes.ChangedGroups;
import io.github.skywalker.storage.LogWriter;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.ExceptionText;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first stage of a node: its threads, its address, its data directory and its log. It knows
 * neither peers nor groups.
 *
 * <p>Thread: any.
 *
 * @param observer counts the events of the node, and passes them to the observer of the user
 * @param written tells the failure of the log writer
 * @param machineShare the connection to the database engines on the volume of the data directory
 * @param storedResults the results that the sessions of all groups keep
 */
public record NodeResources(
    NodeOptions options,
    NodeLabels labels,
    World world,
    Loops loops,
    ChangedGroups changes,
    CountingObserver observer,
    LogObserver written,
    BoundAddress address,
    NodeStorage storage,
    StaticFounding founding,
    LogWriter writer,
    MachineShare machineShare,
    StoredResults storedResults,
    BlockCache eventBlocks,
    OpenMachines machines) {

  private static final Logger log = LoggerFactory.getLogger(NodeResources.class);

  /**
   * Starts the threads, binds the address, and opens the data directory.
   *
   * @throws IOException if the address or the data directory cannot be used; nothing stays open
   *     then
   */
  public static NodeResources open(NodeOptions options, World world, ChangedGroups.Observer ofWork)
      throws IOException {
    NodeLabels labels = new NodeLabels(options.self());
    Loops loops = new Loops(world, options);
    CountingObserver observer = new CountingObserver(options.observer(), world.clock());
    LogObserver written = new LogObserver(loops, observer, new CompletableFuture<>());
    BoundAddress address = null;
    NodeStorage storage = null;
    try {
      OlderCluster.requireStopped(options, world);
      address = world.bind(loops.ofNetwork(), options); // Binds before any file is written.
      storage = NodeStorage.open(options, world, loops.background(), loops.slowTasks(), labels);
      boolean isInMemory = options.storage() == NodeOptions.Storage.MEMORY;
      int batchBytes = Math.min(LogWriter.DEFAULT_MAX_BATCH_BYTES, options.segmentBytes() / 4);
      return new NodeResources(
          options,
          labels,
          world,
          loops,
          new ChangedGroups(ofWork, world.clock()::nanos),
          observer,
          written,
          address,
          storage,
          new StaticFounding(options, storage.log().groups().isEmpty()),
          new LogWriter(storage.log(), loops.ofLog(), world.clock(), written, batchBytes),
          isInMemory ? new MachineShare() : world.machineShare(options.dataDirectory()),
          new StoredResults(storage.requestIds(), storage.recentOutputs(), storage.history()),
          new BlockCache(),
          new OpenMachines(
              options,
              labels,
              new RequestMeter(options.self().nodeId(), storage.boot(), world.clock(), labels)));
    } catch (IOException | RuntimeException | Error failed) {
      if (address != null) {
        address.close();
      }
      loops.close();
      if (storage != null) {
        close(storage);
      }
      throw failed;
    }
  }

  public int nodeId() {
    return options.self().nodeId();
  }

  /** Returns this node for a sentence. */
  public String selfLabel() {
    return labels.ofNode(nodeId());
  }

  public Clock clock() {
    return world.clock();
  }

  /** Returns the free space of the data directory beyond its reserve, which may be negative. */
  public long freeBytes() throws IOException {
    return world.disk().usableBytes(options.dataDirectory()) - options.diskReserveBytes();
  }

  /** Makes the context of a group. */
  public GroupContext contextOf(GroupOptions group) {
    return new GroupContext(
        nodeId(),
        group,
        loops.ofGroup(group.id()),
        task -> loops.ofCheckpoints(group.id()).execute(task), // An idle group keeps no lane.
        loops.work(),
        loops.callbacksOfGroup(),
        clock(),
        world.disk(),
        observer,
        labels,
        () -> changes.progressed(group.id()));
  }

  /** Closes the log. The future also completes if that fails; the failure is logged. */
  public CompletableFuture<Void> closeLog() {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    writer.close(failed -> {
      if (failed != null) {
        log.warn("The log could not be closed properly: {}", ExceptionText.rawMessage(failed));
      }
      closed.complete(null);
    });
    return closed;
  }

  /** Unlocks the data directory. No thread of the node may use it any more. */
  public void closeStorage() {
    close(storage);
  }

  private static void close(NodeStorage storage) {
    try {
      storage.close();
    } catch (IOException failed) {
      log.warn(
          "The data directory could not be closed properly: {}", ExceptionText.rawMessage(failed));
    }
  }

  /** Closes everything after a failed start, and waits for the end of the threads. */
  public void close() {
    address.close();
    var _ = closeLog(); // By its writer, since open groups may have appended records.
    loops.close();
    machines.closeAll();
    closeStorage();
  }
}
