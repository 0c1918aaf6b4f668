package io.github.skywalker.testkit;

import io.github.skywalker.machine.CheckpointSource;
import io.github.skywalker.machine.feed.FeedState;
import io.github.skywalker.paxos.group.checkpoint.CheckpointMachines;
import io.github.skywalker.paxos.group.checkpoint.CheckpointRequests;
import io.github.skywalker.paxos.group.copy.SavedGroup.SavedCheckpoint;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.ReadOnlyDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A checkpoint that the machines of a {@link Replay} load. Writes nothing to its directory. */
final class ReplayedCheckpoint implements CheckpointSource, Closeable {

  private final Path directory;
  private final CheckpointMachines machines;

  /** A temporary directory for the machines that have written no files; null until one needs it. */
  private @Nullable Path empty;

  ReplayedCheckpoint(SavedCheckpoint saved) throws IOException {
    this.directory = saved.place().directoryOf(saved.manifest().instance());
    this.machines = CheckpointMachines.of(saved.place(), saved.manifest().instance());
  }

  /** The ids of the machines in the checkpoint. */
  Set<Integer> machines() {
    return machines.contained();
  }

  @Override
  public boolean contains(int machine) {
    return machines.contains(machine);
  }

  @Override
  public boolean isUsed(int machine) {
    return contains(machine) && !machines.unused().contains(machine);
  }

  @Override
  public byte @Nullable [] requests() throws IOException {
    return CheckpointRequests.read(new ReadOnlyDisk(), directory);
  }

  @Override
  public void begin() {}

  @Override
  public Path directoryOf(int machine) throws IOException {
    Path files = GroupCheckpoints.machineDirectory(directory, machine);
    if (Files.isDirectory(files)) {
      return files;
    }
    if (empty == null) {
      empty = Files.createTempDirectory("skywalker-replay");
    }
    return empty;
  }

  @Override
  public void end() {}

  @Override
  public void close() throws IOException {
    if (empty != null) {
      Files.delete(empty);
    }
  }

  @Override
  public void restoreFeed(FeedState feed) throws IOException {
    feed.restore(new ReadOnlyDisk(), directory);
  }
}
