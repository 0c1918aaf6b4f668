package io.github.skywalker.paxos.backup;

import com.google.common.collect.Maps;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.machine.MalformedValueException;
import io.github.skywalker.paxos.group.checkpoint.CheckpointWithLog;
import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.node.NodeDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a backup by a newer one of the same cluster. The new backup is written to a
 * subdirectory. Its checkpoints then move beside the old ones, and the manifest changes atomically.
 * So the directory is a complete backup at each moment. Not thread-safe.
 */
final class BackupUpdate implements Closeable {
  private static final Logger log = LoggerFactory.getLogger(BackupUpdate.class);

  private final Disk disk = new FileDisk();
  private final Path directory;
  private final Path staging;
  private final Closeable lock;

  /** Locks the directory of a backup. */
  BackupUpdate(Path given) throws IOException {
    this.directory = given.toRealPath();
    this.staging = directory.resolve("update" + DurableFiles.TEMPORARY_SUFFIX);
    this.lock = disk.lock(directory.resolve(NodeDirectory.LOCK));
  }

  /** Checks the source, and returns the directory for the new backup. */
  Path begin(BackupSource source) throws IOException {
    BackupManifest old = BackupManifest.read(directory);
    if (!old.clusterName().equals(source.clusterName()) || old.isManaged() != source.isManaged()) {
      throw refusal("it is from another cluster, with the name \"" + old.clusterName() + '"');
    }
    disk.makePrivate(directory);
    DurableFiles.deleteTreeIfExists(disk, staging);
    deleteAllExcept(old);
    return staging;
  }

  /** Puts the new backup in the place of the old one, and returns its final manifest. */
  BackupManifest complete(BackupManifest fresh) throws IOException {
    Map<Integer, BackupManifest.Group> old = byId(BackupManifest.read(directory));
    Map<Integer, BackupManifest.Group> next = byId(fresh);
    for (BackupManifest.Group before : old.values()) {
      BackupManifest.Group after = next.get(before.id());
      if (after != null) {
        requireSuccessor(before, after);
      } else if (!fresh.isManaged()) { // Only a catalog shows that a group was deleted.
        throw refusal("it has group " + before.id() + ", which this node lacks");
      }
    }

    List<BackupManifest.Group> groups = new ArrayList<>();
    for (BackupManifest.Group after : fresh.groups()) {
      groups.add(after.instance() == 0 ? after : adopt(old.get(after.id()), after));
    }
    BackupManifest result = fresh.with(groups);
    DurableFiles.write(disk, directory.resolve(BackupManifest.FILE), result.encode());
    deleteAllExcept(result);
    return result;
  }

  private void requireSuccessor(BackupManifest.Group before, BackupManifest.Group after)
      throws IOException {
    if (after.instance() < before.instance()) {
      throw refusal(
          String.format(
              "it has group %s at instance %s, but the cluster is only at %s",
              before.id(), before.instance(), after.instance()));
    }
    if (before.instance() == 0) {
      return;
    }
    try {
      GroupImage old = image(directory, before);
      GroupImage fresh = image(staging, after);
      if (!BuiltInState.haveSameNodes(old.founding(), fresh.founding())
          || (old.instance() == fresh.instance() && old.time() != fresh.time())) {
        throw refusal("its group " + before.id() + " is from another cluster");
      }
    } catch (DamagedException | MalformedValueException damaged) {
      log.warn(
          "Group {} of the backup {} is damaged: {}", before.id(), directory, damaged.getMessage());
    }
  }

  private static GroupImage image(Path backup, BackupManifest.Group group)
      throws IOException, MalformedValueException {
    CheckpointManifest manifest =
        GroupCheckpoints.openReadOnly(backup, group.id()).manifest(group.instance());
    return CheckpointWithLog.describes(manifest)
        ? CheckpointWithLog.imageOf(manifest)
        : GroupImage.decode(manifest.state());
  }

  /** Moves a new checkpoint, unless the old one has the same instance and is intact. */
  private BackupManifest.Group adopt(
      BackupManifest.@Nullable Group before, BackupManifest.Group after) throws IOException {
    long instance = after.instance();
    GroupCheckpoints place = GroupCheckpoints.open(disk, directory, after.id());
    if (before != null && place.instances().contains(instance)) {
      try {
        place.verify(place.manifest(instance));
        return new BackupManifest.Group(
            before.id(),
            instance,
            after.taken(),
            before.files(),
            before.bytes(),
            before.checksum());
      } catch (DamagedException damaged) {
        log.warn("A damaged part of the backup is replaced: {}", damaged.getMessage());
        place.delete(instance);
      }
    }
    Path target = place.directoryOf(instance);
    DurableFiles.createDirectories(disk, DurableFiles.parent(target));
    disk.rename(GroupCheckpoints.openReadOnly(staging, after.id()).directoryOf(instance), target);
    disk.syncDirectory(DurableFiles.parent(target));
    return after;
  }

  private void deleteAllExcept(BackupManifest content) throws IOException {
    Map<Integer, BackupManifest.Group> listed = byId(content);
    for (int id : GroupCheckpoints.groups(disk, directory)) {
      GroupCheckpoints place = GroupCheckpoints.open(disk, directory, id);
      BackupManifest.Group group = listed.get(id);
      if (group == null) {
        place.deleteAll();
      } else {
        place.keep(0, instance -> instance == group.instance());
      }
    }
  }

  private static Map<Integer, BackupManifest.Group> byId(BackupManifest content) {
    return Maps.uniqueIndex(content.groups(), BackupManifest.Group::id);
  }

  /** Returns the error for an update that leaves the old backup in place. */
  IOException refusal(String reason) {
    return new IOException(
        "The backup in "
            + directory
            + " is not replaced: "
            + reason
            + ". Name an empty or a new directory.");
  }

  @Override
  public void close() throws IOException {
    try (lock) {
      DurableFiles.deleteTreeIfExists(disk, staging);
      disk.delete(directory.resolve(NodeDirectory.LOCK));
    }
  }
}
