package io.github.skywalker.storage.checkpoint;

import io.github.skywalker.storage.checkpoint.CheckpointManifest.Item;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/** Reads, syncs, verifies and deletes the files in the directory of one checkpoint. */
final class CheckpointFiles {

  private static final int BUFFER_BYTES = 64 << 10;
  private static final int COPY_BUFFER_BYTES = 1 << 20;

  private CheckpointFiles() {}

  /** Syncs one file, and returns its size and its checksum. */
  interface FileSync {
    Item sync(Path path, String name) throws IOException;
  }

  /** Syncs all files and directories. Returns the files with their sizes and checksums. */
  static List<Item> sync(Disk disk, Path directory, FileSync files) throws IOException {
    List<Item> items = new ArrayList<>();
    sync(disk, directory, "", 1, files, items);
    return items;
  }

  private static void sync(
      Disk disk, Path directory, String prefix, int depth, FileSync files, List<Item> into)
      throws IOException {
    if (depth > CheckpointManifest.MAX_DEPTH) {
      throw new IOException(
          directory
              + " has too many parent directories in the checkpoint: at most "
              + CheckpointManifest.MAX_DEPTH
              + " levels are allowed");
    }
    for (String name : disk.list(directory)) {
      Path path = directory.resolve(name);
      switch (disk.kind(path)) {
        case DIRECTORY -> sync(disk, path, prefix + name + "/", depth + 1, files, into);
        case FILE -> into.add(files.sync(path, prefix + name));
        default ->
            throw new IOException(
                path
                    + " cannot be in a checkpoint, because it is neither a regular file nor a"
                    + " directory");
      }
      if (into.size() > CheckpointManifest.MAX_FILES) {
        throw new IOException(
            "A checkpoint has at most " + CheckpointManifest.MAX_FILES + " files");
      }
    }
    disk.syncDirectory(directory);
  }

  /** Syncs a directory with all its content, without reading a file. */
  static void syncTree(Disk disk, Path path) throws IOException {
    Disk.Kind kind = disk.kind(path);
    if (kind == Disk.Kind.DIRECTORY) {
      for (String name : disk.list(path)) {
        syncTree(disk, path.resolve(name));
      }
      disk.syncDirectory(path);
    } else if (kind == Disk.Kind.FILE) {
      try (Disk.DiskFile file = disk.open(path)) {
        file.force();
      }
    }
  }

  /** Computes the size and the checksum of a file. */
  static Item describe(Disk disk, Path path, String name, boolean sync) throws IOException {
    return describe(disk, path, name, sync, bytes -> {});
  }

  /** Like the other {@code describe}, and also passes the content to a reader. */
  static Item describe(Disk disk, Path path, String name, boolean sync, Consumer<ByteBuffer> reader)
      throws IOException {
    CRC32C crc = new CRC32C();
    ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    long size = 0;
    try (Disk.DiskFile file = disk.open(path)) {
      if (sync) {
        file.force();
      }
      while (file.read(buffer.clear(), size) > 0) {
        size += buffer.flip().remaining();
        reader.accept(buffer.duplicate());
        crc.update(buffer);
      }
    }
    try {
      return new Item(name, size, (int) crc.getValue());
    } catch (IllegalArgumentException invalid) {
      throw new IOException(path + " cannot be in a checkpoint: " + invalid.getMessage(), invalid);
    }
  }

  /** Copies a file. Returns the size and the checksum of the bytes that were read. */
  static Item copy(Disk.DiskFile from, Disk.DiskFile to, String name) throws IOException {
    CRC32C crc = new CRC32C();
    ByteBuffer buffer = ByteBuffer.allocate(COPY_BUFFER_BYTES);
    long size = 0;
    while (from.read(buffer.clear(), size) > 0) {
      crc.update(buffer.flip().duplicate());
      int bytes = buffer.remaining();
      to.write(buffer, size);
      size += bytes;
    }
    return new Item(name, size, (int) crc.getValue());
  }

  /** Checks that a file exists and has the expected content. */
  static void verify(Disk disk, Path directory, Item item) throws IOException {
    Path path = directory.resolve(item.name());
    if (!isRegularFile(disk, directory, item.name())) {
      throw new DamagedException(path + " does not exist, or is not a regular file");
    }
    Item found = describe(disk, path, item.name(), false);
    if (!found.equals(item)) {
      throw new DamagedException(
          path
              + (found.size() == item.size()
                  ? " has a wrong checksum"
                  : " has " + found.size() + " bytes instead of " + item.size()));
    }
  }

  /** Returns whether the path is a regular file, and no part of it is a link. */
  static boolean isRegularFile(Disk disk, Path directory, String name) throws IOException {
    Path path = directory;
    String[] parts = name.split("/", -1);
    for (int i = 0; i < parts.length; i++) {
      path = path.resolve(parts[i]);
      Disk.Kind wanted = i == parts.length - 1 ? Disk.Kind.FILE : Disk.Kind.DIRECTORY;
      if (disk.kind(path) != wanted) {
        return false;
      }
    }
    return true;
  }
}
