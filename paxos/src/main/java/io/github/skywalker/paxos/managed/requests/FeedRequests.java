package io.github.skywalker.paxos.managed.requests;

import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClientPolicy.Action;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.CallRequest;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.feed.GroupCalls;
import io.github.skywalker.paxos.group.feed.WatchServer;
import io.github.skywalker.paxos.group.feed.WatchedGroups;
import io.github.skywalker.paxos.managed.catalog.CatalogState;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.ShardNames;
import io.github.skywalker.proto.Ancestor;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.FeedAnswer;
import io.github.skywalker.proto.FeedCall;
import io.github.skywalker.proto.FeedPoll;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.Member;
import io.github.skywalker.proto.SplitState;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the feeds of managed groups: finds them in the catalog, and checks the rights of clients.
 * Thread: any.
 */
public final class FeedRequests implements WatchedGroups {
  private static final int PAGE_GROUPS = 500;

  /** Subscribers leave a replica whose machine has not returned for this time. */
  private static final long BLOCKED_NANOS = 2_000_000_000;

  public final WatchServer watches;
  final ClientRights rights;
  private final ClusterView view;
  private final NearestReplicas nearest;
  private final ConsumerRequests consumers;

  public FeedRequests(ClusterView view, NearestReplicas nearest) {
    this.nearest = nearest;
    this.view = view;
    this.rights = new ClientRights(view.options());
    this.consumers = new ConsumerRequests(view, rights);
    this.watches = new WatchServer(view.resources(), this);
  }

  /**
   * Serves a call, and returns the encoded answer, as {@link QueryTurns#ask} does. The catalog
   * serves listings.
   */
  CompletableFuture<?> call(
      Requester from, GroupRequest request, CatalogGroup row, Group group, QueryTurns turns)
      throws InvalidProtocolBufferException {
    FeedCall call = FeedCall.parseFrom(request.getValue());
    if (!call.getList().getShards().isEmpty() && group.id() == Catalog.GROUP) {
      return countShards(from, call.getList().getShards(), group)
          .thenApply(FeedAnswer::toByteArray);
    }
    if (call.hasList() && group.id() == Catalog.GROUP) {
      return group
          .reads()
          .libraryBarrier(null)
          .thenApply(applied -> list(from, call.getList()).toByteArray());
    }
    if (from.isClient() && !view.options().clientsMaySubscribe()) {
      throw new IllegalArgumentException(WatchServer.NOT_ALLOWED);
    }
    if (call.hasConsumer() && group.id() == Catalog.GROUP) {
      return consumers.change(from, call.getConsumer(), group).thenApply(FeedAnswer::toByteArray);
    }
    if (call.hasQuery()) {
      return turns.ask(
          from,
          CallRequest.of(request),
          group,
          CallRequest.consistencyOf(call.getQuery().getConsistency()),
          GroupCalls.question(group, call, FeedAnswer.newBuilder().setGroup(listed(row)).build()));
    }
    return consumers
        .serve(call, row, group)
        .thenApply(answer -> {
          FeedAnswer.Builder whole = answer.toBuilder().setGroup(listed(row));
          SplitState split = group.applier().feed().split().state();
          return (split.hasOrigin() ? whole.setOrigin(split.getOrigin()) : whole)
              .build()
              .toByteArray();
        });
  }

  /** Only a subscription asks for the groups of one type. */
  private FeedAnswer list(Requester from, FeedCall.Listing wanted) {
    Action action = wanted.getType().isEmpty() ? Action.LIST : Action.SUBSCRIBE;
    CatalogState state = view.catalog();
    FeedAnswer.Builder page = FeedAnswer.newBuilder().setAdditions(state.additions());
    state.groupsFrom(wanted.getFrom()).stream()
        .filter(row ->
            row.getId() != Catalog.GROUP
                && (wanted.getType().isEmpty() || wanted.getType().equals(row.getType())))
        .filter(row -> CatalogState.serves(row) && rights.allow(from, action, row))
        .limit(PAGE_GROUPS)
        .forEach(row -> page.addGroups(listed(row)));
    return page.build();
  }

