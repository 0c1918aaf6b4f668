package io.github.skywalker.machine.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import io.github.skywalker.util.Checksum;
import java.util.Collection;
import java.util.Set;

/**
 * The targets whose messages have used up their part of the {@link BacklogBudget} of a node. Rule
 * O9.
 *
 * @param isAll whether the set contains each target
 * @param checksums the checksums of the names, in ascending order; empty if {@code isAll}
 */
public record FullTargets(boolean isAll, Set<Integer> checksums) {
  public static final FullTargets NONE = new FullTargets(false, Set.of());
  public static final FullTargets ALL = new FullTargets(true, Set.of());

  /** Bounds the size of heartbeats and marks. A larger set contains each target. */
  private static final int MAX_NAMES = 128;

  /** Copies the set. */
  public FullTargets {
    isAll = isAll || checksums.size() > MAX_NAMES;
    checksums = isAll ? Set.of() : ImmutableSortedSet.copyOf(checksums);
  }

  /** Returns the set of these names. */
  public static FullTargets of(Collection<String> names) {
    return new FullTargets(false, Set.copyOf(names.stream().map(FullTargets::checksumOf).toList()));
  }

  private static int checksumOf(String name) {
    return Checksum.of(name.getBytes(UTF_8));
  }

  public boolean isEmpty() {
    return !isAll && checksums.isEmpty();
  }

  /** Also returns true for another name with the same checksum. */
  public boolean contains(String name) {
    return isAll || (!checksums.isEmpty() && checksums.contains(checksumOf(name)));
  }

  /** Returns the union of two sets. */
  public FullTargets and(FullTargets other) {
    return new FullTargets(isAll || other.isAll, Sets.union(checksums, other.checksums));
  }
}
