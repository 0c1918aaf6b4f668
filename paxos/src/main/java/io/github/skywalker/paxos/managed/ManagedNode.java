package io.github.skywalker.paxos.managed;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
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
import java.time.Duration;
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
  public final HealthCheck.Managed health;
  public final RoutedCalls requests;
  public final Catalog catalog;
  public final CatalogImports imports;

  // The parts that the loop, the health and the messages share.
  final CatalogMachine machine;
  final ClusterView view;
  final NearestReplicas nearest;
  final FeedRequests feedRequests;
  final Couriers couriers;
  final ShardSplits splits;
  final NodeRouters routers;
  final FormerVotes votes;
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
  final ManagementLoop management;

  private final GroupEndings endings;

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
    this.machine =
        new CatalogMachine(
            resources.nodeId(), resources.world().disk(), this::checkSoon, resources.changes());
    this.view = new ClusterView(resources, machine::state, groups, facts, attributes);
    resources.labels().use(new CatalogLabels(machine::state));
    groups.use(new FactsInCatalog(view, this::onSealed));
    this.nearest = new NearestReplicas(view, links);
    this.feedRequests = new FeedRequests(view, nearest);
    this.newGroups = new NewGroups(view, this::awaitKnownDeletions);
    RequestServer server = new RequestServer(view, nearest, feedRequests, newGroups);
    this.routers = new NodeRouters(resources, network, view, server, results);
    this.loading = new CatalogLoading(resources.clock());
    CatalogAccess access = new CatalogAccess(view, routers.ofCatalog(), loading);
    Duration pause = resources.options().lease().dividedBy(2);
    this.tasks = new Tasks(view.loop(), view::now, pause, this::checkSoon, view.labels());
    MessageCalls betweenGroups = routers.messageCalls(RoutedCalls.DEFAULT_TIMEOUT);
    this.couriers = new Couriers(resources, view, access, betweenGroups);
    this.splits = new ShardSplits(view, access);
    this.outages = new Outages(view);
    this.typeVersions = new TypeVersions(view);
    this.planner = new Planner(view, machine, outages, typeVersions, tasks, access);
    this.preferences = new PreferenceWatch(view, balancer);
    this.removal = new ReplicaRemoval(view, groups);
    this.openFailures = new OpenFailures(view);
    this.votes = new FormerVotes(network, view, groups);
    this.replicas =
        new LocalReplicas(
            view, groups, tasks, access, removal, typeVersions, openFailures, votes, this::listen);
    this.surveys = new Surveys(network, view, access, replicas::isOpening);
    this.endings = new GroupEndings(view, access, surveys, betweenGroups);
    Newcomers newcomers = new Newcomers(view);
    this.joining = new Joining(cluster, network, view, newcomers, this::joined);
    SizeReports sizes = new SizeReports(view, groups, tasks, access);
    this.registration = new Registration(joining.self(), view, tasks, access, sizes, typeVersions);
    this.arrival = new Arrival(cluster, view, tasks, access, replicas, informedPeers);
    this.drain = new SelfDrain(view, newcomers);
    this.required = new RequiredGroups(view, outages);
    this.management = new ManagementLoop(network, this);
    ManagedHealth checks = new ManagedHealth(this);
    CatalogCalls calls =
        new CatalogCalls(
            view,
            access,
            endings,
            new SplitCalls(view, access, surveys),
            new Sources(view, checkpoints),
            new LossSurvey(view.loop(), view, access, betweenGroups),
            joining,
            newGroups,
            checks);
    this.health = checks;
    this.catalog = calls;
    this.imports = new CatalogImports(view, access);
    this.requests = new RoutedCalls(view, routers, calls);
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

  /* The start and the end. */

  /** Begins to look for the cluster, or opens the replicas of a node that has joined it before. */
  public void start() {
    management.start();
  }

  public CompletableFuture<Void> drain() {
    return drain.begin();
  }

  public long drainLookedAt() {
    return drain.lookedAt();
  }

  /** Begins no further steps. The future completes when that is so. */
  public CompletableFuture<Void> stop() {
    return management.stop();
  }

  /* Messages. Thread: network loop. */

  /** Takes requests, surveys or answers of another node. */
  public void receivedFromNode(int node, Envelope message) {
    if (FormerVotes.isFor(message)) {
      view.loop().execute(() -> votes.received(node, message));
    } else if (message.hasSurvey() || message.hasSurveyAnswer()) {
      view.loop().execute(() -> surveys.received(node, message));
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
