package io.github.skywalker.paxos.managed.placement;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.proto.CatalogGroup;
import java.util.List;

/** Reads the failed replicas in the row of a group. Rule G12. */
public final class FailedMembers {
  /** With this many failed replicas outside a group, a further one is not replaced. */
  private static final int MAX_FAILED_ELSEWHERE = 2;

  private FailedMembers() {}

  /** Whether the cluster has ceased to replace the failed members of a group. */
  public static boolean isGivenUp(CatalogGroup row) {
    return row.getId() != Catalog.GROUP && elsewhere(row).size() >= MAX_FAILED_ELSEWHERE;
  }

  /** Returns the nodes on which the group has failed, and which are no members now. */
  public static List<Integer> elsewhere(CatalogGroup row) {
    return row.getFailedList().stream()
        .filter(node -> !row.getMembersList().contains(node))
        .toList();
  }
}
