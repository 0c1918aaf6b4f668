package io.github.skywalker.paxos.operations;

import static io.github.skywalker.paxos.operations.Definition.define;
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
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeControl;
import io.github.skywalker.api.NodeException;
import java.util.List;
import java.util.Optional;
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
              task("Repair a machine", onFullNodes(CommandOperations.all())),
              task("Repair a machine", DisputeOperations.all()),
              task("Feeds and messages", onFullNodes(FeedOperations.all())),
              task("See the placement", layout()),
              task("Manage groups", catalog()),
              task("Manage nodes", nodes()))
          .flatMap(List::stream)
          .toList();

  private Operations() {}

  private static List<Operation> task(String title, List<Operation> operations) {
    return operations.stream().map(each -> each.inTask(title)).toList();
  }

  private static List<Operation> onFullNodes(List<Operation> operations) {
    return operations.stream().map(Operation::onFullNodes).toList();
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
        define("status", "Prints the state of each node; fails unless all nodes are ready.")
            .reads((node, request) -> Effects.status(node))
            .shows((request, rows) ->
                Views.withProblems(rows, "node", "address", "state", "version", "groups", "masters")
                    + Views.notes(rows))
            .succeedsIf(report -> report.all(row -> row.is("state", "READY"))),
        define(
                "health",
                "Prints why a node cannot serve all groups; fails unless all nodes are ready.")
            .lists(node -> List.of(Effects.health(node)))
            .runsOn(EACH_NODE)
            .shows((request, rows) -> Views.withProblems(rows, "node", "ready"))
            .succeedsIf(report -> report.all(row -> row.is("ready", true))),
        define("groups", "Prints the master, the members and the problem of each group.")
            .lists(node -> CatalogEffects.notingOwnGroups(node, Effects.groups(node)))
            .shows("group", "master", "members", "chosenUpTo", "checkpoint", "problem"),
        define("report", "Prints the role and the progress of each node in each group.")
            .lists(perGroup(Effects::progress))
            .runsOn(EACH_NODE)
            .shows(Views::progress)
            .succeedsIf(report -> true),
        define("fetches", "Prints the checkpoints that nodes are fetching from others.")
            .lists(Effects::fetches)
            .runsOn(EACH_NODE)
            .shows("group", "node", "fetchingFrom", "fetchedBytes", "totalBytes"),
        define("formats", "Prints the data format that each node uses, and its newest one.")
            .lists(node -> List.of(Effects.formats(node, node.formats())))
            .runsOn(EACH_NODE)
            .shows("node", "format", "newest", "finalized"),
        define("check-backup", "Fails if the service refuses a backup at present.")
            .reads((node, request) ->
                node.control()
                    .backupStamp()
                    .thenApply(stamp -> List.of(new Row().with("stamp", stamp))))
            .onFullNodes()
            .says("The service allows a backup."),
        define("check-stop", "Fails if a group could not continue without this node.")
            .reads((node, request) -> Effects.canStop(node, request.number(ID)))
            .formerly("can-stop")
            .takes(ID)
            .shows(Views::stopCheck)
            .succeedsIf(report -> report.all(row -> row.is("safe", true))));
  }

  private static List<Operation> members() {
    return List.of(
        define("members", "Prints the members and followers of each group.")
            .lists(node -> CatalogEffects.notingOwnGroups(node, Effects.members(node)))
            .shows(Views::members),
        define("add-member", "Makes a follower a member of all groups.")
            .changesMembers(request -> new MembershipChange.Add(request.member()))
            .takes(MEMBER),
        define("replace-member", "Replaces a member with a follower in all groups.")
            .changesMembers(
                request -> new MembershipChange.Replace(request.number(ID), request.member()))
            .takes(ID, MEMBER)
            .warns("Node {id} will no longer be a member of any group. {member} takes its place."),
        define("remove-member", "Removes a member from all groups.")
            .changesMembers(request -> new MembershipChange.Remove(request.number(ID)))
            .takes(ID)
            .warns(
                "Node {id} will no longer be a member of any group. The groups may then survive"
                    + " fewer failures."),
        define(
                "update-addresses",
                "Stores the present addresses of all nodes in the log, after nodes have moved.")
            .changes((node, request) -> Effects.updateAddresses(node))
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
        define("masters", "Prints the master of each group.")
            .lists(ownGroups(Effects::master))
            .alias("master")
            .shows(Views::masters),
        define("move-master", "Makes a member the master of a group.")
            .changes((node, request) ->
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
        define("retire-master", "Makes the master of a group hand over to another member.")
            .changes((node, request) ->
                Effects.inGroups(
                    List.of(request.number(GROUP)), node.control().local()::retireMaster))
            .takes(GROUP)
            .refusesShards("each shard has its own master. \"share-masters\" spreads them")
            .runsOn(NAMED_NODE),
        define("share-masters", "Makes the nodes share the masters evenly during the next seconds.")
            .changes((node, request) ->
                node.control()
                    .shareMasters()
                    .thenApply(result -> List.of(Effects.add(new Row(), result))))
            .formerly("balance")
            .confirms(
                "The nodes share the masters evenly during the next seconds.",
                "Not all nodes have begun"));
  }

  private static List<Operation> storage() {
    return List.of(
        define("checkpoint", "Takes a checkpoint on each node, and waits for the results.")
            .changes(Effects::checkpoints)
            .inEachReplica()
            .shows(Views::checkpoints),
        define("pause-log-cleaner", "Stops the deletion of old log entries, until the next start.")
            .changesLocalGroups(NodeControl::pauseLogCleaner),
        define("resume-log-cleaner", "Lets the nodes delete old log entries again.")
            .changesLocalGroups(NodeControl::resumeLogCleaner),
        define("remove-group", "Removes a group and its data from one node.")
            .changes((node, request) ->
                Effects.inGroups(
                    List.of(request.number(GROUP)), group -> Effects.removeGroup(node, group)))
            .takes(GROUP)
            .refusesShards("it is meant for static groups. \"delete-group\" deletes all shards")
            .runsOn(NAMED_NODE)
            .warns(
                "Node {node} will delete the log and the checkpoints of group {group}, and can"
                    + " never open it again."),
        define(
                "finalize-upgrade",
                "Switches all nodes to the newest data format, after an upgrade.")
            .changes((node, request) ->
                node.control()
                    .finalizeUpgrade()
                    .thenApply(formats -> List.of(Effects.formats(node, formats))))
            .alias("finalize")
            .warns(
                "All nodes will use the newest data format for good. Earlier versions can no longer"
                    + " read their data.")
            .shows("node", "format", "newest", "finalized"),
        define("reset-time", "Sets the time of groups to the clocks, after the clocks were wrong.")
            .changes((node, request) ->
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
        define("versions", "Prints the version of each machine on each node, and in its group.")
            .reads((node, request) -> completedFuture(VersionEffects.versions(node, request)))
            .inEachReplica()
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
        define(
                "raise-versions",
                "Raises the versions of groups to those of their machines, after a rollout.")
            .changes(VersionEffects::raise)
            .inEachReplica()
            .warns(
                "The groups ({group}) will use the newest versions of their machines for good."
                    + " Earlier releases can no longer run them.")
            .shows("group", "node", "status", "detail")
            .complains(VersionEffects::complaint)
            .succeedsIf(VersionEffects::isSuccess));
  }

  private static List<Operation> layout() {
    return List.of(
        define("zones", "Prints the nodes of a managed cluster by zone, with their replicas.")
            .readsLayout((node, layout, request) -> completedFuture(layout.nodes()))
            .shows(LayoutViews::nodes),
        define("disks", "Prints the free space of each managed node, and the size of its groups.")
            .readsLayout((node, layout, request) -> completedFuture(layout.nodes()))
            .shows(LayoutViews::disks),
        define(
                "placement",
                "Prints the nodes of each managed group, and the replicas that it lacks.")
            .readsLayout((node, layout, request) ->
                completedFuture(
                    layout
                        .find(request.text(SEARCH), request.text(LACKING).equals("true"))
                        .map(layout::placement)
                        .toList()))
            .takes(SEARCH, LACKING)
            .shows(LayoutViews::placement),
        define("moves", "Prints the moves of replicas that are in progress.")
            .readsLayout((node, layout, request) -> layout.moves(node.control(), Integer.MAX_VALUE))
            .shows(LayoutViews::moves));
  }

  private static List<Operation> catalog() {
    return List.of(
        define("create-group", "Creates a managed group.")
            .changesCatalog((catalog, request) ->
                catalog
                    .createGroup(request.text(NAME), request.text(TYPE), request.number(REPLICAS))
                    .thenApply(id -> CatalogEffects.named(request).with("group", id)))
            .says("Group \"{name}\" has the number {group}.")
            .onFullNodes()
            .takes(NAME, TYPE, REPLICAS),
        define("create-shards", "Creates shards.")
            .changes(CatalogEffects::createShards)
            .onlyManaged()
            .says("\"{name}\" has {count} shards.")
            .onFullNodes()
            .takes(SHARDS_NAME, TYPE, COUNT, REPLICAS),
        define("split-shards", "Doubles the number of shards while they serve.")
            .changesCatalog(CatalogEffects::splitShards)
            .says("{serving} of {count} shards of \"{name}\" serve.")
            .onFullNodes()
            .takes(SHARDS_NAME, Parameter.ANY_COUNT),
        define("delete-group", "Deletes a managed group with all its data.")
            .changesGroup((catalog, name, request) ->
                request.text(FORCE).equals("true")
                    ? catalog.forceDeleteGroup(name)
                    : catalog.deleteGroup(name))
            .says("Group \"{name}\" is deleted.")
            .takes(NAME, FORCE)
            .warns(
                "All nodes will delete the log and the checkpoints of group \"{name}\" for good."),
        define("delete-lost-group", "Deletes a managed group whose majority is lost for good.")
            .changesGroup((catalog, name, request) ->
                catalog.deleteLostGroup(name, Parameter.nodeIds(request.text(Parameter.STOPPED))))
            .says("Group \"{name}\" is deleted.")
            .takes(NAME, Parameter.STOPPED)
            .warns(
                "All nodes will delete group \"{name}\" for good. If the nodes {stopped} still run,"
                    + " they acknowledge writes that are lost."),
        define("delete-shards", "Deletes all shards with a name, and all their data.")
            .changesGroup((catalog, name, _) -> catalog.deleteShards(name))
            .says("The shards \"{name}\" are deleted.")
            .takes(NAME)
            .warns(
                "All nodes will delete the logs and the checkpoints of the shards \"{name}\" for"
                    + " good."),
        define("set-replicas", "Sets the number of replicas of a managed group.")
            .changesCatalog((catalog, request) ->
                catalog
                    .setReplicas(request.text(NAME), request.number(REPLICAS))
                    .thenApply(done ->
                        CatalogEffects.named(request).with("wanted", request.number(REPLICAS))))
            .says(
                "The number of replicas of group \"{name}\" is set to {wanted}. \"placement\" shows"
                    + " the present ones.")
            .takes(NAME, REPLICAS),
        define("prefer-zone", "Names the zone for the master of a managed group.")
            .changesCatalog(CatalogEffects::preferZone)
            .shows((request, rows) -> LayoutViews.preference(rows.get(0)))
            .takes(NAME, ANY_ZONE),
        define("adopt-group", "Converts a static group to a managed one.")
            .changesCatalog((catalog, request) ->
                catalog
                    .adoptGroup(request.number(GROUP), request.text(NAME), request.text(TYPE))
                    .thenApply(
                        done -> CatalogEffects.named(request).with("group", request.number(GROUP))))
            .says("Group {group} is managed, and has the name \"{name}\".")
            .takes(GROUP, NAME, TYPE)
            .refusesShards("it converts a static group, and shards are managed"));
  }

  private static List<Operation> nodes() {
    return List.of(
        define("drain", "Moves all replicas away from a node of a managed cluster.")
            .changesCatalog((catalog, request) ->
                CatalogEffects.onNode(catalog, request.text(TARGET), catalog::drain))
            .shows(LayoutViews::drain)
            .takes(TARGET)
            .draining(),
        define("undrain", "Gives a drained node its share of the replicas again.")
            .changesCatalog((catalog, request) ->
                CatalogEffects.onNode(catalog, request.text(TARGET), catalog::undrain))
            .says("Node {node} at {address} takes replicas again.")
            .takes(TARGET),
        define("move", "Moves one replica of a managed group to another node.")
            .changesCatalog(CatalogEffects::move)
            .says(
                "Group \"{name}\" moves from {fromAddress} to {toAddress}. \"moves\" shows the"
                    + " progress.")
            .takes(NAMED_GROUP, FROM, TO)
            .refusesShards(
                "each shard has its own members. \"drain\" moves all replicas of a node"),
        define("init", "Founds a new cluster. Run it once, and never after a loss of disks.")
            .changes((node, request) ->
                node.control()
                    .foundCluster()
                    .thenApply(id -> List.of(new Row().with("cluster", id))))
            .says("The node belongs to the cluster {cluster}."),
        define("pause-moves", "Cancels the moves of replicas, and starts no others.")
            .changesCatalog((catalog, request) ->
                catalog.pauseMoves().thenApply(done -> new Row().with("paused", true)))
            .says("Moves are paused. Lost replicas are not replaced before \"resume-moves\"."),
        define("resume-moves", "Lets the cluster move replicas again.")
            .changesCatalog((catalog, request) ->
                catalog.resumeMoves().thenApply(done -> new Row().with("paused", false)))
            .says("Replicas are moved again."));
  }

  private static Function<Node, List<Row>> perGroup(BiFunction<Node, Integer, Row> row) {
    return node -> Effects.ofEachGroup(node, group -> row.apply(node, group));
  }

  private static Function<Node, List<Row>> ownGroups(BiFunction<Node, Integer, Row> row) {
    return node -> CatalogEffects.notingOwnGroups(node, perGroup(row).apply(node));
  }
}
