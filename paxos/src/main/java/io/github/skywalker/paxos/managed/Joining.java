package io.github.skywalker.paxos.managed;

import com.google.common.base.CharMatcher;
import com.google.common.base.Strings;
import com.google.common.base.Throwables;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.github.skywalker.api.Address;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.Network;
import io.github.skywalker.network.Network.AddressSource;
import io.github.skywalker.paxos.managed.catalog.CatalogCommands;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.placement.WitnessBounds;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.OlderCluster;
import io.github.skywalker.paxos.runtime.StaticFounding;
import io.github.skywalker.paxos.runtime.codec.Members;
import io.github.skywalker.paxos.runtime.codec.MessageCodec;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.NodeCard;
import io.github.skywalker.proto.PlacedNode;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.OptionNames;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the cluster of a node with an empty data directory, or founds it. Afterwards it calls the
 * join addresses at which no node of the cluster is connected, so that an empty node there founds
 * no other cluster. Rules J1 to J3, J7, J8, J10 to J12.
 *
 * <p>Thread: management loop, unless a method says otherwise.
 */
final class Joining {
  private static final int CALLS_IN_FOUNDING_DELAY = 6;
  private static final long MAX_PERIOD_NANOS = 1_000_000_000;

  /** The time between the calls of an empty node without a founding delay. */
  private static final long EAGER_PERIOD_NANOS = 50_000_000;

  /** After this time, a round chooses a cluster without the answers that are still missing. */
  private static final long CHOICE_NANOS = 1_000_000_000;

  private static final long MAX_ROUND_NANOS = 2_000_000_000;
  private static final long REPORT_NANOS = 10_000_000_000L;
  private static final int MAX_CONTACTS = 8;

  /** A second call may reach a new process while the first one waits for a host that was down. */
  private static final int MAX_CALLS_TO_ONE_ADDRESS = 2;

  /** The most ephemeral nodes that found the catalog. The others join it. */
  private static final int MAX_EPHEMERAL_FOUNDERS = 3;

  private static final String AWAITS_ORDER =
      "it founds a cluster only on request (" + OptionNames.of("ManagedOptions.mayFound") + ")";

  private static final Logger log = LoggerFactory.getLogger(Joining.class);

  /** The call of a node that belongs to a cluster. */
  private record Call(Address from, long nanos) {}

  private final NodeResources resources;
  private final JoinAddresses addresses;
  private final PlacedNode self;
  private final JoinedCluster cluster;
  private final Network network;
  private final ClusterView view;
  private final Newcomers newcomers;
  private final ClusterChoice choice = new ClusterChoice();
  private final RunLoop loop;

  /** Called once with the card of the cluster, also after a restart. */
  private final Consumer<NodeCard> joined;

  private final long delayNanos;
  private final boolean mayFound;
  private final FoundingOrder order;

  /** The node that has last answered at each address. */
  private final Map<Address, Integer> nodeAt = new HashMap<>();

  private final Set<Address> warned = new HashSet<>();
  private final Multiset<Address> openCalls = HashMultiset.create();
  private boolean isResolving;
  private boolean isAsking;
  private boolean isStoring;
  private volatile boolean isStopped;
  private long reportedAt;

  /** Whether the node has found its cluster. That may not be stored yet, or may have failed. */
  private volatile boolean knowsCluster;

  /** The last call by which the node has not joined; null if there was none. */
  private volatile @Nullable Call lastCall;

  /** A join address that has not answered in the last round, as an obstacle; null if all have. */
  private volatile @Nullable String unanswered = "it has not asked its join addresses yet";

  private volatile String waitsFor = "it has not asked the join addresses yet";

