package io.github.skywalker.paxos.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntPredicate;

/**
 * The groups that a {@link ManagedRestore} distributes over its nodes.
 *
 * @param clusterName the name of the former cluster
 * @param instances the last instance of each group whose state is present, by id
 * @param omitted the groups whose state is missing
 * @param paths returns the paths that are necessary to read some groups, relative to the source
 */
record SavedGroups(
    String clusterName,
    Map<Integer, Long> instances,
    Collection<Integer> omitted,
    Reader reader,
    Function<Set<Integer>, List<Path>> paths) {

  interface Reader {
    /** Reads some groups, and compares all their files with their checksums. */
    SavedCluster read(IntPredicate wanted) throws IOException;
  }
}
