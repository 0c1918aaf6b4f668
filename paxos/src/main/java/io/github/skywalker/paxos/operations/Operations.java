package io.github.skywalker.paxos.operations;

import static io.github.skywalker.paxos.operations.Operation.Scope.EACH_NODE;
import static io.github.skywalker.paxos.operations.Operation.Scope.NAMED_NODE;
import static io.github.skywalker.paxos.operations.Parameter.ANY_GROUP;
import static io.github.skywalker.paxos.operations.Parameter.ANY_ZONE;
import static io.github.skywalker.paxos.operations.Parameter.COUNT;
import static io.github.skywalker.paxos.operations.Parameter.FORCE;
import static io.github.skywalker.paxos.operations.Parameter.FROM;
import static io.github.skywalker.paxos.operations.Parameter.GROUP;
import static io.github.skywalker.paxos.operations.Parameter.ID;
import static io.github.skywalker.paxos.operations.Parameter.LACKING;
import static io.github.skywalker.paxos.operations.Parameter.MEMBER;
import static io.github.skywalker.paxos.operations.Parameter.NAME;
import static io.github.skywalker.paxos.operations.Parameter.NAMED_GROUP;
import static io.github.skywalker.paxos.operations.Parameter.REPLICAS;
import static io.github.skywalker.paxos.operations.Parameter.SEARCH;
import static io.github.skywalker.paxos.operations.Parameter.SHARDS_NAME;
import static io.github.skywalker.paxos.operations.Parameter.TARGET;
import static io.github.skywalker.paxos.operations.Parameter.TO;
import static io.github.skywalker.paxos.operations.Parameter.TYPE;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.primitives.Ints;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeControl;
import io.github.skywalker.api.NodeException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/** The table of all operations. A new entry appears in every front end. */
public final class Operations {

  /** The operations, in the order of a help text. */
  public static final List<Operation> ALL =
      Stream.of(
              task("Check the cluster", reports()),
              task("Change static members", members()),
              task("Move masters", masters()),
              task("Maintain and upgrade", storage()),
              task("Deploy a release", versions()),
              task(
                  "Repair a machine",
                  CommandOperations.all().stream().map(Operation::onFullNodes).toList()),
              task("Repair a machine", DisputeOperations.all()),
              task(
                  "Feeds and messages",
                  FeedOperations.all().stream().map(Operation::onFullNodes).toList()),
              task("See the placement", layout()),
              task("Manage groups", catalog()),
              task("Manage nodes", nodes()))
          .flatMap(List::stream)
          .toList();

  private Operations() {}

  private static List<Operation> task(String title, List<Operation> operations) {
    return operations.stream().map(each -> each.inTask(title)).toList();
  }

  /** Returns the operation with a name or an alias. */
  public static Optional<Operation> find(String name) {
    return ALL.stream()
        .filter(each -> each.name().equals(name) || each.aliases().contains(name))
        .findFirst();
  }

  /**
   * Returns the operation with a name or an alias.
   *
   * @throws IllegalArgumentException if there is none
   */
  public static Operation named(String name) {
    return find(name)
        .orElseThrow(() -> new IllegalArgumentException("There is no operation \"" + name + '"'));
  }

  /**
   * Returns the feed of the group that an operator has named. A word stands for a number only if no
   * group has it as its name.
   *
   * @throws IllegalArgumentException if the word cannot name a group, or is the name of shards
   */
  public static GroupFeed feedOf(Node node, String word) {
    Optional<NodeException> refusal =
        ShardRequests.refusal(node, word, "this call", "each shard has its own feed and positions");
    if (refusal.isPresent()) {
      throw new IllegalArgumentException(refusal.get().getMessage());
    }
    Integer id = Ints.tryParse(word);
    return id == null
            || id < 0
            || LayoutRows.of(node).flatMap(rows -> rows.layout().group(word)).isPresent()
        ? node.feeds().group(word)
        : node.feeds().group(id);
  }

