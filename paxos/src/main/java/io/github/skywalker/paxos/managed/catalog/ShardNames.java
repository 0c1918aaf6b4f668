package io.github.skywalker.paxos.managed.catalog;

import io.github.skywalker.api.Shard;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CreateGroup;
import io.github.skywalker.proto.Purpose;
import io.github.skywalker.proto.SplitStage;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps each name for one group, or for shards with one number and one type. Rule G28.
 * Deterministic. Thread: any.
 */
public final class ShardNames {
  private ShardNames() {}

  /**
   * Returns the numbers that the shards with a name have; during a split, the former one. Groups
   * from before format 7 may have several.
   */
  public static List<Integer> countsOf(CatalogState state, String name) {
    List<CatalogGroup> rows = state.servingShardsOf(name).toList();
    boolean isSplitting = rows.stream().anyMatch(row -> row.getSplit() == SplitStage.ORDERED);
    return rows.stream()
        .filter(row -> !isSplitting || row.getSplit() == SplitStage.ORDERED)
        .map(row -> Shard.ofGroup(row.getName()).orElseThrow().count())
        .distinct()
        .toList();
  }

  /** Returns the names of the groups that a creation includes, whether they exist or not. */
  static List<String> groupsOf(CatalogState state, CreateGroup asked) {
    if (asked.getPurpose() != Purpose.SHARD && isSingle(state.group(asked.getName()))) {
      return List.of(asked.getName());
    }
    return Shard.ofGroup(asked.getName())
        .filter(shard -> asked.getKnowsShards())
        .map(Shard::allGroups)
        .orElse(List.of(asked.getName()));
  }

  /** Returns the shard that a group is; empty for an ordinary group. */
  public static Optional<Shard> shardOf(CatalogGroup group) {
    return isSingle(group) ? Optional.empty() : Shard.ofGroup(group.getName());
  }

  /** Whether a shard was split, and deleted when all its senders had their results. Rule Z5. */
  public static boolean isSettled(CatalogState state, int id, String group) {
    return Shard.ofGroup(group).stream()
        .flatMap(shard -> state.shardsOf(shard.name()))
        .flatMap(row -> row.getAncestorsList().stream())
        .anyMatch(ancestor -> ancestor.getId() == id && ancestor.getIsSettled());
  }

  private static boolean isSingle(@Nullable CatalogGroup group) {
    return group != null && group.getPurpose() == Purpose.SINGLE;
  }

  /**
   * Returns the purpose of a new group. A single group that replaces a deleted shard is a shard.
   */
  static Purpose purposeOf(CatalogState state, CreateGroup asked) {
    if (asked.getPurpose() != Purpose.SINGLE) {
      return asked.getPurpose();
    }
    Shard shard = Shard.ofGroup(asked.getName()).orElseThrow();
    return state
        .shardsOf(shard.name())
        .filter(row -> shardOf(row).orElseThrow().count() == shard.count())
        .filter(row -> row.getType().equals(asked.getType()))
        .map(CatalogGroup::getPurpose)
        .findFirst()
        .orElse(Purpose.SINGLE);
  }

  /** Returns the reason why a name cannot be given to a new group; empty if it can. */
  public static Optional<String> conflict(CatalogState state, String group) {
    Optional<Shard> shard = Shard.ofGroup(group);
    if (shard.isEmpty()) {
      return state
          .shardsOf(group)
          .findAny()
          .map(any -> "the name \"" + group + "\" belongs to shards. Use them, or another name");
    }
    String name = shard.get().name();
    CatalogGroup namesake = state.group(name);
    if (namesake != null) {
      return Optional.of(
          "the name \"" + name + "\" belongs to a single group. Give the shards another name");
    }
    for (String each : shard.get().allGroups()) {
      if (isSingle(state.group(each))) {
        return Optional.of(
            "the name \"" + each + "\" belongs to a single group. Give the shards another name");
      }
    }
    int asked = shard.get().count();
    return countsOf(state, name).stream()
        .filter(count -> count != asked)
        .findFirst()
        .map(count ->
            "the cluster has "
                + count
                + " shards with the name \""
                + name
                + "\", and not "
                + asked
                + ". Use that number or another name, or run: skywalker split-shards NAME");
  }

  /** Returns the sentence for a name that no group has. It may be the name of shards. */
  public static String describeAbsent(CatalogState state, String name) {
    return state
        .shardsOf(name)
        .findFirst()
        .map(shard ->
            String.format(
                "\"%s\" is the name of shards, and this call needs a single group. Select a"
                    + " shard by a key, or by a name such as \"%s\"",
                name, shard.getName()))
        .orElseGet(() -> CatalogCommands.noGroup(name));
  }
}
