package io.github.skywalker.paxos.managed;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LostMessages;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.CreationTurns;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.managed.GroupEndings.Meaning;
import io.github.skywalker.paxos.managed.catalog.CatalogAccess;
import io.github.skywalker.paxos.managed.catalog.CatalogCommands;
import io.github.skywalker.paxos.managed.catalog.CatalogState;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.GroupCreation;
import io.github.skywalker.paxos.managed.catalog.Layouts;
import io.github.skywalker.paxos.managed.catalog.ManualMove;
import io.github.skywalker.paxos.managed.catalog.NewGroups;
import io.github.skywalker.paxos.managed.catalog.ShardNames;
import io.github.skywalker.paxos.managed.messages.LossSurvey;
import io.github.skywalker.paxos.protocol.life.Remainder;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.paxos.runtime.codec.Members;
import io.github.skywalker.proto.CatalogCommand;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogMove;
import io.github.skywalker.proto.MoveReplica;
import io.github.skywalker.proto.Purpose;
import io.github.skywalker.util.CallbackFuture;
import io.github.skywalker.util.Labeling;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The calls of users to the catalog. Thread: any. */
final class CatalogCalls implements Catalog {

  /** Sorts the names of shards by their indexes. */
  private static final Comparator<String> SHORT_FIRST =
      Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

  private final ClusterView view;
  private final CatalogAccess access;
  private final GroupEndings endings;
  private final SplitCalls splits;
  private final Sources sources;
  private final LossSurvey losses;
  private final Joining joining;
  private final NewGroups newGroups;
  private final ManagedHealth health;
  private final Layouts layouts;
  private final CreationTurns creations = new CreationTurns();

  CatalogCalls(
      ClusterView view,
      CatalogAccess access,
      GroupEndings endings,
      SplitCalls splits,
      Sources sources,
      LossSurvey losses,
      Joining joining,
      NewGroups newGroups,
      ManagedHealth health) {
    this.newGroups = newGroups;
    this.joining = joining;
    this.view = view;
    this.access = access;
    this.endings = endings;
    this.splits = splits;
    this.sources = sources;
    this.losses = losses;
    this.health = health;
    this.layouts = new Layouts(view);
  }

  /** Passes a result to the executor of callbacks, since users add their own code to the future. */
  private <T extends @Nullable Object> CompletableFuture<T> toUser(CompletableFuture<T> call) {
    Executor callbacks = view.resources().loops().callbacks();
    return call.isDone()
        ? call.copy()
        : CallbackFuture.following(
            call.whenCompleteAsync((result, failure) -> {}, callbacks), callbacks);
  }

  private CompletableFuture<Void> run(CatalogCommand.Builder command) {
    return toUser(access.run(command));
  }

  @Override
  public CompletableFuture<String> foundCluster() {
    return toUser(joining.order());
  }

  @Override
  public CompletableFuture<Integer> createGroup(String name, String type, int replicas) {
    return create(name, Purpose.SINGLE, type, replicas);
  }

  /** Creates a shard, and the missing ones with its name. Returns the id of that shard. */
  CompletableFuture<Integer> createShards(String shard, String type, int replicas) {
    return create(shard, Purpose.SHARD, type, replicas);
  }

  private CompletableFuture<Integer> create(
      String name, Purpose purpose, String type, int replicas) {
    check(name, type);
    GroupCreation.checkReplicas(replicas);
    CompletableFuture<Integer> id = new CompletableFuture<>();
    creations.create(() -> submit(name, purpose, type, replicas), id);
    return toUser(id.thenCompose(newGroups::opened).thenCompose(newGroups::succeeded));
  }

  private CompletableFuture<Integer> submit(
      String name, Purpose purpose, String type, int replicas) {
    return access
        .loaded() // The command names the nodes that are down.
        .thenCompose(
            loaded -> access.submit(GroupCreation.command(view, name, purpose, type, replicas, 0)))
        .thenCompose(created -> newGroups.created(created.getGroup()));
  }

  private void check(String name, String type) {
    GroupCreation.checkName(name);
    if (view.isWitness(view.self())) {
      throw new IllegalArgumentException("A witness has no group types. Call a full node");
    }
    Set<String> types = view.options().groupTypes().keySet();
    if (!types.contains(type)) {
      throw new IllegalArgumentException(
          "This node has no group type \""
              + Catalog.checkName("the type of a group", type)
              + "\"; its types are "
              + types);
    }
  }

