package io.github.skywalker.paxos.managed.requests;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.KnownGroups;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.proto.CatalogGroup;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Finds the groups of this node's proposals in its copy of the catalog. Thread: any. */
final class GroupsInCatalog implements KnownGroups {
  private final ClusterView view;

  /**
   * Whether the copy has caught up since the start, or has tried that. Until then, a name may still
   * have the id of a deleted group.
   */
  private volatile boolean trustsNames;

  /**
   * Whether this node hears no master of the catalog, or has not reached it since. A deletion does
   * not wait for such a node, so only a group with a master surely still has its name.
   */
  private volatile boolean isCutOff;

  GroupsInCatalog(ClusterView view) {
    this.view = view;
  }

  @Override
  public int idOf(String name) {
    boolean isTrusted = trustsNames; // Read first, since it says nothing about an earlier row.
    boolean needsMaster = isCutOff;
    CatalogGroup row = view.catalog().group(name);
    if (row == null || (needsMaster && view.leader(row) == 0)) {
      return NO_ID;
    }
    return isTrusted || view.local(row.getId()) != null ? row.getId() : NO_ID;
  }

  /** Notes whether the copy follows the master of the catalog. Thread: management loop. */
  void check(CatalogGroup catalog) {
    int master = view.leader(catalog);
    isCutOff =
        master == 0
            || (isCutOff && view.catalogUpTo() < view.replica(master, Catalog.GROUP).chosenUpTo());
  }

  @Override
  public int lastIdOf(String name) {
    CatalogGroup row = view.catalog().group(name);
    return row == null ? NO_ID : row.getId();
  }

  @Override
  public @Nullable String nameOf(int id) {
    CatalogGroup row = view.catalog().group(id);
    return row == null ? null : row.getName();
  }

  @Override
  public boolean knows(int id) {
    return view.catalog().group(id) != null || view.catalog().isDeleted(id);
  }

  @Override
  public boolean isSplit(GroupKey group) {
    return view.catalog().isSplit(group);
  }

  @Override
  public @Nullable GroupOptions optionsOf(int id) {
    Group own = view.local(id);
    return own == null ? null : own.options();
  }

  /** Waits for a limited time, since groups must serve without the catalog. Rule G10. */
  @Override
  public CompletableFuture<?> catchUp() {
    Group catalog = view.local(Catalog.GROUP);
    if (catalog == null) {
      return Completions.failed(Status.UNAVAILABLE, RequestTargets.notJoined(view));
    }
    return catalog
        .reads()
        .libraryBarrier(Duration.ofNanos(2 * view.leaseNanos()))
        .handle((applied, failure) -> {
          trustsNames = true;
          if (failure != null) {
            throw new NodeException(Status.UNAVAILABLE, RequestTargets.SILENT_CATALOG);
          }
          return applied;
        });
  }

  @Override
  public String describeAbsent(GroupKey group) {
    return RequestTargets.describeAbsent(view, group);
  }
}
