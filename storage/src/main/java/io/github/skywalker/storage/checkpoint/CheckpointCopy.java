package io.github.skywalker.storage.checkpoint;

import io.github.skywalker.storage.checkpoint.CheckpointManifest.Item;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.util.Checksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A whole small checkpoint in memory.
 *
 * @param files the content of each file by its name: first the manifest, and then its files in
 *     their order
 */
record CheckpointCopy(CheckpointManifest manifest, Map<String, byte[]> files) {

  /** The maximum size of the files, with their names and the built-in state. */
  static final int MAX_BYTES = 64 << 10;

  /**
   * Reads the files that the machines have written.
   *
   * @return null if they are too large or irregular, or if one is immutable. A later checkpoint
   *     would link an immutable file, and assume that it is synced.
   */
  static @Nullable CheckpointCopy read(
      Disk disk, Path directory, int group, long instance, byte[] state, DeclaredFiles declared)
      throws IOException {
    Map<String, byte[]> written = readFiles(disk, directory, declared, MAX_BYTES - state.length);
    if (written == null) {
      return null;
    }
    CheckpointManifest manifest;
    try {
      List<Item> items = new ArrayList<>();
      written.forEach((name, bytes) -> items.add(new Item(name, bytes.length, Checksum.of(bytes))));
      manifest = new CheckpointManifest(group, instance, state, items);
    } catch (IllegalArgumentException invalid) {
      return null; // GroupCheckpoints.seal reports the name.
    }
    Map<String, byte[]> files = new LinkedHashMap<>();
    files.put(GroupCheckpoints.MANIFEST, manifest.encode());
    files.putAll(written);
    return new CheckpointCopy(manifest, files);
  }

  /** Returns the files by their names, in the order of a manifest; null as for {@link #read}. */
  private static @Nullable Map<String, byte[]> readFiles(
      Disk disk, Path directory, DeclaredFiles declared, long maxBytes) throws IOException {
    Map<String, byte[]> files = new LinkedHashMap<>();
    Deque<String> names = new ArrayDeque<>(disk.list(directory));
    long leftBytes = maxBytes;
    while (leftBytes >= 0 && !names.isEmpty()) {
      String name = names.remove();
      Path path = directory.resolve(name);
      Disk.Kind kind = disk.kind(path);
      leftBytes -= name.length();
      if (kind == Disk.Kind.DIRECTORY) {
        disk.list(path).reversed().forEach(each -> names.addFirst(name + "/" + each));
        continue;
      } else if (kind != Disk.Kind.FILE || declared.isImmutable(name)) {
        return null;
      }
      try (Disk.DiskFile file = disk.open(path)) {
        long size = file.size();
        leftBytes -= size;
        if (leftBytes < 0) {
          return null;
        }
        files.put(name, new byte[(int) size]);
        if (file.read(ByteBuffer.wrap(files.get(name)), 0) != size) {
          return null;
        }
      }
    }
    return leftBytes >= 0 ? files : null;
  }

  /** Returns the length of the manifest, and the content of all files. */
  byte[] encode() {
    int size = files.values().stream().mapToInt(bytes -> bytes.length).sum();
    ByteBuffer all = ByteBuffer.allocate(Integer.BYTES + size);
    all.putInt(size - (int) manifest.totalBytes());
    files.values().forEach(all::put);
    return all.array();
  }

  /** Reads the result of {@link #encode}. The caller has verified a checksum of it. */
  static CheckpointCopy decode(ByteBuffer from) throws DamagedException {
    Map<String, byte[]> files = new LinkedHashMap<>();
    byte[] encoded = new byte[from.getInt()];
    from.get(encoded);
    files.put(GroupCheckpoints.MANIFEST, encoded);
    CheckpointManifest manifest = CheckpointManifest.decode(encoded);
    for (Item item : manifest.files()) {
      byte[] bytes = new byte[(int) item.size()];
      from.get(bytes);
      files.put(item.name(), bytes);
    }
    return new CheckpointCopy(manifest, files);
  }

  /** Returns whether a directory has all files with this content. */
  boolean isIn(Disk disk, Path directory) throws IOException {
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      Path path = directory.resolve(file.getKey());
      if (!CheckpointFiles.isRegularFile(disk, directory, file.getKey())
          || !Arrays.equals(DurableFiles.read(disk, path), file.getValue())) {
        return false;
      }
    }
    return true;
  }

  /** Creates one of the files, without a sync. */
  void write(Disk disk, Path directory, String name) throws IOException {
    Path path = directory.resolve(name);
    disk.createDirectories(DurableFiles.parent(path));
    try (Disk.DiskFile file = disk.open(path)) {
      file.write(ByteBuffer.wrap(files.get(name)), 0);
    }
  }
}