  Joining(
      JoinedCluster cluster,
      Network network,
      ClusterView view,
      Newcomers newcomers,
      Consumer<NodeCard> joined) {
    ManagedOptions options = view.options();
    this.resources = view.resources();
    this.addresses = new JoinAddresses(view, network);
    this.self =
        PlacedNode.newBuilder()
            .setMember(MessageCodec.write(resources.options().self()))
            .setZone(options.zone())
            .setWitness(resources.options().witness())
            .setEphemeral(options.ephemeral())
            .build();
    this.cluster = cluster;
    this.network = network;
    this.view = view;
    this.newcomers = newcomers;
    this.loop = view.loop();
    this.joined = joined;
    this.delayNanos = options.foundingDelay().toNanos();
    this.mayFound = options.mayFound().orElseGet(resources.options()::mayFound);
    this.order = new FoundingOrder(view::now, delayNanos);
    this.reportedAt =
        view.now() - REPORT_NANOS + (delayNanos == 0 ? MAX_ROUND_NANOS : delayNanos / 2);
  }

  PlacedNode self() {
    return self;
  }

  void start() {
    NodeCard stored = cluster.card();
    if (stored != null) {
      joined.accept(stored);
    }
    call();
  }

  void stop() {
    isStopped = true;
    order.fail(Status.STOPPED, "this node has stopped; " + waitsFor);
  }

  /** See {@link io.github.skywalker.api.Catalog#foundCluster}. Thread: any. */
  CompletableFuture<String> order() {
    if (cluster.card() != null) {
      return CompletableFuture.completedFuture(cluster.id());
    }
    if (isStopped) {
      return Completions.failed(Status.STOPPED, "this node has stopped; " + waitsFor);
    }
    CompletableFuture<String> result = new CompletableFuture<>();
    loop.execute(() -> {
      order.give(result);
      if (isStopped) {
        stop();
      }
    });
    return result;
  }

  /** Returns why the node has not joined; null if it has. Thread: any. */
  @Nullable String obstacle() {
    return cluster.card() == null ? "this node has not joined a cluster yet: " + waitsFor : null;
  }

  /** Returns the card of this node. Thread: any. */
  NodeCard card() {
    NodeCard.Builder card = NodeCard.newBuilder().setNode(self).setFormat(allowedFormat());
    NodeCard stored = cluster.card();
    if (stored != null) {
      card.setClusterId(stored.getClusterId()).addAllFounders(stored.getFoundersList());
      card.addAllNodes(contacts()).setObstacle(Strings.nullToEmpty(newcomers.obstacle()));
    } else {
      String objection = objection();
      String lacksOrder = whyOrderIsNeeded(addresses.count());
      card.setAwaitsOrder(objection == null && lacksOrder != null)
          .setObstacle(objection != null ? objection : Strings.nullToEmpty(lacksOrder))
          .setJoinDigest(addresses.digest())
          .setOrdersFounding(order.isOwn());
    }
    return card.build();
  }

  /** Returns why a number of empty nodes do not found a cluster by themselves; null if they do. */
  private @Nullable String whyOrderIsNeeded(int nodes) {
    if (!mayFound) {
      return AWAITS_ORDER;
    }
    return nodes >= addresses.neededFounders()
        ? null
        : "it has found "
            + nodes
            + " of the "
            + addresses.neededFounders()
            + " nodes that found a cluster ("
            + OptionNames.of("ManagedOptions.foundingNodes")
            + "). Start more of them";
  }

  /**
   * Returns some running nodes at the addresses at which they are connected: members of the
   * catalog, and others in turns. Rule J7.
   */
  private List<io.github.skywalker.proto.Member> contacts() {
    List<CatalogNode> running = new ArrayList<>(view.runningNodes().toList());
    Collections.rotate(running, (int) (view.now() / periodNanos() % CatalogCommands.MAX_NODES));
    CatalogGroup catalog = view.catalog().group(Catalog.GROUP);
    return running.stream()
        .map(CatalogNode::getMember)
        .filter(node -> node.getNode() != view.self())
        .sorted(
            Comparator.comparing(
                node -> catalog == null || !catalog.getMembersList().contains(node.getNode())))
        .limit(MAX_CONTACTS)
        .map(node -> network.presentAddress(node.getNode()).map(MessageCodec::write).orElse(node))
        .toList();
  }

  private long periodNanos() {
    if (delayNanos == 0) {
      return cluster.card() == null ? EAGER_PERIOD_NANOS : MAX_PERIOD_NANOS;
    }
    return Math.max(1, Math.min(MAX_PERIOD_NANOS, delayNanos / CALLS_IN_FOUNDING_DELAY));
  }

