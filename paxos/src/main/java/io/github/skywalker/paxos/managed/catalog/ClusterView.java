package io.github.skywalker.paxos.managed.catalog;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.paxos.controllers.health.HeardCopies;
import io.github.skywalker.paxos.controllers.health.HostedReplica;
import io.github.skywalker.paxos.controllers.health.PeerGroups;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.checkpoint.FetchProgress;
import io.github.skywalker.paxos.group.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.managed.placement.Placement;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.paxos.protocol.heartbeats.Hosting;
import io.github.skywalker.paxos.protocol.heartbeats.MemberRoles;
import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.paxos.protocol.life.Copy;
import io.github.skywalker.paxos.protocol.life.Remainder;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.changes.ChangedGroups;
import io.github.skywalker.paxos.runtime.changes.Subscription;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogMove;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.Labels;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The state of the nodes and replicas of the catalog, as heartbeats have told it. Thread: any. */
public final class ClusterView {
  private final int self;
  private final ChangedGroups changes;
  private final Supplier<CatalogState> catalog;
  private final HostedGroups groups;
  private final PeerGroups peers;
  private final Grants grants;
  private final IntFunction<Map<String, String>> attributes;
  private final HeardCopies heard;
  private final Clock clock;
  private final Executor heartbeatLoop;
  private final Labels labels;
  private final NodeDirectory directory;

  public ClusterView(
      NodeResources resources,
      Supplier<CatalogState> catalog,
      HostedGroups groups,
      PeerGroups peers,
      Grants grants,
      IntFunction<Map<String, String>> attributes) {
    this.attributes = attributes;
    this.changes = resources.changes();
    this.self = resources.nodeId();
    this.catalog = catalog;
    this.groups = groups;
    this.peers = peers;
    this.grants = grants;
    this.clock = resources.clock();
    this.heartbeatLoop = resources.loops().ofHeartbeats();
    this.labels = resources.labels();
    this.heard = new HeardCopies(peers, grants, clock);
    this.directory = resources.storage().directory();
  }

  public int self() {
    return self;
  }

  public Labels labels() {
    return labels;
  }

  /** Returns this node for a sentence. */
  public String selfLabel() {
    return labels.ofNode(self);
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
    return changes.subscribe(name).over(() -> catalog().groupIds());
  }

  public boolean isConnected(int node) {
    return peers.isConnected(node);
  }

  /** See {@link io.github.skywalker.api.ClusterControl#attributes}. */
  public Map<String, String> attributesOf(int node) {
    return attributes.apply(node);
  }

  /** Frees the reports of a node that the catalog has removed. */
  public void forgetReports(int node) {
    heartbeatLoop.execute(() -> peers.removed(node));
  }

  /** Whether a node is this one, or is connected and was heard from within the lease. */
  public boolean isUp(int node) {
    return node == self || (peers.isConnected(node) && grants.hears(node, clock.nanos()));
  }

  /**
   * Whether a node is up and writes its log. Each node has the catalog, and stops voting in it if
   * its disk is full, hangs or has failed.
   */
  public boolean works(int node) {
    return replica(node, Catalog.GROUP).isVoting();
  }

  public boolean isWitness(int node) {
    return node == self ? directory.isWitness() : catalog().isWitness(node);
  }

  /** Divides the members of a group, as the catalog lists them. */
  public MemberRoles rolesOf(CatalogGroup group) {
    return MemberRoles.of(group.getMembersList(), this::isWitness);
  }

  public MemberRoles rolesOf(Membership membership) {
    return MemberRoles.of(membership, this::isWitness);
  }

  /** Whether a move leaves enough full replicas that vote now, and enough states. Rule W7. */
  public boolean allows(CatalogGroup group, CatalogMove move) {
    return catalog().allows(group, move, node -> replica(node, group.getId()).isVoting())
        && obstacle(group, move).isEmpty();
  }

