package io.github.skywalker.paxos.runtime;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.NodeOptions;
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
 */
public final class NodeResources {

  private static final Logger log = LoggerFactory.getLogger(NodeResources.class);

  private final NodeOptions options;
  private final NodeLabels labels;
  private final World world;
  private final Loops loops;
  private final ChangedGroups changes;
  private final CountingObserver observer;
  private final LogObserver written;
  private final BoundAddress address;
  private final NodeStorage storage;
  private final StaticFounding founding;
  private final LogWriter writer;
  private final MachineShare machineShare;
  private final StoredResults storedResults;
  private final BlockCache eventBlocks = new BlockCache();
  private final OpenMachines machines;
  private final CheckpointTrials trials;

  /**
   * Starts the threads, binds the address, and opens the data directory.
   *
   * @throws IOException if the address or the data directory cannot be used; nothing stays open
   *     then
   */
  public NodeResources(NodeOptions options, World world, ChangedGroups.Observer ofWork)
      throws IOException {
    this.changes = new ChangedGroups(ofWork, world.clock()::nanos);
    this.options = options;
    this.labels = new NodeLabels(options.self());
    this.machines = new OpenMachines(options, labels);
    this.trials = new CheckpointTrials(world.clock(), world::heap);
    this.world = world;
    this.loops = new Loops(world, options);
    this.observer = new CountingObserver(options.observer());
    this.written = new LogObserver(loops, observer);
    BoundAddress bound = null;
    try {
      OlderCluster.requireStopped(options, world);
      bound = world.bind(loops.ofNetwork(), options); // Binds before any file is written.
      this.storage =
          NodeStorage.open(options, world, loops.background(), loops.slowTasks(), labels);
    } catch (IOException | RuntimeException | Error failed) {
      if (bound != null) {
        bound.close();
      }
      loops.close();
      throw failed;
    }
    this.address = bound;
    this.founding = new StaticFounding(options, storage.log().groups().isEmpty());
    this.machineShare = shareOfVolume();
    this.storedResults = new StoredResults(storage.requestIds(), storage.recentOutputs());
    int batchBytes = Math.min(LogWriter.DEFAULT_MAX_BATCH_BYTES, options.segmentBytes() / 4);
    this.writer = new LogWriter(storage.log(), loops.ofLog(), clock(), written, batchBytes);
  }

  private MachineShare shareOfVolume() throws IOException {
    try {
      return options.storage() == NodeOptions.Storage.MEMORY
          ? new MachineShare()
          : world.machineShare(options.dataDirectory());
    } catch (IOException failed) {
      address.close();
      loops.close();
      closeStorage();
      throw failed;
    }
  }

  /** The connection to the database engines on the volume of the data directory. */
  public MachineShare machineShare() {
    return machineShare;
  }

  public NodeOptions options() {
    return options;
  }

  public int nodeId() {
    return options.self().nodeId();
  }

  public NodeLabels labels() {
    return labels;
  }

  public World world() {
    return world;
  }

  public Clock clock() {
    return world.clock();
  }

  public ChangedGroups changes() {
    return changes;
  }

  public Loops loops() {
    return loops;
  }

  /** Counts the events of the node, and passes them to the observer of the user. */
  public CountingObserver observer() {
    return observer;
  }

  public BoundAddress address() {
    return address;
  }

  public NodeStorage storage() {
    return storage;
  }

  public StaticFounding founding() {
    return founding;
  }

  public LogWriter writer() {
    return writer;
  }

  /** The results that the sessions of all groups keep. */
  public StoredResults storedResults() {
    return storedResults;
  }

  public BlockCache eventBlocks() {
    return eventBlocks;
  }

  public OpenMachines machines() {
    return machines;
  }

  public CheckpointTrials trials() {
    return trials;
  }

  /** The totals of the log writer, and its failure. */
  public LogObserver written() {
    return written;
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
    writer.close(
        failed -> {
          if (failed != null) {
            log.warn("The log could not be closed properly: {}", ExceptionText.rawMessage(failed));
          }
          closed.complete(null);
        });
    return closed;
  }

  /** Unlocks the data directory. No thread of the node may use it any more. */
  public void closeStorage() {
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
    var unused = closeLog(); // By its writer, since open groups may have appended records.
    loops.close();
    machines.closeAll();
    closeStorage();
  }
}
