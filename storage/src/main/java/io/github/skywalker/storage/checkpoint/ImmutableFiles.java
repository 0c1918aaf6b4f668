package io.github.skywalker.storage.checkpoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.storage.checkpoint.CheckpointManifest.Item;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.util.Checksum;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The list of the immutable files of a checkpoint, with the SHA-256 of each one. It is the first
 * file in the manifest, and is missing if there are no such files. Earlier versions store and send
 * it like any other file.
 *
 * <p>A CRC cannot identify the content: files that end with their own CRC all have the same one.
 */
final class ImmutableFiles {

  static final String LIST = "immutable";

  private static final Logger log = LoggerFactory.getLogger(ImmutableFiles.class);
  private static final int MAX_BYTES = 2 * CheckpointManifest.MAX_BYTES;
  private static final Pattern LINE = Pattern.compile("([0-9a-f]{64}) (.+)", Pattern.DOTALL);

  /**
   * One immutable file.
   *
   * @param digest identifies the content, in hexadecimal digits: its SHA-256, or a random number if
   *     the file was not read
   */
  record Entry(Item item, String digest) {}

  private ImmutableFiles() {}

  static boolean areIn(CheckpointManifest manifest) {
    return !manifest.files().isEmpty() && manifest.files().get(0).name().equals(LIST);
  }

  /** Writes the list durably, and returns its item for the manifest. */
  static Item write(Disk disk, Path checkpoint, Collection<Entry> entries) throws IOException {
    StringBuilder text = new StringBuilder();
    for (Entry entry : entries) {
      text.append(entry.digest).append(' ').append(entry.item.name()).append('\n');
    }
    byte[] bytes = text.toString().getBytes(UTF_8);
    DurableFiles.write(disk, checkpoint.resolve(LIST), bytes);
    return new Item(LIST, bytes.length, Checksum.of(bytes));
  }

  /**
   * Returns the immutable files of a checkpoint by their names, in the order of the list.
   *
   * @throws DamagedException if the list is missing or damaged
   */
  static Map<String, Entry> read(Disk disk, Path checkpoint, CheckpointManifest manifest)
      throws IOException {
    if (!areIn(manifest)) {
      return Map.of();
    }
    Item list = manifest.files().get(0);
    Path path = checkpoint.resolve(LIST);
    boolean isReadable = list.size() <= MAX_BYTES && disk.kind(path) == Disk.Kind.FILE;
    byte[] bytes = isReadable ? DurableFiles.read(disk, path) : null;
    if (bytes == null || bytes.length != list.size() || Checksum.of(bytes) != list.crc()) {
      throw new DamagedException(path + " is missing, or does not match the manifest");
    }
    Map<String, Item> items = new HashMap<>();
    manifest.files().stream().skip(1).forEach(item -> items.put(item.name(), item));
    Map<String, Entry> entries = new LinkedHashMap<>();
    for (String line : new String(bytes, UTF_8).lines().toList()) {
      Matcher parts = LINE.matcher(line);
      Item item = parts.matches() ? items.get(parts.group(2)) : null;
      if (item == null) {
        throw new DamagedException(path + " has a line that names no file of the manifest");
      }
      entries.put(item.name(), new Entry(item, parts.group(1)));
    }
    return Collections.unmodifiableMap(entries);
  }

  /**
   * Returns the immutable files of some checkpoints by their digests, without a damaged one. A
   * transfer need not fetch them. Rule C11.
   */
  static Map<String, Path> byDigest(GroupCheckpoints checkpoints) throws IOException {
    Map<String, Path> found = new HashMap<>();
    String damaged = checkpoints.markers().damagedFile();
    for (long instance : checkpoints.instances()) {
      try {
        for (Entry entry : checkpoints.immutableFiles(checkpoints.manifest(instance)).values()) {
          String name = entry.item().name();
          if (!name.equals(damaged)) {
            found.putIfAbsent(entry.digest(), checkpoints.directoryOf(instance).resolve(name));
          }
        }
      } catch (DamagedException | NoSuchFileException unusable) {
        log.info(
            "Group {}: a transfer uses no files of the checkpoint of instance {}, which is damaged"
                + " or was deleted: {}.",
            checkpoints.label(),
            instance,
            unusable.getMessage());
      }
    }
    return found;
  }
}
