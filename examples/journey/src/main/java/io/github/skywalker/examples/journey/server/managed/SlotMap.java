package io.github.skywalker.examples.journey.server.managed;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.keyspace.SlotState;
import io.github.skywalker.examples.journey.keyspace.Slots;
import io.github.skywalker.examples.journey.store.SlotScope;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The groups that serve the slots, as one server knows them at one moment. Immutable. */
public final class SlotMap {

  /** Stands for an unknown group. */
  public static final int NO_GROUP = -1;

  /** Stands for the version of a group that gives or gets slots. */
  public static final long MOVING = -1;

  static final SlotMap EMPTY = new SlotMap(null, List.of(), Map.of());

  private final @Nullable SlotPlan plan;
  private final List<Integer> ids;
  private final long[] fences;
  private final long[] restingVersions;
  private final int[] servers = new int[Slots.COUNT];
  private final int[] owners;
  private final List<SlotPlan.Range> ranges;
  private final int serverOfAll;
  private final boolean isSharded;

  /**
   * Combines the states of the groups.
   *
   * @param ids for each group of the plan, its id in the catalog or {@link #NO_GROUP}
   * @param states the states by these ids
   */
  SlotMap(@Nullable SlotPlan plan, List<Integer> ids, Map<Integer, SlotState> states) {
    this.plan = plan;
    this.ids = List.copyOf(ids);
    this.fences = new long[ids.size()];
    this.restingVersions = new long[ids.size()];
    Arrays.fill(restingVersions, MOVING);
    int[] targets = new int[Slots.COUNT];
    if (plan != null) {
      plan.ranges()
          .forEach(range -> Arrays.fill(targets, range.first(), range.last() + 1, range.group()));
    }
    this.owners = targets.clone();
    Arrays.fill(servers, NO_GROUP);
    BitSet arrived = new BitSet();
    int all = NO_GROUP;
    boolean hasShards = plan != null;
    // A recovered group may claim slots of an old plan, so the claims of later plans replace them.
    List<Integer> byPlan =
        IntStream.range(0, ids.size())
            .boxed()
            .filter(group -> states.containsKey(ids.get(group)))
            .sorted(
                Comparator.comparingInt(
                    group -> requireNonNull(states.get(ids.get(group))).plan().number()))
            .toList();
    for (int group : byPlan) {
      SlotState state = requireNonNull(states.get(ids.get(group)));
      boolean isCurrent = state.plan().number() == requireNonNull(plan).number();
      fences[group] = state.fence();
      restingVersions[group] = state.hasFulfilledPlan() ? state.version() : MOVING;
      all = state.servesAll() ? group : all;
      hasShards &= state.isSharded() || requireNonNull(plan).groups() > 1;
      BitSet owned = state.owned();
      owned.andNot(arrived); // A group whose state is old still claims slots that have left.
      for (int slot = owned.nextSetBit(0); slot >= 0; slot = owned.nextSetBit(slot + 1)) {
        owners[slot] = group;
        servers[slot] = state.serves(slot) ? group : NO_GROUP;
        arrived.set(slot, isCurrent && targets[slot] == group);
      }
    }
    this.ranges = SlotPlan.rangesOf(owners);
    this.serverOfAll = all;
    this.isSharded = hasShards;
  }

  /** The newest plan; null until this server has heard from a group. */
  public @Nullable SlotPlan plan() {
    return plan;
  }

  public boolean isSharded() {
    return isSharded;
  }

  /** Whether one group serves all slots, and no plan changes that. */
  public boolean isUndivided() {
    return !isSharded && serverOfAll != NO_GROUP;
  }

  /** The number of groups, including those that the plan creates or ends. */
  public int groups() {
    return ids.size();
  }

  /** Returns the id of a group in the catalog, or {@link #NO_GROUP}. */
  public int id(int group) {
    return group < ids.size() ? ids.get(group) : NO_GROUP;
  }

  public long fence(int group) {
    return fences[group];
  }

  /** Returns the version of the state of a group, or {@link #MOVING} if it will change soon. */
  public long restingVersion(int group) {
    return restingVersions[group];
  }

  /** Returns the group that executes commands with a {@link SlotScope}, or {@link #NO_GROUP}. */
  public int serverOf(int scope) {
    return switch (scope) {
      case SlotScope.NONE -> ids.isEmpty() || ids.get(0) == NO_GROUP ? NO_GROUP : 0;
      case SlotScope.ALL -> serverOfAll;
      default -> servers[scope];
    };
  }

  /** Returns the id of the group that has a slot in {@link #ranges}, or {@link #NO_GROUP}. */
  int ownerOf(int slot) {
    return id(owners[slot]);
  }

  /** Returns all slots with their owners. A slot between two owners counts for the next one. */
  public List<SlotPlan.Range> ranges() {
    return ranges;
  }
}