  @Override
  public CompletableFuture<Integer> findGroup(String name) {
    GroupCreation.checkName(name);
    return toUser(access.loaded().thenCompose(loaded -> findLoaded(name)));
  }

  private CompletableFuture<Integer> findLoaded(String name) {
    CatalogGroup known = view.catalog().group(name);
    return known != null
        ? CompletableFuture.completedFuture(known.getId())
        : access.catchUp().thenApply(applied -> require(name).getId());
  }

  private CatalogGroup require(String name) {
    CatalogGroup group = view.catalog().group(name);
    if (group == null) {
      throw new NodeException(Status.INVALID_NODE, ShardNames.describeAbsent(view.catalog(), name));
    }
    return group;
  }

  @Override
  public CompletableFuture<Void> deleteGroup(String name) {
    return deleteLostGroup(name, Set.of());
  }

  @Override
  public CompletableFuture<Void> forceDeleteGroup(String name) {
    return toUser(endings.delete(GroupCreation.checkName(name), Meaning.GROUP, true, Set.of()));
  }

  @Override
  public CompletableFuture<Void> deleteLostGroup(String name, Set<Integer> stoppedNodes) {
    return toUser(
        endings.delete(
            GroupCreation.checkName(name), Meaning.GROUP, false, Set.copyOf(stoppedNodes)));
  }

  @Override
  public CompletableFuture<Void> deleteShards(String name) {
    return toUser(endings.delete(Shard.checkName(name), Meaning.SHARDS, false, Set.of()));
  }

  @Override
  public CompletableFuture<Integer> splitShards(String name) {
    return toUser(splits.split(Shard.checkName(name)));
  }

  @Override
  public CompletableFuture<Split> beginSplit(String name, int count) {
    return toUser(splits.begin(Shard.checkName(name), count));
  }

  @Override
  public List<Ancestor> ancestorsOf(int group) {
    return Optional.ofNullable(view.catalog().group(group)).stream()
        .flatMap(row -> row.getAncestorsList().stream())
        .map(each -> new Ancestor(each.getId(), each.getName(), each.getSealedAt()))
        .toList();
  }

  @Override
  public CompletableFuture<Void> setReplicas(String name, int replicas) {
    GroupCreation.checkName(name);
    CatalogGroup asked =
        CatalogGroup.newBuilder().setReplicas(GroupCreation.checkReplicas(replicas)).build();
    return runForEach(
        name, each -> CatalogCommand.newBuilder().setSetReplicas(asked.toBuilder().setName(each)));
  }

  /** Runs a command for the group with a name, or else for each shard with that name. */
  private CompletableFuture<Void> runForEach(
      String name, Function<String, CatalogCommand.Builder> command) {
    if (view.catalog().group(name) != null) {
      return run(command.apply(name));
    }
    return toUser(
        access
            .catchUp()
            .thenCompose(_ -> {
              List<CatalogGroup> rows = view.catalog().groupOrShards(name);
              if (rows.isEmpty()) {
                throw new NodeException(Status.INVALID_NODE, CatalogCommands.noGroup(name));
              }
              return Completions.allOf(
                  rows.stream().map(row -> access.run(command.apply(row.getName()))));
            }));
  }

