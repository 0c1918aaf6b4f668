package io.github.skywalker.paxos.managed;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.network.Network;
import io.github.skywalker.network.Visitors;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.paxos.controllers.health.FactReader;
import io.github.skywalker.paxos.controllers.health.HealthCheck;
import io.github.skywalker.paxos.controllers.masters.LinkWatch;
import io.github.skywalker.paxos.controllers.masters.MasterPreferences;
import io.github.skywalker.paxos.group.proposals.ResultCounter;
import io.github.skywalker.paxos.managed.catalog.CatalogAccess;
import io.github.skywalker.paxos.managed.catalog.CatalogLabels;
import io.github.skywalker.paxos.managed.catalog.CatalogLoading;
import io.github.skywalker.paxos.managed.catalog.CatalogMachine;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.FactsInCatalog;
import io.github.skywalker.paxos.managed.catalog.HostedGroups;
import io.github.skywalker.paxos.managed.catalog.NewGroups;
import io.github.skywalker.paxos.managed.catalog.SizeReports;
import io.github.skywalker.paxos.managed.catalog.Tasks;
import io.github.skywalker.paxos.managed.couriers.Couriers;
import io.github.skywalker.paxos.managed.messages.LossSurvey;
import io.github.skywalker.paxos.managed.messages.MessageCalls;
import io.github.skywalker.paxos.managed.moves.Outages;
import io.github.skywalker.paxos.managed.moves.Planner;
import io.github.skywalker.paxos.managed.moves.PreferenceWatch;
import io.github.skywalker.paxos.managed.moves.TypeVersions;
import io.github.skywalker.paxos.managed.replicas.FormerVotes;
import io.github.skywalker.paxos.managed.replicas.LocalReplicas;
import io.github.skywalker.paxos.managed.replicas.OpenFailures;
import io.github.skywalker.paxos.managed.replicas.ReplicaRemoval;
import io.github.skywalker.paxos.managed.requests.FeedRequests;
import io.github.skywalker.paxos.managed.requests.NearestReplicas;
import io.github.skywalker.paxos.managed.requests.NodeRouters;
import io.github.skywalker.paxos.managed.requests.RequestServer;
import io.github.skywalker.paxos.managed.splits.ShardSplits;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.NodeCard;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * The last stage of a node in a managed cluster. It builds the parts of this package, and passes
 * the messages of nodes and clients to them.
 *
 * <p>Thread: any.
 */
public final class ManagedNode implements Visitors {
  // The parts that the loop, the health and the messages share.
  final CatalogMachine machine;
  final ClusterView view;
  final FeedRequests feedRequests;
  final Couriers couriers;
  final ShardSplits splits;
  final SplitCalls splitCalls;
  final NodeRouters routers;
  final FormerVotes votes;
  final GroupEndings endings;
  final Registration registration;
  final Arrival arrival;
  final SelfDrain drain;
  final RequiredGroups required;
  final ReplicaRemoval removal;
  final CatalogLoading loading;
  final Tasks tasks;
  final Outages outages;
  final TypeVersions typeVersions;
  final Planner planner;
  final PreferenceWatch preferences;
  final OpenFailures openFailures;
  final LocalReplicas replicas;
  final Joining joining;
  final HostedGroups groups;
  final JoinedCluster cluster;
  final Surveys surveys;
  final NewGroups newGroups;

  private final RunLoop loop;
  private final ManagementLoop management;
  private final ManagedHealth health;
  private final RoutedCalls requests;
  private final CatalogCalls calls;
  private final CatalogImports imports;

