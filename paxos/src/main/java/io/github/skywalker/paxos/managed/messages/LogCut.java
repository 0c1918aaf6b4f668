package io.github.skywalker.paxos.managed.messages;

import io.github.skywalker.paxos.managed.catalog.CatalogImages;
import io.github.skywalker.paxos.managed.catalog.CatalogState;
import io.github.skywalker.paxos.managed.catalog.Lineage;
import io.github.skywalker.proto.CatalogImage;
import io.github.skywalker.proto.FeedStep;
import io.github.skywalker.proto.StepCause;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/**
 * Finds the latest instances at which the logs of groups agree on their messages with each other,
 * and with a copy of the catalog. Each log was read after that copy was taken. The state of the
 * cluster at the moment of the copy agrees, so no log is cut before that moment, and the values
 * that were read earlier need not be added. Rule G22. Not thread-safe.
 */
public final class LogCut {

  /** The instance of a group must be left out unless another group comes up to {@code causeAt}. */
  private record Dependency(int group, long instance, long causeAt) {}

  /** Tests for the groups that were created or converted after the copy of the catalog. */
  private final IntPredicate isNewerThanCatalog;

  /** The present id for each id that a group of the catalog has had. */
  private final Map<Integer, Integer> present;

  /** The shards that their children have replaced. A binding to them may have ended. */
  private final Set<Integer> replaced = new HashSet<>();

  /** By the group of the cause. */
  private final Map<Integer, Queue<Dependency>> dependents = new TreeMap<>();

  /**
   * The instance before the first step that depends on a newer catalog, for each group with one.
   */
  private final Map<Integer, Long> limits = new TreeMap<>();

  public LogCut(CatalogImage catalog) {
    this.isNewerThanCatalog =
        CatalogImages.staticGroups(catalog).or(id -> id >= catalog.getNextGroup());
    this.present = Lineage.presentIds(catalog);
    catalog.getGroupsList().stream()
        .filter(row -> !CatalogState.serves(row))
        .forEach(row -> replaced.add(row.getId()));
  }

  /** Adds a step in the log of a group. */
  public void add(int group, long instance, FeedStep step) {
    StepCause cause = step.getCause();
    if (needsNewerCatalog(step)) {
      limits.merge(group, instance - 1, Math::min);
    } else if (cause.getInstance() > 0) {
      dependents
          .computeIfAbsent(
              cause.getGroup(),
              none -> new PriorityQueue<>(Comparator.comparingLong(Dependency::causeAt).reversed()))
          .add(new Dependency(group, instance, cause.getInstance()));
    }
  }

  private boolean needsNewerCatalog(FeedStep step) {
    FeedStep.Bind bind = step.getBind();
    if (step.hasForward()) {
      return isNewerThanCatalog.test(step.getForward().getNewestGroup());
    } else if (step.hasBind()) {
      return bind.hasTo()
          ? isNewerThanCatalog.test(bind.getTo())
          : present.containsKey(bind.getFrom()) && !replaced.contains(bind.getFrom());
    }
    return step.getCause().getInstance() > 0 && isNewerThanCatalog.test(step.getCause().getGroup());
  }

  /**
   * Returns the last instance of each group. Call it only once.
   *
   * @param ends the last instance that was read, for each group of the backup. The other groups
   *     count as deleted.
   */
  public Map<Integer, Long> within(Map<Integer, Long> ends) {
    Map<Integer, Long> cut = new TreeMap<>(ends);
    limits.forEach(
        (group, limit) -> cut.computeIfPresent(group, (same, end) -> Math.min(end, limit)));
    TreeSet<Integer> shortened = new TreeSet<>(cut.keySet());
    for (Integer cause = shortened.pollFirst(); cause != null; cause = shortened.pollFirst()) {
      Queue<Dependency> latestFirst = dependents.getOrDefault(cause, new ArrayDeque<>());
      while (!latestFirst.isEmpty()
          && latestFirst.element().causeAt > cut.getOrDefault(cause, 0L)) {
        Dependency unmet = latestFirst.remove();
        if (cut.getOrDefault(unmet.group, 0L) >= unmet.instance) {
          cut.put(unmet.group, unmet.instance - 1);
          shortened.add(unmet.group);
        }
      }
    }
    return cut;
  }
}
