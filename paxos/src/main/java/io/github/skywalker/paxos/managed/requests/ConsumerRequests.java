package io.github.skywalker.paxos.managed.requests;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClientPolicy;
import io.github.skywalker.api.ClientPolicy.Action;
import io.github.skywalker.network.feed.ShardSuccession;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.feed.GroupCalls;
import io.github.skywalker.paxos.managed.catalog.CatalogAccess;
import io.github.skywalker.paxos.managed.catalog.CatalogConsumers;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.ShardNames;
import io.github.skywalker.proto.CatalogCommand;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.ConsumerChange;
import io.github.skywalker.proto.ConsumerPosition;
import io.github.skywalker.proto.DeletedGroup;
import io.github.skywalker.proto.FeedAnswer;
import io.github.skywalker.proto.FeedCall;
import io.github.skywalker.proto.TypeConsumer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Serves the calls that concern the named consumers of managed groups, and tells a consumer the
 * changes that it has missed. Rule O12. Thread: any.
 */
record ConsumerRequests(ClusterView view, ClientRights rights) {

  private static final int PAGE_DELETIONS = 500;

  private CatalogConsumers consumers() {
    return view.catalog().consumers();
  }

  /* At a member of the catalog. */

  /**
   * Executes a change, unless the catalog has it already. A client that may follow only some groups
   * does not join their type, because its consumer would hold the events of the others.
   *
   * <p>A restored catalog may have lost a consumer. So an unknown one joins only when it has been
   * told of unknown deletions.
   */
  CompletableFuture<FeedAnswer> change(Requester from, ConsumerChange change, Group catalog) {
    String name = Catalog.checkName("the name of a consumer", change.getConsumer());
    boolean followsAll = rights.allow(from, Action.SUBSCRIBE, ClientPolicy.ALL_GROUPS);
    String told = change.getTold().getType();
    if (followsAll && !told.isEmpty() && consumers().find(told, name) == null) {
      ConsumerChange join =
          change.toBuilder().setJoin(Catalog.checkName("the type of a group", told)).build();
      return propose(join, catalog).thenApply(done -> FeedAnswer.getDefaultInstance());
    } else if (!change.hasJoin()) {
      return propose(change, catalog)
          .thenCompose(done -> forgetFormerShards(change, catalog))
          .thenApply(done -> FeedAnswer.getDefaultInstance());
    }
    String type = Catalog.checkName("the type of a group", change.getJoin());
    return catalog
        .reads()
        .libraryBarrier(null)
        .thenCompose(current ->
            followsAll && consumers().find(type, name) == null && !consumers().isRestored()
                ? propose(change, catalog)
                : CompletableFuture.completedFuture(null))
        .thenApply(known -> missed(from, type, name, followsAll));
  }

  /**
   * Lets the catalog forget deleted shards when a consumer follows all their successors. Until
   * then, the consumer of any other key must still learn of the deletion.
   */
  private CompletableFuture<Void> forgetFormerShards(ConsumerChange change, Group catalog) {
    String name = change.getConsumer();
    CatalogGroup row = change.hasAttach() ? view.catalog().group(change.getAttach()) : null;
    List<Integer> former = row == null ? List.of() : formerShards(row, name);
    if (row == null
        || former.isEmpty()
        || consumers().find(row.getType(), name) != null // It gets each deletion.
        || !view.catalog()
            .shardsOf(ShardNames.shardOf(row).orElseThrow().name())
            .allMatch(each -> each.getConsumersList().contains(name))) {
      return CompletableFuture.completedFuture(null);
    }
    ConsumerChange.Told told = ConsumerChange.Told.newBuilder().addAllGroups(former).build();
    return propose(change.toBuilder().setTold(told).build(), catalog);
  }

  private static CompletableFuture<Void> propose(ConsumerChange change, Group catalog) {
    return catalog
        .proposals()
        .libraryPropose(CatalogCommand.newBuilder().setConsumer(change).build().toByteArray())
        .thenAccept(CatalogAccess::resultOf);
  }

  private FeedAnswer missed(Requester from, String type, String name, boolean followsAll) {
    FeedAnswer.Builder answer = FeedAnswer.newBuilder();
    consumers()
        .untoldTo(name)
        .filter(group -> group.getType().equals(type))
        .filter(group -> rights.allow(from, Action.SUBSCRIBE, group.getName()))
        .limit(PAGE_DELETIONS)
        .forEach(group -> answer.addGroupsBuilder().setId(group.getId()).setName(group.getName()));
    TypeConsumer consumer = consumers().find(type, name);
    return answer
        .setMayHaveNamesake(!followsAll && consumers().mayLackDeletions())
        .setHasUnknownDeletions(
            followsAll
                && (consumer == null
                    ? consumers().isRestored()
                    : consumer.getHasUnknownDeletions()))
        .build();
  }