  /**
   * Creates the stage, which does nothing before {@link #start}.
   *
   * @param informedPeers see {@link Arrival}
   * @param balancer receives the facts from the catalog that concern masters
   */
  public ManagedNode(
      NodeResources resources,
      JoinedCluster cluster,
      Network network,
      FactReader facts,
      IntFunction<Map<String, String>> attributes,
      HostedGroups groups,
      NodeCheckpoints checkpoints,
      LinkWatch links,
      ResultCounter results,
      Supplier<CompletableFuture<Set<Integer>>> informedPeers,
      Consumer<MasterPreferences> balancer) {
    this.groups = groups;
    this.cluster = cluster;
    NodeOptions options = resources.options();
    ManagedOptions managed = options.managed().orElseThrow();
    this.loop = resources.loops().ofManagement();
    Clock clock = resources.clock();
    this.machine =
        new CatalogMachine(
            resources.nodeId(), resources.world().disk(), this::checkSoon, resources.changes());
    this.view = new ClusterView(resources, machine::state, groups, facts, attributes);
    resources.labels().use(new CatalogLabels(machine::state));
    groups.use(new FactsInCatalog(view, this::onSealed));

    NearestReplicas nearest = new NearestReplicas(view, links);
    this.feedRequests = new FeedRequests(resources, view, nearest);
    this.newGroups = new NewGroups(view, clock, this::awaitKnownDeletions);
    RequestServer server = new RequestServer(resources, view, nearest, feedRequests, newGroups);
    this.routers = new NodeRouters(resources, network, view, server, results);
    this.loading = new CatalogLoading(resources);
    CatalogAccess access = new CatalogAccess(view, routers.ofCatalog(), loading);

    this.tasks =
        new Tasks(loop, clock, options.lease().dividedBy(2), this::checkSoon, resources.labels());
    MessageCalls betweenGroups = routers.messageCalls(RoutedCalls.DEFAULT_TIMEOUT);
    this.couriers = new Couriers(resources, view, access, betweenGroups);
    this.splits = new ShardSplits(resources, view, access);
    this.outages = new Outages(view, options);
    this.typeVersions = new TypeVersions(view, facts.peers());
    this.planner = new Planner(resources, view, machine, outages, typeVersions, tasks, access);
    this.preferences = new PreferenceWatch(view, options.lease().toNanos(), balancer);
    this.removal = new ReplicaRemoval(resources, groups);
    this.openFailures = new OpenFailures(view);
    this.votes = new FormerVotes(resources, network, view, groups);
    this.replicas =
        new LocalReplicas(
            resources,
            view,
            groups,
            tasks,
            access,
            removal,
            typeVersions,
            openFailures,
            votes,
            this::listen);
    this.surveys = new Surveys(resources, network, view, access, replicas::isOpening);
    this.endings = new GroupEndings(resources, view, access, surveys, betweenGroups);
    this.splitCalls = new SplitCalls(resources, view, access, surveys);
    Newcomers newcomers = new Newcomers(resources, view);
    this.joining = new Joining(resources, cluster, network, view, newcomers, this::joined);

    this.registration =
        new Registration(
            resources,
            joining.self(),
            view,
            tasks,
            access,
            new SizeReports(options, view, groups, tasks, access),
            typeVersions);
    this.arrival = new Arrival(resources, cluster, view, tasks, access, replicas, informedPeers);
    this.drain = new SelfDrain(resources, view, newcomers);
    this.required = new RequiredGroups(managed.requiredGroups(), view, outages);
    this.management = new ManagementLoop(resources, network, this);
    this.health = new ManagedHealth(clock, this, management, nearest);
    this.calls =
        new CatalogCalls(
            resources,
            view,
            access,
            endings,
            splitCalls,
            new Sources(resources, view, checkpoints),
            new LossSurvey(loop, view, access, betweenGroups),
            joining,
            newGroups,
            health);
    this.imports = new CatalogImports(managed.groupTypes().keySet(), view, access);
    this.requests = new RoutedCalls(resources, view, routers, calls);
  }

  /* The inputs of the loop, for the parts that are created before it. */

  private CompletableFuture<Void> awaitKnownDeletions() {
    return endings.awaitKnownDeletions();
  }

  private void onSealed(int group) {
    splits.onSealed(group);
  }

  private void checkSoon() {
    management.checkSoon();
  }

  private void listen(GroupOptions.Builder group) {
    management.listen(group);
  }

  private void joined(NodeCard card) {
    management.joined(card);
  }

  /* Access to the parts. */

  /** Begins to look for the cluster, or opens the replicas of a node that has joined it before. */
  public void start() {
    management.start();
  }

  /** See {@link SelfDrain#begin}. */
  public CompletableFuture<Void> drain() {
    return drain.begin();
  }

  /** See {@link SelfDrain#lookedAt}. */
  public long drainLookedAt() {
    return drain.lookedAt();
  }

  /** Begins no further steps. The future completes when that is so. */
  public CompletableFuture<Void> stop() {
    return management.stop();
  }

  public RoutedCalls requests() {
    return requests;
  }

  public HealthCheck.Managed health() {
    return health;
  }

  public CatalogImports imports() {
    return imports;
  }

  public Catalog catalog() {
    return calls;
  }

  /* Messages. Thread: network loop. */

  /** Takes requests, surveys or answers of another node. */
  public void receivedFromNode(int node, Envelope message) {
    if (FormerVotes.isFor(message)) {
      loop.execute(() -> votes.received(node, message));
    } else if (message.hasSurvey() || message.hasSurveyAnswer()) {
      loop.execute(() -> surveys.received(node, message));
    } else {
      routers.received(node, message);
    }
  }

  public void disconnected(int node) {
    routers.disconnected(node);
  }

  @Override
  public NodeCard card() {
    return joining.card();
  }

  @Override
  public void visited(NodeCard visitor) {
    joining.visitedBy(visitor);
  }

  @Override
  public void received(Requester client, List<GroupRequest> requests) {
    routers.received(client, requests);
  }
}
