package io.github.skywalker.storage.checkpoint;

import io.github.skywalker.storage.checkpoint.ImmutableFiles.Entry;
import io.github.skywalker.storage.disk.DamagedException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the immutable files that a transfer need not fetch. Rule C11. */
final class LocalFiles {

  private static final Logger log = LoggerFactory.getLogger(LocalFiles.class);

  private LocalFiles() {}

  /** Returns the immutable files of some checkpoints by their digests, without a damaged one. */
  static Map<String, Path> of(GroupCheckpoints checkpoints) throws IOException {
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