  private static List<Operation> reports() {
    return List.of(
        new Operation(
                "status",
                true,
                "Prints the state of each node; fails unless all can serve all their groups.",
                (node, request) -> Effects.status(node))
            .shows((request, rows) ->
                Views.withProblems(rows, "node", "address", "state", "version", "groups", "masters")
                    + Views.notes(rows))
            .succeedsIf(report -> report.all(row -> row.is("state", "READY"))),
        reads(
                "health",
                "Prints why a node cannot serve all groups; fails unless all nodes are ready.",
                node -> List.of(Effects.health(node)))
            .runsOn(EACH_NODE)
            .shows((request, rows) -> Views.withProblems(rows, "node", "ready"))
            .succeedsIf(report -> report.all(row -> row.is("ready", true))),
        reads(
                "groups",
                "Prints the master, the members and the problem of each group.",
                node -> CatalogEffects.notingOwnGroups(node, Effects.groups(node)))
            .shows("group", "master", "members", "chosenUpTo", "checkpoint", "problem"),
        reads(
                "report",
                "Prints the role and the progress of each node in each group.",
                perGroup(Effects::progress))
            .runsOn(EACH_NODE)
            .shows((request, rows) -> Views.progress(rows))
            .succeedsIf(report -> true),
        reads(
                "fetches",
                "Prints the checkpoints that nodes are fetching from others.",
                Effects::fetches)
            .runsOn(EACH_NODE)
            .shows("group", "node", "fetchingFrom", "fetchedBytes", "totalBytes"),
        reads(
                "formats",
                "Prints the data format that each node uses, and its newest one.",
                node -> List.of(Effects.formats(node, node.formats())))
            .runsOn(EACH_NODE)
            .shows("node", "format", "newest", "finalized"),
        new Operation(
                "check-backup",
                true,
                "Fails if the service refuses a backup at present.",
                (node, request) ->
                    node.control()
                        .backupStamp()
                        .thenApply(stamp -> List.of(new Row().with("stamp", stamp))))
            .onFullNodes()
            .says("The service allows a backup."),
        new Operation(
                "check-stop",
                true,
                "Fails if a group could not continue without this node.",
                (node, request) -> Effects.canStop(node, request.number(ID)))
            .formerly("can-stop")
            .takes(ID)
            .shows(Views::stopCheck)
            .succeedsIf(report -> report.all(row -> row.is("safe", true))));
  }

  private static List<Operation> members() {
    return List.of(
        reads(
                "members",
                "Prints the members and followers of each group.",
                node -> CatalogEffects.notingOwnGroups(node, Effects.members(node)))
            .shows((request, rows) -> Views.members(rows)),
        changesMembers(
                "add-member",
                "Makes a follower a member of all groups.",
                request -> new MembershipChange.Add(request.member()))
            .takes(MEMBER),
        changesMembers(
                "replace-member",
                "Replaces a member with a follower in all groups.",
                request -> new MembershipChange.Replace(request.number(ID), request.member()))
            .takes(ID, MEMBER)
            .warns("Node {id} will no longer be a member of any group. {member} takes its place."),
        changesMembers(
                "remove-member",
                "Removes a member from all groups.",
                request -> new MembershipChange.Remove(request.number(ID)))
            .takes(ID)
            .warns(
                "Node {id} will no longer be a member of any group. The groups may then survive"
                    + " fewer failures."),
        changes(
                "update-addresses",
                "Stores the present addresses of all nodes in the log, after nodes have moved.",
                (node, request) -> Effects.updateAddresses(node))
            .onFullNodes()
            .runsOn(EACH_NODE)
            .shows("node", "group", "status", "version", "detail")
            .complains((request, rows) -> Views.unasked(rows))
            .succeedsIf(report ->
                report.rows().stream().allMatch(Operation::isOk)
                    && Views.unaskedMembers(report.rows()).isEmpty()));
  }

  private static List<Operation> masters() {
    return List.of(
        reads("masters", "Prints the master of each group.", ownGroups(Effects::master))
            .alias("master")
            .shows((request, rows) -> Views.masters(rows)),
        changes(
                "move-master",
                "Makes a member the master of a group.",
                (node, request) ->
                    Effects.moveMaster(node, request.number(GROUP), request.number(ID)))
            .formerly("transfer-master")
            .onFullNodes()
            .takes(GROUP, ID)
            .refusesShards(
                "each shard has its own members. \"prefer-zone\" moves the masters of all")
            .shows((request, rows) -> Views.movedMaster(rows, request.text(ID)))
            .complains((request, rows) ->
                Views.refusals(
                    rows,
                    "Group " + RowLabels.cell(rows.getFirst(), "group") + " keeps its master")),
        changes(
                "retire-master",
                "Makes the master of a group hand over to another member.",
                (node, request) ->
                    Effects.inGroups(
                        List.of(request.number(GROUP)), node.control().local()::retireMaster))
            .takes(GROUP)
            .refusesShards("each shard has its own master. \"share-masters\" spreads them")
            .runsOn(NAMED_NODE),
        changes(
                "share-masters",
                "Makes the nodes share the masters evenly during the next seconds.",
                (node, request) ->
                    node.control()
                        .shareMasters()
                        .thenApply(result -> List.of(Effects.add(new Row(), result))))
            .formerly("balance")
            .shows((request, rows) ->
                Views.ifOk(rows, "The nodes share the masters evenly during the next seconds."))
            .complains((request, rows) -> Views.refusals(rows, "Not all nodes have begun")));
  }

