package io.github.skywalker.paxos.managed.requests;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.Replies;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.network.requests.ShardSplitException;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.managed.catalog.CatalogCommands;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.ShardNames;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Finds the group of a request, and tells a sender why and where it must ask again. Thread: any.
 */
final class RequestTargets {
  static final String SILENT_CATALOG = "the catalog does not answer";

  private final ClusterView view;
  private final NearestReplicas nearest;
  private final ClientRights rights;
  private final AtomicInteger turn = new AtomicInteger();

  RequestTargets(ClusterView view, NearestReplicas nearest, ClientRights rights) {
    this.rights = rights;
    this.view = view;
    this.nearest = nearest;
  }

  /** Whether a request would only take the places of other groups until its timeout. Rule Q10. */
  boolean isFutile(String consistency, CatalogGroup row, Group group) {
    return !consistency.equals(ReadConsistency.LOCAL.name()) && lacksMajority(row, group);
  }

  boolean lacksMajority(CatalogGroup row, Group group) {
    if (view.reachesMajority(group)) {
      return false;
    }
    int leader = view.leader(row);
    return leader == 0 || leader == view.self();
  }

  @Nullable CatalogGroup find(Requester from, GroupRequest request) {
    boolean mayAsk =
        request.getKind() == GroupRequest.Kind.CREATE_GROUP
            || request.getKind() == GroupRequest.Kind.LIST_NODES
            || request.getKind() == GroupRequest.Kind.FEED_CALL
            || request.getKind() == GroupRequest.Kind.PROBE;
    return find(GroupKey.of(request), mayAsk || !from.isClient());
  }

  @Nullable CatalogGroup find(GroupKey key, boolean mayBeCatalog) {
    CatalogGroup row =
        key.hasId() ? view.catalog().group(key.id()) : view.catalog().group(key.name());
    return row != null && row.getId() == Catalog.GROUP && !mayBeCatalog ? null : row;
  }

  /**
   * Answers for a group that this node's copy of the catalog lacks. It may have been created just
   * now.
   */
  void unknown(Requester from, GroupRequest request) {
    Group catalog = view.local(Catalog.GROUP);
    GroupReply.Builder again = Replies.to(request, GroupReply.Kind.RETRY);
    if (request.getName().isEmpty() && view.catalog().isDeleted(request.getGroup())) {
      from.reply(noGroup(from, request));
    } else if (catalog == null) {
      from.reply(again.setDetail(notJoined(view)).build());
    } else {
      var _ =
          catalog
              .reads()
              .libraryBarrier(null)
              .whenComplete((applied, failure) -> {
                if (failure == null && find(from, request) == null) {
                  from.reply(noGroup(from, request));
                } else {
                  from.reply(again.setDetail(failure == null ? "" : SILENT_CATALOG).build());
                }
              });
    }
  }

  static String notJoined(ClusterView view) {
    return "node " + view.selfLabel() + " has not joined a cluster yet, or is closing";
  }

  /** A policy may hide shards from a client. Rule Q14. */
  private GroupReply noGroup(Requester from, GroupRequest request) {
    GroupKey group = GroupKey.of(request);
    if (view.catalog().isSplit(group) && (group.hasId() || seesShardsOf(from, group.name()))) {
      return split(request).build();
    }
    String detail =
        rights.seeShards(from, view.catalog(), group.name())
            ? describeAbsent(view, group)
            : describeAbsent(group);
    return Replies.to(request, GroupReply.Kind.NO_GROUP).setDetail(detail).build();
  }

  private boolean seesShardsOf(Requester from, String shard) {
    return rights.seeShards(from, view.catalog(), Shard.ofGroup(shard).orElseThrow().name());
  }

  static GroupReply.Builder split(GroupRequest request) {
    return Replies.to(request, GroupReply.Kind.NO_GROUP)
        .setIsSplit(true)
        .setDetail(ShardSplitException.DETAIL);
  }

  /**
   * Answers a request that a sealed shard has refused. Its sender waits until the children exist.
   * Rule Z3.
   */
  GroupReply sealed(GroupRequest request, CatalogGroup row) {
    return view.catalog().isSplit(row.getId())
        ? split(request).setIsSealed(true).build()
        : retry(request, row, "the shard is being split");
  }

  static String describeAbsent(ClusterView view, GroupKey group) {
    return group.hasId() || group.name().length() > Shard.MAX_NAME_CHARACTERS
        ? describeAbsent(group)
        : ShardNames.describeAbsent(view.catalog(), group.name());
  }

  private static String describeAbsent(GroupKey group) {
    String name = group.name();
    return group.hasId()
        ? "the cluster has no group with the id "
            + group.id()
            + ": it was deleted or recovered, or never created"
        : CatalogCommands.noGroup(
            name.substring(0, Math.min(name.length(), Catalog.MAX_NAME_CHARACTERS)));
  }

  GroupReply notServed(GroupRequest request, CatalogGroup row, @Nullable Group group) {
    LifeView life = group == null ? null : group.life().view();
    boolean hasHalted =
        group != null && group.status().view().hasHalted() && hasHaltedOnMajority(row);
    String stopped = life == null ? null : hasHalted ? life.reason() : life.stopReason();
    if (stopped == null && group != null && group.view().awaitsState()) {
      stopped = group.view().whyNotVoting();
    }
    String why =
        String.format(
            "node %s does not serve %s",
            view.selfLabel(), GroupKey.of(request).describe(view.labels()));
    GroupReply reply =
        retry(request, row, why + (stopped == null ? " at present" : ": " + stopped));
    return hasHalted || (life != null && life.failsOnMajority())
        ? reply.toBuilder().setStatus(Status.HALTED.name()).build()
        : reply;
  }

  /** Whether so many replicas have ended that the others can choose nothing. */
  private boolean hasHaltedOnMajority(CatalogGroup row) {
    return view.facts(row).most(each -> each.isUp() && each.hasEnded());
  }

  GroupReply retry(GroupRequest request, CatalogGroup row, String why) {
    GroupReply.Builder reply = Replies.to(request, GroupReply.Kind.RETRY).setDetail(why);
    boolean leads = view.leader(row) == view.self();
    int other = leads ? view.self() : view.otherServer(row, 0, turn.getAndIncrement());
    // Two near members that both refuse must not name each other.
    boolean isMember = row.getMembersList().contains(view.self());
    name(reply, isMember ? other : nearest.find(request.getZone(), row, other));
    return reply.build();
  }

  void nameOtherServer(GroupReply.Builder reply, CatalogGroup row) {
    name(reply, view.otherServer(row, 0, turn.getAndIncrement()));
  }

  void name(GroupReply.Builder reply, int better) {
    CatalogNode node = view.catalog().node(better);
    if (node != null) {
      reply.setBetter(node.getMember());
    }
  }
}
