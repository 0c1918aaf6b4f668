package io.github.skywalker.paxos.admin.data;

import com.google.gson.JsonObject;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.operations.LayoutRows;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The groups that a word of an operator names: one group, or all shards with a name.
 *
 * @param groups at least one; shards are in the order of their indexes
 */
public record Target(String name, List<Group> groups) {

  /**
   * One group.
   *
   * @param name the id of a static group
   * @param nodes the nodes that can have its state, with the best one first
   */
  public record Group(int id, String name, List<Integer> nodes) {

    /** Asks an extension on the first of the nodes that answers. */
    public CompletableFuture<JsonObject> ask(Node door, String extension, JsonObject request) {
      byte[] bytes = Json.bytesOf(request);
      CompletableFuture<byte[]> answer =
          CompletableFuture.failedFuture(
              new NodeException(Status.UNAVAILABLE, "No node with its state is up"));
      for (int i = 0; i < nodes.size(); i++) {
        int node = nodes.get(i);
        boolean isFirst = i == 0;
        answer =
            answer.exceptionallyCompose(earlier ->
                door.control()
                    .on(node)
                    .callExtension(extension, bytes)
                    .exceptionallyCompose(
                        later -> CompletableFuture.failedFuture(isFirst ? later : earlier)));
      }
      return answer.thenApply(Json::parse);
    }
  }

  /**
   * Finds the groups of a word: the name of shards, or the name or the id of a group.
   *
   * @throws IllegalArgumentException if there are none
   */
  public static Target of(Node node, String word) {
    Optional<Layout> layout = LayoutRows.catalogOf(node).map(Catalog::layout);
    List<Group> managed =
        layout.stream()
            .flatMap(all ->
                select(all.groups(), Layout.Group::name, Layout.Group::id, word).stream()
                    .map(group -> new Group(group.id(), group.name(), nodesOf(group, all))))
            .toList();
    if (!managed.isEmpty()) {
      return new Target(word, managed);
    } else if (word.matches("[0-9]{1,6}")) {
      int id = Integer.parseInt(word);
      Stream<Integer> own =
          node.groups().contains(id) ? Stream.of(node.self().nodeId()) : Stream.of();
      List<Integer> nodes =
          Stream.concat(own, node.control().nodes().stream().map(Member::nodeId))
              .distinct()
              .toList();
      return new Target(word, List.of(new Group(id, word, nodes)));
    }
    throw new IllegalArgumentException(
        "There is no group \""
            + word
            + (layout.isPresent()
                ? "\", and no shards have this name. \"placement\" lists the groups"
                : "\". Static groups have numbers, which \"groups\" lists"));
  }

  /** Returns the groups that a word names. It is an id only if no group has it as its name. */
  public static <G> List<G> select(
      List<G> all, Function<G, String> nameOf, ToIntFunction<G> idOf, String word) {
    Function<G, Optional<Shard>> shardOf = nameOf.andThen(Shard::ofGroup);
    Set<Shard> shards =
        all.stream()
            .flatMap(group -> shardOf.apply(group).stream())
            .filter(shard -> shard.name().equals(word))
            .collect(Collectors.toCollection(HashSet::new));
    // A shard that was split stays in the catalog for a while.
    for (Shard child : List.copyOf(shards)) {
      for (int count = child.count(); count % 2 == 0; count /= 2) {
        shards.remove(new Shard(word, child.index() % (count / 2), count / 2));
      }
    }
    return Stream.<Predicate<G>>of(
            group -> nameOf.apply(group).equals(word),
            group -> shardOf.apply(group).filter(shards::contains).isPresent(),
            group -> Integer.toString(idOf.applyAsInt(group)).equals(word))
        .map(isNamed ->
            all.stream()
                .filter(isNamed)
                .sorted(
                    Comparator.comparing(each -> shardOf.apply(each).map(Shard::index).orElse(0)))
                .toList())
        .filter(found -> !found.isEmpty())
        .findFirst()
        .orElse(List.of());
  }

  private static List<Integer> nodesOf(Layout.Group group, Layout layout) {
    return layout.nodes().stream()
        .filter(host -> host.isUp() && !host.isWitness())
        .map(host -> host.member().nodeId())
        .filter(group::hasMember)
        .sorted(Comparator.comparing(id -> id != group.master()))
        .toList();
  }

  /** Whether the word is the name of shards. */
  public boolean isShards() {
    return Shard.ofGroup(groups.getFirst().name).filter(s -> s.name().equals(name)).isPresent();
  }

  /**
   * Returns the group that has a key.
   *
   * @param key the bytes that select a shard
   * @throws IllegalArgumentException if its shard is missing
   */
  public Group groupOf(byte[] key) {
    if (!isShards()) {
      return groups.getFirst();
    }
    return groups.stream()
        .filter(group ->
            Shard.ofGroup(group.name)
                .filter(shard -> Shard.indexOf(key, shard.count()) == shard.index())
                .isPresent())
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException("The shard of this key is missing in \"" + name + '"'));
  }
}