  private static List<Operation> storage() {
    return List.of(
        changes(
                "checkpoint",
                "Takes a checkpoint on each node, and waits for the results.",
                Effects::checkpoints)
            .onFullNodes()
            .takes(ANY_GROUP)
            .withShards(ShardUse.ON_EACH_NODE)
            .runsOn(EACH_NODE)
            .shows((request, rows) -> Views.checkpoints(rows)),
        changesLocalGroups(
            "pause-log-cleaner",
            "Stops the deletion of old log entries, until the next start.",
            NodeControl::pauseLogCleaner),
        changesLocalGroups(
            "resume-log-cleaner",
            "Lets the nodes delete old log entries again.",
            NodeControl::resumeLogCleaner),
        changes(
                "remove-group",
                "Removes a group and its data from one node.",
                (node, request) ->
                    Effects.inGroups(
                        List.of(request.number(GROUP)), group -> Effects.removeGroup(node, group)))
            .takes(GROUP)
            .refusesShards("it is meant for static groups. \"delete-group\" deletes all shards")
            .runsOn(NAMED_NODE)
            .warns(
                "Node {node} will delete the log and the checkpoints of group {group}, and can"
                    + " never open it again."),
        changes(
                "finalize-upgrade",
                "Switches all nodes to the newest data format, after an upgrade.",
                (node, request) ->
                    node.control()
                        .finalizeUpgrade()
                        .thenApply(formats -> List.of(Effects.formats(node, formats))))
            .alias("finalize")
            .warns(
                "All nodes will use the newest data format for good. Earlier versions can no longer"
                    + " read their data.")
            .shows("node", "format", "newest", "finalized"),
        changes(
                "reset-time",
                "Sets the time of groups to the clocks, after the clocks were wrong.",
                (node, request) ->
                    Effects.inGroups(request.groupsOf(node), node.control()::resetTime)
                        .thenApply(rows ->
                            request.arguments().isEmpty()
                                ? CatalogEffects.notingOwnGroups(node, rows)
                                : rows))
            .onFullNodes()
            .takes(ANY_GROUP)
            .withShards(ShardUse.EACH)
            .warns(
                "The time of the groups ({group}) will be set to the clocks, and may go back. The"
                    + " clocks must be right."));
  }

  private static List<Operation> versions() {
    return List.of(
        new Operation(
                "versions",
                true,
                "Prints the version of each machine on each node, and in its group.",
                (node, request) -> completedFuture(VersionEffects.versions(node, request)))
            .onFullNodes()
            .takes(ANY_GROUP)
            .withShards(ShardUse.ON_EACH_NODE)
            .runsOn(EACH_NODE)
            .shows(
                "group",
                "machine",
                "node",
                "nodeVersion",
                "groupVersion",
                "obstacle",
                "conversion:")
            .complains(VersionEffects::complaint)
            .succeedsIf(VersionEffects::isSuccess),
        changes(
                "raise-versions",
                "Raises the versions of groups to those of their machines, after a rollout.",
                VersionEffects::raise)
            .onFullNodes()
            .takes(ANY_GROUP)
            .withShards(ShardUse.ON_EACH_NODE)
            .runsOn(EACH_NODE)
            .warns(
                "The groups ({group}) will use the newest versions of their machines for good."
                    + " Earlier releases can no longer run them.")
            .shows("group", "node", "status", "detail")
            .complains(VersionEffects::complaint)
            .succeedsIf(VersionEffects::isSuccess));
  }

  private static List<Operation> layout() {
    return List.of(
        readsLayout(
                "zones",
                "Prints the nodes of a managed cluster by zone, with their replicas.",
                (node, layout, request) -> completedFuture(layout.nodes()))
            .shows((request, rows) -> LayoutViews.nodes(rows)),
        readsLayout(
                "disks",
                "Prints the free space of each managed node, and the size of its groups.",
                (node, layout, request) -> completedFuture(layout.nodes()))
            .shows((request, rows) -> LayoutViews.disks(rows)),
        readsLayout(
                "placement",
                "Prints the nodes of each managed group, and the replicas that it lacks.",
                (node, layout, request) ->
                    completedFuture(
                        layout
                            .find(request.text(SEARCH), request.text(LACKING).equals("true"))
                            .map(layout::placement)
                            .toList()))
            .takes(SEARCH, LACKING)
            .shows(LayoutViews::placement),
        readsLayout(
                "moves",
                "Prints the moves of replicas that are in progress.",
                (node, layout, request) -> layout.moves(node.control(), Integer.MAX_VALUE))
            .shows((request, rows) -> LayoutViews.moves(rows)));
  }

