package io.github.skywalker.paxos.managed;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.MasterListener;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipListener;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.network.Network;
import io.github.skywalker.network.Network.AddressSource;
import io.github.skywalker.network.Visitors;
import io.github.skywalker.network.feed.FeedCalls;
import io.github.skywalker.network.feed.RoutedFeeds;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.RequestRouter;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.network.requests.RoutedGroup;
import io.github.skywalker.paxos.feed.StaticFeeds;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.paxos.managed.catalog.CatalogAccess;
import io.github.skywalker.paxos.managed.catalog.CatalogLoading;
import io.github.skywalker.paxos.managed.catalog.CatalogMachine;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.FactsInCatalog;
import io.github.skywalker.paxos.managed.catalog.HostedGroups;
import io.github.skywalker.paxos.managed.catalog.Layouts;
import io.github.skywalker.paxos.managed.catalog.Members;
import io.github.skywalker.paxos.managed.catalog.SizeReports;
import io.github.skywalker.paxos.managed.catalog.Tasks;
import io.github.skywalker.paxos.managed.messages.Couriers;
import io.github.skywalker.paxos.managed.messages.LossSurvey;
import io.github.skywalker.paxos.managed.messages.MessageCalls;
import io.github.skywalker.paxos.managed.messages.MessageHolds;
import io.github.skywalker.paxos.managed.moves.FailedReplicas;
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
import io.github.skywalker.paxos.masters.LinkWatch;
import io.github.skywalker.paxos.masters.MasterPreferences;
import io.github.skywalker.paxos.monitoring.HealthCheck;
import io.github.skywalker.paxos.monitoring.PeerGroups;
import io.github.skywalker.paxos.monitoring.PeerReplicas;
import io.github.skywalker.paxos.monitoring.SizeCheck;
import io.github.skywalker.paxos.peers.Grants;
import io.github.skywalker.paxos.runtime.LibraryCallback;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.NodeCard;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The last stage of a node in a managed cluster. It builds the parts of this package, and runs
 * their checks on the management loop: after each change of the catalog, and with each heartbeat
 * period.
 *
 * <p>Thread: any, unless a method says otherwise.
 */
public final class ManagedNode implements Visitors, HealthCheck.Managed {
  /** The timeout of requests to a group whose options this node does not have. */
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

  private static final int CATALOG_CHECKPOINT_INSTANCES = 2_000;

  /** Fits into the smallest segments, and holds the largest plan. */
  private static final int CATALOG_COMMAND_BYTES = 128 << 10;

  /** The steps of a start, after the node has joined its cluster. */
  private enum Phase {
    REPLAYING,
    CATCHING_UP,
    OPENING,
    /** The node has registered, and has opened its replicas once. */
    STARTED
  }

  private final RunLoop loop;
  private final Clock clock;
  private final long periodNanos;
  private final SizeCheck size = new SizeCheck();
  private final Duration catchUpTime;
  private final Network network;
  private final JoinedCluster cluster;
  private final CatalogMachine machine;
  private final ClusterView view;
  private final NearestReplicas nearest;
  private final Layouts layouts;
  private final RequestServer server;
  private final FeedRequests feedRequests;
  private final RoutedFeeds feeds;
  private final MessageHolds holds;
  private final Couriers couriers;
  private final NodeRouters routers;
  private final CatalogCalls calls;
  private final Surveys surveys;
  private final FormerVotes votes;
  private final GroupEndings endings;
  private final Registration registration;
  private final Arrival arrival;
  private final SelfDrain drain;
  private final RequiredGroups required;
  private final ReplicaRemoval removal;
  private final CatalogLoading loading;
  private final Tasks tasks;
  private final Outages outages;
  private final TypeVersions typeVersions;
  private final Planner planner;
  private final PreferenceWatch preferences;
  private final OpenFailures openFailures;
  private final LocalReplicas replicas;
  private final Joining joining;
  private final HostedGroups groups;
  private final Executor background;

  /**
   * Whether the node has started with static groups and without a cluster. It serves them at once.
   */
  private final boolean isConverting;

  private final AtomicBoolean isCheckDue = new AtomicBoolean();

  /** The row of each node as the network was last told. Thread: management loop. */
  private final Map<Integer, CatalogNode> told = new HashMap<>();

  /** The instance up to which the catalog must be replayed; -1 before it is open. */
  private long replayUpTo = -1;

  private boolean isStopped;

  private volatile Phase phase = Phase.REPLAYING;

