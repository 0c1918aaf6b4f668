package io.github.skywalker.paxos.managed.catalog;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.managed.placement.Placement;
import io.github.skywalker.paxos.managed.placement.WitnessBounds;
import io.github.skywalker.paxos.runtime.codec.Members;
import io.github.skywalker.proto.CatalogCommand;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogMove;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.CatalogPlan;
import io.github.skywalker.proto.CatalogResult;
import io.github.skywalker.proto.CreateGroup;
import io.github.skywalker.proto.GroupSize;
import io.github.skywalker.proto.ImportedGroup;
import io.github.skywalker.proto.KeptReplica;
import io.github.skywalker.proto.PlacedNode;
import io.github.skywalker.proto.Purpose;
import io.github.skywalker.proto.RecoverGroup;
import io.github.skywalker.proto.Recovery;
import io.github.skywalker.proto.ReplicaFailure;
import io.github.skywalker.proto.SizeReport;
import io.github.skywalker.proto.SplitStage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Executes the commands of the catalog. Deterministic. Thread: apply loop. */
public record CatalogCommands(CatalogState state) {
  /** The most nodes that are not removed. */
  public static final int MAX_NODES = 1_000;

  static final CatalogResult DONE = CatalogResult.getDefaultInstance();

  public CatalogResult execute(CatalogCommand command) {
    return switch (command.getCommandCase()) {
      case REGISTER -> register(command.getRegister());
      case CREATE -> create(command.getCreate());
      case DELETE -> delete(command.getDelete());
      case DELETE_SHARDS -> deleteShards(command.getDeleteShards());
      case SET_REPLICAS -> setReplicas(command.getSetReplicas());
      case PREFER_ZONE -> preferZone(command.getPreferZone());
      case ADOPT -> adopt(command.getAdopt());
      case REPORT -> report(command.getReport());
      case DRAIN -> drain(command.getDrain(), CatalogNode.State.DRAINING);
      case UNDRAIN -> drain(command.getUndrain(), CatalogNode.State.ACTIVE);
      case PAUSE -> pause(command.getPause());
      case RECOVER -> recover(command.getRecover());
      case KEEP -> keep(command.getKeep());
      case RELEASE -> release(command.getRelease());
      case PLAN -> plan(command.getPlan());
      case SPACE -> space(command.getSpace());
      case REPLICA -> replica(command.getReplica());
      case SIZES -> sizes(command.getSizes());
      case MOVE -> ManualMove.begin(state, command.getMove());
      case HOLD -> HoldCommand.execute(state, command.getHold());
      case COPIED -> copied(command.getCopied());
      case CONSUMER -> state.consumers().execute(command.getConsumer());
      case MACHINES -> machines(command.getMachines());
      case SPLIT -> new SplitCommands(state).order(command.getSplit());
      case SEALED -> new SplitCommands(state).sealed(command.getSealed());
      case RETIRE -> new SplitCommands(state).retire(command.getRetire());
      // A command of a later version must not take effect on some nodes only.
      case COMMAND_NOT_SET ->
          throw new IllegalStateException(
              "this version does not know the command; upgrade the node");
    };
  }

  static CatalogResult refusal(Status status, String detail) {
    return CatalogResult.newBuilder().setRefusal(status.name()).setDetail(detail).build();
  }

  static CatalogResult done(CatalogGroup group) {
    return CatalogResult.newBuilder().setGroup(group.getId()).build();
  }

  static CatalogResult absent(String name) {
    return refusal(Status.INVALID_NODE, noGroup(name));
  }

  private static CatalogResult absent(int group) {
    return refusal(Status.INVALID_NODE, "the cluster has no group with the id " + group);
  }

  static void requireDone(CatalogResult result) {
    if (!result.getRefusal().isEmpty()) {
      throw new NodeException(Status.valueOf(result.getRefusal()), result.getDetail());
    }
  }

  public static String noGroup(String name) {
    return "the cluster has no group with the name \""
        + name
        + "\": it was deleted, or never created";
  }

  /* Nodes. */

