package io.github.skywalker.paxos.controllers.health;

import io.github.skywalker.api.Health;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Collects the groups that have the same warning. Not thread-safe. */
public final class Warnings {
  private final SortedMap<String, SortedSet<Integer>> found = new TreeMap<>();

  /** Adds a group to a warning, unless that is null. */
  public void add(@Nullable String reason, int group) {
    if (reason != null) {
      found.computeIfAbsent(reason, none -> new TreeSet<>()).add(group);
    }
  }

  /** Returns the warnings in the order of their texts. */
  public List<Health.Problem> list() {
    return found.entrySet().stream()
        .map(each -> new Health.Problem(each.getValue(), each.getKey()))
        .toList();
  }
}