  private static List<Operation> catalog() {
    return List.of(
        changesCatalog(
                "create-group",
                "Creates a managed group.",
                (catalog, request) ->
                    catalog
                        .createGroup(
                            request.text(NAME), request.text(TYPE), request.number(REPLICAS))
                        .thenApply(id -> CatalogEffects.named(request).with("group", id)))
            .says("Group \"{name}\" has the number {group}.")
            .onFullNodes()
            .takes(NAME, TYPE, REPLICAS),
        changes("create-shards", "Creates shards.", CatalogEffects::createShards)
            .onlyManaged()
            .says("\"{name}\" has {count} shards.")
            .onFullNodes()
            .takes(SHARDS_NAME, TYPE, COUNT, REPLICAS),
        changesCatalog(
                "split-shards",
                "Doubles the number of shards while they serve.",
                CatalogEffects::splitShards)
            .says("\"{name}\" has {serving} of {count} shards.")
            .onFullNodes()
            .takes(SHARDS_NAME, Parameter.ANY_COUNT),
        changesCatalog(
                "delete-group",
                "Deletes a managed group with all its data.",
                (catalog, request) ->
                    (request.text(FORCE).equals("true")
                            ? catalog.forceDeleteGroup(request.text(NAME))
                            : catalog.deleteGroup(request.text(NAME)))
                        .thenApply(done -> CatalogEffects.named(request)))
            .says("Group \"{name}\" is deleted.")
            .takes(NAME, FORCE)
            .warns(
                "All nodes will delete the log and the checkpoints of group \"{name}\" for good."),
        changesCatalog(
                "delete-lost-group",
                "Deletes a managed group whose majority is lost for good.",
                (catalog, request) ->
                    catalog
                        .deleteLostGroup(
                            request.text(NAME), Parameter.nodeIds(request.text(Parameter.STOPPED)))
                        .thenApply(done -> CatalogEffects.named(request)))
            .says("Group \"{name}\" is deleted.")
            .takes(NAME, Parameter.STOPPED)
            .warns(
                "All nodes will delete group \"{name}\" for good. If the nodes {stopped} still run,"
                    + " they acknowledge writes that are lost."),
        changesCatalog(
                "delete-shards",
                "Deletes all shards with a name, and all their data.",
                (catalog, request) ->
                    catalog
                        .deleteShards(request.text(NAME))
                        .thenApply(done -> CatalogEffects.named(request)))
            .says("The shards \"{name}\" are deleted.")
            .takes(NAME)
            .warns(
                "All nodes will delete the logs and the checkpoints of the shards \"{name}\" for"
                    + " good."),
        changesCatalog(
                "set-replicas",
                "Sets the number of replicas of a managed group.",
                (catalog, request) ->
                    catalog
                        .setReplicas(request.text(NAME), request.number(REPLICAS))
                        .thenApply(done ->
                            CatalogEffects.named(request).with("wanted", request.number(REPLICAS))))
            .says(
                "The number of replicas of group \"{name}\" is set to {wanted}. \"placement\" shows"
                    + " the present ones.")
            .takes(NAME, REPLICAS),
        changesCatalog(
                "prefer-zone",
                "Names the zone for the master of a managed group.",
                CatalogEffects::preferZone)
            .shows((request, rows) -> LayoutViews.preference(rows.get(0)))
            .takes(NAME, ANY_ZONE),
        changesCatalog(
                "adopt-group",
                "Converts a static group to a managed one.",
                (catalog, request) ->
                    catalog
                        .adoptGroup(request.number(GROUP), request.text(NAME), request.text(TYPE))
                        .thenApply(done ->
                            CatalogEffects.named(request).with("group", request.number(GROUP))))
            .says("Group {group} is managed, and has the name \"{name}\".")
            .takes(GROUP, NAME, TYPE)
            .refusesShards("it converts a static group, and shards are managed"));
  }