  private CatalogResult register(PlacedNode node) {
    int id = node.getMember().getNode();
    CatalogNode before = state.node(id);
    if (before == null && state.nodes().count() >= MAX_NODES) {
      return refusal(
          Status.UNAVAILABLE, "the cluster has " + MAX_NODES + " nodes, which is the limit");
    }
    // A new node at a known address replaces a node that has lost its disk. Rule J4.
    if (before == null) {
      for (CatalogNode old : state.nodes().filter(each -> isAt(each, node)).toList()) {
        state.put(old.toBuilder().setState(CatalogNode.State.LOST).setSuccessor(id).build());
      }
    }
    boolean drains = before != null && before.getState() == CatalogNode.State.DRAINING;
    state.put(
        Members.rowOf(node)
            .addAllTypes(before == null ? List.of() : before.getTypesList())
            .setState(drains ? CatalogNode.State.DRAINING : CatalogNode.State.ACTIVE)
            .build());
    return DONE;
  }

  private static boolean isAt(CatalogNode old, PlacedNode node) {
    return old.getMember().getPort() == node.getMember().getPort()
        && old.getMember().getHost().equalsIgnoreCase(node.getMember().getHost());
  }

  private CatalogResult drain(int id, CatalogNode.State next) {
    CatalogNode node = state.node(id);
    if (node == null || node.getState() == CatalogNode.State.REMOVED) {
      return refusal(Status.INVALID_NODE, "the cluster has no node with the id " + id);
    }
    if (node.getState() != CatalogNode.State.LOST) {
      state.put(node.toBuilder().setState(next).build());
    }
    return DONE;
  }

  private CatalogResult space(CatalogNode told) {
    state.editNode(
        told.getMember().getNode(),
        node -> node.setLacksSpace(told.getLacksSpace()).setLacksFiles(told.getLacksFiles()));
    return DONE;
  }

  private CatalogResult machines(CatalogNode told) {
    state.editNode(told.getMember().getNode(), node -> NodeMachines.merge(node, told));
    return DONE;
  }

  private CatalogResult sizes(SizeReport report) {
    state.editNode(report.getNode(), node -> node.setDisk(report.getDisk()));
    for (GroupSize size : report.getGroupsList()) {
      state.editGroup(
          size.getGroup(),
          row -> SizeReports.isNewer(size, row.getSize()),
          row -> row.setSize(size));
    }
    return DONE;
  }

  /* Groups. */

  /**
   * Returns the members that the groups of a creation have, or would get now. Changes nothing.
   * Thread: any.
   *
   * @throws NodeException if the creation would be refused
   */
  public List<ImportedGroup> plan(CreateGroup asked) {
    List<String> names = ShardNames.groupsOf(state, asked);
    requireDone(check(asked, names));
    List<CatalogGroup> rows = names.stream().map(state::group).filter(Objects::nonNull).toList();
    return rows.size() < names.size()
        ? FirstStates.place(state, names.size(), asked.getReplicas(), sitesFor(asked))
        : rows.stream()
            .map(row -> ImportedGroup.newBuilder().addAllMembers(row.getMembersList()).build())
            .toList();
  }

  /** Returns the refusal of a creation, or {@link #DONE}. */
  private CatalogResult check(CreateGroup asked, List<String> names) {
    List<String> missing = new ArrayList<>();
    for (String name : names) {
      CatalogGroup existing = state.group(name);
      if (existing == null) {
        missing.add(name);
      } else if (!existing.getType().equals(asked.getType())) {
        return refusal(
            Status.CONFLICT,
            "the group \"" + name + "\" exists with the type \"" + existing.getType() + "\"");
      }
    }
    boolean marksShards = asked.getPurpose() == Purpose.SHARD;
    Optional<String> conflict =
        marksShards || (asked.getKnowsShards() && !missing.isEmpty())
            ? ShardNames.conflict(state, asked.getName())
            : Optional.empty();
    if (conflict.isPresent()) {
      return refusal(Status.CONFLICT, conflict.get());
    }
    return FirstStates.refusal(state, asked, names)
        .orElseGet(() -> missing.isEmpty() ? DONE : checkNew(asked, missing));
  }

