package io.github.skywalker.paxos.node.imports;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.paxos.group.copy.ImportedFiles;
import io.github.skywalker.proto.LoadedFiles;
import io.github.skywalker.storage.checkpoint.CheckpointManifest.Item;
import io.github.skywalker.storage.checkpoint.DeclaredFiles;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * The files of one state on this node, before they belong to a group. They are only a copy of the
 * source, so they may be deleted at any time. Thread: one at a time.
 */
record StagedState(Disk disk, Path directory) {
  private static final int COPY_BYTES = 256 << 10;

  Path files() {
    return directory.resolve("files");
  }

  /** The directory for the machines of a trial. */
  Path scratch() {
    return directory.resolve("trial");
  }

  private Path mark() {
    return directory.resolve("loaded");
  }

  /** Whether all files are verified and durable, and machines have loaded them. */
  boolean isLoaded() throws IOException {
    return disk.exists(mark());
  }

  long bytes() throws IOException {
    return disk.exists(files()) ? ImportedFiles.bytesOf(ImportedFiles.list(disk, files())) : 0;
  }

  /** Stores a piece. Callers with the same state may write the same piece again. */
  void write(String name, long offset, ByteString data) throws IOException {
    ImportedFiles.checkName(files(), "", name);
    Path path = files().resolve(name);
    disk.createDirectories(DurableFiles.parent(path));
    try (Disk.DiskFile file = disk.open(path)) {
      if (offset < 0 || offset > file.size()) {
        throw new IOException("the earlier pieces of a file are missing. Repeat the call");
      }
      file.write(data.asReadOnlyByteBuffer(), offset);
    }
  }

  /** Syncs the pieces of one file. Thread: any, also during {@link #write}. */
  void syncFile(String name) throws IOException {
    sync(files().resolve(name));
  }

  /** Reads all files, and deletes them unless they have the fingerprint. */
  List<Item> verify(ByteString fingerprint, ImportedFiles.Listener listener) throws IOException {
    disk.createDirectories(files());
    ImportedFiles found = ImportedFiles.read(disk, files(), listener);
    if (!found.fingerprint().equals(fingerprint)) {
      delete();
      throw new IOException(
          "the copy differs from the source as it was at the start of the call. Stop all programs"
              + " that write to the source or import the same group, and repeat the call");
    }
    return found.files();
  }

  /** Makes the files durable, and then notes that they were loaded. */
  void markLoaded(LoadedFiles loaded) throws IOException {
    sync(files());
    Path imports = DurableFiles.parent(directory);
    disk.syncDirectory(directory);
    disk.syncDirectory(imports);
    disk.syncDirectory(DurableFiles.parent(imports));
    DurableFiles.write(disk, mark(), loaded.toByteArray());
  }

  private void sync(Path path) throws IOException {
    if (disk.kind(path) == Disk.Kind.DIRECTORY) {
      for (String name : disk.list(path)) {
        sync(path.resolve(name));
      }
      disk.syncDirectory(path);
    } else {
      try (Disk.DiskFile file = disk.open(path)) {
        file.force();
      }
    }
  }

  /** Returns the directory that one of some machines loads. */
  Path directoryOf(int machine, int machines) {
    return machines == 1 ? files() : GroupCheckpoints.machineDirectory(files(), machine);
  }

  /** Writes the checkpoint of instance 1. It shares the files, so a crash keeps this copy. */
  void sealIn(GroupCheckpoints kept, List<StateMachine> machines, byte[] image) throws IOException {
    byte[] mark = DurableFiles.read(disk, mark());
    if (mark == null) {
      throw new IOException("its copy of the state was deleted. Repeat the call");
    }
    Map<String, Integer> linked = LoadedFiles.parseFrom(mark).getImmutableMap();
    String prefix =
        machines.size() == 1 ? GroupCheckpoints.machinePrefix(machines.get(0).machineId()) : "";
    Map<String, Integer> immutable = new HashMap<>();
    linked.forEach((name, crc) -> immutable.put(prefix + name, crc));
    Path checkpoint = kept.begin(1, List.of());
    try {
      for (Item file : ImportedFiles.list(disk, files())) {
        share(files().resolve(file.name()), checkpoint.resolve(prefix + file.name()));
      }
      kept.seal(
          1,
          image,
          new DeclaredFiles() {
            @Override
            public boolean isImmutable(String name) {
              return immutable.containsKey(name);
            }

            @Override
            public OptionalInt crc32c(String name) {
              Integer crc = immutable.get(name);
              return crc == null ? OptionalInt.empty() : OptionalInt.of(crc);
            }
          });
    } catch (IOException failed) {
      kept.abandon(1);
      throw failed;
    }
  }

  private void share(Path file, Path name) throws IOException {
    disk.createDirectories(DurableFiles.parent(name));
    if (disk.link(file, name)) {
      return;
    }
    ByteBuffer buffer = ByteBuffer.allocate(COPY_BYTES);
    try (Disk.DiskFile from = disk.open(file);
        Disk.DiskFile to = disk.open(name)) {
      for (long at = 0; from.read(buffer.clear(), at) > 0; at += buffer.limit()) {
        to.write(buffer.flip(), at);
      }
    }
  }

  /** Deletes the mark first, so that a crash leaves none beside a part of the files. */
  void delete() throws IOException {
    if (isLoaded()) {
      disk.delete(mark());
      disk.syncDirectory(directory);
    }
    DurableFiles.deleteTreeIfExists(disk, directory);
  }
}
