package io.github.skywalker.paxos.managed.couriers;

import io.github.skywalker.api.Shard;
import io.github.skywalker.machine.feed.MessageRoutes;
import io.github.skywalker.paxos.managed.catalog.CatalogState;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.FeedStep;
import java.util.List;
import java.util.Optional;

/** Decides where the messages for keys go if their target is no group. Rule O20. */
final class Forwarding {
  private Forwarding() {}

  /** Returns the step for the queue of a target; empty if no group has its keys. */
  static Optional<FeedStep.Forward> of(CatalogState catalog, String target) {
    String name = MessageRoutes.shardsOf(target);
    List<CatalogGroup> groups = catalog.groupOrShards(name);
    if (groups.isEmpty()) {
      return Optional.empty();
    }
    FeedStep.Forward.Builder step =
        FeedStep.Forward.newBuilder().setTarget(target).setNewestGroup(groups.getLast().getId());
    List<Shard> present =
        groups.stream().flatMap(row -> Shard.ofGroup(row.getName()).stream()).toList();
    Shard own = Shard.ofGroup(target).orElse(null);
    if (own == null) {
      return present.stream()
          .map(Shard::count)
          .min(Integer::compare)
          .map(count -> step.setCount(count).build());
    } else if (present.stream().anyMatch(shard -> descends(shard, own))) {
      return Optional.of(step.setCount(2 * own.count()).build());
    } else if (present.stream().anyMatch(shard -> shard.count() == own.count())) {
      return Optional.empty(); // This shard alone was deleted.
    }
    return Optional.of(step.setTarget(name).setCount(0).build());
  }

  private static boolean descends(Shard shard, Shard from) {
    return shard.count() > from.count()
        && shard.count() % from.count() == 0
        && Integer.bitCount(shard.count() / from.count()) == 1
        && shard.index() % from.count() == from.index();
  }
}
