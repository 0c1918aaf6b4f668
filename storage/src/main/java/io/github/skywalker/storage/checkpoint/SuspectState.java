package io.github.skywalker.storage.checkpoint;

import io.github.skywalker.storage.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last checkpoint of a state that a repair has replaced, in the directory {@code suspect} of
 * its group. The node never reads it: it is kept for an operator, until the next repair or until
 * the disk is short of space. Its files are hard links. The state of a stranded replica has a
 * directory of its own, because the decision that follows is another repair. Rules H4, H24.
 *
 * <p>Thread: as for {@link GroupCheckpoints}.
 */
public final class SuspectState {

  private static final String OF_REPAIR = "suspect";
  private static final String OF_STRANDED = "suspect-stranded";

  static final List<String> DIRECTORIES = List.of(OF_REPAIR, OF_STRANDED);

  private static final Logger log = LoggerFactory.getLogger(SuspectState.class);

  private final GroupCheckpoints checkpoints;
  private final Disk disk;
  private volatile boolean exists;

  SuspectState(GroupCheckpoints checkpoints) {
    this.checkpoints = checkpoints;
    this.disk = checkpoints.disk;
  }

  private Path place(String name) {
    return checkpoints.directory().resolve(name);
  }

  void setExists(boolean isThere) {
    exists = isThere;
  }

  /** Returns whether this node has written a directory. An operator may have deleted it. */
  public boolean exists() {
    return exists;
  }

  /** Replaces the directory by the newest checkpoint. A failure does not stop the repair. */
  public void keepNewest() {
    keepNewestIn(place(OF_REPAIR));
  }

  /** Like {@link #keepNewest}, before a stranded replica takes the named state. */
  public void keepStranded() {
    keepNewestIn(place(OF_STRANDED));
  }

  private void keepNewestIn(Path place) {
    long instance = checkpoints.newest();
    if (instance == 0) {
      return;
    }
    try {
      checkpoints.discard(place);
      exists = true;
      if (linkTree(checkpoints.directoryOf(instance), place)) {
        disk.syncDirectory(checkpoints.directory());
        log.warn(
            "Group {}: the checkpoint of instance {} is kept in {}. Inspect it, and then delete"
                + " it.",
            checkpoints.label(),
            instance,
            place);
        return;
      }
      delete();
      log.warn(
          "Group {}: its state is not kept, because the disk has no hard links.",
          checkpoints.label());
    } catch (IOException failed) {
      log.warn("Group {}: its state cannot be kept in {}.", checkpoints.label(), place, failed);
    }
  }

  /** Links the files into another directory, if there are any. */
  public void linkInto(Path parent) throws IOException {
    for (String name : DIRECTORIES) {
      if (disk.kind(place(name)) == Disk.Kind.DIRECTORY) {
        var _ = linkTree(place(name), parent.resolve(name));
      }
    }
  }

  private boolean linkTree(Path from, Path to) throws IOException {
    disk.createDirectories(to);
    for (String name : disk.list(from)) {
      boolean isLinked =
          disk.kind(from.resolve(name)) == Disk.Kind.DIRECTORY
              ? linkTree(from.resolve(name), to.resolve(name))
              : disk.link(from.resolve(name), to.resolve(name));
      if (!isLinked) {
        return false;
      }
    }
    disk.syncDirectory(to);
    return true;
  }

  public void delete() throws IOException {
    for (String name : DIRECTORIES) {
      checkpoints.discard(place(name));
    }
    exists = false;
  }
}