  /** Explains why a group needs the replicas that a move takes away; empty if it does not. */
  public Optional<String> obstacle(CatalogGroup group, CatalogMove move) {
    List<Copy> targets =
        Members.addedBy(move).stream().map(node -> copy(node, group.getId())).toList();
    Remainder remainder = Remainder.ofPlan(copies(group), Members.removedBy(move), targets);
    return remainder.obstacle(stepOf(move)).map(reason -> remainder.explain(reason, labels));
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

  /** Whether a node is ephemeral and down. */
  public boolean hasVanished(int node) {
    CatalogNode row = catalog().node(node);
    return row != null && row.getEphemeral() && !isUp(node);
  }

  /** Returns the votes and states of the members of a group. */
  public List<Copy> copies(CatalogGroup group) {
    return group.getMembersList().stream().map(node -> copy(node, group.getId())).toList();
  }

  /** Returns the vote and the state of a group on a node, which need not be a member. */
  public Copy copy(int node, int group) {
    Group own = node == self ? local(group) : null;
    Copy copy = own == null ? heard.find(node, group) : own.copies().own();
    return isWitness(node) ? new Copy(node, copy.votes(), StateCondition.NONE) : copy;
  }

  /** Whether all nodes know the commands and fields of the catalog that format 4 has added. */
  public boolean hasFormat4() {
    return directory.finalizedFormat() >= 4;
  }

  /** Like {@link #hasFormat4}. */
  public boolean hasFormat5() {
    return directory.finalizedFormat() >= 5;
  }

  /** Like {@link #hasFormat4}. */
  public boolean hasFormat6() {
    return directory.finalizedFormat() >= 6;
  }

  /** Like {@link #hasFormat4}. */
  public boolean hasFormat7() {
    return directory.finalizedFormat() >= 7;
  }

  /** Whether the catalog may get the commands and fields of format 8. */
  public boolean hasFormat8() {
    return directory.finalizedFormat() >= 8;
  }

  /** Whether the last heartbeat of a node has told that it closes. */
  public boolean hasClosed(int node) {
    return peers.hasClosed(node);
  }

  /** Returns the last instance of the catalog that this node has executed. */
  public long catalogUpTo() {
    Group own = local(Catalog.GROUP);
    return own == null ? 0 : own.applier().appliedUpTo();
  }

  public Stream<CatalogNode> runningNodes() {
    return catalog().nodes().filter(node -> isUp(node.getMember().getNode()));
  }

  /** Returns the state of a group on a node, which need not be a member. */
  public Layout.Replica replica(int node, int group) {
    Group own = node == self ? local(group) : null;
    if (own != null) {
      return new Layout.Replica(
          node, own.view().participation() == Participation.VOTES, own.view().chosenUpTo());
    }
    HostedReplica hosted = peers.find(node, group);
    return hosted == null
        ? new Layout.Replica(node, false, 0)
        : new Layout.Replica(
            node, hosted.participation() == Participation.VOTES && isUp(node), hosted.chosenUpTo());
  }

  /** Whether a node votes in a group, and has machines that have not stopped. */
  public boolean executes(int node, int group) {
    if (node == self) {
      return serves(group);
    }
    HostedReplica hosted = peers.find(node, group);
    return hosted != null
        && !isWitness(node)
        && !hosted.machinesStopped()
        && replica(node, group).isVoting();
  }

  /** Returns how far the target of a group's move has come, as far as it has reported. */
  public MovePosition positionOfTarget(CatalogGroup row) {
    int target = row.getMove().getTo();
    long chosen = 0;
    for (int member : row.getMembersList()) {
      chosen = Math.max(chosen, replica(member, row.getId()).chosenUpTo());
    }
    long learned = replica(target, row.getId()).chosenUpTo();
    Group own = target == self ? local(row.getId()) : null;
    GroupCheckpointing parts = own == null ? null : own.checkpointing();
    if (parts != null) {
      long fetched = FetchProgress.bytesOf(parts.fetchProgress());
      return new MovePosition(fetched, parts.loading().isBusy(), learned, chosen);
    }
    boolean isLoading = isUp(target) && peers.isLoading(target, row.getId());
    return new MovePosition(peers.fetchedBytes(target, row.getId()), isLoading, learned, chosen);
  }

  /** Whether a node has opened a replica of a group, as far as it has reported. */
  public boolean hasOpened(int node, int group) {
    return node == self ? local(group) != null : peers.find(node, group) != null;
  }

  /** Whether a node has reported that its replica of a group has ended. */
  public boolean hasEnded(int node, int group) {
    Group own = node == self ? local(group) : null;
    HostedReplica hosted = peers.find(node, group);
    return own != null
        ? own.life().view().hasEnded()
        : hosted != null && hosted.participation() == Participation.ENDED;
  }

  /** Whether a running node has reported that its replica has ended, or cannot be opened. */
  public boolean hasFailed(int node, int group) {
    return isUp(node) && (hasEnded(node, group) || peers.cannotOpen(node, group));
  }

  /** Whether a majority of the members of a group votes. */
  public boolean hasMajority(CatalogGroup group) {
    return 2
            * group.getMembersList().stream()
                .filter(node -> replica(node, group.getId()).isVoting())
                .count()
        > group.getMembersCount();
  }

  /** Whether a majority of the members of a replica is up. */
  public boolean reachesMajority(Group group) {
    int lead = 0;
    for (Member member : group.view().membership().members()) {
      lead += isUp(member.nodeId()) ? 1 : -1;
    }
    return lead > 0;
  }

  /** Returns the node that leads a group; 0 if none is known. */
  public int leader(CatalogGroup group) {
    Group own = local(group.getId());
    if (own != null && own.view().leads()) {
      return self;
    }
    // A new node does not know the present members of the catalog yet.
    List<Integer> candidates =
        new ArrayList<>(group.getId() == Catalog.GROUP ? peers.nodes() : group.getMembersList());
    candidates.add(group.getMove().getTo());
    int leader = 0;
    long newest = -1;
    for (int node : candidates) {
      HostedReplica hosted = peers.find(node, group.getId());
      if (hosted != null
          && hosted.hosting() == Hosting.LEADING
          && hosted.chosenUpTo() > newest
          && isUp(node)) {
        leader = node;
        newest = hosted.chosenUpTo();
      }
    }
    return leader;
  }

  public boolean knowsMasterOfCatalog() {
    CatalogGroup row = catalog().group(Catalog.GROUP);
    return row != null && leader(row) != 0;
  }

  /** Whether this node takes the requests to a group itself. Rule W8. */
  public boolean serves(int group) {
    Group own = local(group);
    return own != null
        && !isWitness(self)
        && own.life().view().isActive()
        && own.view().membership().contains(self)
        && !isAboutToLeave(own);
  }

  /**
   * Whether another master may remove this node at any time. This node would learn of that only
   * with a later heartbeat, and its proposals would wait until then.
   */
  private boolean isAboutToLeave(Group own) {
    CatalogGroup row = catalog().group(own.id());
    int master = own.view().masterBallot().node();
    return row != null && row.getMove().getFrom() == self && master != self && isUp(master);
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
