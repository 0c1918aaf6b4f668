package io.github.skywalker.storage.checkpoint;

import io.github.skywalker.storage.checkpoint.CheckpointManifest.Item;
import io.github.skywalker.storage.checkpoint.ImmutableFiles.Entry;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Compares the immutable files of the checkpoint that a group's machines have last written or
 * loaded with their checksums, in small steps. The scan holds no file open between its steps. It
 * follows a file into newer checkpoints, and skips one that they no longer contain.
 *
 * <p>Thread: one at a time.
 */
public final class ImmutableFileScan {

  private final GroupCheckpoints checkpoints;
  private final ArrayDeque<Entry> left = new ArrayDeque<>();

  /** The checksum of the first {@link #offset} bytes of the first file that is left. */
  private final CRC32C crc = new CRC32C();

  private long offset;

  /** The checkpoint that is read, and its immutable files; 0 before the first step. */
  private long instance;

  private Map<String, Entry> present = Map.of();

  /** The {@link GroupCheckpoints#replacements} when these files were listed. */
  private int replacements;

  private @Nullable Damage damage;

  /**
   * A damaged file.
   *
   * @param file its name in the checkpoint
   * @param problem a sentence with its path
   */
  public record Damage(String file, String problem) {}

  public ImmutableFileScan(GroupCheckpoints checkpoints) {
    this.checkpoints = checkpoints;
  }

  /** Returns whether all files were read, or a damaged one was found. */
  public boolean isComplete() {
    return damage != null || (instance != 0 && left.isEmpty());
  }

  /** Returns the damaged file; null if none was found. */
  public @Nullable Damage damage() {
    return damage;
  }

  /**
   * Reads the next part of a file, at most as much as fits into a buffer.
   *
   * @throws IOException if there is no checkpoint, or its list of files cannot be read
   */
  public void step(ByteBuffer buffer) throws IOException {
    long current = checkpoints.ofMachines();
    int replaced = checkpoints.replacements();
    try {
      follow(current, replaced);
      if (!left.isEmpty()) {
        read(left.element(), buffer);
      }
    } catch (IOException failed) {
      if (isCurrent(current, replaced)) {
        throw failed;
      }
      restartFile(); // The checkpoint may have been deleted. The next step reads the newer one.
    }
  }

  private boolean isCurrent(long checkpoint, int replaced) {
    return checkpoints.ofMachines() == checkpoint && checkpoints.replacements() == replaced;
  }

  private void follow(long current, int replaced) throws IOException {
    if (current != instance || replaced != replacements || instance == 0) {
      present = checkpoints.immutableFiles(checkpoints.manifest(current));
      if (instance == 0) {
        left.addAll(present.values());
      }
      instance = current;
      replacements = replaced;
    }
    while (!left.isEmpty() && !left.element().equals(present.get(left.element().item().name()))) {
      nextFile();
    }
  }

  private void read(Entry entry, ByteBuffer buffer) throws IOException {
    Item item = entry.item();
    try (Disk.DiskFile file = checkpoints.open(instance, item)) {
      int bytes = file.read(buffer.clear(), offset);
      crc.update(buffer.flip());
      offset += bytes;
      if (bytes < buffer.capacity()) {
        if (offset != item.size() || (int) crc.getValue() != item.crc()) {
          throw new DamagedException("its size or its checksum is wrong");
        }
        nextFile();
      }
    } catch (DamagedException damaged) {
      if (!isCurrent(instance, replacements)) {
        throw damaged;
      }
      damage =
          new Damage(
              item.name(),
              checkpoints.directoryOf(instance).resolve(item.name())
                  + " is damaged: "
                  + damaged.getMessage());
    }
  }

  private void nextFile() {
    left.remove();
    restartFile();
  }

  private void restartFile() {
    crc.reset();
    offset = 0;
  }
}
