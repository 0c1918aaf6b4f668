package io.github.skywalker.paxos.managed.replicas;

import com.google.common.collect.ImmutableRangeSet;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.managed.catalog.CatalogState;
import io.github.skywalker.paxos.managed.catalog.Tasks;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.storage.LogStore;
import io.github.skywalker.storage.node.DeletedGroupsFile;
import io.github.skywalker.util.CheckedTasks;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a node forget the deleted groups whose removal it has finished: their marks in the log, and
 * their entries in the work lists and heartbeats. Only ranges of ids remain. Rule D10.
 *
 * <p>Thread: management loop.
 */
final class DeletedGroups {

  /**
   * A removal must be finished in two rounds with this distance. A type need not sync the deletion
   * of its files, and the operating system has written it by then.
   */
  private static final long ROUND_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final Logger log = LoggerFactory.getLogger(DeletedGroups.class);

  private final NodeResources resources;
  private final Tasks tasks;
  private final DeletedGroupsFile file;

  /** The content of the file. */
  private ImmutableRangeSet<Integer> forgotten;

  /** The groups whose removal was finished in the last round. */
  private ImmutableRangeSet<Integer> finished = ImmutableRangeSet.of();

  /** The number of deletions in the catalog when a round last left no work; -1 if it has. */
  private long settledAt = -1;

  private long roundAt;

  DeletedGroups(NodeResources resources, Tasks tasks) {
    this.resources = resources;
    this.tasks = tasks;
    this.file = resources.storage().directory().deletedGroups();
    this.forgotten = read(file);
    this.roundAt = resources.clock().nanos();
  }

  private static ImmutableRangeSet<Integer> read(DeletedGroupsFile file) {
    RangeSet<Integer> ids = TreeRangeSet.create();
    try {
      int[] ranges = file.read();
      for (int i = 0; i < ranges.length; i += 2) {
        ids.add(Range.closedOpen(ranges[i], ranges[i + 1]));
      }
    } catch (IOException failed) {
      log.warn("The list of deleted groups is built from the catalog again: {}", failed.toString());
    }
    return ImmutableRangeSet.copyOf(ids);
  }

  /** Whether a group is deleted, even if the copy of the catalog on this node is too old for it. */
  boolean isForgotten(int group) {
    return forgotten.contains(group);
  }

  /**
   * Makes a round if one is due.
   *
   * @param unfinished gives the groups of which this node may still have a replica or files
   */
  void check(CatalogState catalog, Supplier<Set<Integer>> unfinished, long now) {
    long deletions = catalog.additions() - catalog.namedGroups();
    if (deletions == settledAt || now - roundAt < ROUND_NANOS || tasks.isBusy(Tasks.FORGET)) {
      return;
    }
    roundAt = now;
    RangeSet<Integer> deleted = TreeRangeSet.create();
    int first = Catalog.GROUP + 1;
    deleted.add(Range.closedOpen(first, Math.max(first, catalog.nextGroup())));
    catalog.groupIds().forEach(id -> deleted.remove(only(id))); // After the next id was read.
    ImmutableRangeSet<Integer> all = ImmutableRangeSet.copyOf(deleted);
    unfinished.get().forEach(id -> deleted.remove(only(id)));
    ImmutableRangeSet<Integer> due = finished.intersection(deleted);
    finished = ImmutableRangeSet.copyOf(deleted);
    tasks.run(
        Tasks.FORGET,
        "Storing the ids of the deleted groups",
        () ->
            store(forgotten.union(due))
                .thenRunAsync(
                    () -> {
                      forgotten = forgotten.union(due);
                      boolean hadMarks = forget(due);
                      // The log may have been copying a mark, so a further round looks again.
                      settledAt = due.equals(all) && !hadMarks ? deletions : -1;
                    },
                    resources.loops().ofManagement()));
  }

  private static Range<Integer> only(int id) {
    return Range.closedOpen(id, id + 1);
  }

  private CompletableFuture<?> store(ImmutableRangeSet<Integer> ids) {
    return ids.equals(forgotten)
        ? CompletableFuture.completedFuture(ids)
        : CheckedTasks.call(
            resources.loops().background(),
            () -> {
              file.write(
                  ids.asRanges().stream()
                      .flatMapToInt(
                          each -> IntStream.of(each.lowerEndpoint(), each.upperEndpoint()))
                      .toArray());
              return ids;
            });
  }

  /** Returns whether the log had a mark of one of the groups. */
  private boolean forget(ImmutableRangeSet<Integer> ids) {
    LogStore store = resources.storage().log();
    List<Integer> marked = store.groups().stream().filter(ids::contains).toList();
    marked.forEach(store::forget);
    resources.changes().forget(ids::contains);
    return !marked.isEmpty();
  }
}