  /**
   * Returns why not even an operator can found a cluster with this node now; null if one can. Rule
   * J3.
   */
  private @Nullable String objection() {
    Call call = lastCall;
    if (knowsCluster) {
      return "it knows of an existing cluster";
    } else if (call != null && view.now() - call.nanos() < delayNanos) {
      return "the node of an existing cluster at "
          + call.from()
          + " calls it. If that is its cluster, its join addresses must lead there";
    } else if (!addresses.areSteady()) {
      return "it waits for an existing cluster before it founds a new one";
    }
    return unanswered;
  }

  /** Whether a card is that of a node that runs in an older format than this version can. */
  private static boolean isTooOld(NodeCard other) {
    return other.getFormat() < NodeDirectory.OLDEST_FORMAT;
  }

  /** Returns the newest format that this node may use without an upgrade. */
  private int allowedFormat() {
    NodeDirectory directory = resources.storage().directory();
    boolean isEmpty =
        cluster.card() == null
            && !directory.isFormatConfirmed()
            && !directory.hasPeers()
            && resources.options().groups().isEmpty();
    return isEmpty ? NodeDirectory.NEWEST_FORMAT : directory.finalizedFormat();
  }

  /** Takes the card of a node that has called this one, before the answer. Thread: any. */
  void visitedBy(NodeCard visitor) {
    if (visitor.getClusterId().isEmpty() && isValid(visitor)) {
      newcomers.expect(visitor.getNode().getMember().getNode());
    }
    loop.execute(() -> calledBy(visitor));
  }

  private void calledBy(NodeCard caller) {
    if (caller.getOrdersFounding() && caller.getJoinDigest() == addresses.digest()) {
      order.passed();
    }
    if (!isValid(caller) || caller.getClusterId().isEmpty() || isStopped) {
      return;
    }
    if (cluster.card() != null) {
      learnAddresses(caller);
    } else if (isFounder(caller) || !(self.getEphemeral() || caller.getNode().getEphemeral())) {
      join(caller);
    } else { // The caller may have meant a former node at this address. Rule J11.
      lastCall = new Call(Address.of(Members.read(caller.getNode().getMember())), view.now());
    }
  }

  private boolean isFounder(NodeCard card) {
    return card.getFoundersList().stream()
        .anyMatch(each -> each.getMember().getNode() == resources.nodeId());
  }

  /** After a move of all nodes, only cards have their addresses. Rule J7. */
  private void learnAddresses(NodeCard card) {
    if (!card.getClusterId().equals(cluster.id())) {
      return;
    }
    network.know(Members.read(card.getNode().getMember()), AddressSource.SEEDS);
    if (!view.knowsMasterOfCatalog()) { // No node can change the addresses in the catalog now.
      card.getNodesList().stream()
          .filter(node -> !view.isUp(node.getNode()))
          .forEach(node -> network.know(Members.read(node), AddressSource.SEEDS));
    }
  }

  private static boolean isValid(NodeCard card) {
    return Members.isValid(card.getNode().getMember())
        && card.getNodesList().stream().allMatch(Members::isValid)
        && card.getFoundersList().stream().allMatch(founder -> Members.isValid(founder.getMember()))
        && card.getFoundersCount() <= Membership.MAX_MEMBERS
        && card.getClusterId().isEmpty() == card.getFoundersList().isEmpty();
  }

  private void call() {
    if (isStopped) {
      return;
    }
    if (cluster.card() != null) {
      order.succeed(cluster.id());
    } else if (!order.isOwn() && !isStoring) {
      order.fail(Status.UNAVAILABLE, waitsFor);
    }
    if (!isResolving && (cluster.card() != null || !isAsking)) {
      isResolving = true;
      var _ = addresses.find().thenAccept(this::call);
    }
    view.after(periodNanos(), this::call);
  }