  /** Creates all missing groups, or none. */
  private CatalogResult create(CreateGroup asked) {
    Optional<CatalogGroup> successor = new SplitCommands(state).successorOf(asked);
    if (successor.isPresent()) {
      return done(successor.get());
    }
    List<String> names = ShardNames.groupsOf(state, asked);
    CatalogResult result = check(asked, names);
    if (!result.getRefusal().isEmpty()) {
      return result;
    }
    List<String> missing = names.stream().filter(name -> state.group(name) == null).toList();
    List<Placement.Site> sites = missing.isEmpty() ? List.of() : sitesFor(asked);
    if (!missing.isEmpty() && !FirstStates.fit(asked, sites)) {
      return refusal(
          Status.UNAVAILABLE,
          "a node that has got the state takes no replicas any more. Try again");
    }
    for (int i = 0; i < missing.size(); i++) {
      add(missing.get(i), i, asked, sites);
    }
    if (asked.getPurpose()
        == Purpose.SHARD) { // The repeated creation of older shards states their purpose.
      names.stream()
          .map(name -> Objects.requireNonNull(state.group(name)))
          .filter(row -> row.getPurpose() == Purpose.UNSTATED)
          .forEach(row -> state.put(row.toBuilder().setPurpose(Purpose.SHARD).build()));
    }
    return done(Objects.requireNonNull(state.group(asked.getName())));
  }

  private CatalogResult checkNew(CreateGroup asked, List<String> names) {
    String eachCounts =
        names.size() > 1 ? "; each of the " + names.size() + " shards is a group" : "";
    if (asked.getLimit() > 0
        && state.groupsOfType(asked.getType()) + names.size() > asked.getLimit()) {
      return refusal(
          Status.CONFLICT,
          "clients may create groups of the type \""
              + asked.getType()
              + "\" only while the cluster has fewer than "
              + asked.getLimit()
              + eachCounts
              + ". Delete one, or raise ManagedOptions.clientsMayCreate");
    }
    if (state.namedGroups() + names.size() > Catalog.MAX_GROUPS
        || state.nextGroup() > Integer.MAX_VALUE - names.size()) {
      return refusal(
          Status.UNAVAILABLE,
          "the cluster has " + state.namedGroups() + " groups, and cannot have more" + eachCounts);
    }
    List<Placement.Site> sites = sitesFor(asked);
    if (sites.size() < asked.getReplicas()) {
      return refusal(
          Status.UNAVAILABLE,
          "a group with "
              + asked.getReplicas()
              + " replicas needs as many nodes, and the cluster has "
              + sites.size()
              + " that take replicas. Start more nodes, or ask for fewer replicas");
    }
    if (WitnessBounds.largestGroup(sites) < asked.getReplicas()) {
      return refusal(
          Status.UNAVAILABLE,
          "a group with "
              + asked.getReplicas()
              + " replicas needs "
              + (asked.getReplicas() - WitnessBounds.most(asked.getReplicas()))
              + " nodes that are not witnesses. Start more of them, or ask for fewer replicas");
    }
    long withRoom = sites.stream().filter(Placement.Site::hasSpace).count();
    if (asked.getNeedsRoom() && withRoom <= asked.getReplicas() / 2) {
      return refusal(
          Status.UNAVAILABLE,
          "a majority of the replicas of a new group needs nodes with room, but "
              + String.join(", and ", NodeShortages.describe(state))
              + ". Repair that, or add nodes");
    }
    return DONE;
  }

  private List<Placement.Site> sitesFor(CreateGroup asked) {
    Set<Integer> down = new HashSet<>(asked.getDownList());
    return state
        .nodes()
        .filter(Placement.Site::stays)
        .map(node -> Placement.Site.of(node, !down.contains(node.getMember().getNode()), false))
        .toList();
  }

  private void add(String name, int index, CreateGroup asked, List<Placement.Site> sites) {
    ImportedGroup placed =
        asked.getImportedCount() > 0
            ? FirstStates.groupAt(asked, index)
            : FirstStates.place(state, 1, asked.getReplicas(), sites).get(0);
    CatalogGroup.Builder group =
        CatalogGroup.newBuilder()
            .setId(state.nextGroup())
            .setName(name)
            .setType(asked.getType())
            .setReplicas(asked.getReplicas())
            .setPurpose(ShardNames.purposeOf(state, asked))
            .addAllFounders(placed.getMembersList())
            .addAllMembers(placed.getMembersList())
            .addAllConsumers(state.consumers().of(asked.getType()));
    state.add(
        (asked.getImportedCount() > 0 ? group.setFirstState(placed.getState()) : group).build());
  }

