package io.github.skywalker.storage.checkpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.disk.ReadOnlyDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens and copies the checkpoints of one group. */
@Tag("real-time")
final class GroupCheckpointsTest {

  private static final int GROUP = 3;
  private static final long INSTANCE = 7;

  @TempDir Path data;

  private final Disk disk = new FileDisk();
  private GroupCheckpoints checkpoints;
  private CheckpointManifest manifest;

  @BeforeEach
  void writeACheckpoint() throws IOException {
    checkpoints = GroupCheckpoints.open(disk, data, GROUP);
    Path files = checkpoints.begin(INSTANCE, List.of(1001, 1002));
    Files.writeString(files.resolve("machine-1001/state"), "a");
    manifest = checkpoints.seal(INSTANCE, new byte[0]);
  }

  @Test
  void readOnlyOpeningLeavesIncompleteCheckpoints() throws Exception {
    Path incomplete = checkpoints.begin(INSTANCE + 1, List.of());
    GroupCheckpoints read = GroupCheckpoints.openReadOnly(data, GROUP);
    assertEquals(List.of(INSTANCE), read.instances());
    assertTrue(Files.exists(incomplete));
    assertEquals(List.of(INSTANCE), GroupCheckpoints.open(disk, data, GROUP).instances());
    assertFalse(Files.exists(incomplete));
  }

  @Test
  void twoThreadsCanNoteALoad() throws Exception {
    Callable<Boolean> notes =
        () -> {
          for (int i = 0; i < 50; i++) {
            checkpoints.markers().noteLoading(INSTANCE);
          }
          return checkpoints.markers().isLoading();
        };
    FutureTask<Boolean> other = new FutureTask<>(notes);
    new Thread(other).start();
    assertTrue(notes.call());
    assertTrue(other.get());
  }

  @Test
  void groupsAndMachinesAreFoundByTheirDirectories() throws Exception {
    Files.createDirectories(data.resolve("groups/other"));
    assertEquals(Set.of(GROUP), GroupCheckpoints.groups(new ReadOnlyDisk(), data));
    assertEquals(Set.of(), GroupCheckpoints.groups(new ReadOnlyDisk(), data.resolve("missing")));
    assertEquals(Set.of(1001, 1002), checkpoints.machines(INSTANCE));
  }

  @Test
  void aDamagedFileIsNotCopied() throws Exception {
    CheckpointManifest.Item file = manifest.files().get(0);
    Path copy = data.resolve("copies/one");
    checkpoints.copy(INSTANCE, file, disk, copy);
    assertEquals("a", Files.readString(copy));

    Files.writeString(checkpoints.directoryOf(INSTANCE).resolve(file.name()), "b");
    Path other = data.resolve("copies/two");
    assertThrows(DamagedException.class, () -> checkpoints.copy(INSTANCE, file, disk, other));
  }
}
