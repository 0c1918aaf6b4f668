package io.github.skywalker.examples.journey.server.cluster;

import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.keyspace.Slots;
import io.github.skywalker.examples.journey.server.groups.FanOut;
import io.github.skywalker.examples.journey.server.groups.Groups;
import io.github.skywalker.examples.journey.server.groups.SlotPlacement;
import io.github.skywalker.examples.journey.server.wire.ErrorMessages;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Decides which keys a command may combine, and which server answers for a key. Thread: any. */
public final class KeyRouter {

  private final Groups groups;
  private final Topology topology;
  private final boolean wantsRedirect;

  public KeyRouter(Groups groups, Topology topology, boolean wantsRedirect) {
    this.groups = groups;
    this.topology = topology;
    this.wantsRedirect = wantsRedirect;
  }

  private boolean redirects() {
    return wantsRedirect && groups.hasSlots();
  }

  /**
   * Whether one command, transaction or script may use all these keys. Different slots are refused
   * even if they are in the same group, so that a program does not work for some keys and fail for
   * others.
   */
  public boolean areTogether(List<byte[]> keys) {
    if (keys.size() < 2 || (!groups.isDivided() && !redirects())) {
      return true;
    }
    ToIntFunction<byte[]> place = groups.hasSlots() ? Slots::of : groups::groupOf;
    int first = place.applyAsInt(keys.get(0));
    return keys.stream().allMatch(key -> place.applyAsInt(key) == first);
  }

  /** Returns the error for keys that are not together. */
  public String crossSlot() {
    return groups.hasSlots()
        ? ErrorMessages.CROSS_SLOT
        : "CROSSSLOT Keys in request are in different groups; hash tags work after \"journey"
            + " reshard\"";
  }

  /** Whether a command with keys that are not together is executed in parts. */
  public boolean splits(CommandSpec spec) {
    return redirects() ? spec.name().equals("del") : FanOut.canSplit(spec);
  }

  /** Returns the error that sends the client to the master; null if this server answers. */
  public @Nullable String redirection(byte[] key) {
    SlotPlacement placement = topology.placement();
    OptionalInt group = redirects() ? placement.groupOf(Slots.of(key)) : OptionalInt.empty();
    if (group.isEmpty() || placement.leads(group.getAsInt())) {
      return null;
    }
    // Without a master, the command waits here for the election.
    return placement
        .master(group.getAsInt())
        .filter(master -> !topology.isSelf(master) && topology.isReachable(master))
        .map(master -> "MOVED " + Slots.of(key) + " " + topology.address(master))
        .orElse(null);
  }

  /**
   * Returns the groups for DBSIZE, KEYS and SCAN. With redirection, these are only the groups that
   * this server leads, because cluster clients combine the replies of all masters.
   */
  public List<Integer> listedGroups() {
    return redirects()
        ? topology.rangesByOwner().getOrDefault(groups.node().self(), List.of()).stream()
            .map(SlotPlan.Range::group)
            .distinct()
            .toList()
        : groups.all();
  }
}
