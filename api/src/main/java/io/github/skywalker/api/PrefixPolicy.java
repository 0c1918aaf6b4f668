package io.github.skywalker.api;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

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
 * <p>The prefix {@code tenant-1} covers the group with that name, and those that begin with {@code
 * tenant-1/}, such as its shards. It covers neither {@code tenant-10} nor {@code tenant-1-eu}. A
 * prefix that ends with one of the separators {@code / . : - _} covers all names that begin with
 * it. Immutable.
 */
public final class PrefixPolicy implements ClientPolicy {

  private static final String SEPARATORS = "/.:-_";

  private record Grant(String prefix, Set<Action> actions) {}

  private final Map<String, List<Grant>> grants = new HashMap<>();

  /** The clients that may write, by their prefixes. */
  private final Map<String, List<String>> writers = new HashMap<>();

  private PrefixPolicy(Map<String, List<Grant>> byClient) {
    byClient.forEach((client, own) -> {
      grants.put(client, List.copyOf(own));
      for (Grant grant : own) {
        if (grant.actions.contains(Action.WRITE)) {
          writers.computeIfAbsent(grant.prefix, first -> new ArrayList<>()).add(client);
        }
      }
    });
  }

  /** Returns a builder without grants. */
  public static Builder builder() {
    return new Builder();
  }

  @Override
  public boolean allows(String client, Action action, String group) {
    for (Grant grant : grants.getOrDefault(client, List.of())) {
      if (grant.actions.contains(action)
          && group.startsWith(grant.prefix)
          && isBoundary(group, grant.prefix.length())) {
        return true;
      }
    }
    return false;
  }

  /** Allows a message if each client that may write in its sender may also write in its target. */
  @Override
  public boolean allowsMessage(String sender, String target) {
    return IntStream.rangeClosed(0, sender.length())
        .filter(end -> isBoundary(sender, end))
        .mapToObj(end -> writers.getOrDefault(sender.substring(0, end), List.of()))
        .flatMap(List::stream)
        .allMatch(client -> allows(client, Action.WRITE, target));
  }

  /** Whether the first characters of a name are a prefix that covers it. */
  private static boolean isBoundary(String name, int end) {
    return end == 0
        || end == name.length()
        || name.charAt(end) == '/'
        || SEPARATORS.indexOf(name.charAt(end - 1)) >= 0;
  }

  /** Collects grants, which add up. Not thread-safe. */
  public static final class Builder {
    private final Map<String, List<Grant>> grants = new HashMap<>();

    private Builder() {}

    /**
     * Grants actions in all groups that a prefix {@linkplain PrefixPolicy covers}.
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