  private static List<Operation> nodes() {
    return List.of(
        changesCatalog(
                "drain",
                "Moves all replicas away from a node of a managed cluster.",
                (catalog, request) ->
                    CatalogEffects.onNode(catalog, request.text(TARGET), catalog::drain))
            .shows((request, rows) -> LayoutViews.drain(rows))
            .takes(TARGET)
            .draining(),
        changesCatalog(
                "undrain",
                "Gives a drained node its share of the replicas again.",
                (catalog, request) ->
                    CatalogEffects.onNode(catalog, request.text(TARGET), catalog::undrain))
            .says("Node {node} at {address} takes replicas again.")
            .takes(TARGET),
        changesCatalog(
                "move",
                "Moves one replica of a managed group to another node.",
                CatalogEffects::move)
            .says(
                "Group \"{name}\" moves from {fromAddress} to {toAddress}. \"moves\" shows the"
                    + " progress.")
            .takes(NAMED_GROUP, FROM, TO)
            .refusesShards(
                "each shard has its own members. \"drain\" moves all replicas of a node"),
        changes(
                "init",
                "Founds a new cluster. Run it once, and never after a loss of disks.",
                (node, request) ->
                    node.control()
                        .foundCluster()
                        .thenApply(id -> List.of(new Row().with("cluster", id))))
            .says("The node belongs to the cluster {cluster}."),
        changesCatalog(
                "pause-moves",
                "Cancels the moves of replicas, and starts no others.",
                (catalog, request) ->
                    catalog.pauseMoves().thenApply(done -> new Row().with("paused", true)))
            .says("Moves are paused. Lost replicas are not replaced before \"resume-moves\"."),
        changesCatalog(
                "resume-moves",
                "Lets the cluster move replicas again.",
                (catalog, request) ->
                    catalog.resumeMoves().thenApply(done -> new Row().with("paused", false)))
            .says("Replicas are moved again."));
  }

  /** Makes the rows of an operation from the layout of a managed cluster. */
  private interface LayoutReader {
    CompletableFuture<List<Row>> read(Node node, LayoutRows layout, Request request);
  }

  private static Operation readsLayout(String name, String help, LayoutReader reader) {
    return new Operation(
            name,
            true,
            help,
            (node, request) -> {
              LayoutRows layout = new LayoutRows(CatalogEffects.joinedCatalog(node).layout());
              return reader
                  .read(node, layout, request)
                  .thenApply(rows -> Effects.withNotes(rows, layout.notes()));
            })
        .onlyManaged();
  }

  /** Creates an operation that makes one call of the catalog. */
  private static Operation changesCatalog(
      String name, String help, BiFunction<Catalog, Request, CompletableFuture<Row>> call) {
    return changes(
            name,
            help,
            (node, request) ->
                call.apply(CatalogEffects.joinedCatalog(node), request).thenApply(List::of))
        .onlyManaged();
  }

  private static Operation reads(String name, String help, Function<Node, List<Row>> rows) {
    return new Operation(name, true, help, (node, request) -> completedFuture(rows.apply(node)));
  }

  private static Function<Node, List<Row>> perGroup(BiFunction<Node, Integer, Row> row) {
    return node -> Effects.ofEachGroup(node, group -> row.apply(node, group));
  }

  private static Function<Node, List<Row>> ownGroups(BiFunction<Node, Integer, Row> row) {
    return node -> CatalogEffects.notingOwnGroups(node, perGroup(row).apply(node));
  }

  private static Operation changes(
      String name, String help, BiFunction<Node, Request, CompletableFuture<List<Row>>> effect) {
    return new Operation(name, false, help, effect);
  }

  private static Operation changesMembers(
      String name, String help, Function<Request, MembershipChange> change) {
    return changes(
            name, help, (node, request) -> Effects.changeMembers(node, change.apply(request)))
        .onFullNodes()
        .changingMembers()
        .shows("group", "status", "version", "detail")
        .complains(
            (request, rows) -> "Some groups were not changed. It is safe to repeat the command.\n");
  }

  /** Creates an operation that each node runs for one of its groups, or for all. */
  private static Operation changesLocalGroups(
      String name,
      String help,
      BiFunction<NodeControl, Integer, CompletableFuture<ControlResult>> call) {
    return changes(
            name,
            help,
            (node, request) ->
                Effects.inGroups(
                        request.groupsOf(node), group -> call.apply(node.control().local(), group))
                    .thenApply(rows ->
                        rows.stream().map(row -> row.with("node", node.self().nodeId())).toList()))
        .onFullNodes()
        .takes(ANY_GROUP)
        .withShards(ShardUse.ON_EACH_NODE)
        .runsOn(EACH_NODE)
        .shows("group", "node", "status", "detail");
  }
}
