package io.github.skywalker.paxos.managed.catalog;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogImage;
import io.github.skywalker.proto.Recovery;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The ids that a group has had. A recovery may copy any former id whose replicas are still kept, so
 * the ids form a tree. Rule G20.
 */
public final class Lineage {
  private Lineage() {}

  /** Notes the recovery that has created a row. */
  public static CatalogGroup begun(CatalogGroup row) {
    return row.toBuilder()
        .addRecoveries(
            Recovery.newBuilder().setGroup(row.getId()).setSource(row.getRecoveredFrom()))
        .build();
  }

  /** Notes the last instance that the newest recovery has copied. */
  public static CatalogGroup copied(CatalogGroup row, long upTo) {
    int last = row.getRecoveriesCount() - 1;
    return row.toBuilder()
        .setRecoveries(last, row.getRecoveries(last).toBuilder().setUpTo(upTo))
        .build();
  }

  /**
   * Whether the row tells the id for each instance. It does not while a recovery makes its copy.
   */
  public static boolean isKnown(CatalogGroup row) {
    return row.getRecoveriesCount() == 0 || Iterables.getLast(row.getRecoveriesList()).hasUpTo();
  }

  /**
   * Returns the id under which the group has got the value of an instance. Needs {@link #isKnown}.
   */
  public static int senderAt(CatalogGroup row, long instance) {
    int id = row.getId();
    for (Recovery recovery : Lists.reverse(row.getRecoveriesList())) {
      // A copy without a report was never opened, so it has only the instances of its source.
      if (recovery.getGroup() == id && (!recovery.hasUpTo() || instance <= recovery.getUpTo())) {
        id = recovery.getSource();
      }
    }
    return id;
  }

  /** Returns the last instance that the group has got from a restore, a recovery or an import. */
  public static long inheritedUpTo(CatalogGroup row) {
    return row.hasRecoveredFrom() && row.getRecoveriesCount() > 0
        ? Iterables.getLast(row.getRecoveriesList()).getUpTo()
        : Math.max(row.getRestoredUpTo(), row.hasFirstState() ? firstInstance(row) : 0);
  }

  private static long firstInstance(CatalogGroup row) {
    return row.getAncestorsCount() == 0 ? 1 : row.getAncestorsList().getLast().getSealedAt();
  }

  /** Returns the present id for each id that a group of a catalog has had. */
  public static Map<Integer, Integer> presentIds(CatalogImage catalog) {
    Map<Integer, Integer> present = new HashMap<>();
    for (CatalogGroup row : catalog.getGroupsList()) {
      ids(row).forEach(id -> present.put(id, row.getId()));
    }
    return present;
  }

  /** Returns the present id and all former ones. */
  public static Set<Integer> ids(CatalogGroup row) {
    Set<Integer> ids = new TreeSet<>(Set.of(row.getId()));
    for (Recovery recovery : row.getRecoveriesList()) {
      ids.add(recovery.getGroup());
      ids.add(recovery.getSource());
    }
    return ids;
  }

  /** Returns what a restored or recovered group keeps of the row of the former one. */
  static CatalogGroup.Builder heirOf(CatalogGroup former) {
    return CatalogGroup.newBuilder()
        .setName(former.getName())
        .setType(former.getType())
        .setReplicas(former.getReplicas())
        .setPreferredZone(former.getPreferredZone())
        .setPurpose(former.getPurpose())
        .setSplit(former.getSplit())
        .addAllAncestors(former.getAncestorsList())
        .addAllConsumers(former.getConsumersList())
        .addAllEarlierConsumers(former.getConsumersList())
        .addAllRecoveries(former.getRecoveriesList());
  }
}
