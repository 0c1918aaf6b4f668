package io.github.skywalker.paxos.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.stream.Collectors;

/** Thrown if the backup of a managed cluster lacks groups. Its directory keeps all other groups. */
public final class IncompleteBackupException extends IOException {

  private static final long serialVersionUID = 1L;
  private static final int MAX_SHOWN = 20;

  private final transient BackupManifest manifest;

  IncompleteBackupException(Path directory, BackupManifest manifest, Collection<String> reasons) {
    super(
        "The backup in "
            + directory
            + " is INCOMPLETE. It holds "
            + manifest.groups().size()
            + " groups, and lacks "
            + reasons.size()
            + ":"
            + reasons.stream()
                .limit(MAX_SHOWN)
                .map(reason -> "\n  " + reason)
                .collect(Collectors.joining())
            + (reasons.size() > MAX_SHOWN
                ? "\n  The line \"omitted\" in " + BackupManifest.FILE + " lists all."
                : ""));
    this.manifest = manifest;
  }

  /** Returns the content of the backup; see {@link BackupManifest#omittedGroups}. */
  public BackupManifest manifest() {
    return manifest;
  }
}
