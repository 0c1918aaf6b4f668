package io.github.skywalker.storage.checkpoint;

import io.github.skywalker.storage.checkpoint.CheckpointManifest.Item;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.util.Checksum;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes a checkpoint of one group from that of another group of the node. It links the files and
 * keeps their checksums, so its time does not depend on their sizes. Rule Z2.
 *
 * <p>Thread: the one that writes the checkpoints of the target.
 *
 * @param manifest a checkpoint of {@code source}, or some of its files
 */
public record SharedCheckpoint(GroupCheckpoints source, CheckpointManifest manifest) {

  /**
   * Writes and seals the checkpoint.
   *
   * @param state the encoded state of the built-in machines
   * @param feed takes the place of the file {@link FeedDirectory#STATE}
   */
  public void writeTo(GroupCheckpoints target, long instance, byte[] state, byte[] feed)
      throws IOException {
    Disk disk = target.disk;
    Path directory = target.begin(instance, List.of());
    try {
      List<Item> files = new ArrayList<>();
      for (Item file : manifest.files()) {
        Path name = directory.resolve(file.name());
        disk.createDirectories(DurableFiles.parent(name));
        boolean isFeed = file.name().equals(FeedDirectory.STATE);
        if (isFeed) {
          DurableFiles.write(disk, name, feed);
        } else if (!disk.link(source.directoryOf(manifest.instance()).resolve(file.name()), name)) {
          source.copy(manifest.instance(), file, disk, name);
        }
        files.add(isFeed ? new Item(file.name(), feed.length, Checksum.of(feed)) : file);
      }
      // The files of a small checkpoint are durable only in a copy.
      CheckpointFiles.syncTree(disk, directory);
      CheckpointManifest own = new CheckpointManifest(target.group(), instance, state, files);
      DurableFiles.write(disk, directory.resolve(GroupCheckpoints.MANIFEST), own.encode());
      target.seal(directory, own, target.mutableBytes(directory, own), same -> false);
    } catch (IOException failed) {
      target.abandon(instance);
      throw failed;
    }
  }
}
