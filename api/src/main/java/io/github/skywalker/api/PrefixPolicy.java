package io.github.skywalker.api;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * A policy that grants actions by the prefix of a group's name, and refuses everything else.
 *
 * <pre>{@code
 * ClientPolicy policy = PrefixPolicy.builder()
 *     .grantAll("shop", "shop/")
 *     .grant("search", "", Action.LIST, Action.READ, Action.SUBSCRIBE)
 *     .build();
 * }</pre>
 *
 * <p>End each prefix with a separator, because {@code tenant-1} also matches {@code tenant-10}.
 * Immutable.
 */
public final class PrefixPolicy implements ClientPolicy {

  private record Grant(String prefix, Set<Action> actions) {}

  private final Map<String, List<Grant>> grants = new HashMap<>();

  private PrefixPolicy(Map<String, List<Grant>> byClient) {
    byClient.forEach((client, own) -> grants.put(client, List.copyOf(own)));
  }

  /** Returns a builder without grants. */
  public static Builder builder() {
    return new Builder();
  }

  @Override
  public boolean allows(String client, Action action, String group) {
    for (Grant grant : grants.getOrDefault(client, List.of())) {
      if (grant.actions.contains(action) && group.startsWith(grant.prefix)) {
        return true;
      }
    }
    return false;
  }

  /** Collects grants, which add up. Not thread-safe. */
  public static final class Builder {
    private final Map<String, List<Grant>> grants = new HashMap<>();

    private Builder() {}

    /**
     * Grants actions in all groups whose names begin with a prefix.
     *
     * @param client the name of a client; empty for the clients without a name
     * @param prefix empty for all groups
     * @throws IllegalArgumentException if no action is given
     */
    public Builder grant(String client, String prefix, Action... actions) {
      Checks.that(
          actions.length > 0,
          "The grant to \"" + client + "\" has no action. Name some, or call grantAll");
      grants
          .computeIfAbsent(Objects.requireNonNull(client, "client"), first -> new ArrayList<>())
          .add(new Grant(Objects.requireNonNull(prefix, "prefix"), Set.copyOf(List.of(actions))));
      return this;
    }

    /** Like {@link #grant}, with all actions. */
    public Builder grantAll(String client, String prefix) {
      return grant(client, prefix, Action.values());
    }

    /** Returns the policy. Later calls on this builder do not change it. */
    public PrefixPolicy build() {
      return new PrefixPolicy(grants);
    }
  }
}
