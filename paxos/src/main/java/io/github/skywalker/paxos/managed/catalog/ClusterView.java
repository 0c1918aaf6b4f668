package io.github.skywalker.paxos.managed.catalog;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.paxos.controllers.health.FactReader;
import io.github.skywalker.paxos.controllers.health.PeerGroups;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.checkpoint.FetchProgress;
import io.github.skywalker.paxos.group.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.managed.placement.Placement;
import io.github.skywalker.paxos.protocol.life.GroupFacts;
import io.github.skywalker.paxos.protocol.life.Remainder;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts.Tenure;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.changes.Subscription;
import io.github.skywalker.paxos.runtime.codec.Members;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogMove;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.RunLoop;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as one node sees it: its copy of the catalog, and the state of the nodes and replicas
 * as heartbeats have told it. All parts of the managed layer get the loop, the time and the options
 * of their node from here. Thread: any.
 */
public final class ClusterView {
  private final int self;
  private final NodeResources resources;
  private final Supplier<CatalogState> catalog;
  private final HostedGroups groups;
  private final FactReader facts;
  private final IntFunction<Map<String, String>> attributes;

  public ClusterView(
      NodeResources resources,
      Supplier<CatalogState> catalog,
      HostedGroups groups,
      FactReader facts,
      IntFunction<Map<String, String>> attributes) {
    this.attributes = attributes;
    this.resources = resources;
    this.self = resources.nodeId();
    this.catalog = catalog;
    this.groups = groups;
    this.facts = facts.withWitnesses(this::isWitness);
  }

  public int self() {
    return self;
  }

  public NodeResources resources() {
    return resources;
  }

  public ManagedOptions options() {
    return resources.options().managed().orElseThrow();
  }

  public long leaseNanos() {
    return resources.options().lease().toNanos();
  }

  public RunLoop loop() {
    return resources.loops().ofManagement();
  }

  /** Returns the time of the node's monotonic clock, in nanoseconds. */
  public long now() {
    return resources.clock().nanos();
  }

  /** Runs a task on the management loop after some nanoseconds. */
  public RunLoop.Timer after(long nanos, Runnable task) {
    return loop().at(now() + nanos, task);
  }

  /** Whether the cluster may use the features of a format. */
  public boolean hasFinalized(int format) {
    return resources.storage().directory().finalizedFormat() >= format;
  }

  public Labels labels() {
    return resources.labels();
  }

  /** Returns this node for a sentence. */
  public String selfLabel() {
    return labels().ofNode(self);
  }

  public CatalogState catalog() {
    return catalog.get();
  }

  /** Returns a group; null if it is not open on this node. */
  public @Nullable Group local(int group) {
    return groups.getUnlessClosed(group);
  }

  /** Begins to describe the list of a controller that covers all groups of the catalog. */
  public Subscription subscribe(String name) {
    return resources.changes().subscribe(name).over(() -> catalog().groupIds());
  }

  /** Returns the reports of the other nodes, for questions about whole nodes. */
  public PeerGroups peers() {
    return facts.peers();
  }

  /** See {@link io.github.skywalker.api.ClusterControl#attributes}. */
  public Map<String, String> attributesOf(int node) {
    return attributes.apply(node);
  }

  /** Whether a node is this one, or is connected and was heard from within the lease. */
  public boolean isUp(int node) {
    return facts.isUp(node);
  }

  /**
   * Whether a node is up and writes its log. Each node has the catalog, and stops voting in it if
   * its disk is full, hangs or has failed.
   */
  public boolean works(int node) {
    return replica(node, Catalog.GROUP).votes();
  }

  public boolean isWitness(int node) {
    return node == self ? resources.storage().directory().isWitness() : catalog().isWitness(node);
  }

  /** Whether a move leaves enough full replicas that vote now, and enough states. Rule W7. */
  public boolean allows(CatalogGroup group, CatalogMove move) {
    return catalog().allows(group, move, node -> replica(node, group.getId()).votes())
        && afterMove(group, move).obstacle(stepOf(move)).isEmpty();
  }

  /** Returns what a move would leave of a group. */
  public Remainder afterMove(CatalogGroup group, CatalogMove move) {
    return facts(group, move).afterMove(Members.removedBy(move), Members.addedBy(move));
  }

  /** A witness does not replace the state of a full member. */
  public Remainder.Step stepOf(CatalogMove move) {
    return Remainder.Step.ofMove(
        Members.removedBy(move).stream().anyMatch(this::drainsItself),
        move.getTo() != 0 && !isWitness(move.getTo()));
  }

  /** Whether a node is closing or has closed, and its disk ends with it. Rule G25. */
  public boolean drainsItself(int node) {
    CatalogNode row = catalog().node(node);
    return row != null && Placement.Site.drainsItself(row.getDeparture());
  }

  /**
   * Returns the replicas of a group on its members, on the targets of its move, and on this node.
   */
  public GroupFacts facts(CatalogGroup group) {
    return facts(group, group.getMove());
  }

