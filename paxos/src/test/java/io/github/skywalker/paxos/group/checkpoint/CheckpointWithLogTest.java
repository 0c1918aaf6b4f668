package io.github.skywalker.paxos.group.checkpoint;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.checkpoint.CheckpointManifest.Item;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The manifest of a checkpoint with a log. */
final class CheckpointWithLogTest {

  @Test
  void theListOfImmutableFilesStaysFirstSoThatALaterBackupLinksThem() {
    List<Item> files = List.of(new Item("immutable", 1, 1), new Item("feed/state", 2, 2));
    CheckpointManifest once =
        CheckpointWithLog.extended(
            new CheckpointManifest(7, 10, new byte[1], files),
            12,
            new Item(CheckpointWithLog.FILE, 3, 3));
    Item longer = new Item(CheckpointWithLog.FILE, 4, 4);
    CheckpointManifest twice = CheckpointWithLog.extended(once, 13, longer);
    assertEquals(List.of(files.get(0), files.get(1), longer), twice.files());
    assertArrayEquals(once.state(), twice.state());
  }
}
