package io.github.skywalker.paxos.group.checkpoint;

import io.github.skywalker.machine.CheckpointSource;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.machine.MachineVersions;
import io.github.skywalker.machine.MalformedValueException;
import io.github.skywalker.machine.Skips;
import io.github.skywalker.machine.feed.FeedState;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A checkpoint on disk that the machines of a group load. Thread: apply loop. */
final class LoadedCheckpoint implements CheckpointSource {

  private final GroupCheckpoints checkpoints;
  private final long instance;
  private final NewMachines newMachines;
  private final Supplier<Skips> skips;
  private final Disk disk;

  /** The machines that load the checkpoint; null until a machine is looked up. */
  private @Nullable Set<Integer> machines;

  /** The machines in the checkpoint that have not executed any value. */
  private Set<Integer> unused = Set.of();

  /**
   * Creates the source of one load.
   *
   * @param newMachines is told which machines the checkpoint contains
   * @param skips returns the skipped commands that the replica knows at present
   */
  LoadedCheckpoint(
      GroupCheckpoints checkpoints,
      long instance,
      NewMachines newMachines,
      Supplier<Skips> skips,
      Disk disk) {
    this.skips = skips;
    this.checkpoints = checkpoints;
    this.instance = instance;
    this.newMachines = newMachines;
    this.disk = disk;
  }

  @Override
  public boolean contains(int machine) throws IOException {
    Set<Integer> present = machines;
    if (present == null) {
      CheckpointMachines all = CheckpointMachines.of(checkpoints, instance);
      unused = all.unused();
      present = newMachines.loaded(all);
      machines = present;
    }
    return present.contains(machine);
  }

  @Override
  public boolean isUsed(int machine) throws IOException {
    return contains(machine) && !unused.contains(machine);
  }

  @Override
  public byte @Nullable [] requests() throws IOException {
    return CheckpointRequests.read(disk, checkpoints.directoryOf(instance));
  }

  @Override
  public MachineVersions versions() throws IOException {
    return image().versions();
  }

  @Override
  public boolean lacksFeed() throws IOException {
    return image().lacksFeed();
  }

  private GroupImage image() throws IOException {
    try {
      return GroupImage.decode(checkpoints.manifest(instance).state());
    } catch (MalformedValueException malformed) {
      throw new IOException("its manifest is malformed: " + malformed.getMessage(), malformed);
    }
  }

  @Override
  public void begin() throws IOException {
    checkpoints.loading(instance);
    checkpoints.markers().noteLoading(instance);
  }

  @Override
  public Path directoryOf(int machine) throws IOException {
    return checkpoints.machineDirectory(instance, machine);
  }

  @Override
  public void end() throws IOException {
    // If a skip has arrived during the load, the files of the machines stay marked. Rules K4, K5.
    checkpoints.markers().noteLoadedIf(() -> !skips.get().span(instance));
  }

  @Override
  public void restoreFeed(FeedState feed) throws IOException {
    feed.restore(disk, checkpoints.directoryOf(instance));
  }
}