  private void call(List<Address> present) {
    isResolving = false;
    if (isStopped) {
      return;
    }
    if (cluster.card() == null) {
      askAll(present);
      return;
    }
    nodeAt.keySet().retainAll(present);
    warned.retainAll(present);
    boolean lacksCatalog = !view.knowsMasterOfCatalog();
    present.stream()
        .filter(address -> lacksCatalog || !view.isUp(nodeAt.getOrDefault(address, 0)))
        .forEach(this::invite);
  }

  private void invite(Address address) {
    if (openCalls.count(address) == MAX_CALLS_TO_ONE_ADDRESS) {
      return;
    }
    openCalls.add(address);
    var _ =
        network
            .visit(address, card())
            .whenCompleteAsync((card, failure) -> openCalls.remove(address), loop)
            .thenAcceptAsync(card -> invited(address, card), loop);
  }

  private void invited(Address address, NodeCard card) {
    if (card.getClusterId().equals(cluster.id()) && isValid(card)) {
      nodeAt.put(address, card.getNode().getMember().getNode());
      learnAddresses(card);
    } else if (!card.getClusterId().isEmpty() && warned.add(address)) {
      log.error(
          "The node at the join address {} belongs to another cluster than this node. The two"
              + " refuse each other. Unless a name still lists an outdated address, correct {}, or"
              + " empty the data directories of the wrong cluster.",
          address,
          OptionNames.of("ManagedOptions.join"));
    }
  }

  /** Asks all join addresses at once. A cluster is founded only from the answers of one round. */
  private void askAll(List<Address> present) {
    isAsking = true;
    Round round = new Round();
    CompletableFuture<Void> visits = Completions.allOf(present.stream().map(round::ask));
    RunLoop.Timer early = view.after(CHOICE_NANOS, round::chooseEarly);
    var _ =
        visits.thenRunAsync(
            () -> {
              early.cancel();
              isAsking = false;
              round.end();
            },
            loop);
  }

  /** The answers of all join addresses to one card of this node. */
  private final class Round {
    private final long began = view.now();
    private final NodeCard own = card();
    private final SortedMap<Integer, NodeCard> empty = new TreeMap<>();

    /** The cards of clusters, from the addresses that are not fixed. */
    private final List<NodeCard> ofClusters = new ArrayList<>();

    private final List<String> obstacles = new ArrayList<>();
    private final List<Address> silent = new ArrayList<>();
    private boolean needsOrder = !mayFound;

    CompletableFuture<Address> ask(Address address) {
      return network
          .visit(address, own)
          .handleAsync(
              (card, failure) -> {
                if (failure != null) {
                  silent.add(address);
                  Throwable root = Throwables.getRootCause(failure);
                  obstacles.add(address + ": " + ExceptionText.rawMessage(root));
                } else {
                  answered(address, card);
                }
                return address;
              },
              loop);
    }

    private void answered(Address address, NodeCard card) {
      needsOrder |= card.getAwaitsOrder();
      if (isValid(card) && !card.getClusterId().isEmpty()) {
        foundCluster(address, card);
      }
      if (isValid(card) && isTooOld(card)) {
        obstacles.add(address + ": " + OlderCluster.describe(card.getFormat()));
      } else if (!isValid(card) || objects(card)) {
        obstacles.add(address + ": " + CharMatcher.javaIsoControl().removeFrom(card.getObstacle()));
      } else if (!card.getClusterId().isEmpty()) {
        obstacles.add(address + " belongs to a cluster");
      } else if (card.getJoinDigest() != own.getJoinDigest()) {
        obstacles.add(address + " has found other join addresses");
      } else {
        empty.put(card.getNode().getMember().getNode(), card);
      }
    }

    private void foundCluster(Address address, NodeCard card) {
      if (isFounder(card) || (addresses.isFixed(address) && card.getObstacle().isEmpty())) {
        join(card);
      } else if (!addresses.isFixed(address)) {
        ofClusters.add(card);
      }
    }

    void chooseEarly() {
      if (!ofClusters.isEmpty()) {
        var _ = choose();
      }
    }