  /**
   * Creates the stage, which does nothing before {@link #start}.
   *
   * @param balancer receives the facts from the catalog that concern masters
   * @param isOlder whether a connected node runs a version that does not know format 4
   */
  public ManagedNode(
      NodeResources resources,
      JoinedCluster cluster,
      Network network,
      PeerGroups peers,
      Grants grants,
      HostedGroups groups,
      NodeCheckpoints checkpoints,
      LinkWatch links,
      Consumer<MasterPreferences> balancer,
      IntPredicate isOlder) {
    NodeOptions options = resources.options();
    ManagedOptions managed = options.managed().orElseThrow();
    this.loop = resources.loops().ofManagement();
    this.clock = resources.clock();
    this.periodNanos = options.heartbeatPeriod().toNanos() / 2;
    this.catchUpTime = options.lease().multipliedBy(2);
    this.network = network;
    this.cluster = cluster;
    this.groups = groups;
    this.background = resources.loops().background();
    this.isConverting = cluster.card() == null && !groups.present().isEmpty();
    this.machine =
        new CatalogMachine(
            resources.nodeId(), resources.world().disk(), this::checkSoon, resources.changes());
    this.view = new ClusterView(resources, machine::state, groups, peers, grants);
    groups.use(new FactsInCatalog(view));
    this.layouts = new Layouts(view);
    this.nearest = new NearestReplicas(view, links);
    this.feedRequests = new FeedRequests(resources, view, nearest);
    this.server = new RequestServer(resources, view, nearest, feedRequests);
    this.routers = new NodeRouters(resources, network, view, server);
    this.loading = new CatalogLoading(resources);
    CatalogAccess access = new CatalogAccess(view, routers.ofCatalog(), loading);
    this.feeds = createFeeds(resources);
    this.tasks = new Tasks(loop, clock, options.lease().dividedBy(2), this::checkSoon);
    this.holds = new MessageHolds(view, tasks, access);
    MessageCalls betweenGroups = routers.messageCalls(DEFAULT_TIMEOUT);
    this.couriers = new Couriers(resources, view, access, holds, betweenGroups);
    this.outages = new Outages(view, options);
    this.typeVersions = new TypeVersions(view, peers);
    this.planner = new Planner(options, view, machine, outages, typeVersions, tasks, access);
    this.preferences = new PreferenceWatch(view, options.lease().toNanos(), balancer);
    this.removal = new ReplicaRemoval(resources, groups);
    this.openFailures =
        new OpenFailures(view, new PeerReplicas(resources.nodeId(), peers, grants, clock));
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
    this.surveys = new Surveys(resources, network, view, access, replicas::isOpening, isOlder);
    this.endings = new GroupEndings(resources, view, access, surveys);
    this.joining = new Joining(resources, cluster, network, view, this::joined);
    this.calls =
        new CatalogCalls(
            resources,
            view,
            access,
            endings,
            new Sources(view, checkpoints),
            new LossSurvey(loop, view, access, betweenGroups),
            joining,
            () -> layout(view.catalog().groups()),
            () -> layout(layouts.unsettled()));
    this.registration =
        new Registration(
            resources,
            joining.self(),
            view,
            tasks,
            access,
            new SizeReports(options, view, groups, tasks, access),
            typeVersions);
    this.arrival = new Arrival(resources, cluster, view, tasks, access);
    this.drain = new SelfDrain(resources, view);
    this.required = new RequiredGroups(managed.requiredGroups(), view);
  }

  private RoutedFeeds createFeeds(NodeResources resources) {
    FeedCalls routed = routers.feedCalls(DEFAULT_TIMEOUT);
    FeedCalls own = StaticFeeds.calls(resources, view::local);
    FeedCalls any =
        (key, call) ->
            (key.name().isEmpty() && !view.catalog().isManaged(key.id()) ? own : routed)
                .call(key, call);
    return new RoutedFeeds(
        resources.loops().ofHeartbeats(),
        clock,
        any,
        routers.watches(),
        resources.world().subscribers());
  }

  public RoutedFeeds feeds() {
    return feeds;
  }

  /** Begins to look for the cluster, or opens the replicas of a node that has joined it before. */
  public void start() {
    loop.execute(
        () -> {
          joining.start();
          checkPeriodically();
        });
  }

  /** See {@link SelfDrain#begin}. */
  public CompletableFuture<Void> drain() {
    return drain.begin();
  }

  /** Begins no further steps. The future completes when that is so. */
  public CompletableFuture<Void> stop() {
    return CompletableFuture.runAsync(
        () -> {
          isStopped = true;
          joining.stop();
          tasks.stop();
          loading.stop();
          endings.stop();
          votes.stop();
        },
        loop);
  }

  /** Ends the requests of this node that wait. */
  public CompletableFuture<Void> endRequests() {
    return routers.close("the node was closed");
  }

  /** Calls the callbacks behind one that blocks, on another thread. */
  public void answerRest() {
    routers.answerRest();
  }

  /* The checks. Thread: management loop. */

