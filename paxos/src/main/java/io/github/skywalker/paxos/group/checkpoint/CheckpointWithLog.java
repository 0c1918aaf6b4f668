package io.github.skywalker.paxos.group.checkpoint;

import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.machine.MachineVersions;
import io.github.skywalker.machine.MalformedValueException;
import io.github.skywalker.machine.Value;
import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.checkpoint.CheckpointManifest.Item;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The backup of a group whose machines cannot take a checkpoint, or whose messages must agree with
 * those of other groups: a checkpoint, and values after it. It has the form of a checkpoint of the
 * last value, with the further file {@link #FILE}. On a node, that file and the manifest exist only
 * as this object. Rules K6, G22.
 *
 * <p>The file holds the length and the bytes of each value. The state in the manifest is one byte
 * that no {@link GroupImage} begins with, and then the image before the first value.
 *
 * @param positions the position of each value in the file, and the size of the file
 */
public record CheckpointWithLog(
    CheckpointManifest manifest, long first, long[] positions, Applier.ValueReader log) {
  public static final String FILE = "values";

  /** The time for which a node keeps a log that a backup will read later. */
  public static final Duration KEPT_TIME = Duration.ofMinutes(2);

  private static final byte AFTER_CHECKPOINT = 100;

  /** There is no checkpoint. The image only holds the founding membership. */
  private static final byte FROM_START = 101;

  /**
   * Reads the values once, for their size and checksum.
   *
   * @param base the instance of a checkpoint; 0 for none
   */
  static CheckpointWithLog of(
      GroupCheckpoints kept, long base, Membership founding, long upTo, Applier.ValueReader log)
      throws IOException {
    long[] positions = new long[Math.toIntExact(upTo - base + 1)];
    CRC32C checksum = new CRC32C();
    for (int i = 1; i < positions.length; i++) {
      byte[] record = recordOf(log.read(base + i));
      checksum.update(record);
      positions[i] = positions[i - 1] + record.length;
    }
    Item values = new Item(FILE, positions[positions.length - 1], (int) checksum.getValue());
    CheckpointManifest manifest =
        base == 0
            ? fromStart(kept.group(), firstImage(founding), upTo, values)
            : extended(kept.manifest(base), upTo, values);
    return new CheckpointWithLog(manifest, base + 1, positions, log);
  }

  /** Returns the image for {@link #fromStart}. */
  public static byte[] firstImage(Membership founding) {
    return GroupImage.ofFounders(1, founding, 0, MachineVersions.NONE).encode();
  }

  /** Returns the manifest for all values of a group up to an instance. */
  public static CheckpointManifest fromStart(int group, byte[] firstImage, long upTo, Item values) {
    return new CheckpointManifest(group, upTo, marked(FROM_START, firstImage), List.of(values));
  }

  /**
   * Returns the manifest for a checkpoint and the values up to an instance.
   *
   * @param base may have this form already; the values then include its own
   */
  public static CheckpointManifest extended(CheckpointManifest base, long upTo, Item values) {
    List<Item> files = new ArrayList<>(base.files());
    files.removeIf(CheckpointWithLog::isLog);
    files.add(values); // Last, because the list of the immutable files must stay first.
    byte[] state = describes(base) ? base.state() : marked(AFTER_CHECKPOINT, base.state());
    return new CheckpointManifest(base.group(), upTo, state, files);
  }

  private static byte[] marked(byte mark, byte[] image) {
    return ByteBuffer.allocate(1 + image.length).put(mark).put(image).array();
  }

  /** Returns the bytes of a value in the file. */
  public static byte[] recordOf(Value value) {
    byte[] bytes = value.bytes();
    return ByteBuffer.allocate(Integer.BYTES + bytes.length)
        .putInt(bytes.length)
        .put(bytes)
        .array();
  }

  /** The instance of the checkpoint that has the other files. */
  long base() {
    return first - 1;
  }

  /** Whether a file is the one with the values. */
  public static boolean isLog(Item file) {
    return file.name().equals(FILE);
  }

  /** Fills a buffer from the file with the values. */
  void read(ByteBuffer into, long offset) throws IOException {
    int found = Arrays.binarySearch(positions, offset);
    for (int i = found >= 0 ? found : -found - 2; into.hasRemaining(); i++) {
      byte[] record = recordOf(log.read(first + i));
      int from = (int) Math.max(0, offset - positions[i]);
      into.put(record, from, Math.min(record.length - from, into.remaining()));
    }
  }

  /* Reading a backup. */

  /** Whether a manifest in a backup has this form. */
  public static boolean describes(CheckpointManifest manifest) {
    byte[] state = manifest.state();
    return state.length > 0 && (state[0] == AFTER_CHECKPOINT || state[0] == FROM_START);
  }

  /** Whether the values of a backup follow a checkpoint. */
  public static boolean hasCheckpoint(CheckpointManifest manifest) {
    return manifest.state()[0] == AFTER_CHECKPOINT;
  }

  /** Returns the image in the manifest of a backup. */
  public static GroupImage imageOf(CheckpointManifest manifest) throws MalformedValueException {
    return GroupImage.decode(Arrays.copyOfRange(manifest.state(), 1, manifest.state().length));
  }

  /**
   * Returns a reader for the values in a backup whose checksums are verified.
   *
   * @param first the instance of the first value
   */
  public static Applier.ValueReader valuesOf(
      GroupCheckpoints place, CheckpointManifest manifest, long first) throws IOException {
    Item file =
        manifest.files().stream()
            .filter(CheckpointWithLog::isLog)
            .findFirst()
            .orElseThrow(() -> new DamagedException("the backup lacks the file " + FILE));
    long[] positions = new long[Math.toIntExact(manifest.instance() - first + 2)];
    try (Disk.DiskFile open = place.open(manifest.instance(), file)) {
      for (int i = 1; i < positions.length; i++) {
        ByteBuffer length = ByteBuffer.allocate(Integer.BYTES);
        open.read(length, positions[i - 1]);
        positions[i] = positions[i - 1] + Integer.BYTES + length.getInt(0);
        if (length.getInt(0) < 1 || positions[i] > file.size()) {
          throw new DamagedException("the file " + FILE + " lacks instance " + (first + i - 1));
        }
      }
    }
    return instance -> {
      int i = (int) (instance - first);
      long from = positions[i] + Integer.BYTES;
      ByteBuffer bytes = ByteBuffer.allocate((int) (positions[i + 1] - from));
      try (Disk.DiskFile open = place.open(manifest.instance(), file)) {
        open.read(bytes, from);
        return Value.decode(bytes.array());
      } catch (MalformedValueException malformed) {
        throw new DamagedException(
            "instance " + instance + " is malformed: " + malformed.getMessage());
      }
    };
  }
}
