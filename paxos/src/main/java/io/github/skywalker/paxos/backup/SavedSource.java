package io.github.skywalker.paxos.backup;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A verified backup, or the {@link Survivors} of a cluster. The defaults describe a backup. */
interface SavedSource extends Closeable {

  /** Returns everything that a new cluster takes over. */
  SavedCluster content();

  /** Returns the state of each group, ordered by id. A backup lacks no chosen value. */
  default List<Restore.Group> reports() {
    return content().groups().stream()
        .map(group -> new Restore.Group(group.id(), group.upTo(), group.upTo(), group.upTo(), null))
        .toList();
  }

  /** Returns the directories of witnesses. */
  default List<Path> witnesses() {
    return List.of();
  }

  @Override
  default void close() throws IOException {}
}