  private CatalogResult adopt(CatalogGroup group) {
    CatalogGroup named = state.group(group.getName());
    if (named != null
        && named.getId() == group.getId()
        && named.getType().equals(group.getType())) {
      return done(named);
    }
    if (named != null || state.isManaged(group.getId())) {
      return refusal(
          Status.CONFLICT,
          named != null
              ? String.format(
                  "the name \"%s\" belongs to group %s of the type \"%s\"",
                  group.getName(), state.labels().ofGroup(named.getId()), named.getType())
              : "group "
                  + state.labels().ofGroup(group.getId())
                  + " was converted before, with another name");
    }
    List<Integer> unknown =
        group.getMembersList().stream().filter(member -> state.node(member) == null).toList();
    if (!unknown.isEmpty()) {
      return refusal(
          Status.UNAVAILABLE,
          String.format(
              "the members %s of group %s have not joined the cluster. Start them with"
                  + " NodeOptions.managed, or remove them from the group",
              state.labels().ofNodes(unknown), state.labels().ofGroup(group.getId())));
    }
    state.add(group.toBuilder().addAllConsumers(state.consumers().of(group.getType())).build());
    return done(group);
  }

  private CatalogResult delete(String name) {
    CatalogGroup group = state.group(name);
    if (group == null) {
      return absent(name);
    }
    remove(group);
    return done(group);
  }

  private CatalogResult deleteShards(String name) {
    List<CatalogGroup> shards = state.shardsOf(name).toList();
    if (shards.isEmpty()) {
      return absent(name);
    }
    shards.forEach(this::remove);
    return CatalogResult.newBuilder()
        .addAllShards(shards.stream().map(CatalogGroup::getId).toList())
        .build();
  }

  private void remove(CatalogGroup group) {
    state.consumers().noteDeletion(group); // First, so that no subscriber sees only the removal.
    state.remove(group);
  }

  /**
   * Replaces a group by one with a new id, so that the former members cannot take part in it. Rule
   * G6.
   */
  private CatalogResult recover(RecoverGroup asked) {
    CatalogGroup lost = state.group(asked.getGroup());
    if (lost == null || lost.getId() == Catalog.GROUP) {
      return absent(asked.getGroup());
    }
    if (lost.getSplit() == SplitStage.REPLACED) { // A copy from before the seal would serve again.
      return refusal(
          Status.CONFLICT,
          "the shard \"" + lost.getName() + "\" was split. Recover its children, and delete it");
    }
    if (asked.hasSource() && !lost.getFormerList().contains(asked.getSource())) {
      return refusal(
          Status.CONFLICT,
          "the former replicas of the group \""
              + lost.getName()
              + "\" were deleted meanwhile. Look at its state again");
    }
    if (state.nextGroup() == Integer.MAX_VALUE) {
      return refusal(Status.UNAVAILABLE, "the cluster has used all ids for groups");
    }
    CatalogGroup.Builder heir =
        Lineage.heirOf(lost)
            .setId(state.nextGroup())
            .addFounders(asked.getNode())
            .addMembers(asked.getNode())
            .setRecoveredFrom(asked.hasSource() ? asked.getSource() : lost.getId())
            .addAllFormer(lost.getFormerList())
            .addFormer(lost.getId())
            .addAllKept(lost.getKeptList())
            .addAllCopied(copiedAfter(lost, asked));
    if (lost.hasSize()) { // The copy may be older, so any checkpoint of it replaces this size.
      heir.setSize(lost.getSize().toBuilder().setGroup(heir.getId()).clearCheckpoint());
    }
    CatalogGroup group = asked.hasUpTo() ? Lineage.begun(heir.build()) : heir.build();
    state.add(group); // First, so that no node sees only the deletion.
    state.remove(lost);
    return done(group);
  }

  /** The new group has nothing of the groups that are later than its source. Rule G11. */
  private static List<KeptReplica> copiedAfter(CatalogGroup lost, RecoverGroup asked) {
    if (!asked.hasUpTo()) {
      return List.of();
    }
    int source = asked.hasSource() ? asked.getSource() : lost.getId();
    Map<Integer, KeptReplica> copied = new TreeMap<>();
    lost.getCopiedList().forEach(replica -> copied.put(replica.getGroup(), replica));
    Stream.concat(lost.getFormerList().stream(), Stream.of(lost.getId()))
        .filter(group -> group > source)
        .forEach(group -> copied.put(group, KeptReplica.newBuilder().setGroup(group).build()));
    copied.put(
        source,
        KeptReplica.newBuilder()
            .setGroup(source)
            .setNode(asked.getNode())
            .setUpTo(asked.getUpTo())
            .build());
    return List.copyOf(copied.values());
  }