  private static FeedAnswer.Listed listed(CatalogGroup row) {
    return FeedAnswer.Listed.newBuilder()
        .setId(row.getId())
        .setName(row.getName())
        .setType(row.getType())
        .addAllAncestors(row.getAncestorsList().stream().map(Ancestor::getName).toList())
        .build();
  }

  @Override
  public boolean hasChangingRights(Requester from) {
    return rights.restrict(from);
  }

  @Override
  public @Nullable Member nextReplica(int group) {
    CatalogState state = view.catalog();
    return state
        .rowsOf(List.of(group))
        .flatMap(row -> state.fullMembers(row).stream())
        .filter(id -> id != view.self() && view.isUp(id))
        .min(Comparator.<Integer, Boolean>comparing(id -> id < view.self()).thenComparing(id -> id))
        .map(state::node)
        .map(CatalogNode::getMember)
        .orElse(null);
  }

  @Override
  public long additions() {
    Group catalog = view.local(Catalog.GROUP);
    return catalog != null && view.works(view.self()) && view.reachesMajority(catalog)
        ? view.catalog().additions()
        : -1;
  }

  @Override
  public Place find(FeedPoll.Watch watch, Requester from) {
    CatalogState state = view.catalog();
    int id = watch.getGroup();
    if (!watch.getName().isEmpty() && !rights.allow(from, Action.SUBSCRIBE, watch.getName())) {
      return Place.refused(ClientRights.refusal(from, Action.SUBSCRIBE, watch.getName(), id));
    }
    if (watch.getName().isEmpty() && !state.isManaged(id)) {
      return from instanceof LocalRequester
          ? Place.ofStatic(view.local(id))
          : new Place(null, false, null);
    }
    if (state.isSplit(id)) {
      return Place.SPLIT;
    }
    boolean isDeleted = state.isDeleted(id); // Read first, since a recovery adds its group first.
    CatalogGroup row = state.successor(id, watch.getName());
    if (row == null) {
      return new Place(null, isDeleted, null);
    } else if (!rights.allow(from, Action.SUBSCRIBE, row)) {
      return Place.refused(ClientRights.refusal(from, Action.SUBSCRIBE, "", id));
    }
    Group group = view.local(row.getId());
    boolean serves =
        group != null
            && view.serves(row.getId())
            && view.reachesMajority(group)
            && group.applier().machines().feed().isActive()
            && group.applier().machines().calls().blockedNanos() < BLOCKED_NANOS;
    int better = serves ? view.leader(row) : view.otherServer(row, 0, (int) watch.getId());
    // Two near members that both refuse must not name each other.
    if (serves || !row.getMembersList().contains(view.self())) {
      better = nearest.find(watch.getZone(), row, better);
    }
    CatalogNode node = better == view.self() ? null : state.node(better);
    return new Place(serves ? group : null, false, node == null ? null : node.getMember());
  }

  /**
   * Tells a sender the number of shards (Rule G29). Answers from this node's copy of the catalog,
   * because groups must serve without its majority. Only a name that the copy lacks needs a read
   * barrier.
   */
  private CompletableFuture<FeedAnswer> countShards(Requester from, String name, Group catalog) {
    CompletableFuture<?> current =
        rights.seeShards(from, view.catalog(), name)
            ? CompletableFuture.completedFuture(null)
            : catalog.reads().libraryBarrier(null);
    return current.thenApply(applied -> shardCount(from, name));
  }

  private FeedAnswer shardCount(Requester from, String name) {
    List<Integer> counts =
        rights.seeShards(from, view.catalog(), name)
            ? ShardNames.countsOf(view.catalog(), name)
            : List.of();
    if (counts.size() > 1) {
      throw new NodeException(
          Status.CONFLICT,
          "groups that an earlier version has created have the names of the shards \""
              + name
              + "\", with the different numbers "
              + counts
              + ". Use another name");
    }
    int count = counts.isEmpty() ? 0 : counts.get(0);
    return FeedAnswer.newBuilder()
        .setShards(count)
        .addAllSplitShards(
            IntStream.range(0, count)
                .filter(index -> view.catalog().isSplit(new Shard(name, index, count).group()))
                .boxed()
                .toList())
        .build();
  }
}
