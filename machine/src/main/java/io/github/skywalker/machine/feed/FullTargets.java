package io.github.skywalker.machine.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.util.Checksum;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * The targets whose messages have used up their part of the {@link BacklogBudget} of a node. Rule
 * O9.
 *
 * @param isAll whether the set contains each target
 * @param checksums the checksums of the names, in ascending order; empty if {@code isAll}
 */
public record FullTargets(boolean isAll, List<Integer> checksums) {
  public static final FullTargets NONE = new FullTargets(false, List.of());
  public static final FullTargets ALL = new FullTargets(true, List.of());

  /** Bounds the size of heartbeats and marks. A larger set contains each target. */
  private static final int MAX_NAMES = 128;

  /** Sorts the checksums, and removes repetitions. */
  public FullTargets {
    checksums = checksums.stream().distinct().sorted().toList();
    isAll = isAll || checksums.size() > MAX_NAMES;
    checksums = isAll ? List.of() : checksums;
  }

  /** Returns the set of these names. */
  public static FullTargets of(Collection<String> names) {
    return new FullTargets(false, names.stream().map(FullTargets::checksumOf).toList());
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
    return new FullTargets(
        isAll || other.isAll, Stream.concat(checksums.stream(), other.checksums.stream()).toList());
  }
}