  private void joined(NodeCard card) {
    machine.found(card.getFoundersList());
    Stream.concat(Stream.of(card.getNode().getMember()), card.getNodesList().stream())
        .forEach(node -> network.know(Members.read(node), AddressSource.PEERS));
    check();
  }

  private void listen(GroupOptions.Builder group) {
    group
        .onMaster((MasterListener & LibraryCallback) (id, master) -> checkSoon())
        .onMembership(
            (MembershipListener & LibraryCallback)
                (id, membership) -> {
                  if (!membership.contains(view.self())) {
                    routers.left(id);
                  }
                  checkSoon();
                });
  }

  private void checkSoon() {
    if (isCheckDue.compareAndSet(false, true)) {
      // The pause collects the changes of many groups.
      loop.at(
          clock.nanos() + periodNanos / 10,
          () -> {
            isCheckDue.set(false);
            check();
          });
    }
  }

  private void checkPeriodically() {
    if (!isStopped) {
      loop.at(clock.nanos() + periodNanos, this::checkPeriodically);
      loading.expire(() -> String.valueOf(whyNotStarted()));
      check();
    }
  }

  private void check() {
    CatalogGroup row = view.catalog().group(Catalog.GROUP);
    Group catalog = view.local(Catalog.GROUP);
    if (isStopped || row == null) {
      return;
    }
    ByteString replacement = cluster.replacement();
    if (replacement != null) {
      tasks.run(Catalog.GROUP, "Replacing the catalog", () -> replaceCatalog(replacement));
      return;
    }
    if (catalog == null) {
      tasks.run(
          Catalog.GROUP,
          "Opening the catalog",
          () ->
              replicas.open(
                  row,
                  group ->
                      group
                          .machine(machine)
                          .maxProposalBytes(CATALOG_COMMAND_BYTES)
                          .checkpointInstances(CATALOG_CHECKPOINT_INSTANCES)
                          .keptInstances(CATALOG_CHECKPOINT_INSTANCES)
                          .balanceMaster(false)));
      return;
    }
    replayUpTo = replayUpTo < 0 ? catalog.view().chosenUpTo() : replayUpTo;
    if (catalog.applier().appliedUpTo() >= replayUpTo) {
      long now = clock.nanos();
      loading.loaded();
      connect();
      preferences.check(machine.changes(), catalog.view().newestKnown(), now);
      boolean isRegistered = registration.check(drain.departure(), now);
      if (phase == Phase.REPLAYING) {
        catchUp(catalog);
      }
      if (phase != Phase.CATCHING_UP && replicas.check(now) && isRegistered) {
        phase = Phase.STARTED;
        size.check(() -> view.catalog().nodes().count());
      }
      if (registration.isSettled()) {
        arrival.check(now);
      }
      holds.check(catalog.view().leads(), now);
      couriers.check();
      feedRequests.watches.checkAdditions();
      planner.check(outages.check(now), now);
    }
  }

  private CompletableFuture<Void> replaceCatalog(ByteString image) {
    List<Member> founders =
        Objects.requireNonNull(cluster.card()).getFoundersList().stream()
            .map(node -> Members.read(node.getMember()))
            .toList();
    return groups
        .replaceCatalog(Membership.founding(founders), CatalogMachine.FILE, image.toByteArray())
        .thenRunAsync(cluster::replaced, background);
  }

  /** Connects to all nodes of the catalog. */
  private void connect() {
    for (CatalogNode node : view.catalog().allNodes()) {
      int id = node.getMember().getNode();
      if (id == view.self() || node.equals(told.put(id, node))) {
        continue;
      }
      if (node.getState() != CatalogNode.State.REMOVED) {
        network.know(Members.read(node.getMember()), AddressSource.SEEDS);
      } else if (view.isUp(id)) {
        told.remove(id); // It registers again, or is forgotten when it is down.
      } else {
        network.forget(id);
      }
    }
  }

  /**
   * Lets a node that has replicas learn of deletions and recoveries before it opens them. It waits
   * for a limited time, since groups must serve without the catalog. Rule G10.
   */
  private void catchUp(Group catalog) {
    if (groups.present().stream()
        .noneMatch(id -> id != Catalog.GROUP && view.catalog().isManaged(id))) {
      phase = Phase.OPENING;
      return;
    }
    phase = Phase.CATCHING_UP;
    var unused =
        catalog
            .reads()
            .libraryBarrier(catchUpTime)
            .whenCompleteAsync(
                (applied, failure) -> {
                  phase = Phase.OPENING;
                  check();
                },
                loop);
  }

  /* Requests. */

  /** Whether the requests to a group are routed. The catalog takes none of users. */
  public boolean isRouted(int group) {
    return group != Catalog.GROUP && view.catalog().isManaged(group);
  }