    /** Joins the cluster that has answered, if it is the own one. Returns any doubt of that. */
    private @Nullable String choose() {
      ClusterChoice.Choice made = choice.choose(ofClusters, view.now());
      NodeCard card = made.card();
      if (card != null) {
        join(card);
      }
      return made.doubt();
    }

    void end() {
      String doubt = choose();
      if (doubt != null) {
        obstacles.add(0, doubt);
      }

      if (obstacles.isEmpty()
          && empty.values().stream().allMatch(card -> card.getNode().getWitness())) {
        obstacles.add("all of them are witnesses. Add the address of a full node");
      }
      if (obstacles.isEmpty() && !order.isInForce() && empty.size() < addresses.neededFounders()) {
        obstacles.add("several of them lead to one node");
      }
      unanswered =
          silent.isEmpty() ? null : "its join address " + silent.get(0) + " has not answered";
      boolean isFresh = view.now() - began < Math.max(delayNanos, MAX_ROUND_NANOS);
      // Only the lowest id founds, so that there is one cluster. Rule J3.
      if (obstacles.isEmpty() && isFresh && empty.firstKey() == resources.nodeId()) {
        found(empty.values());
      } else {
        boolean advises = needsOrder && !order.isInForce() && ofClusters.isEmpty();
        report(
            obstacles.isEmpty()
                ? "the nodes at the join addresses are founding it"
                : String.join("; ", obstacles)
                    + (advises ? ". " + StaticFounding.advice(resources.options()) : ""));
      }
    }
  }

  private boolean objects(NodeCard card) {
    return !card.getObstacle().isEmpty() && !(card.getAwaitsOrder() && order.isInForce());
  }

  private void report(String reason) {
    waitsFor = reason;
    if (cluster.card() == null && !isStoring && view.now() - reportedAt >= REPORT_NANOS) {
      reportedAt = view.now();
      String line =
          "Node {} has no cluster yet, and asks its join addresses for one. Their state: {}.";
      if (mayFound) {
        log.info(line, resources.options().self(), reason);
      } else { // An operator may have to act.
        log.warn(line, resources.options().self(), reason);
      }
    }
  }

  /**
   * The cluster gets the newest format that all founders allow. The witnesses beyond the {@link
   * WitnessBounds} join it like later nodes. Rule W9.
   */
  private void found(Collection<NodeCard> founders) {
    String id = HexFormat.of().formatHex(resources.world().freshDataId());
    NodeCard.Builder card =
        NodeCard.newBuilder().setNode(self).setClusterId(id).setFormat(allowedFormat());
    founders.forEach(founder -> card.setFormat(Math.min(card.getFormat(), founder.getFormat())));
    List<PlacedNode> members = new ArrayList<>(founders.stream().map(NodeCard::getNode).toList());
    if (self.getEphemeral()) {
      members.sort(Comparator.comparing(PlacedNode::getWitness));
      members.subList(Math.min(members.size(), MAX_EPHEMERAL_FOUNDERS), members.size()).clear();
    }
    List<PlacedNode> witnesses =
        new ArrayList<>(members.stream().filter(PlacedNode::getWitness).toList());
    while (witnesses.size() > WitnessBounds.most(members.size())) {
      members.remove(witnesses.remove(0));
    }
    join(card.addAllFounders(members).build());
  }

  private void join(NodeCard card) {
    knowsCluster = true;
    if (isStoring || isStopped || isTooOld(card)) {
      return;
    }
    isStoring = true;
    resources.loops().background().execute(() -> store(card));
  }

  /** Thread: background loop. */
  private void store(NodeCard card) {
    Member node = resources.options().self();
    try {
      cluster.join(
          card.toBuilder().clearObstacle().setIsNew(!isFounder(card)).build(),
          Math.min(card.getFormat(), allowedFormat()));
      log.info("Node {} has joined the cluster {}.", node, card.getClusterId());
      loop.execute(() -> joined.accept(card));
    } catch (IOException failed) {
      // The file may be written, so this process must not join another cluster.
      waitsFor = "the data directory cannot be written; repair the cause, and restart the node";
      log.error("Node {} cannot join its cluster: {}.", node, waitsFor, failed);
      loop.execute(this::stop);
    }
  }
}