  /* At a replica of a group. */

  /** Serves any call to a feed, except a query. */
  CompletableFuture<FeedAnswer> serve(FeedCall call, CatalogGroup row, Group group) {
    return call.getOwner() != 0 && call.hasRemove()
        ? GroupCalls.checkOwner(group, call.getRemove(), call.getOwner())
            .thenCompose(isOwner -> serveChecked(call, row, group))
        : serveChecked(call, row, group);
  }

  private CompletableFuture<FeedAnswer> serveChecked(FeedCall call, CatalogGroup row, Group group) {
    long history = consumers().historyOf(row.getId());
    if (call.hasRegister() && call.getCheck() != FeedCall.Check.NOTHING) {
      return GroupCalls.rowOf(group, call.getRegister())
          .thenCompose(stored -> register(call, row, group, stored));
    }
    // The catalog comes first. Otherwise its failure would leave a consumer without its position.
    if (call.hasRemove()
        && call.getCheck() != FeedCall.Check.NOTHING
        && (reachesCatalog() || row.getConsumersList().contains(call.getRemove()))) {
      return CompletableFuture.completedFuture(
          FeedAnswer.newBuilder().setNeedsCatalog(true).build());
    }
    boolean mustAttach =
        call.hasCommit()
            && !row.getConsumersList().contains(call.getCommit().getName())
            && reachesCatalog();
    return GroupCalls.serve(group, call, history)
        .thenApply(answer -> answer.toBuilder().setNeedsCatalog(mustAttach).build());
  }

  private CompletableFuture<FeedAnswer> register(
      FeedCall call, CatalogGroup row, Group group, ConsumerPosition stored) {
    String name = call.getRegister();
    long history = consumers().historyOf(row.getId());
    boolean checksName = call.getCheck() == FeedCall.Check.HISTORY_AND_NAME;
    boolean hadName =
        checksName
            && consumers().untoldTo(name).anyMatch(each -> each.getName().equals(row.getName()));
    boolean hadShards = checksName && !formerShards(row, name).isEmpty();
    boolean asksForName = checksName || call.getAsksForNamesake();
    boolean mayHaveHadName = asksForName && consumers().mayHaveDropped(row.getName(), name);
    if (hasOtherHistory(row, group, name, stored.getHistory())) {
      return GroupCalls.historyChanged("restored or recovered");
    } else if (stored.getHistory() == 0 && (hadName || hadShards || mayHaveHadName)) {
      return GroupCalls.historyChanged("deleted and created again");
    } else if (call.getAsksForNamesake() && !stored.hasPosition() && consumers().isRestored()) {
      return CompletableFuture.completedFuture(
          FeedAnswer.newBuilder().setMayHaveNamesake(true).build());
    }
    // Groups serve without the catalog. A later commit attaches the consumer then.
    boolean mustAttach = (hadName || !row.getConsumersList().contains(name)) && reachesCatalog();
    return GroupCalls.serve(group, call, history)
        .thenApply(answer -> answer.toBuilder().setNeedsCatalog(mustAttach).build());
  }

  /** A restore or a recovery may also have lost the consumer itself. */
  private boolean hasOtherHistory(CatalogGroup row, Group group, String consumer, long stored) {
    boolean isInherited =
        row.getRestoredUpTo() > 0
            || row.getRecoveriesCount() > 0
            || row.getEarlierConsumersList().contains(consumer);
    if (stored == 0 || stored == group.view().tokenBase()) { // The latter was a static group.
      return isInherited;
    }
    return stored != consumers().historyOf(row.getId());
  }

  /** Returns the deleted shards with another number of which a consumer has not learned. */
  private List<Integer> formerShards(CatalogGroup row, String consumer) {
    return ShardNames.shardOf(row).isEmpty()
        ? List.of()
        : consumers()
            .untoldTo(consumer)
            .filter(each -> ShardSuccession.replaces(row.getName(), each.getName()))
            .map(DeletedGroup::getId)
            .toList();
  }

  private boolean reachesCatalog() {
    Group catalog = view.local(Catalog.GROUP);
    return catalog != null && view.reachesMajority(catalog);
  }
}
