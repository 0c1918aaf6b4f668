package io.github.skywalker.paxos.managed;

import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.RequestRouter;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.GroupView;
import io.github.skywalker.proto.CatalogCommand;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogResult;
import io.github.skywalker.proto.CreateGroup;
import io.github.skywalker.proto.KeptReplica;
import io.github.skywalker.proto.RecoverGroup;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The calls of users and of the managed layer that change the catalog. Thread: any. */
final class CatalogCalls implements Catalog {
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Set<String> types;
  private final ClusterView view;
  private final RequestRouter<Integer> router;
  private final Supplier<Layout> layout;
  private final Sources sources;
  private final CatalogLoading loading;

  CatalogCalls(
      ManagedOptions options,
      ClusterView view,
      RequestRouter<Integer> router,
      Sources sources,
      CatalogLoading loading,
      Supplier<Layout> layout) {
    this.sources = sources;
    this.loading = loading;
    this.types = options.groupTypes().keySet();
    this.view = view;
    this.router = router;
    this.layout = layout;
  }

  /** Executes a command. The future completes when this node's copy of the catalog contains it. */
  CompletableFuture<CatalogResult> submit(CatalogCommand.Builder command) {
    CompletableFuture<ProposeResult> proposed = new CompletableFuture<>();
    router.propose(
        GroupKey.of(GROUP),
        command.build().toByteArray(),
        ProposeOptions.DEFAULT,
        TIMEOUT,
        proposed::complete);
    return proposed.thenCompose(
        outcome -> {
          CatalogResult result = resultOf(outcome);
          Group catalog = view.local(GROUP);
          boolean isApplied =
              catalog != null && catalog.applier().appliedUpTo() >= outcome.instance();
          return isApplied
              ? CompletableFuture.completedFuture(result)
              : catchUp().thenApply(applied -> result);
        });
  }

  private static CatalogResult resultOf(ProposeResult outcome) {
    if (!(outcome.output() instanceof byte[] bytes)) {
      throw new NodeException(
          outcome.status() == Status.OK ? Status.TIMEOUT : outcome.status(),
          "The catalog has not answered: " + outcome.detail());
    }
    try {
      CatalogResult result = CatalogResult.parseFrom(bytes);
      if (!result.getRefusal().isEmpty()) {
        throw new NodeException(Status.valueOf(result.getRefusal()), result.getDetail());
      }
      return result;
    } catch (InvalidProtocolBufferException malformed) {
      throw new IllegalStateException("The result of the catalog cannot be read", malformed);
    }
  }

  private CompletableFuture<Long> catchUp() {
    return loading.await().thenCompose(loaded -> readBarrier());
  }

  private CompletableFuture<Long> readBarrier() {
    Group catalog = view.local(GROUP);
    return catalog == null
        ? CompletableFuture.failedFuture(
            new NodeException(Status.UNAVAILABLE, CatalogLoading.CLOSING))
        : catalog.reads().begin(ReadConsistency.LINEARIZABLE, null, null);
  }

  /** Like {@link #submit}, without the result. */
  CompletableFuture<Void> run(CatalogCommand.Builder command) {
    return submit(command).thenAccept(result -> {});
  }

  @Override
  public CompletableFuture<Integer> createGroup(String name, String type, int replicas) {
    check(name, type);
    CreateGroup.Builder create =
        CreateGroup.newBuilder().setName(name).setType(type).setReplicas(checkReplicas(replicas));
    view.catalog()
        .nodes()
        .map(node -> node.getMember().getNode())
        .filter(node -> !view.isUp(node))
        .forEach(create::addDown);
    return submit(CatalogCommand.newBuilder().setCreate(create)).thenApply(CatalogResult::getGroup);
  }

  private void check(String name, String type) {
    checkName(name);
    if (!types.contains(type)) {
      throw new IllegalArgumentException(
          "This node has no group type \""
              + Catalog.checkName("the type of a group", type)
              + "\"; its types are "
              + types);
    }
  }

  private static String checkName(String name) {
    return Catalog.checkName("the name of a group", name);
  }

  private static int checkReplicas(int replicas) {
    if (replicas < 1 || replicas > MAX_REPLICAS) {
      throw new IllegalArgumentException(
          "A group has 1 to " + MAX_REPLICAS + " replicas; got " + replicas);
    }
    return replicas;
  }

  @Override
  public CompletableFuture<Integer> findGroup(String name) {
    checkName(name);
    return loading.await().thenCompose(loaded -> findLoaded(name));
  }

  private CompletableFuture<Integer> findLoaded(String name) {
    CatalogGroup known = view.catalog().group(name);
    return known != null
        ? CompletableFuture.completedFuture(known.getId())
        : catchUp()
            .thenApply(
                applied -> {
                  CatalogGroup group = view.catalog().group(name);
                  if (group == null) {
                    throw new NodeException(Status.INVALID_NODE, CatalogCommands.noGroup(name));
                  }
                  return group.getId();
                });
  }

