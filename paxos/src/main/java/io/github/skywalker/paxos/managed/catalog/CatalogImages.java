package io.github.skywalker.paxos.managed.catalog;

import com.google.common.hash.Hashing;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.CheckpointSource;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.machine.MalformedValueException;
import io.github.skywalker.machine.OfflineExecution;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.managed.placement.Placement;
import io.github.skywalker.paxos.managed.placement.WitnessBounds;
import io.github.skywalker.paxos.runtime.changes.ChangedGroups;
import io.github.skywalker.paxos.runtime.codec.Members;
import io.github.skywalker.proto.CatalogCopy;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogImage;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.CatalogReplacement;
import io.github.skywalker.proto.NodeCard;
import io.github.skywalker.proto.PlacedNode;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.storage.disk.ReadOnlyDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Reads catalogs outside of a node, and computes those that restored and recovered clusters begin
 * with.
 */
public final class CatalogImages {

  /** The type of a group that a recovered catalog has missed. */
  static final String UNKNOWN_TYPE = "unknown";

  /**
   * The number of ids that a recovered or restored catalog skips, because the former cluster may
   * have assigned them.
   */
  static final int SKIPPED_IDS = 1_000_000;

  private static final int CLUSTER_ID_DIGITS = 32;
  private static final int MAX_CONTACTS = 32;

  private CatalogImages() {}

  /** Reads the catalog in the directory of a checkpoint. */
  public static CatalogImage read(Path checkpoint) throws IOException {
    Path file =
        GroupCheckpoints.machineDirectory(checkpoint, StateMachine.FIRST_USER_MACHINE_ID)
            .resolve(CatalogMachine.FILE);
    byte[] bytes = DurableFiles.read(new ReadOnlyDisk(), file);
    if (bytes == null) {
      throw new DamagedException(file + " does not exist");
    }
    return CatalogImage.parseFrom(bytes);
  }

  /** Returns a test for the ids of the groups that a catalog does not manage. */
  public static IntPredicate staticGroups(CatalogImage catalog) {
    Set<Integer> adopted = new HashSet<>(catalog.getAdoptedList());
    return id -> id < Catalog.GROUP && !adopted.contains(id);
  }

  /** Returns the id of a cluster whose nodes all compute it from the same input. */
  public static String clusterId(byte[] input) {
    return Hashing.sha256().hashBytes(input).toString().substring(0, CLUSTER_ID_DIGITS);
  }

  /** Returns the order for a node to begin with a catalog at its next start. */
  public static CatalogReplacement replacement(String clusterId, CatalogImage image) {
    CatalogState state = new CatalogState(0, image);
    NodeCard.Builder card = NodeCard.newBuilder().setClusterId(clusterId);
    for (int id : Objects.requireNonNull(state.group(Catalog.GROUP)).getFoundersList()) {
      CatalogNode founder = Objects.requireNonNull(state.node(id));
      card.addFoundersBuilder()
          .setMember(founder.getMember())
          .setZone(founder.getZone())
          .setWitness(founder.getWitness());
    }
    state
        .nodes()
        .filter(node -> node.getState() == CatalogNode.State.ACTIVE)
        .limit(MAX_CONTACTS)
        .forEach(node -> card.addNodes(node.getMember()));
    return CatalogReplacement.newBuilder()
        .setCard(card.setNode(card.getFounders(0)))
        .setImage(image.toByteString())
        .build();
  }

  /**
   * Places the groups of a backup on new nodes.
   *
   * @param saved the last instance of each group whose state the backup holds. The others count as
   *     deleted.
   * @throws IllegalArgumentException if there is no full node, or there are too many
   */
  public static CatalogImage restored(
      CatalogImage former, Map<Integer, Long> saved, List<PlacedNode> nodes) {
    if (nodes.isEmpty() || nodes.size() > CatalogCommands.MAX_NODES) {
      throw new IllegalArgumentException(
          "A cluster has 1 to " + CatalogCommands.MAX_NODES + " nodes; got " + nodes.size());
    }
    if (nodes.stream().allMatch(PlacedNode::getWitness)) {
      throw new IllegalArgumentException("A cluster needs a node that is not a witness");
    }
    CatalogState state =
        new CatalogState(
            0,
            CatalogConsumers.restored(former)
                .setNextGroup(afterSkippedIds(former.getNextGroup()))
                .addAllAdopted(former.getAdoptedList())
                .build());
    nodes.forEach(node -> state.put(Members.rowOf(node).build()));
    // The nodes are placed by their positions, so that their shares do not depend on their ids.
    List<Placement.Site> positions =
        IntStream.range(0, nodes.size()).mapToObj(at -> siteAt(at, nodes.get(at))).toList();
    IntUnaryOperator idAt = at -> nodes.get(at).getMember().getNode();
    for (CatalogGroup group : former.getGroupsList()) {
      if (group.getId() != Catalog.GROUP && saved.containsKey(group.getId())) {
        List<Integer> members =
            Placement.ofNewGroup(
                    group.getId(),
                    Math.min(group.getReplicas(), WitnessBounds.largestGroup(positions)),
                    positions,
                    at -> state.replicasOn(idAt.applyAsInt(at)))
                .stream()
                .map(idAt::applyAsInt)
                .sorted()
                .toList();
        state.put(
            Lineage.heirOf(group)
                .setId(group.getId())
                .setRestoredUpTo(saved.getOrDefault(group.getId(), 0L))
                .addAllCopied(group.getCopiedList())
                .addAllFounders(members)
                .addAllMembers(members)
                .build());
      } else {
        state.consumers().noteDeletion(group);
      }
    }
    state.put(newCatalog(state.nodes().map(node -> Placement.Site.of(node, true, false)).toList()));
    return state.image();
  }

