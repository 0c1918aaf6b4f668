package io.github.skywalker.paxos.managed.replicas;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.controllers.health.HealthCheck.Unopened;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.managed.catalog.CatalogState;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.Tasks;
import io.github.skywalker.paxos.protocol.life.GroupFacts;
import io.github.skywalker.paxos.protocol.life.Readiness;
import io.github.skywalker.paxos.protocol.life.Readiness.Fault;
import io.github.skywalker.paxos.protocol.life.Readiness.Grace;
import io.github.skywalker.paxos.protocol.life.Readiness.Verdict;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import io.github.skywalker.proto.CatalogGroup;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The groups that this process has failed to open, and whether other nodes can open them.
 *
 * <p>A type is unusable if it has failed to configure a group, and has configured none in this
 * process. If it has failed for several groups, that fault outlasts the replacement of the
 * replicas: otherwise a bad release would become ready by losing its groups. The failure of one
 * group may be due to its data. The same holds for a type whose machines have failed in several
 * replicas that were then replaced, as long as no replica of the type works on this node.
 *
 * <p>Thread: any.
 */
public final class OpenFailures {
  private final ClusterView view;

  /** The reason of each group whose last opening has failed. */
  private final Map<Integer, String> reasons = new ConcurrentSkipListMap<>();

  /** The groups that each type has failed to configure. */
  private final Map<String, Set<Integer>> failedTypes = new ConcurrentHashMap<>();

  private final Set<String> workingTypes = ConcurrentHashMap.newKeySet();

  /** For each type, the reason of each replica that was replaced because its machine had failed. */
  private final Map<String, Map<Integer, String>> failedMachines = new ConcurrentHashMap<>();

  /** If not, the release is the probable cause, also if it fails on all nodes. */
  private volatile boolean hasOpenedAny;

  public OpenFailures(ClusterView view) {
    this.view = view;
  }

  /** Notes whether a type has created valid options for a group. */
  void configured(CatalogGroup row, boolean hasWorked) {
    if (hasWorked) {
      workingTypes.add(row.getType());
    } else {
      failedTypes
          .computeIfAbsent(row.getType(), type -> ConcurrentHashMap.newKeySet())
          .add(row.getId());
    }
  }

  /**
   * Notes the end of an opening.
   *
   * @param failure null if the group is open
   */
  void opened(CatalogGroup row, @Nullable Throwable failure) {
    if (failure == null) {
      reasons.remove(row.getId());
      if (row.getId() != Catalog.GROUP) {
        hasOpenedAny = true;
      }
    } else if (row.getId() != Catalog.GROUP) {
      reasons.put(row.getId(), Tasks.reasonOf(failure));
    }
  }

  /** Notes that a replica is about to be replaced. */
  void replaced(CatalogGroup row) {
    Group group = view.local(row.getId());
    if (group != null && group.life().view().failure() != null) {
      failedMachines
          .computeIfAbsent(row.getType(), type -> new ConcurrentSkipListMap<>())
          .put(row.getId(), "its replica was replaced, because " + group.life().view().reason());
    }
  }

  /**
   * Forgets the groups that were deleted, and those that have left this node with a usable type.
   */
  void forgetSettled() {
    failedMachines.keySet().removeIf(this::worksHere);
    reasons.keySet().removeIf(id -> isSettled(view.catalog().group(id)));
  }

  private boolean isSettled(@Nullable CatalogGroup row) {
    return row == null
        || (!CatalogState.holds(row, view.self()) && !failsRepeatedly(row.getType()));
  }

  public boolean isEmpty() {
    return reasons.isEmpty();
  }

  /** Returns the failures that are problems of this node's health. */
  public Stream<Unopened> problems() {
    Map<String, Boolean> worksElsewhere = new HashMap<>();
    return Stream.concat(
        reasons.entrySet().stream()
            .flatMap(
                each -> Stream.ofNullable(judge(each.getKey(), each.getValue(), worksElsewhere))),
        failedMachines.values().stream()
            .filter(ofType -> ofType.size() > 1)
            .flatMap(ofType -> ofType.entrySet().stream())
            .filter(each -> worksOnMembers(each.getKey()))
            .map(each -> new Unopened(each.getKey(), each.getValue(), false, true)));
  }

  private boolean worksOnMembers(int id) {
    CatalogGroup row = view.catalog().group(id);
    return row != null && view.facts(row).has(ReplicaFacts::executes);
  }

  /** Whether this node is a member of a group of a type, and runs the machines of that group. */
  private boolean worksHere(String type) {
    CatalogState state = view.catalog();
    return state
        .rowsOf(state.own())
        .filter(row -> row.getType().equals(type) && row.getMembersList().contains(view.self()))
        .map(row -> view.local(row.getId()))
        .anyMatch(group -> group != null && group.life().view().stopReason() == null);
  }

  private @Nullable Unopened judge(int id, String reason, Map<String, Boolean> worksElsewhere) {
    CatalogGroup row = view.catalog().group(id);
    if (row == null || view.local(id) != null) {
      return null;
    }
    GroupFacts facts = view.facts(row);
    if (!row.getMembersList().contains(view.self())) {
      return failsRepeatedly(row.getType()) && facts.has(ReplicaFacts::executes)
          ? new Unopened(id, reason, false, true)
          : null;
    }
    if (row.getMembersCount() > 1) {
      Verdict verdict = Readiness.judge(facts, view.self(), Set.of(Fault.HALTED), Grace.NONE);
      return new Unopened(
          id, reason, facts.isBroken(view.self()), !verdict.isFit() || !hasOpenedAny);
    }
    // No other node has tried this group, so the other groups of its type decide.
    boolean isOwnFault =
        isUnusable(row.getType())
            && worksElsewhere.computeIfAbsent(row.getType(), this::mayWorkElsewhere);
    return new Unopened(id, reason, true, isOwnFault || !hasOpenedAny);
  }

  private boolean isUnusable(String type) {
    return failedTypes.containsKey(type) && !workingTypes.contains(type);
  }

  private boolean failsRepeatedly(String type) {
    return isUnusable(type) && failedTypes.getOrDefault(type, Set.of()).size() > 1;
  }

  /** Whether another node has a replica of a type that is not known to have stopped. */
  private boolean mayWorkElsewhere(String type) {
    return view.catalog()
        .groupsOf(type)
        .flatMap(row -> view.facts(row).members().stream())
        .anyMatch(each -> each.node() != view.self() && !each.isWitness() && !each.hasStopped());
  }
}