  @Override
  public CompletableFuture<Void> deleteGroup(String name) {
    return run(CatalogCommand.newBuilder().setDelete(checkName(name)));
  }

  @Override
  public CompletableFuture<Void> setReplicas(String name, int replicas) {
    return run(
        CatalogCommand.newBuilder()
            .setSetReplicas(
                CatalogGroup.newBuilder()
                    .setName(checkName(name))
                    .setReplicas(checkReplicas(replicas))));
  }

  @Override
  public CompletableFuture<Void> adoptGroup(int id, String name, String type) {
    check(name, type);
    Group group = id < GROUP ? view.local(id) : null;
    CatalogGroup known = view.catalog().group(id);
    if (known != null && id < GROUP) { // The catalog answers the repetition.
      return run(
          CatalogCommand.newBuilder().setAdopt(known.toBuilder().setName(name).setType(type)));
    }
    if (group == null || !group.view().membership().contains(view.self())) {
      return CompletableFuture.failedFuture(
          new NodeException(
              Status.INVALID_NODE,
              "Node " + view.self() + " is not a member of a static group " + id));
    }
    if (!group.readOnly().hasElection() || !group.forwards()) {
      return CompletableFuture.failedFuture(
          new NodeException(
              Status.CONFLICT,
              "Group " + id + " needs GroupOptions.useMaster and forwardToMaster"));
    }
    GroupView replica = group.view();
    List<Integer> members = Members.idsOf(replica.membership());
    return run(
        CatalogCommand.newBuilder()
            .setAdopt(
                CatalogGroup.newBuilder()
                    .setId(id)
                    .setName(name)
                    .setType(type)
                    .setReplicas(members.size())
                    .addAllFounders(Members.idsOf(replica.founding()))
                    .addAllMembers(members)
                    .setVersion(replica.membership().version())));
  }

  @Override
  public CompletableFuture<Void> drain(int nodeId) {
    return run(CatalogCommand.newBuilder().setDrain(nodeId));
  }

  @Override
  public CompletableFuture<Void> undrain(int nodeId) {
    return run(CatalogCommand.newBuilder().setUndrain(nodeId));
  }

  @Override
  public CompletableFuture<Void> pauseMoves() {
    return run(CatalogCommand.newBuilder().setPause(true));
  }

  @Override
  public CompletableFuture<Void> resumeMoves() {
    return run(CatalogCommand.newBuilder().setPause(false));
  }

  @Override
  public Layout layout() {
    return layout.get();
  }

  @Override
  public CompletableFuture<List<Outage>> outages() {
    return catchUp()
        .thenApply(
            applied ->
                view.catalog().groups().stream()
                    .map(sources::outage)
                    .filter(Objects::nonNull)
                    .toList());
  }

  @Override
  public CompletableFuture<Integer> recoverGroup(int group) {
    return catchUp()
        .thenCompose(applied -> submit(CatalogCommand.newBuilder().setRecover(recoveryOf(group))))
        .thenApply(CatalogResult::getGroup);
  }

  private RecoverGroup recoveryOf(int group) {
    CatalogGroup row = group == GROUP ? null : view.catalog().group(group);
    if (row == null) {
      throw new NodeException(Status.INVALID_NODE, "the cluster has no group with the id " + group);
    }
    if (view.hasMajority(row)) {
      throw new NodeException(
          Status.CONFLICT,
          "the group \"" + row.getName() + "\" has a majority, and needs no recovery");
    }
    for (int member : row.getMembersList()) {
      // That replica may be the newest one, or may complete the majority.
      if (view.isUp(member) && !view.hasOpened(member, group)) {
        throw new NodeException(
            Status.UNAVAILABLE,
            "node "
                + member
                + " runs, but has not opened its replica of the group \""
                + row.getName()
                + "\". Wait until it has, or look for the cause in its log. To give up that"
                + " replica, stop the node");
      }
    }
    KeptReplica newest = sources.newest(row);
    if (newest.getNode() == 0) {
      throw new NodeException(
          Status.UNAVAILABLE,
          "no running node has a working replica of the group \""
              + row.getName()
              + "\". Start one of the nodes "
              + row.getMembersList()
              + ", or delete the group");
    }
    RecoverGroup.Builder recovery =
        RecoverGroup.newBuilder().setGroup(group).setNode(newest.getNode());
    return (newest.getGroup() == group ? recovery : recovery.setSource(newest.getGroup())).build();
  }

  @Override
  public CompletableFuture<Taken> checkpoint(int group) {
    return sources.checkpoint(group);
  }

  @Override
  public CompletableFuture<byte[]> readCheckpoint(
      int group, Taken checkpoint, int file, long offset, int length) {
    return sources.read(group, checkpoint, file, offset, length);
  }
}
