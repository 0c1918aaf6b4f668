package io.github.skywalker.paxos;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.CloseableMachine;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.Feeds;
import io.github.skywalker.api.Formats;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.NodeStatistics;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Shards;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.OwnAddress;
import io.github.skywalker.network.feed.RoutedFeeds;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.RequestSender;
import io.github.skywalker.network.shards.Handles;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.feed.StaticFeeds;
import io.github.skywalker.paxos.group.proposals.ProposalCheck;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.managed.ManagedNode;
import io.github.skywalker.paxos.managed.RoutedCalls;
import io.github.skywalker.paxos.node.GroupRegistry;
import io.github.skywalker.paxos.node.ManagedRegistry;
import io.github.skywalker.paxos.node.NodeAccess;
import io.github.skywalker.paxos.node.NodeGroups;
import io.github.skywalker.paxos.node.NodePeers;
import io.github.skywalker.paxos.node.NodeShutdown;
import io.github.skywalker.paxos.node.OpenGroups;
import io.github.skywalker.paxos.node.PortCheck;
import io.github.skywalker.paxos.node.calls.BackupCalls;
import io.github.skywalker.paxos.node.calls.LocalControl;
import io.github.skywalker.paxos.node.calls.RemoteControl;
import io.github.skywalker.paxos.node.calls.ReplicaCalls;
import io.github.skywalker.paxos.node.peers.AddressWarnings;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.paxos.runtime.GuardedControl;
import io.github.skywalker.paxos.runtime.MachineLife;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.SystemWorld;
import io.github.skywalker.paxos.runtime.World;
import io.github.skywalker.proto.Envelope.MessageCase;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.MemoryAlarm;
import io.github.skywalker.util.Version;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node, which hosts the groups of one process. This class implements the {@link Node} interface:
 * it passes each call to a {@link Group} or to another part of the node.
 *
 * <p>{@link #start(NodeOptions)} opens the data directory and the groups. It builds the node in
 * three stages: {@link NodeResources}, {@link NodePeers} and {@link NodeGroups}. {@link
 * NodeShutdown} closes them.
 */
public final class PaxosNode implements Node {

  private static final Logger log = LoggerFactory.getLogger(PaxosNode.class);

  /** The time for which {@link #close()} waits for code of the application. */
  private static final Duration DEFAULT_CLOSE_TIMEOUT = Duration.ofSeconds(10);

  /** The time to wait for code of the application after an {@code OutOfMemoryError}. */
  private static final Duration OUT_OF_MEMORY_TIMEOUT = Duration.ofSeconds(2);

  private final NodeOptions options;
  private final NodeGroups nodeGroups;
  private final NodeShutdown shutdown;
  private final ClusterControl control;
  private final RoutedFeeds feeds;

  /** Null if the node has only static groups. */
  private final @Nullable ManagedNode managed;

  /** Stops the node when the JVM has run out of memory; null in simulations. */
  private volatile @Nullable MemoryAlarm memoryAlarm;

  // The tests of this package use these parts.
  final NodeResources resources;
  final NodePeers peers;
  final GroupRegistry groups;

  /** Whether the lack of memory was logged. Thread: memory alarm. */
  private boolean outOfMemoryLogged;

  static {
    NodeAccess.offer((options, world, stepObserver) -> {
      PaxosNode node = new PaxosNode(withNodeId(options, world), world, stepObserver);
      return new NodeAccess.Parts(node, node.resources, node.groups, node.shutdown);
    });
  }

  /** The version of the library, for example {@code 0.2.0}. */
  public static String version() {
    return Version.CURRENT;
  }

  /**
   * Starts a node. Blocks until the host name on which it listens resolves, and while it reads the
   * log. It logs its progress.
   *
   * @param options the node's identity, its data directory and its groups
   * @return the node, which the caller must close
   * @throws IOException if the data directory, the log or the address cannot be used, or if the
   *     port is {@linkplain NodeOptions#trustedNetwork unprotected}; the message names the problem,
   *     the place and the remedy. Each {@link CloseableMachine} of the options is closed then.
   */
  public static Node start(NodeOptions options) throws IOException {
    try {
      return start(PortCheck.checked(options), new SystemWorld());
    } catch (IOException | RuntimeException | Error failed) {
      options
          .groups()
          .forEach(group -> MachineLife.discard(group.id(), group.machines(), Labels.NONE));
      throw failed;
    }
  }

  /**
   * Starts a node of a managed cluster, with the defaults of all other {@link NodeOptions}. See
   * {@link #start(NodeOptions)}.
   */
  public static Node start(Path dataDirectory, ManagedOptions cluster) throws IOException {
    return start(NodeOptions.builder().dataDirectory(dataDirectory).managed(cluster).build());
  }

  private static Node start(NodeOptions options, World world) throws IOException {
    NodeOptions identified = withNodeId(options, world);
    String option = options.managed().isPresent() ? "ManagedOptions.address" : "NodeOptions.self";
    AddressWarnings.of(identified.self(), foundingMembers(options), option).ifPresent(log::warn);
    PaxosNode node = new PaxosNode(identified, world, StepObserver.NONE);
    node.memoryAlarm =
        MemoryAlarm.start(
            node.resources.loops().threadPrefix() + "out-of-memory", node::stopOutOfMemory);
    return node;
  }

  /** Gives a managed node the id in its data directory, or a new one. Rule J1. */
  static NodeOptions withNodeId(NodeOptions options, World world) throws IOException {
    if (options.managed().isEmpty()) {
      return options;
    }
    int stored =
        options.storage() == NodeOptions.Storage.MEMORY
            ? 0
            : NodeDirectory.storedNodeId(world.disk(), options.dataDirectory());
    int id =
        stored != 0
            ? stored
            : new SplittableRandom(world.seed())
                .nextInt(Labels.LEAST_RANDOM_NODE, 10 * Labels.LEAST_RANDOM_NODE);
    try {
      return options.withNodeId(id, () -> ownAddress(options.managed().orElseThrow()));
    } catch (UncheckedIOException failed) {
      throw failed.getCause();
    }
  }

  private static Address ownAddress(ManagedOptions options) {
    try {
      return OwnAddress.reaching(options.join().get(0));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private static List<Member> foundingMembers(NodeOptions options) {
    return options.groups().stream()
        .flatMap(group -> group.membership().stream())
        .flatMap(membership -> membership.members().stream())
        .toList();
  }

  PaxosNode(NodeOptions options, World world, StepObserver stepObserver) throws IOException {
    this.options = options;
    log.info(
        "Node {} starts with Skywalker {} in {}",
        options.self(),
        Version.CURRENT,
        options.dataDirectory());
    this.resources = NodeResources.open(options, world, stepObserver);
    OpenGroups open = new OpenGroups(resources.changes());
    NodePeers connected = null;
    try {
      connected = new NodePeers(resources, open);
      this.nodeGroups = new NodeGroups(resources, connected, open, stepObserver);
    } catch (IOException | RuntimeException | Error failed) {
      if (connected != null) {
        connected.close();
      }
      resources.close();
      throw failed;
    }
    String unfounded = resources.founding().obstacle();
    if (unfounded != null) {
      log.warn("Node {} waits: {}.", options.self(), unfounded);
    }
    this.peers = connected;
    this.groups = nodeGroups.registry;
    BackupCalls backups = new BackupCalls(this, resources, peers);
    this.managed = options.managed().isPresent() ? startManaged(backups) : null;
    LocalControl local = new LocalControl(this, resources, peers, nodeGroups, managed);
    this.feeds =
        managed != null
            ? managed.requests.feeds()
            : StaticFeeds.of(resources, groups::getUnlessClosed);
    this.shutdown = new NodeShutdown(resources, peers, nodeGroups, managed, feeds, local::end);

    RemoteControl remote = new RemoteControl(this, local, resources, peers, nodeGroups, managed);
    this.control = GuardedControl.of(remote, resources.loops().callbacks());
    peers.router.handle(
        (node, boot, message) -> {
          if (managed == null || !backups.received(node, message)) {
            remote.received(node, message);
          }
        },
        MessageCase.CONTROL_REQUEST,
        MessageCase.CONTROL_ANSWER);
  }

  Visits serveVisits(Function<Set<Integer>, byte[]> note) {
    if (managed != null) {
      throw new IllegalArgumentException("A managed node uses its visits to find its cluster");
    }
    peers.admission.serve(
        new Visits.Host(() -> note.apply(resources.storage().directory().peerIds())));
    return new Visits(peers.network, () -> {});
  }

  private ManagedNode startManaged(BackupCalls backups) {
    ManagedNode layer =
        new ManagedNode(
            resources,
            peers.cluster,
            peers.network,
            peers.facts,
            peers.admission::attributesOf,
            new ManagedRegistry(nodeGroups, peers.hosted),
            backups,
            nodeGroups.monitors.links,
            nodeGroups.services.results(),
            nodeGroups::informedPeers,
            nodeGroups.balancer::prefer);
    peers.router.handle(
        (node, boot, message) -> layer.receivedFromNode(node, message),
        MessageCase.REQUESTS,
        MessageCase.REPLIES,
        MessageCase.SURVEY,
        MessageCase.SURVEY_ANSWER);
    peers.router.listen(peer -> {}, layer::disconnected);
    peers.admission.serve(layer);
    nodeGroups.monitors.health.setManaged(layer.health);
    layer.start();
    return layer;
  }

  @Override
  public Formats formats() {
    return peers.formatUpgrade.formats();
  }

  /* Requests of users. */

  @Override
  public Member self() {
    return options.self();
  }

  @Override
  public String clusterName() {
    return options.clusterName();
  }

  @Override
  public Optional<LocalReplica> replica(int group) {
    return groups.get(group) == null
        ? Optional.empty()
        : Optional.of(new ReplicaCalls(group, groups, peers, managed));
  }

  @Override
  public SortedSet<Integer> groups() {
    return groups.all().stream().map(Group::id).collect(Collectors.toCollection(TreeSet::new));
  }

  @Override
  public GroupHandle group(String name) {
    return handles().group(name);
  }

  @Override
  public Shards shards(String name) {
    return handles().shards(name);
  }

  private Handles handles() {
    if (managed == null) {
      throw new IllegalStateException(
          "Only managed groups have names. Set NodeOptions.managed, or call the group by its id");
    }
    return managed.requests.handles();
  }

  @Override
  public void propose(int group, byte[] value, ProposeOptions how, ProposeCallback callback) {
    Objects.requireNonNull(value, "value");
    Objects.requireNonNull(how, "options");
    Objects.requireNonNull(callback, "callback");
    if (managed != null && managed.requests.isRouted(group) && !groups.isClosed()) {
      RequestSender sender = managed.requests.sender();
      sender.propose(GroupKey.of(group), value, how, RoutedCalls.DEFAULT_TIMEOUT, callback);
      return;
    }
    if (managed != null && group == Catalog.GROUP) {
      throw new IllegalArgumentException(
          "Group " + group + " is the catalog; change it with control().catalog()");
    }
    Group found = groups.get(group);
    boolean isClosed = groups.isClosed();
    if (isClosed || found == null) {
      ProposeResult refusal =
          ProposalCheck.notOpen(options.self().nodeId(), group, isClosed, resources.labels());
      nodeGroups.services.results().refused(refusal);
      callback.done(refusal);
    } else {
      found.proposals().propose(value, how, callback);
    }
  }

  @Override
  public CompletableFuture<ProposeResult> propose(int group, byte[] value, ProposeOptions how) {
    CompletableFuture<ProposeResult> result = newFuture(group);
    propose(group, value, how, result::complete);
    return result;
  }

  private CompletableFuture<ProposeResult> newFuture(int group) {
    if (managed != null && managed.requests.isRouted(group)) {
      return managed.requests.sender().newFuture(GroupKey.of(group));
    }
    Group found = groups.get(group);
    return found == null ? new CompletableFuture<>() : found.newFuture();
  }

  @Override
  public CompletableFuture<byte[]> query(int group, byte[] question, ReadConsistency consistency) {
    return query(group, OptionalInt.empty(), question, consistency);
  }

  @Override
  public CompletableFuture<byte[]> query(
      int group, int machineId, byte[] question, ReadConsistency consistency) {
    return query(group, OptionalInt.of(machineId), question, consistency);
  }

  private CompletableFuture<byte[]> query(
      int group, OptionalInt machine, byte[] question, ReadConsistency consistency) {
    Objects.requireNonNull(question, "question");
    Objects.requireNonNull(consistency, "consistency");
    if (managed != null && managed.requests.isRouted(group)) {
      return managed.requests.query(group, machine, question, consistency);
    }
    return groups.call(group, found -> found.reads().query(machine, question, consistency));
  }

  @Override
  public Feeds feeds() {
    return feeds;
  }

  @Override
  public Health health() {
    return nodeGroups.monitors.health.health();
  }

  @Override
  public NodeStatistics statistics() {
    return nodeGroups.monitors.statistics.read();
  }

  @Override
  public CompletableFuture<Void> ready() {
    return groups.isClosed()
        ? Completions.failed(Status.INVALID_NODE, "the node was closed")
        : nodeGroups.monitors.ready.await();
  }

  @Override
  public ClusterControl control() {
    return control;
  }

  /* The end. */

  @Override
  public void close() {
    var _ = close(DEFAULT_CLOSE_TIMEOUT);
  }

  @Override
  public boolean close(Duration timeout) {
    var _ = closeAsync();
    if (resources.loops().ownsCurrentThread()) {
      // A thread of the node cannot wait for its own end.
      Thread.ofPlatform()
          .name("closing node " + self().nodeId())
          .daemon()
          .start(() -> close(timeout));
      return false;
    }
    shutdown.awaitDrain();
    boolean ended = shutdown.await(timeout.toNanos());
    MemoryAlarm alarm = memoryAlarm;
    if (alarm != null) {
      alarm.close();
    }
    return ended;
  }

  /**
   * Halts all groups and closes the node after an {@code OutOfMemoryError}. The task that has
   * failed may have left a group in a wrong state, and other nodes can only take over if this one
   * is gone. If this method throws, the alarm calls it again.
   */
  private void stopOutOfMemory() {
    if (!outOfMemoryLogged) {
      log.error(
          "Node {} stops: the JVM has run out of memory. Restart the process with a larger heap.",
          options.self());
      outOfMemoryLogged = true;
    }
    groups.all().forEach(group -> group.shutdown().leaveAtOnce("the JVM has run out of memory"));
    var _ = shutdown.await(OUT_OF_MEMORY_TIMEOUT.toNanos());
  }

  /** Begins to close the node, and does not wait; see {@link NodeShutdown#begin}. */
  CompletableFuture<Void> closeAsync() {

    return shutdown.begin();
  }
}
