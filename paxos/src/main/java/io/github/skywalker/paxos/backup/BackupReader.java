package io.github.skywalker.paxos.backup;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.group.copy.SavedGroup;
import io.github.skywalker.paxos.group.copy.SavedGroup.SavedCheckpoint;
import io.github.skywalker.paxos.group.copy.ValueConverter;
import io.github.skywalker.paxos.managed.catalog.CatalogImages;
import io.github.skywalker.proto.CatalogImage;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.DamagedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/** Reads and verifies the directory of a backup. */
final class BackupReader {

  private final Path directory;
  private final BackupManifest manifest;

  /**
   * Reads the manifest.
   *
   * @throws IOException if the directory is no backup, or the backup is incomplete or damaged
   */
  BackupReader(Path given) throws IOException {
    this.directory = given.toAbsolutePath().normalize();
    this.manifest = BackupManifest.read(directory);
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

  Map<Integer, Long> instances() {
    return manifest.groups().stream()
        .collect(Collectors.toMap(BackupManifest.Group::id, BackupManifest.Group::instance));
  }

  SavedGroups groups() {
    return new SavedGroups(
        manifest.clusterName(), instances(), manifest.omittedGroups(), this::read, this::pathsOf);
  }

  private List<Path> pathsOf(Set<Integer> groups) {
    List<Path> paths = new ArrayList<>(List.of(Path.of(BackupManifest.FILE)));
    if (manifest.isManaged()) {
      paths.add(GroupCheckpoints.relativeDirectory(Catalog.GROUP));
    }
    manifest.groups().stream()
        .filter(group -> group.instance() > 0 && groups.contains(group.id()))
        .forEach(group -> paths.add(GroupCheckpoints.relativeDirectory(group.id())));
    return paths;
  }

  SavedCluster read(IntPredicate wanted) throws IOException {
    List<SavedGroup> groups = new ArrayList<>();
    List<Restore.Group> reports = new ArrayList<>(); // A backup lacks no chosen value.
    int highestBoot = 0;
    for (BackupManifest.Group each : manifest.groups()) {
      if (!wanted.test(each.id())) {
        continue;
      }
      SavedGroup group =
          SavedGroup.inBackup(directory, each.id(), each.instance(), each.checksum());
      ValueConverter converter = group.converter();
      for (long instance = group.firstValue(); instance <= group.upTo(); instance++) {
        var _ = converter.convert(instance, group.values().read(instance));
      }
      highestBoot = Math.max(highestBoot, converter.highestBoot());
      groups.add(group);
      reports.add(new Restore.Group(group.id(), group.upTo(), group.upTo(), group.upTo(), null));
    }
    return new SavedCluster(
        manifest.id(),
        manifest.clusterName(),
        groups,
        highestBoot,
        new TreeSet<>(),
        List.copyOf(reports));
  }
}