  private static Placement.Site siteAt(int position, PlacedNode node) {
    CatalogNode.Builder row = Members.rowOf(node);
    row.getMemberBuilder().setNode(position);
    return Placement.Site.of(row.build(), true, false);
  }

  private static CatalogGroup newCatalog(List<Placement.Site> sites) {
    CatalogGroup.Builder catalog = CatalogGroup.newBuilder().setId(Catalog.GROUP);
    List<Integer> members =
        Placement.ofNewGroup(
            Catalog.GROUP, Placement.wantedReplicas(catalog.build(), sites), sites, node -> 0);
    return catalog.addAllFounders(members).addAllMembers(members).build();
  }

  /** Executes the values after the checkpoint of a copy, and returns the resulting catalog. */
  public static CatalogImage replay(CatalogCopy copy, List<Value> values) throws IOException {
    CatalogMachine machine =
        new CatalogMachine(0, new ReadOnlyDisk(), () -> {}, ChangedGroups.unobserved());
    BuiltInState state =
        new BuiltInState(
            Membership.founding(
                copy.getFoundersList().stream()
                    .map(node -> Members.read(node.getMember()))
                    .toList()));
    machine.load(copy.hasImage() ? copy.getImage() : CatalogState.founded(copy.getFoundersList()));
    if (copy.hasImage()) {
      try {
        state.restore(GroupImage.decode(copy.getBuiltInState().toByteArray()));
      } catch (MalformedValueException malformed) {
        throw new IOException("The catalog of node " + copy.getNode() + " is malformed", malformed);
      }
    }
    OfflineExecution execution =
        new OfflineExecution(
            Catalog.GROUP,
            List.of(machine),
            state,
            CheckpointSource.withoutMachines(
                true, copy.getRequests().isEmpty() ? null : copy.getRequests().toByteArray()));
    for (Value value : values) {
      execution.execute(value);
    }
    return machine.state().image();
  }

  /**
   * Returns the catalog of the remaining nodes. All other nodes are lost. A group that one of the
   * nodes hosts, and whose creation the former catalog has missed, gets a row, so that it is not
   * deleted. Rule G7.
   *
   * @throws IOException if the former catalog knows none of the nodes, or only witnesses
   */
  public static CatalogImage recovered(CatalogImage former, Collection<CatalogCopy> copies)
      throws IOException {
    Set<Integer> remaining = copies.stream().map(CatalogCopy::getNode).collect(Collectors.toSet());
    CatalogState state = new CatalogState(0, former);
    List<Placement.Site> sites = new ArrayList<>();
    for (CatalogNode node : former.getNodesList()) {
      if (remaining.contains(node.getMember().getNode())) {
        CatalogNode staying = node.toBuilder().clearDeparture().build();
        state.put(staying);
        sites.add(Placement.Site.of(staying, node.getState() == CatalogNode.State.ACTIVE, false));
      } else if (node.getState() != CatalogNode.State.REMOVED) {
        state.put(node.toBuilder().setState(CatalogNode.State.LOST).build());
      }
    }
    if (sites.isEmpty()) {
      throw new IOException(
          "None of the nodes "
              + new TreeSet<>(remaining)
              + " has registered in the catalog. Add the file of a node that has.");
    }
    if (sites.stream().allMatch(Placement.Site::isWitness)) {
      throw new IOException(
          "Only witnesses remain, which have no state and cannot lead. Add the file of a full node,"
              + " or restore a backup.");
    }
    state.put(newCatalog(sites));
    long next = former.getNextGroup();
    for (CatalogCopy copy : copies) {
      for (CatalogGroup hosted : copy.getHostedList()) {
        if (hosted.getId() >= former.getNextGroup() && state.group(hosted.getId()) == null) {
          state.put(missed(state, hosted, copy.getNode()));
          next = Math.max(next, hosted.getId() + 1L);
        }
      }
    }
    return state.image().toBuilder().setNextGroup(afterSkippedIds(next)).build();
  }

  private static CatalogGroup missed(CatalogState state, CatalogGroup hosted, int host) {
    String name = "unknown-" + hosted.getId();
    while (state.group(name) != null) {
      name += "-";
    }
    List<Integer> members =
        hosted.getFoundersCount() == 0 ? List.of(host) : hosted.getFoundersList();
    return hosted.toBuilder()
        .setName(name)
        .setType(UNKNOWN_TYPE)
        .setReplicas(members.size())
        .addAllMembers(members)
        .build();
  }

  private static int afterSkippedIds(long nextGroup) {
    return (int) Math.min(Integer.MAX_VALUE, nextGroup + SKIPPED_IDS);
  }
}
