package io.github.skywalker.paxos.managed;

import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.managed.catalog.CatalogState;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.Tasks;
import io.github.skywalker.paxos.managed.replicas.LocalReplicas;
import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.paxos.protocol.life.Copy;
import io.github.skywalker.paxos.protocol.life.GroupFacts;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.proto.CatalogGroup;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lets a new ephemeral node catch up in one group of each type, if necessary as a follower. A
 * release that cannot execute the present groups then stays unready, and its rollout stops. Rule
 * J13.
 *
 * <p>Thread: management loop.
 */
final class Trials {
  /**
   * The attempt with one group.
   *
   * @param goal the last instance that the members had reported at the beginning
   * @param workedAt the last time at which the members could serve the attempt
   */
  private record Trial(int group, long goal, long workedAt) {}

  private final ClusterView view;
  private final LocalReplicas replicas;
  private final Tasks tasks;

  /** The time after which a group without working members counts as broken. */
  private final long settlingNanos;

  private final Map<String, Trial> running = new HashMap<>();
  private final Set<String> passed = new HashSet<>();

  Trials(ClusterView view, LocalReplicas replicas, Tasks tasks, long settlingNanos) {
    this.view = view;
    this.replicas = replicas;
    this.tasks = tasks;
    this.settlingNanos = settlingNanos;
  }

  /**
   * Makes the next step for each type. Returns why the node must wait; null if it need not.
   *
   * @param hasSettled whether the node has had the time to hear of all replicas
   */
  @Nullable String check(boolean hasSettled, long now) {
    List.copyOf(running.keySet())
        .forEach(type -> running.computeIfPresent(type, (same, trial) -> renew(trial, now)));
    String obstacle = null;
    for (String type : view.catalog().types()) {
      String ofType = passed.contains(type) ? null : check(type, hasSettled, now);
      obstacle = obstacle == null ? ofType : obstacle;
    }
    return obstacle;
  }

  /** Returns null if the attempt is given up. */
  private @Nullable Trial renew(Trial trial, long now) {
    CatalogGroup row = view.catalog().group(trial.group);
    if (row != null && canBeTried(row)) {
      return new Trial(trial.group, trial.goal, now);
    } else if (row == null || now - trial.workedAt >= settlingNanos) {
      replicas.release(trial.group);
      return null;
    }
    return trial;
  }

  private @Nullable String check(String type, boolean hasSettled, long now) {
    Trial trial = running.computeIfAbsent(type, none -> begin(type, now));
    String prefix = "this node is new, and must catch up in a group of the type \"" + type + "\". ";
    if (trial == null) {
      return hasSettled ? null : prefix + "It has not heard of the members yet";
    }
    String obstacle = whyNotPassed(trial);
    if (obstacle != null) {
      return prefix + "It tries group " + view.labels().ofGroup(trial.group) + ": " + obstacle;
    }
    running.remove(type);
    passed.add(type);
    replicas.release(trial.group);
    return null;
  }

  /** Takes a group that the node needs anyway, or else the oldest. Null if no group works. */
  private @Nullable Trial begin(String type, long now) {
    CatalogGroup row =
        view.catalog()
            .groupsOf(type)
            .sorted(
                Comparator.comparing((CatalogGroup each) -> !CatalogState.holds(each, view.self()))
                    .thenComparingInt(CatalogGroup::getId))
            .filter(this::canBeTried)
            .findFirst()
            .orElse(null);
    if (row == null) {
      return null;
    }
    replicas.follow(row.getId());
    long goal = view.facts(row).copies().stream().mapToLong(Copy::upTo).max().orElse(0);
    return new Trial(row.getId(), goal, now);
  }

  /** Whether the members can send the group, and their machines do not all hang. */
  private boolean canBeTried(CatalogGroup row) {
    GroupFacts facts = view.facts(row);
    return facts.hasMajority()
        && !row.getFailedList().contains(view.self())
        && facts.copies().stream()
            .anyMatch(copy -> copy.isIntact() || copy.condition() == StateCondition.WAITING);
  }

  /** A replica that waits no earlier than the members can do as much as they can. */
  private @Nullable String whyNotPassed(Trial trial) {
    Group own = view.local(trial.group);
    if (own == null) {
      return tasks.failures().getOrDefault(trial.group, "the replica is being opened");
    }
    LifeView life = own.life().view();
    if (life.isStopped() && !life.failsOnMajority()) {
      return life.reason() + ". If the release of this node is the cause, undo the rollout";
    }
    long upTo = life.isStopped() ? own.view().chosenUpTo() : own.applier().appliedUpTo();
    return life.hasStarted() && upTo >= trial.goal ? null : "the replica has not caught up";
  }
}