  @Override
  public CompletableFuture<Void> preferZone(String name, Optional<String> zone) {
    GroupCreation.checkName(name);
    String wanted = zone.map(given -> Catalog.checkName("the name of a zone", given)).orElse("");
    CatalogGroup asked = CatalogGroup.newBuilder().setPreferredZone(wanted).build();
    return runForEach(
        name, each -> CatalogCommand.newBuilder().setPreferZone(asked.toBuilder().setName(each)));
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
    Optional<String> conflict =
        Shard.ofGroup(name).isPresent()
            ? Optional.of("the name \"" + name + "\" is that of a shard. Choose another name")
            : ShardNames.conflict(view.catalog(), name);
    if (conflict.isPresent()) {
      return Completions.failed(Status.CONFLICT, conflict.get());
    }
    String label = view.labels().ofGroup(id);
    if (group == null || !group.view().membership().contains(view.self())) {
      return Completions.failed(
          Status.INVALID_NODE,
          "Node " + view.selfLabel() + " is not a member of a static group " + label);
    }
    if (!group.options().useMaster() || !group.options().forwardToMaster()) {
      return Completions.failed(
          Status.CONFLICT, "Group " + label + " needs GroupOptions.useMaster and forwardToMaster");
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
  public CompletableFuture<Void> moveReplica(String name, int from, int to) {
    if (from == to) {
      throw new IllegalArgumentException(
          "A move needs two different nodes; got node " + view.labels().ofNode(to) + " twice");
    }
    MoveReplica move =
        MoveReplica.newBuilder()
            .setName(GroupCreation.checkName(name))
            .setFrom(from)
            .setTo(to)
            .build();
    return toUser(
        access
            .catchUp()
            .thenRun(() -> requirePossible(move))
            .thenCompose(possible -> access.run(CatalogCommand.newBuilder().setMove(move))));
  }

  /** Checks the conditions that are not in the catalog. {@link ManualMove} checks the others. */
  private void requirePossible(MoveReplica move) {
    CatalogGroup group = require(move.getName());
    int to = move.getTo();
    if (view.catalog().node(to) == null || CatalogState.holds(group, to)) {
      return;
    }
    String target = "node " + view.labels().ofNode(to);
    if (!view.works(to)) {
      throw notMoved(group, target + " is down, or cannot write its log. Choose another node");
    }
    if (!view.facts(group).hasMajority()) {
      throw notMoved(group, "it has no majority. Start its members, or recover it");
    }
    CatalogMove change = CatalogMove.newBuilder().setFrom(move.getFrom()).setTo(to).build();
    if (!view.catalog().allows(group, change, _ -> true)) {
      return; // The catalog refuses the move, and names the reason.
    }
    if (!view.catalog().allows(group, change, node -> view.replica(node, group.getId()).votes())) {
      throw notMoved(
          group,
          target + " is a witness, and fewer than two full replicas would work. Start its members");
    }
    Remainder remainder = view.afterMove(group, change);
    Optional<Remainder.Reason> obstacle = remainder.obstacle(view.stepOf(change));
    if (obstacle.isPresent()) {
      throw notMoved(group, remainder.explain(obstacle.get(), view.labels()));
    }
  }

  private static NodeException notMoved(CatalogGroup group, String reason) {
    return new NodeException(Status.UNAVAILABLE, ManualMove.refusal(group, reason));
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
    return health.layout(layouts, view.catalog().groups());
  }

  @Override
  public Layout overview() {
    return health.layout(layouts, layouts.unsettled());
  }

  @Override
  public Layout.Excerpt excerpt(int first) {
    return layouts.withSums(health.layout(layouts, layouts.unsettledAndFirst(first)));
  }

  @Override
  public List<String> namesOf(String type) {
    return view.catalog().namesOf(type);
  }

  @Override
  public List<Integer> shardsOf(String name) {
    CatalogState state = view.catalog();
    return state.group(name) != null
        ? List.of()
        : state
            .servingShardsOf(name)
            .sorted(Comparator.comparing(CatalogGroup::getName, SHORT_FIRST))
            .map(CatalogGroup::getId)
            .toList();
  }

  @Override
  public String withNames(String text) {
    return Labeling.apply(view.labels(), text);
  }

  @Override
  public Optional<String> nameOf(int group) {
    return Optional.ofNullable(view.catalog().group(group)).map(CatalogGroup::getName);
  }

  @Override
  public CompletableFuture<List<Outage>> outages() {
    return toUser(endings.outages());
  }

  @Override
  public CompletableFuture<Integer> recoverGroup(int group, Set<Integer> stoppedNodes) {
    return toUser(endings.recover(group, Set.copyOf(stoppedNodes)));
  }

  @Override
  public CompletableFuture<LostMessages> lostMessages() {
    return toUser(losses.run());
  }

  @Override
  public CompletableFuture<Taken> checkpoint(int group) {
    return sources.checkpoint(group);
  }

  @Override
  public CompletableFuture<byte[]> readCheckpoint(
      int group, Taken checkpoint, int file, long offset, int length) {
    return sources.checkpoints().read(group, checkpoint, file, offset, length);
  }
}
