package io.github.skywalker.paxos.runtime;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.machine.history.HistoryFiles;
import io.github.skywalker.storage.Journal;
import io.github.skywalker.storage.JournalOptions;
import io.github.skywalker.storage.LogStore;
import io.github.skywalker.storage.MemoryLogStore;
import io.github.skywalker.storage.checkpoint.CheckpointCopies;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.PageFile;
import io.github.skywalker.storage.disk.RecentRecords;
import io.github.skywalker.storage.disk.SpillFiles;
import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.Invariant;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.Progress;
import io.github.skywalker.util.RunLoop;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data directory of a node, and its log. A node that keeps its data in memory has a new data id
 * at each start, so that peers notice that its earlier votes are lost.
 *
 * <p>Thread: any.
 *
 * @param directory the stored facts about the node and its peers
 * @param boot the boot count at the start
 * @param log the log of all groups
 * @param copies null if the node keeps its data in memory only, as are the other nullable parts
 * @param results the place for the events, outputs and answers that wait for their receivers
 * @param messages the place for the commands of unanswered messages
 * @param recentOutputs the files for outputs that outlast a crash
 */
public record NodeStorage(
    Disk disk,
    Path dataDirectory,
    NodeDirectory directory,
    int boot,
    LogStore log,
    @Nullable CheckpointCopies copies,
    SpillStore results,
    SpillStore messages,
    @Nullable PageFile requestIds,
    @Nullable RecentRecords recentOutputs,
    @Nullable HistoryFiles history,
    AtomicBoolean isOpen)
    implements Closeable {

  private static final Logger logger = LoggerFactory.getLogger(NodeStorage.class);

  /** The time from the write of a recent output to its sync, which covers later ones too. */
  private static final long OUTPUT_SYNC_NANOS = 1_000_000_000;

  private static NodeStorage of(
      NodeOptions options,
      World world,
      NodeDirectory directory,
      LogStore store,
      @Nullable CheckpointCopies copies,
      RunLoop background,
      Executor slowTasks)
      throws IOException {
    Disk disk = world.disk();
    Clock clock = world.clock();
    Path data = options.dataDirectory();
    boolean onDisk = copies != null;
    long reserve = options.diskReserveBytes();
    Function<String, @Nullable SpillFiles> spillFiles =
        name -> onDisk ? new SpillFiles(disk, data.resolve(name), reserve, background) : null;
    Executor later =
        sync -> background.at(clock.nanos() + OUTPUT_SYNC_NANOS, () -> slowTasks.execute(sync));
    Path past = data.resolve("history");
    long bytes = options.maxHistoryBytes();
    return new NodeStorage(
        disk,
        data,
        directory,
        (int) directory.bootCount(),
        store,
        copies,
        new SpillStore(options.maxResultBytes(), spillFiles.apply("waiting-results")),
        new SpillStore(options.maxBacklogBytes(), spillFiles.apply("waiting-messages")),
        onDisk ? new PageFile(disk, data, "request-ids", reserve) : null,
        onDisk ? new RecentRecords(disk, data, "recent-outputs", reserve, later) : null,
        onDisk ? new HistoryFiles(disk, past, bytes, reserve, clock, background, slowTasks) : null,
        new AtomicBoolean(true));
  }

  /** Opens the data directory and reads the log, or creates both. */
  public static NodeStorage open(
      NodeOptions options, World world, RunLoop background, Executor slowTasks, Labels labels)
      throws IOException {
    if (options.storage() == NodeOptions.Storage.MEMORY) {
      NodeDirectory none =
          NodeDirectory.inMemory(
              options.clusterName(), options.self().nodeId(), world.freshDataId());
      return of(options, world, none, new MemoryLogStore(), null, background, slowTasks);
    }
    NodeDirectory directory =
        NodeDirectory.open(
            world.disk(),
            options.dataDirectory(),
            options.clusterName(),
            options.self().nodeId(),
            world.freshDataId());
    try {
      Invariant.check(
          directory.bootCount() <= Integer.MAX_VALUE,
          "The node was started %d times, more than %d",
          directory.bootCount(),
          Integer.MAX_VALUE);
      directory.requireRole(options.witness());
      CheckpointCopies copies =
          CheckpointCopies.open(world.disk(), options.dataDirectory(), labels);

      LogStore store = openLog(options, world, directory, background);
      try {
        directory.noteLog();
      } catch (IOException | RuntimeException failed) {
        try (store) {
          throw failed;
        }
      }
      return of(options, world, directory, store, copies, background, slowTasks);
    } catch (IOException | RuntimeException failed) {
      directory.close();
      throw failed;
    }
  }

  private static LogStore openLog(
      NodeOptions options, World world, NodeDirectory directory, RunLoop background)
      throws IOException {
    Path index = options.dataDirectory().toAbsolutePath().normalize().resolve("index");
    return Journal.open(
        world.disk(),
        directory.logDirectory(),
        directory.dataId(),
        new JournalOptions(
            world.segmentBytes(options),
            options.diskReserveBytes(),
            options.maxLogBytes(),
            directory.hasLog(),
            directory::checkOwned),
        background,
        world.index(index, options.diskReserveBytes()),
        new Progress(
            world.clock(),
            (done, total) ->
                logger.info("Reading the log: {} of {} MiB", done >> 20, total >> 20)));
  }

  /**
   * Gives a new directory the newest format, before its node founds a static group. Waits for the
   * disk. Rule S8.
   *
   * @return whether the format has changed
   */
  public boolean chooseFormat(GroupOptions group, int self) throws IOException {
    boolean founds = group.membership().filter(members -> members.contains(self)).isPresent();
    if (!founds || directory.isFormatConfirmed() || !log.groups().isEmpty()) {
      return false;
    }
    directory.finalizeFormat(NodeDirectory.NEWEST_FORMAT);
    return true;
  }

  /** Returns the checkpoints of a group; null if the node keeps its data in memory only. */
  public @Nullable GroupCheckpoints checkpoints(int group) throws IOException {
    return copies == null ? null : copies.checkpointsOf(group);
  }

  /** Returns the groups that have a directory for checkpoints. */
  public SortedSet<Integer> groupsWithDirectory() throws IOException {
    return copies != null ? GroupCheckpoints.groups(disk, dataDirectory) : new TreeSet<>();
  }

  /**
   * Closes the log, unless the log writer has done so, and unlocks the directory. A second call
   * does nothing.
   */
  @Override
  public void close() throws IOException {
    if (isOpen.compareAndSet(true, false)) {
      try {
        results.close();
        messages.close();
        if (requestIds != null) {
          requestIds.close();
        }
        if (recentOutputs != null) {
          recentOutputs.close();
        }
        if (history != null) {
          history.close();
        }
        log.close();
      } finally {
        directory.close();
      }
    }
  }
}