  /** See {@link io.github.skywalker.api.Node#propose}. */
  public void propose(int group, byte[] value, ProposeOptions how, ProposeCallback callback) {
    Group own = view.local(group);
    routers
        .of(group)
        .propose(GroupKey.of(group), value, how, timeoutOf(own), limitsOf(own), callback);
  }

  /** Returns a future that the callback of a routed proposal will complete. */
  public <T> CompletableFuture<T> newFuture(int group) {
    return routers.of(group).newFuture(GroupKey.of(group));
  }

  /** See {@link io.github.skywalker.api.Node#group}. */
  public GroupHandle group(String name) {
    return new RoutedGroup(name, routers.ofNames(), feeds, calls::createGroup, DEFAULT_TIMEOUT);
  }

  /** Returns a running full member of a managed group; this node if it is one, or knows none. */
  public int hostOf(int group) {
    CatalogGroup row = view.catalog().group(group);
    Group own = view.local(group);
    boolean isMember =
        own != null && !own.isWitness() && own.view().membership().contains(view.self());
    int other = row == null || isMember ? 0 : view.otherServer(row, 0, 0);
    return other == 0 ? view.self() : other;
  }

  /** Only a node with a replica has the options of a group. */
  private static RequestRouter.Limits limitsOf(@Nullable Group group) {
    return group == null
        ? RequestRouter.Limits.NONE
        : new RequestRouter.Limits(
            group.options().maxPendingProposals(), group.options().maxPendingBytes());
  }

  /** See {@link io.github.skywalker.api.Node#query}. */
  public CompletableFuture<byte[]> query(
      int group, OptionalInt machine, byte[] question, ReadConsistency consistency) {
    return routers
        .of(group)
        .query(GroupKey.of(group), machine, question, consistency, timeoutOf(view.local(group)));
  }

  private static Duration timeoutOf(@Nullable Group group) {
    return group == null ? DEFAULT_TIMEOUT : group.options().proposeTimeout();
  }

  public Catalog catalog() {
    return calls;
  }

  private Layout layout(Collection<CatalogGroup> shown) {
    List<String> notes =
        Stream.of(
                Stream.of(whyNotStarted(), outages.held()),
                layouts.notesOnSpace(shown),
                FailedReplicas.report(view.catalog()).values().stream())
            .flatMap(part -> part)
            .filter(Objects::nonNull)
            .toList();
    return layouts.of(cluster.id(), shown, notes, nearest.zones().all());
  }

  /* The network. Thread: network loop. */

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
    loop.execute(() -> joining.met(visitor));
  }

  @Override
  public void received(Requester client, List<GroupRequest> requests) {
    server.received(client, requests);
  }

  /* Health. */

  @Override
  public @Nullable String obstacle() {
    return isConverting
        ? null
        : Stream.of(drain.obstacle(), whyNotStarted(), arrival.obstacle(), required.obstacle())
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
  }

  private @Nullable String whyNotStarted() {
    String unjoined = joining.obstacle();
    return unjoined != null || phase == Phase.STARTED
        ? unjoined
        : "this node has not registered in the catalog and opened its groups yet";
  }

  @Override
  public boolean isOptional(ReadOnlyGroup group) {
    if (!view.catalog().isManaged(group.id())) {
      return false;
    }
    CatalogGroup row = view.catalog().group(group.id());
    return group.id() == Catalog.GROUP
        || row == null
        || !row.getMembersList().contains(view.self())
        || !group.membership().contains(view.self());
  }

  @Override
  public Stream<HealthCheck.Unopened> unopened() {
    return openFailures.problems();
  }

  @Override
  public boolean cannotOpen() {
    return phase == Phase.STARTED && !openFailures.isEmpty();
  }

  @Override
  public List<Health.Problem> warnings() {
    SortedMap<String, SortedSet<Integer>> found = new TreeMap<>();
    SortedMap<Integer, String> steps = tasks.slow();
    steps.putAll(planner.warnings());
    steps.putAll(tasks.failures());
    steps.forEach(
        (key, why) ->
            found.computeIfAbsent(why, none -> new TreeSet<>()).add(key < 0 ? Catalog.GROUP : key));
    Stream.of(
            isConverting ? whyNotStarted() : null,
            outages.held(),
            registration.warning(),
            holds.warning(clock.nanos()))
        .filter(Objects::nonNull)
        .forEach(why -> found.put(why, new TreeSet<>(List.of(Catalog.GROUP))));
    FailedReplicas.report(view.catalog())
        .forEach((group, why) -> found.put(why, new TreeSet<>(List.of(group))));
    typeVersions.warnings().forEach(old -> found.put(old.reason(), old.groups()));
    removal.warning().ifPresent(kept -> found.put(kept.reason(), kept.groups()));
    return found.entrySet().stream()
        .map(each -> new Health.Problem(each.getValue(), each.getKey()))
        .toList();
  }
}
