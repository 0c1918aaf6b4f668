package io.github.skywalker.network.feed;

import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.proto.Claim;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * The claims of the running consumers of one node or client. A program commits through the feed of
 * a group, which finds the claim of its subscription here. Rule O18. Thread: any.
 */
@NullMarked
final class ConsumerClaims {
  private record Key(GroupKey group, String consumer) {}

  private record Held(NamedConsumer holder, Claim claim) {}

  private final Map<Key, Held> held = new ConcurrentHashMap<>();

  /** Ends a former holder at once, because its commits would otherwise get the new claim. */
  void put(GroupKey group, NamedConsumer holder, Claim claim) {
    Key key = new Key(group, holder.name);
    Held former = held.get(key);
    if (former != null && !former.holder.equals(holder)) {
      if (!former.holder.hasEnded() && former.claim.getSince() > claim.getSince()) {
        holder.replaced(); // Its answer has arrived late.
        return;
      }
      former.holder.replaced();
    }
    held.put(key, new Held(holder, claim));
  }

  void remove(GroupKey group, NamedConsumer holder) {
    held.computeIfPresent(
        new Key(group, holder.name),
        (_, present) -> present.holder.equals(holder) ? null : present);
  }

  Optional<Claim> find(GroupKey group, String consumer) {
    return Optional.ofNullable(held.get(new Key(group, consumer)))
        .filter(present -> !present.holder.hasEnded())
        .map(Held::claim);
  }
}
