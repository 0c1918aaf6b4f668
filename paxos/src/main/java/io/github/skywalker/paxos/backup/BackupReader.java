package io.github.skywalker.paxos.backup;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.codec.LogRecordCodec;
import io.github.skywalker.paxos.copy.SavedGroup;
import io.github.skywalker.paxos.copy.SavedGroup.SavedCheckpoint;
import io.github.skywalker.paxos.copy.ValueConverter;
import io.github.skywalker.paxos.managed.CatalogImages;
import io.github.skywalker.proto.CatalogImage;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.storage.disk.ReadOnlyDisk;
import io.github.skywalker.util.Checksum;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/** Reads and verifies the directory of a backup. */
final class BackupReader {

  private final Disk disk = new ReadOnlyDisk();
  private final Path directory;
  private final BackupManifest manifest;

  /**
   * Reads the manifest.
   *
   * @throws IOException if the directory is no backup, or the backup is incomplete or damaged
   */
  BackupReader(Path given) throws IOException {
    this.directory = given.toAbsolutePath().normalize();
    this.manifest = readManifest();
  }

  BackupManifest manifest() {
    return manifest;
  }

  /** Reads and verifies the catalog in the backup of a managed cluster. */
  CatalogImage catalog() throws IOException {
    List<SavedGroup> found = read(id -> id == Catalog.GROUP).groups();
    SavedCheckpoint checkpoint = found.isEmpty() ? null : found.get(0).checkpoint();
    if (checkpoint == null) {
      throw new DamagedException(
          "The backup " + directory + " is damaged: it lacks the catalog. Use another backup.");
    }
    return CatalogImages.read(checkpoint.place().directoryOf(checkpoint.manifest().instance()));
  }

  /** Returns a test for the ids of the groups that no catalog manages. */
  IntPredicate staticGroups() throws IOException {
    return manifest.isManaged() ? CatalogImages.staticGroups(catalog()) : id -> true;
  }

  /** Reads some groups, and compares all their files with their checksums. */
  SavedCluster read(IntPredicate wanted) throws IOException {
    List<SavedGroup> groups = new ArrayList<>();
    int highestBoot = 0;
    for (BackupManifest.Group each : manifest.groups()) {
      if (!wanted.test(each.id())) {
        continue;
      }
      SavedGroup group = group(each);
      ValueConverter converter = group.converter();
      for (long instance = group.firstValue(); instance <= group.upTo(); instance++) {
        var unused = converter.convert(instance, group.values().read(instance));
      }
      highestBoot = Math.max(highestBoot, converter.highestBoot());
      groups.add(group);
    }
    return new SavedCluster(
        manifest.id(), manifest.clusterName(), groups, highestBoot, new TreeSet<>());
  }

  private BackupManifest readManifest() throws IOException {
    if (disk.kind(directory) == Disk.Kind.NOTHING) {
      throw new IOException(directory + " does not exist.");
    }
    Path file = directory.resolve(BackupManifest.FILE);
    byte[] bytes = disk.kind(file) == Disk.Kind.FILE ? DurableFiles.read(disk, file) : null;
    if (bytes == null) {
      throw new DamagedException(
          directory
              + " contains no "
              + BackupManifest.FILE
              + ": it is not a backup, or the backup is incomplete. Use a complete backup.");
    }
    return BackupManifest.decode(bytes, file);
  }

  private SavedGroup group(BackupManifest.Group listed) throws IOException {
    if (listed.instance() == 0) {
      return SavedGroup.empty(listed.id(), LogRecordCodec.NO_FOUNDERS);
    }
    try {
      GroupCheckpoints kept = GroupCheckpoints.openReadOnly(directory, listed.id());
      SavedGroup group = SavedGroup.inBackup(kept, listed.instance());
      if (Checksum.of(kept.manifest(listed.instance()).encode()) != listed.checksum()) {
        throw new DamagedException(
            kept.directoryOf(listed.instance()) + " belongs to another backup");
      }
      return group;
    } catch (DamagedException damaged) {
      throw new DamagedException(
          "The backup "
              + directory
              + " is damaged: "
              + damaged.getMessage()
              + ". Use another backup.");
    }
  }
}
