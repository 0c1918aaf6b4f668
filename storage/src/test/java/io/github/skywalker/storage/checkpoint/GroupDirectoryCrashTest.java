package io.github.skywalker.storage.checkpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.simulation.CrashDisk;
import io.github.skywalker.storage.disk.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A checkpoint outlasts a power cut, however the directory of its group was created. */
final class GroupDirectoryCrashTest {

  private static final Path DATA = Path.of("/data").toAbsolutePath();
  private static final int GROUP = 3;
  private static final long INSTANCE = 7;
  private static final int SEEDS = 20;

  private interface Step {
    void run(CrashDisk disk, GroupCheckpoints group) throws IOException;
  }

  @Test
  void afterACloseHasKeptAFeed() throws IOException {
    assertCheckpointSurvives((disk, group) -> new FeedDirectory(group).kept().begin());
  }

  @Test
  void afterAKillBeforeTheSyncOfTheNewDirectory() throws IOException {
    assertCheckpointSurvives((disk, group) -> {
      disk.createDirectories(group.directory());
      disk.kill();
    });
  }

  @Test
  void afterTheGroupHasLeftAndReturned() throws IOException {
    assertCheckpointSurvives((disk, group) -> {
      takeCheckpoint(group);
      group.deleteAll();
      disk.createDirectories(group.directory());
    });
  }

  private static void assertCheckpointSurvives(Step before) throws IOException {
    for (int seed = 0; seed < SEEDS; seed++) {
      CrashDisk disk = new CrashDisk(seed);
      DurableFiles.createDirectories(disk, DATA);
      GroupCheckpoints group = GroupCheckpoints.open(disk, DATA, GROUP);
      before.run(disk, group);
      takeCheckpoint(group);

      disk.crash();

      assertEquals(
          List.of(INSTANCE), GroupCheckpoints.open(disk, DATA, GROUP).instances(), "seed " + seed);
    }
  }

  private static void takeCheckpoint(GroupCheckpoints group) throws IOException {
    group.begin(INSTANCE, List.of());
    group.seal(INSTANCE, new byte[0]);
  }
}
