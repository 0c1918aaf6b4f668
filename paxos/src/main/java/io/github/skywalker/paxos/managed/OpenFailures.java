package io.github.skywalker.paxos.managed;

import com.google.common.base.Throwables;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.monitoring.HealthCheck.Unopened;
import io.github.skywalker.paxos.monitoring.PeerReplicas;
import io.github.skywalker.proto.CatalogGroup;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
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
 * group may be due to its data.
 *
 * <p>Thread: any.
 */
final class OpenFailures {
  private final ClusterView view;
  private final PeerReplicas peers;

  /** The reason of each group whose last opening has failed. */
  private final Map<Integer, String> reasons = new ConcurrentSkipListMap<>();

  /** The groups that each type has failed to configure. */
  private final Map<String, Set<Integer>> failedTypes = new ConcurrentHashMap<>();

  private final Set<String> workingTypes = ConcurrentHashMap.newKeySet();

  OpenFailures(ClusterView view, PeerReplicas peers) {
    this.view = view;
    this.peers = peers;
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
    } else if (row.getId() != Catalog.GROUP) {
      Throwable cause = Throwables.getRootCause(failure);
      reasons.put(row.getId(), Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
    }
  }

  /**
   * Forgets the groups that were deleted, and those that have left this node with a usable type.
   */
  void forgetSettled() {
    CatalogState state = view.catalog();
    reasons
        .keySet()
        .removeIf(
            id -> {
              CatalogGroup row = state.group(id);
              return row == null
                  || (!CatalogState.holds(row, view.self()) && !failsRepeatedly(row.getType()));
            });
  }

  boolean isEmpty() {
    return reasons.isEmpty();
  }

  /** Returns the failures that are problems of this node's health. */
  Stream<Unopened> problems() {
    Map<String, Boolean> worksElsewhere = new HashMap<>();
    return reasons.entrySet().stream()
        .flatMap(each -> Stream.ofNullable(judge(each.getKey(), each.getValue(), worksElsewhere)));
  }

  private @Nullable Unopened judge(int id, String reason, Map<String, Boolean> worksElsewhere) {
    CatalogGroup row = view.catalog().group(id);
    if (row == null || view.local(id) != null) {
      return null;
    }
    PeerReplicas.Count others = peers.count(id, row.getMembersList());
    if (!row.getMembersList().contains(view.self())) {
      return failsRepeatedly(row.getType()) && others.working() > 0
          ? new Unopened(id, reason, false, true)
          : null;
    }
    if (row.getMembersCount() > 1) {
      return new Unopened(id, reason, others.shareFault(), !others.shareFault());
    }
    // No other node has tried this group, so the other groups of its type decide.
    boolean isOwnFault =
        isUnusable(row.getType())
            && worksElsewhere.computeIfAbsent(row.getType(), this::mayWorkElsewhere);
    return new Unopened(id, reason, true, isOwnFault);
  }

  private boolean isUnusable(String type) {
    return failedTypes.containsKey(type) && !workingTypes.contains(type);
  }

  private boolean failsRepeatedly(String type) {
    return isUnusable(type) && failedTypes.getOrDefault(type, Set.of()).size() > 1;
  }

  /** Whether another node has a replica of a type that is not known to be broken. */
  private boolean mayWorkElsewhere(String type) {
    return view.catalog().groups().stream()
        .filter(row -> row.getId() != Catalog.GROUP && row.getType().equals(type))
        .anyMatch(
            row -> {
              long others =
                  row.getMembersList().stream().filter(node -> node != view.self()).count();
              return peers.count(row.getId(), row.getMembersList()).broken() < others;
            });
  }
}
