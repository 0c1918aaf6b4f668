package io.github.skywalker.storage;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The damage of a log: the groups that may have lost records, with a description for each. Damage
 * can affect every group, also those without a record in the log. It ends when no group needs the
 * lost records any more. Rule X4.
 *
 * <p>Thread: any.
 */
final class LogDamage {

  private final NavigableMap<Integer, String> known = new ConcurrentSkipListMap<>();
  private volatile @Nullable String ofEveryGroup;

  /** The arguments of {@link #bound}. Guarded by {@code this}. */
  private final Map<Integer, Long> bounds = new TreeMap<>();

  /**
   * Adds what was found when the log was opened.
   *
   * @param everyGroup the description of damage that may affect every group; null if there is none
   */
  void add(Map<Integer, String> groups, @Nullable String everyGroup) {
    known.putAll(groups);
    ofEveryGroup = everyGroup;
  }

  /** Adds a record that can no longer be read. */
  void add(int group, String description) {
    known.put(group, description);
  }

  /** See {@link LogStore#boundLoss}. */
  synchronized void bound(int group, long instance) {
    if (known.containsKey(group)) {
      bounds.merge(group, instance, Math::max);
    }
  }

  /** Notes the removal of a group, which then takes no checkpoint any more. */
  synchronized void dropped(int group) {
    bounds.remove(group);
  }

  /** Returns whether the damage ends when all groups have cleaned up to their bounds. */
  synchronized boolean isBounded() {
    return ofEveryGroup == null && bounds.size() == known.size();
  }

  /** Returns the instance up to which a group must clean; 0 if that cannot end the damage. */
  synchronized long boundOf(int group) {
    return isBounded() ? bounds.getOrDefault(group, 0L) : 0;
  }

  /** Returns the groups that must still clean; none if that cannot end the damage. */
  synchronized Set<Integer> groupsToClean(IntToLongFunction cleanedUpTo) {
    Set<Integer> groups = new TreeSet<>(bounds.keySet());
    groups.removeIf(group -> cleanedUpTo.applyAsLong(group) >= boundOf(group));
    return groups;
  }

  /** Forgets the damage if no group needs a lost record. Returns whether it has done so. */
  synchronized boolean endIfCleaned(IntToLongFunction cleanedUpTo) {
    if (!isBounded()
        || bounds.entrySet().stream()
            .anyMatch(each -> cleanedUpTo.applyAsLong(each.getKey()) < each.getValue())) {
      return false;
    }
    known.clear();
    bounds.clear();
    return true;
  }

  boolean isEmpty() {
    return known.isEmpty() && ofEveryGroup == null;
  }

  /** Returns the affected groups that have a record in the log, with their descriptions. */
  Map<Integer, String> ofKnownGroups() {
    return new TreeMap<>(known);
  }

  /** Returns the description for a group; null if it is not affected. */
  @Nullable String of(int group) {
    String found = known.get(group);
    return found != null ? found : ofEveryGroup;
  }
}