  private GroupFacts facts(CatalogGroup group, CatalogMove move) {
    return facts.of(
        group.getId(),
        group.getMembersList(),
        Members.addedBy(move),
        node -> tenure(node, node == move.getFrom()));
  }

  /** A member that is only down may return, and a drained one keeps running. Rule J15. */
  public Tenure tenure(int node, boolean isReplaced) {
    CatalogNode row = catalog().node(node);
    boolean stays = row != null && Placement.Site.stays(row);
    if (row == null || row.getEphemeral()) {
      return stays ? Tenure.UNTIL_STOP : Tenure.ENDING;
    }
    return stays && !isReplaced ? Tenure.LASTING : Tenure.UNTIL_STOP;
  }

  public boolean isEphemeral(int node) {
    CatalogNode row = catalog().node(node);
    return row != null && row.getEphemeral();
  }

  /** Returns the last instance of the catalog that this node has executed. */
  public long catalogUpTo() {
    Group own = local(Catalog.GROUP);
    return own == null ? 0 : own.applier().appliedUpTo();
  }

  public Stream<CatalogNode> runningNodes() {
    return catalog().nodes().filter(node -> isUp(node.getMember().getNode()));
  }

  public List<Integer> runningIds() {
    return runningNodes().map(node -> node.getMember().getNode()).toList();
  }

  /** Returns the replica of a group on a node, which need not be a member. */
  public ReplicaFacts replica(int node, int group) {
    return facts.find(node, group);
  }

  /** Whether a node takes the requests to a group. */
  public boolean executes(int node, int group) {
    return node == self ? serves(group) : replica(node, group).works();
  }

  /** Returns how far the target of a group's move has come, as far as it has reported. */
  public MovePosition positionOfTarget(CatalogGroup row) {
    int target = row.getMove().getTo();
    long chosen = facts(row).chosenUpTo();
    long learned = replica(target, row.getId()).chosenUpTo();
    Group own = target == self ? local(row.getId()) : null;
    GroupCheckpointing parts = own == null ? null : own.checkpointing();
    if (parts != null) {
      long fetched = FetchProgress.bytesOf(parts.fetchProgress());
      return new MovePosition(fetched, parts.loading().isBusy(), learned, chosen);
    }
    boolean isLoading = isUp(target) && peers().isLoading(target, row.getId());
    return new MovePosition(peers().fetchedBytes(target, row.getId()), isLoading, learned, chosen);
  }

  /** Whether a majority of the members of the catalog votes. */
  public boolean hasCatalog() {
    CatalogGroup row = catalog().group(Catalog.GROUP);
    return row != null && facts(row).hasMajority();
  }

  /** Whether a majority of the members of a replica is up. */
  public boolean reachesMajority(Group group) {
    return facts.reachesMajority(group.view().membership());
  }

  /** Returns the node that leads a group; 0 if none is known. */
  public int leader(CatalogGroup group) {
    Group own = local(group.getId());
    if (own != null && own.view().leads()) {
      return self;
    }
    // A new node does not know the present members of the catalog yet.
    List<Integer> candidates =
        new ArrayList<>(group.getId() == Catalog.GROUP ? peers().nodes() : group.getMembersList());
    candidates.add(group.getMove().getTo());
    return candidates.stream()
        .map(node -> replica(node, group.getId()))
        .filter(each -> each.node() != self && each.leads() && each.isUp())
        .max(Comparator.comparingLong(ReplicaFacts::chosenUpTo))
        .map(ReplicaFacts::node)
        .orElse(0);
  }

  public boolean knowsMasterOfCatalog() {
    CatalogGroup row = catalog().group(Catalog.GROUP);
    return row != null && leader(row) != 0;
  }

  /** Whether this node takes the requests to a group itself. Rules W8, C29. */
  public boolean serves(int group) {
    Group own = local(group);
    return own != null
        && !isWitness(self)
        && own.life().view().isActive()
        && own.view().membership().contains(self)
        && !isAboutToLeave(own)
        && !(own.readOnly().claimsTrial() && hasOtherMaster(own));
  }

  private boolean hasOtherMaster(Group own) {
    int master = own.view().masterBallot().node();
    return master != self && isUp(master);
  }

  /**
   * Whether another master may remove this node at any time. This node would learn of that only
   * with a later heartbeat, and its proposals would wait until then.
   */
  private boolean isAboutToLeave(Group own) {
    CatalogGroup row = catalog().group(own.id());
    return row != null && row.getMove().getFrom() == self && hasOtherMaster(own);
  }

  /**
   * Returns the best other node for the requests to a group: its leader, or else a full member.
   *
   * @param avoided a node that is not returned
   * @param turn selects one of several members
   * @return 0 if there is none
   */
  public int otherServer(CatalogGroup group, int avoided, int turn) {
    int leader = leader(group);
    if (leader != 0 && leader != avoided && leader != self) {
      return leader;
    }
    List<Integer> members =
        catalog().fullMembers(group).stream()
            .filter(node -> node != avoided && node != self && isUp(node))
            .toList();
    return members.isEmpty() ? 0 : members.get(Math.floorMod(turn, members.size()));
  }
}
