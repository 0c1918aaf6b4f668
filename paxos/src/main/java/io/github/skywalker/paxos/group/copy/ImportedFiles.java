package io.github.skywalker.paxos.group.copy;

import com.google.protobuf.ByteString;
import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.checkpoint.CheckpointManifest.Item;
import io.github.skywalker.storage.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The files of the state from which a group is created.
 *
 * @param files the regular files, in the order of their paths
 * @param fingerprint differs if a name or a content differs. A CRC would not do: it is the same for
 *     all files that end with their own CRC.
 */
public record ImportedFiles(List<Item> files, ByteString fingerprint) {
  /** Leaves room for the files that the library adds to a checkpoint. */
  private static final int MAX_FILES = CheckpointManifest.MAX_FILES - 100;

  /** Receives the progress of {@link #read}. */
  public interface Listener {
    void onRead(int bytes) throws IOException;
  }

  /** Returns the files below a directory with their sizes, and without checksums. */
  public static List<Item> list(Disk disk, Path directory) throws IOException {
    List<Item> files = new ArrayList<>();
    list(disk, directory, "", files);
    return files;
  }

  private static void list(Disk disk, Path directory, String prefix, List<Item> into)
      throws IOException {
    for (String name : disk.list(directory)) {
      Path path = directory.resolve(name);
      checkName(directory, prefix, name);
      switch (disk.kind(path)) {
        case DIRECTORY -> list(disk, path, prefix + name + "/", into);
        case FILE -> {
          try (Disk.DiskFile file = disk.open(path)) {
            into.add(new Item(prefix + name, file.size(), 0));
          }
        }
        default ->
            throw new IOException(
                path + " is neither a regular file nor a directory. Replace it with a copy");
      }
      if (into.size() > MAX_FILES) {
        throw new IOException("A state has at most " + MAX_FILES + " files; see " + directory);
      }
    }
  }

  /** Throws unless a checkpoint can have the file {@code prefix + name} for a machine. */
  public static void checkName(Path directory, String prefix, String name) throws IOException {
    try {
      var _ = new Item("machine/" + prefix + name, 0, 0);
    } catch (IllegalArgumentException invalid) {
      String text =
          String.format(
              "%s has the file \"%s\", which a checkpoint cannot have: %s. Rename it",
              directory, name, invalid.getMessage());
      throw new IOException(text.replaceAll("\\p{Cc}", "?"), invalid);
    }
  }

  /** Reads all files below a directory. */
  public static ImportedFiles read(Disk disk, Path directory, Listener listener)
      throws IOException {
    List<String> names = list(disk, directory).stream().map(Item::name).toList();
    return read(disk, directory, names, listener);
  }

  /** Returns the present size and checksum of one file. */
  public static Item read(Disk disk, Path directory, String name) throws IOException {
    return read(disk, directory, List.of(name), bytes -> {}).files().get(0);
  }

  private static ImportedFiles read(
      Disk disk, Path directory, List<String> names, Listener listener) throws IOException {
    StateHasher hasher = new StateHasher();
    for (String name : names) {
      try (Disk.DiskFile file = disk.open(directory.resolve(name))) {
        hasher.add(file, listener);
      }
      hasher.endFile(name);
    }
    return hasher.finish();
  }

  /** Returns the total size of some files. */
  public static long bytesOf(List<Item> files) {
    return files.stream().mapToLong(Item::size).sum();
  }
}
