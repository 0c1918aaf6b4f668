package io.github.skywalker.storage.checkpoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.storage.checkpoint.CheckpointManifest.Item;
import io.github.skywalker.storage.checkpoint.ImmutableFiles.Entry;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.util.Checksum;
import java.io.IOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Syncs and describes the files of a checkpoint that this node has written. An immutable file keeps
 * the checksums from the previous checkpoint if both have a link to the same file. Rule C10.
 *
 * <p>Not thread-safe.
 */
final class NewFiles {

  private static final Logger log = LoggerFactory.getLogger(NewFiles.class);

  private final GroupCheckpoints checkpoints;
  private final Disk disk;
  private final DeclaredFiles declared;
  private final long previous;
  private final List<Entry> immutable = new ArrayList<>();
  private long copiedBytes;

  /** The files of the previous checkpoint; null until the first immutable file is found. */
  private @Nullable Map<String, Item> previousItems;

  private Map<String, Entry> previousImmutable = Map.of();

  NewFiles(GroupCheckpoints checkpoints, DeclaredFiles declared) {
    this.checkpoints = checkpoints;
    this.disk = checkpoints.disk;
    this.declared = declared;
    this.previous = checkpoints.ofMachines();
  }

  /** Syncs a directory, and adds the list of its immutable files. Returns all files. */
  List<Item> sync(Path directory) throws IOException {
    List<Item> files = CheckpointFiles.sync(disk, directory, this::syncFile);
    if (!immutable.isEmpty()) {
      files.add(0, ImmutableFiles.write(disk, directory, immutable));
    }
    return files;
  }

  /** Returns the size of the files that were written for this checkpoint, and not linked. */
  long copiedBytes() {
    return copiedBytes;
  }

  private Item syncFile(Path path, String name) throws IOException {
    if (!declared.isImmutable(name)) {
      Item item = CheckpointFiles.describe(disk, path, name, true);
      copiedBytes += item.size();
      return item;
    }
    Item before = previousItems().get(name);
    boolean isShared =
        before != null && disk.isSameFile(path, checkpoints.directoryOf(previous).resolve(name));
    Entry entry = isShared ? previousImmutable.get(name) : null;
    OptionalInt crc = declared.crc32c(name);
    if (!isShared && crc.isPresent() && disk.hasOtherNames(path)) {
      entry = syncUnread(path, name, crc.getAsInt());
    } else if (entry == null) {
      MessageDigest digest = Checksum.sha256();
      Item read = CheckpointFiles.describe(disk, path, name, true, digest::update);
      // A new CRC of a shared file would hide damage since the previous checkpoint.
      Item item = before != null && isShared ? before : read;
      entry = new Entry(item, HexFormat.of().formatHex(digest.digest()));
      copiedBytes += disk.hasOtherNames(path) ? 0 : item.size();
    }
    immutable.add(entry);
    return entry.item();
  }

  /** The file gets a random digest, which it keeps in later checkpoints and on other nodes. */
  private Entry syncUnread(Path path, String name, int crc) throws IOException {
    try (Disk.DiskFile file = disk.open(path)) {
      file.force();
      byte[] digest = Checksum.sha256().digest(UUID.randomUUID().toString().getBytes(UTF_8));
      return new Entry(new Item(name, file.size(), crc), HexFormat.of().formatHex(digest));
    }
  }

  private Map<String, Item> previousItems() throws IOException {
    if (previousItems != null) {
      return previousItems;
    }
    Map<String, Item> items = new HashMap<>();
    previousItems = items;
    if (previous > 0) {
      try {
        CheckpointManifest manifest = checkpoints.manifest(previous);
        manifest.files().forEach(item -> items.put(item.name(), item));
        previousImmutable = checkpoints.immutableFiles(manifest);
      } catch (DamagedException damaged) {
        log.warn(
            "Group {}: all files of the new checkpoint are read, because the previous one is"
                + " damaged: {}.",
            checkpoints.label(),
            damaged.getMessage());
      }
    }
    return items;
  }
}
