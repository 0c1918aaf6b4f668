package io.github.skywalker.paxos.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;

/** The groups that a {@link ManagedRestore} distributes over its nodes. */
interface SavedGroups {

  /** Returns the name of the former cluster. */
  String clusterName();

  /** Returns the ids of the groups whose state is present. */
  List<Integer> ids();

  /** Returns the ids of the groups whose state is missing. */
  Collection<Integer> omitted();

  /** Reads some groups, and compares all their files with their checksums. */
  SavedCluster read(IntPredicate wanted) throws IOException;

  /** Returns the paths that are necessary to read some groups, relative to the source. */
  List<Path> pathsOf(Set<Integer> groups);
}