  private CatalogResult copied(Recovery reported) {
    CatalogGroup group = state.group(reported.getGroup());
    if (group == null) { // Its founder must not open it, since a later recovery may copy it.
      return absent(reported.getGroup());
    }
    if (!Lineage.isKnown(group)) {
      state.put(Lineage.copied(group, reported.getUpTo()));
    }
    return DONE;
  }

  private CatalogResult keep(KeptReplica replica) {
    CatalogGroup group = state.recoveryOf(replica.getGroup());
    if (group != null && !group.getKeptList().contains(replica)) {
      state.put(group.toBuilder().addKept(replica).build());
    }
    return DONE;
  }

  private CatalogResult release(int id) {
    state.editGroup(id, _ -> true, row -> row.clearFormer().clearKept());
    return DONE;
  }

  private CatalogResult setReplicas(CatalogGroup asked) {
    CatalogGroup group = state.group(asked.getName());
    if (group == null) {
      return absent(asked.getName());
    }
    state.put(group.toBuilder().setReplicas(asked.getReplicas()).build());
    return done(group);
  }

  private CatalogResult preferZone(CatalogGroup asked) {
    CatalogGroup group = state.group(asked.getName());
    if (group == null) {
      return absent(asked.getName());
    }
    String zone = asked.getPreferredZone();
    List<String> zones = state.nodes().map(CatalogNode::getZone).distinct().sorted().toList();
    if (!zone.isEmpty() && !zones.contains(zone)) {
      return refusal(
          Status.INVALID_NODE,
          "the cluster has no node in the zone \"" + zone + "\"; its zones are " + zones);
    }
    if (!zone.isEmpty()
        && state.nodes().noneMatch(node -> node.getZone().equals(zone) && !node.getWitness())) {
      return refusal(
          Status.INVALID_NODE, "the zone \"" + zone + "\" has only witnesses, which never lead");
    }
    state.put(group.toBuilder().setPreferredZone(zone).build());
    return done(group);
  }

  /* Moves. */

  /** A newer membership ends the move, whether it is the intended one or not. Rule G1. */
  private CatalogResult report(CatalogGroup reported) {
    CatalogGroup group = state.group(reported.getId());
    if (group != null && reported.getVersion() > group.getVersion()) {
      state.put(
          group.toBuilder()
              .clearMove()
              .clearMembers()
              .addAllMembers(reported.getMembersList())
              .setVersion(reported.getVersion())
              .build());
    }
    return DONE;
  }

  private CatalogResult replica(ReplicaFailure reported) {
    CatalogGroup group = state.group(reported.getGroup());
    if (group != null) {
      Set<Integer> failed = new TreeSet<>(group.getFailedList());
      var _ =
          reported.getHasFailed()
              ? failed.add(reported.getNode())
              : failed.remove(reported.getNode());
      state.put(group.toBuilder().clearFailed().addAllFailed(failed).build());
    }
    return DONE;
  }

  private CatalogResult pause(boolean paused) {
    state.setPaused(paused);
    return DONE;
  }

  private CatalogResult plan(CatalogPlan plan) {
    plan.getReplicasList().forEach(this::replica);
    for (CatalogMove move : plan.getCancelledList()) {
      state.editGroup(move.getGroup(), row -> row.getMove().equals(move), row -> row.clearMove());
    }
    for (CatalogMove move : plan.getUnpinnedList()) {
      state.editGroup(move.getGroup(), row -> row.getPin().equals(move), row -> row.clearPin());
    }
    for (CatalogMove move : plan.getStartedList()) {
      CatalogGroup group = state.group(move.getGroup());
      if (group != null
          && !group.hasMove()
          && group.getVersion() == move.getVersion()
          && (!state.isPaused() || plan.getIgnoresPause())) {
        state.put(group.toBuilder().setMove(move).build());
      }
    }
    for (CatalogNode told : plan.getDeparturesList()) {
      state.editNode(told.getMember().getNode(), node -> node.setDeparture(told.getDeparture()));
    }
    for (int id : plan.getRemovedNodesList()) {
      if (state.replicasOn(id) == 0) {
        state.editNode(id, node -> node.setState(CatalogNode.State.REMOVED));
      }
    }
    return DONE;
  }
}
