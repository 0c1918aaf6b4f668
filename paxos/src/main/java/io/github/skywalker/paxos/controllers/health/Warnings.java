package io.github.skywalker.paxos.controllers.health;

import com.google.common.collect.TreeMultimap;
import io.github.skywalker.api.Health;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the groups that have the same warning. Not thread-safe. */
public final class Warnings {
  private final TreeMultimap<String, Integer> found = TreeMultimap.create();

  /** Adds a group to a warning, unless that is null. */
  public void add(@Nullable String reason, int group) {
    if (reason != null) {
      found.put(reason, group);
    }
  }

  /** Returns the warnings in the order of their texts. */
  public List<Health.Problem> list() {
    return found.keySet().stream().map(why -> Health.Problem.of(found.get(why), why)).toList();
  }
}
