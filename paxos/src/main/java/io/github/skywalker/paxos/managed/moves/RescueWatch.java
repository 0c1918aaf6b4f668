package io.github.skywalker.paxos.managed.moves;

import com.google.common.collect.Sets;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.managed.catalog.CatalogState;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.MovePosition;
import io.github.skywalker.paxos.managed.placement.Danger;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogMove;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tells a closing node whether groups depend on it: those in {@link Danger}. It slows the writes
 * that outrun a target, so that each rescue ends. Rule G25.
 *
 * <p>Thread: management loop.
 */
public final class RescueWatch {
  /** One membership of a group in danger, and the target of each of its moves. */
  private record Rescue(long version, Map<CatalogMove, Target> moves) {}

  /** Follows the target of one move. */
  private final class Target {
    private final MoveProgress progress = new MoveProgress();
    private long learnedUpTo;

    /** The last instance that was chosen at {@link #goalSetAt}. */
    private long goal;

    private long goalSetAt;

    /** The time of the last progress by Rule G8. */
    private long gainedAt;

    /** The position from which on the writes are slowed; null while they are not. */
    private @Nullable MovePosition slowedFrom;

    Target(long now) {
      this.gainedAt = now;
    }

    /** Begins to slow the writes if the target learns, but does not gain on them. Rule G8. */
    void advance(MovePosition position, long now) {
      if (position.learnedUpTo() >= goal) {
        goal = position.chosenUpTo();
        goalSetAt = now;
      }
      boolean learnsOldValues =
          position.learnedUpTo() > learnedUpTo && now - goalSetAt > view.leaseNanos();
      learnedUpTo = Math.max(learnedUpTo, position.learnedUpTo());
      if (progress.advance(position, now, view.options().moveTimeout().toNanos())) {
        gainedAt = now;
      } else if (learnsOldValues
          && slowedFrom == null
          && now - gainedAt >= view.options().drainTimeout().toNanos()) {
        slowedFrom = position;
      }
    }

    /** A slowed group chooses one instance for every two that the target learns. */
    boolean holdsWrites(MovePosition position) {
      return slowedFrom != null
          && 2 * (position.chosenUpTo() - slowedFrom.chosenUpTo())
              >= position.learnedUpTo() - slowedFrom.learnedUpTo();
    }
  }

  private final ClusterView view;
  private Map<Integer, Rescue> rescues = Map.of();
  private Set<Integer> held = Set.of();
  private int dependents;

  public RescueWatch(ClusterView view) {
    this.view = view;
  }

  public void update(long now) {
    CatalogState state = view.catalog();
    Map<Integer, Rescue> present = new HashMap<>();
    Set<Integer> toHold = new HashSet<>();
    dependents = 0;
    for (CatalogGroup group : state.groups()) {
      Rescue before = rescues.get(group.getId());
      boolean hasChanged = before != null && before.version != group.getVersion();
      if (group.getMembersList().stream().anyMatch(this::drainsItself)
          && Danger.of(view.facts(group).copies(), this::drainsItself) != Danger.NONE) {
        Rescue rescue =
            before == null || hasChanged ? new Rescue(group.getVersion(), new HashMap<>()) : before;
        present.put(group.getId(), rescue);
        dependents += group.getMembersList().contains(view.self()) ? 1 : 0;
        if (group.getMove().getTo() != 0) {
          Target target = rescue.moves.computeIfAbsent(group.getMove(), first -> new Target(now));
          MovePosition position = view.positionOfTarget(group);
          target.advance(position, now);
          if (target.holdsWrites(position)) {
            toHold.add(group.getId());
          }
        }
      }
    }
    rescues = present;
    hold(toHold);
  }

  private void hold(Set<Integer> groups) {
    for (int id : Sets.union(held, groups)) {
      Group own = view.local(id);
      if (own != null) {
        own.proposals().setAwaitsSuccessor(groups.contains(id));
      }
    }
    held = groups;
  }

  /** The catalog may not know yet that this node closes. */
  private boolean drainsItself(int node) {
    return node == view.self() || view.drainsItself(node);
  }

  /** Returns the number of groups of this node that would lose their state or their majority. */
  public int dependents() {
    return dependents;
  }
}
