package io.github.skywalker.paxos.managed.catalog;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Shard;
import io.github.skywalker.proto.CatalogCommand;
import io.github.skywalker.proto.CreateGroup;
import io.github.skywalker.proto.Purpose;

/** Checks the arguments for a new group, of an operator or of a client. Thread: any. */
public final class GroupCreation {
  private GroupCreation() {}

  /**
   * Returns the command that creates a group.
   *
   * @param purpose with {@code SHARD}, the name is that of one shard, and all shards are created
   * @param limit the limit for clients, or 0
   */
  public static CatalogCommand.Builder command(
      ClusterView view, String name, Purpose purpose, String type, int replicas, int limit) {
    boolean isLikeShard = Shard.ofGroup(name).isPresent();
    boolean isSingle = isLikeShard && purpose == Purpose.SINGLE;
    CreateGroup.Builder create =
        CreateGroup.newBuilder()
            .setName(checkName(name))
            .setType(type)
            .setReplicas(checkReplicas(replicas))
            .setLimit(limit)
            .setKnowsShards(!isSingle)
            .setPurpose(isLikeShard ? purpose : Purpose.UNSTATED)
            .setNeedsRoom(true);
    view.catalog()
        .nodes()
        .map(node -> node.getMember().getNode())
        .filter(node -> !view.works(node))
        .forEach(create::addDown);
    return CatalogCommand.newBuilder().setCreate(create);
  }

  public static String checkName(String name) {
    return Catalog.checkName("the name of a group", name);
  }

  public static int checkReplicas(int replicas) {
    if (replicas < 1 || replicas > Catalog.MAX_REPLICAS) {
      throw new IllegalArgumentException(
          "A group has 1 to " + Catalog.MAX_REPLICAS + " replicas; got " + replicas);
    }
    return replicas;
  }
}
