package io.github.skywalker.api;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The identity, storage, limits and timing of one node.
 *
 * <p>Each accessor describes one option: its effect, its default and unit, and when to change it.
 * The method of {@link Builder} with the same name sets the option and states the allowed range.
 * The limits on waiting proposals, reads and messages bound the memory of the node. Increase one if
 * it is often reached while memory is free.
 *
 * <p>Beside the states of its machines, a node needs at most about this much heap:
 *
 * <ul>
 *   <li>140 MiB for caches, request ids, sessions and the outputs for repetitions.
 *   <li>45 KiB for each replica, of which an idle one without a feed takes a fifth, and 2 KiB for
 *       each group on other nodes.
 *   <li>32 KiB for each client.
 *   <li>For indexes: a hundredth of the size of the events on disk, two bytes for each request id
 *       and session, 16 bytes for each value in the three newest journal files, and up to 8 MiB for
 *       the outputs of machines that store their own state.
 *   <li>For queues, which fill only under overload or while a peer or machine is slow: four times
 *       {@link #maxPendingBytes}, twice {@link #maxBacklogBytes}, {@link #maxUnappliedBytes},
 *       {@link #maxResultBytes}, {@link #maxOutgoingBytes} for each other node, and {@link
 *       #maxIncomingBytes} for each group loop and for the log. Lower these options to fit a
 *       smaller heap, but leave room for the largest proposal.
 *   <li>While it lags, an eighth of the heap for the values for which it has voted.
 *   <li>A reserve for closing: 1/256 of the heap, between 8 and 128 MiB.
 * </ul>
 *
 * <p>After an {@link OutOfMemoryError} in the library, a machine or a callback, the node logs the
 * reason and closes. The error can destroy the result of a single call, whose callback then never
 * runs. With Netty 4.1, an error within Netty ends the network thread, so that the node needs a
 * restart.
 *
 * <p>Immutable. Thread: any.
 */
public final class NodeOptions {

  /** The {@link #clusterName} of nodes and clients that have no other. */
  public static final String DEFAULT_CLUSTER_NAME = "skywalker";

  private static final int DEFAULT_CATCH_UP_PIECE_BYTES = 256 << 10;
  private static final long WITNESS_LOG_BYTES = 4L << 30;

  /** Where a node stores its log. */
  public enum Storage {
    /** In files in the data directory. Acknowledged values survive a crash. The default. */
    JOURNAL,
    /**
     * In memory, for tests and temporary groups. A node that stops loses its votes, so it must not
     * be started again with the same id. It has no temporary files either, so its heap must hold
     * all request ids and sessions, and the events, outputs and answers of its largest batch.
     */
    MEMORY
  }

  private final Builder values;

  private NodeOptions(Builder builder) {
    this.values = builder;
  }

  /** Returns a builder in which every option has its default. */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * The options for a managed cluster, whose groups are created by name and placed by the cluster.
   *
   * <p>Default: empty, which means that the node has only the static groups of {@link #groups}.
   */
  public Optional<ManagedOptions> managed() {
    return Optional.ofNullable(values.managed);
  }

  /**
   * Returns options with an id for this node, at the address of {@link ManagedOptions#address}. A
   * managed node calls it when it starts.
   *
   * @param nodeId the id; ignored if {@link #self} is set
   */
  public NodeOptions withNodeId(int nodeId) {
    return withNodeId(nodeId, () -> Builder.required("self", null));
  }

  /**
   * Like {@link #withNodeId(int)}, for options that may lack an address.
   *
   * @param ownAddress called if neither {@link #self} nor {@link ManagedOptions#address} is set
   */
  public NodeOptions withNodeId(int nodeId, Supplier<Address> ownAddress) {
    if (values.self != null) {
      return this;
    }
    Address address = managed().flatMap(ManagedOptions::address).orElseGet(ownAddress);
    return values.copy().self(new Member(nodeId, address.host(), address.port())).build();
  }

  /**
   * The id of this node, and the address that other nodes connect to. Required, unless {@link
   * ManagedOptions#address} is set; then {@link Node#self} tells the id.
   */
  public Member self() {
    return Builder.required("self", values.self);
  }

  /**
   * The local address on which this node accepts connections.
   *
   * <p>The start waits until the node's own host name resolves, and up to two minutes until it
   * leads to this computer, because it may still lead to a former container. A numeric address of
   * another computer fails at once.
   *
   * <p>A node finds a new IP address of another one within seconds, despite the cache of the JVM.
   * For host names with fewer than four letters, and with {@code -Djdk.net.hosts.file}, that needs
   * the security properties {@code networkaddress.cache.ttl=2} and {@code
   * networkaddress.cache.negative.ttl=0}.
   *
   * <p>Default: the host and port of {@link #self}. Set it if the node is reached through another
   * address than its own, for example behind NAT or in a container.
   */
  public InetSocketAddress listen() {
    return values.listen != null
        ? values.listen
        : new InetSocketAddress(self().host(), self().port());
  }

  /**
   * Whether other computers may reach the port of this node: the address on which it listens is no
   * loopback address. That includes a wildcard, and a name that does not resolve yet. The method
   * may block while it resolves a name.
   */
  public boolean isBeyondLoopback() {
    InetSocketAddress local;
    if (values.listen != null || values.self != null) {
      local = listen();
    } else {
      // A node without an address takes the one by which it reaches the cluster.
      ManagedOptions managed = managed().orElseThrow();
      Address address = managed.address().orElseGet(() -> managed.join().get(0));
      local = new InetSocketAddress(address.host(), address.port());
    }
    return !isLoopback(local);
  }

  private static boolean isLoopback(InetSocketAddress address) {
    return !address.isUnresolved() && address.getAddress().isLoopbackAddress();
  }

  /**
   * Whether this node founds a cluster by itself while its data directory is empty. Otherwise it
   * waits until it finds an existing cluster, or for {@link ClusterControl#foundCluster}. It
   * applies to the static {@link #groups} of which the node is a founding member, and to a managed
   * cluster. The method may block while it resolves a name.
   *
   * <p>Default: {@link #isOnOneComputer}. With true, nodes that have lost their disks found a
   * second cluster if no other node reaches them.
   */
  public boolean mayFound() {
    return values.mayFound != null ? values.mayFound : isOnOneComputer();
  }

  /**
   * Whether only processes of this computer can reach the node: it is not {@linkplain
   * #isBeyondLoopback beyond loopback}, and its own address is a loopback address too. The method
   * may block while it resolves a name.
   */
  public boolean isOnOneComputer() {
    // A proxy can pass the calls of other computers to a port on loopback.
    Address own =
        values.self != null
            ? Address.of(values.self)
            : managed().flatMap(ManagedOptions::address).orElse(null);
    return !isBeyondLoopback()
        && (own == null || isLoopback(new InetSocketAddress(own.host(), own.port())));
  }

  /**
   * The directory in which this node stores its votes, log and checkpoints. Required. Each node
   * needs its own directory.
   *
   * <p>The volume needs at least {@link #diskReserveBytes}, 8 journal files, 1.25 times the
   * <i>linked</i> state, 2.25 times the <i>copied</i> state, and the events that consumers hold.
   * The linked state is the {@linkplain Checkpoint.Snapshot#isImmutable immutable files}, whose
   * quarter is for compactions. The copied state is the rest of a checkpoint; the next one is
   * written before the last one is deleted. On a larger volume, the node uses at most about the
   * {@linkplain #maxLogBytes bound of the log}, 3 further journal files, twice the linked state,
   * 3.25 times the copied state, the kept events and the {@linkplain #maxHistoryBytes history}.
   *
   * <p>Request ids and sessions beyond 16 MiB of the heap take up to 6 MB of the disk for each
   * group, or 25 MB with 100,000 callers, and stay on the heap while the disk is full. The outputs
   * of machines that store their own state take up to 35 MiB.
   *
   * <p>Only the owner can read the directory. New directories get the mode 0700, and each start
   * takes all rights of other users from this one. If it has another owner, as a volume with {@code
   * fsGroup} in Kubernetes, its entries become private instead. Existing parents keep their modes.
   * On Windows, files inherit the rights of their parent. For files of your own, use {@code
   * DataPaths.createPrivate} and {@code DataPaths.createFile}.
   *
   * <p>If the directory is deleted or moved while the node runs, all its groups halt.
   */
  public Path dataDirectory() {
    return Builder.required("dataDirectory", values.dataDirectory);
  }

  /**
   * The name of the cluster. All nodes of a cluster must have the same name, and nodes refuse
   * connections from another cluster.
   *
   * <p>Default: the {@linkplain TlsOptions#clusterName name in the certificate}, which the node
   * reads when it starts. Otherwise {@code skywalker}, but only on loopback: a node {@linkplain
   * #isBeyondLoopback beyond} does not start without a name.
   */
  public String clusterName() {
    return values.clusterName == null ? DEFAULT_CLUSTER_NAME : values.clusterName;
  }

  /** Whether the {@link #clusterName} was set. */
  public boolean hasClusterName() {
    return values.clusterName != null;
  }

  /** Returns a copy with this {@link #clusterName}. */
  public NodeOptions withClusterName(String name) {
    return values.copy().clusterName(name).build();
  }

  /**
   * The nodes from which this node learns the membership of groups that it joins.
   *
   * <p>Default: none. Set it on a node that joins groups of other founding members.
   */
  public List<Member> seeds() {
    return values.seeds;
  }

  /**
   * Tells by a node id whether that node only follows groups. The only member of a group halts when
   * a node calls that knows its id and address with another data directory, because it may have
   * founded a second cluster. A known follower is only refused in that case: it cannot continue the
   * earlier cluster. A node for whose own id the predicate is true halts no other node, unless it
   * is a member of a group. The predicate is asked during handshakes, on the network thread, and
   * must not block.
   *
   * <p>Default: true for no node.
   */
  public IntPredicate knownFollowers() {
    return values.knownFollowers;
  }

  /**
   * The groups that the node opens when it starts. {@link ClusterControl#createGroup} opens a group
   * later.
   *
   * <p>Default: none.
   */
  public List<GroupOptions> groups() {
    return values.groups;
  }

  /**
   * Whether this node is a witness. A witness votes like any member, but has no state machines,
   * never leads, and serves neither proposals nor reads. It keeps only the values that a full
   * replica still lacks, up to {@link #maxLogBytes}. It needs no {@link #groups} and no group
   * types: it opens the static groups of its {@link #seeds}, or the managed groups that the cluster
   * places on it. The data directory of a node keeps its role for good.
   *
   * <p>A witness may be a {@link ManagedOptions#join} address, beside at least one full node. With
   * {@link ManagedOptions#maxClients} and the same {@link ManagedOptions#maxClientValueBytes}, it
   * sends clients on to the full nodes. While all members run, its log has up to about 32 MiB for
   * each group.
   *
   * <p>In a static group whose founders are exactly the witness and its seeds, it is a member from
   * the start. In other groups, it begins as a follower. During a cut between sites with equal
   * priorities, the master of the first group decides which site leads.
   *
   * <p>Default: false. Set it on a small third site, beside two sites with full replicas.
   */
  public boolean witness() {
    return values.witness;
  }

  /**
   * Where the log is stored.
   *
   * <p>Default: {@link Storage#JOURNAL}. Use {@link Storage#MEMORY} only for tests and temporary
   * groups.
   */
  public Storage storage() {
    return values.storage;
  }

  /**
   * The duration of the leases that this node grants. While such a lease is live, this node
   * promises no ballot of a third node in the groups that the holder leads. So a master that fails
   * is replaced after about this time, and a master that pauses for longer loses its mastership.
   *
   * <p>Default: 2 s. Decrease it for a faster failover. Increase it if garbage collection or the
   * network pauses for longer.
   */
  public Duration lease() {
    return values.lease;
  }

  /**
   * The time between two heartbeats to each peer. A heartbeat renews the lease.
   *
   * <p>Default: a fifth of {@link #lease}. With the default, a lease survives the loss of two
   * consecutive heartbeats, even though its holder shortens it by {@link #maxClockDriftPpm}.
   */
  public Duration heartbeatPeriod() {
    return values.heartbeatPeriod != null ? values.heartbeatPeriod : values.lease.dividedBy(5);
  }

  /**
   * The average time after which this node tells each peer again the highest chosen instance of
   * every group. Lost messages are normally detected much sooner. This repetition also helps if a
   * node has recorded a wrong instance for a peer.
   *
   * <p>Default: 10 s. With more than 1,000 groups, the average time is this value for each 1,000
   * groups. There is seldom a reason to change it.
   */
  public Duration learnPeriod() {
    return values.learnPeriod;
  }

  /**
   * The drift bound: by how much, in millionths, the clock of any node may run faster than the
   * clock of any other node. A master shortens its lease by this bound. Only {@link
   * LocalReplica#isMaster} and {@link ReadConsistency#LEASE} depend on it.
   *
   * <p>Default: 200,000, which is 20 %: a lease of 2 s counts for 1.67 s. This covers two clocks
   * that chrony corrects in opposite directions. Chrony changes the rate of a clock by up to 83,333
   * millionths, so one clock can run 1.1818 times as fast as the other. The rest of the bound
   * covers the errors of the clocks themselves. Decrease it only if the clocks are known to be more
   * accurate.
   *
   * <p>The master uses its own bound, not the bounds of the nodes that grant the lease. While nodes
   * have different bounds, for example during a change of this option, the clock drift must stay
   * within the smallest of them.
   */
  public int maxClockDriftPpm() {
    return values.maxClockDriftPpm;
  }

  /**
   * The priority of this node as a master. The connected members with the highest priority share
   * the masters of all groups that have {@link GroupOptions#balanceMaster}. Another member leads
   * such a group only for a short time after an election, or while no member with a higher priority
   * is available. Among members with equal priorities, masters avoid those that need much longer to
   * reach a majority.
   *
   * <p>Default: 0 on each node. Increase it on nodes near the clients, or decrease it on nodes that
   * should not lead.
   */
  public int masterPriority() {
    return values.masterPriority;
  }

  /**
   * Short texts about this node, such as the address of your service, ordered by name. Other nodes,
   * all clients and the admin page can read them, so they must contain no secrets. See {@link
   * ClusterControl#attributes} and {@link GroupHandle#master}. They are not stored, and each start
   * can have others.
   *
   * <p>Default: none.
   */
  public Map<String, String> attributes() {
    return values.attributes;
  }

  /**
   * The number of threads that run the protocol of the groups. Each group belongs to one of them.
   * If there is only one such thread, it also serves the connections to other nodes. Otherwise,
   * these connections have their own thread.
   *
   * <p>Default: half the processors, at least 1. Increase it if these threads are busy all the
   * time.
   */
  public int groupLoops() {
    return values.groupLoops;
  }

  /**
   * The number of further threads that read, write and encrypt the open connections to other nodes
   * and clients. Each connection belongs to one of them. A node sends to each other node on one
   * connection and receives on another, so a cluster of three keeps four threads busy.
   *
   * <p>If the network thread is busy all the time, set twice the number of other nodes, or more for
   * many clients. Nodes with different numbers work together. The requests and replies of other
   * nodes always use one thread, and so does the routing of the queries of {@link Node#group};
   * {@link Node#query} with the id of a group avoids the latter.
   *
   * <p>Default: as many as {@link #groupLoops}, up to 16. With fewer than four group loops, or with
   * {@link #polling}, the default is 0: one thread serves all connections. That gives the lowest
   * latency under light load.
   */
  public int connectionLoops() {
    if (values.connectionLoops != null) {
      return values.connectionLoops;
    }
    return groupLoops() < 4 || !polling().isZero() ? 0 : Math.min(groupLoops(), 16);
  }

  /**
   * For how long the thread that serves the connections polls for more work before it sleeps.
   * Waking a thread takes longer than most messages, so polling lowers the latency of few proposals
   * in flight. It uses a processor meanwhile, but yields it to other threads. It has no effect with
   * Netty 4.1.
   *
   * <p>Default: zero. A time above that of a sync of the disk, such as 1 ms, polls under load, and
   * briefly after each heartbeat. A time above {@link #heartbeatPeriod} polls all the time, for a
   * node with a dedicated core.
   */
  public Duration polling() {
    return values.polling;
  }

  /**
   * The number of loops that run the state machines. Each group belongs to one of them, so a slow
   * machine delays only the groups on its own loop. The node starts one more thread than this, for
   * the loop that runs callbacks. Any of these threads can run any of these loops, but only one
   * thread at a time runs a given loop. So the thread that has run a machine can also run the
   * callback. Under light load, the thread that serves the connections runs these loops, too.
   *
   * <p>If a group has waited for 100 ms behind the calls of other groups, a spare thread continues
   * with the waiting groups. Each loop has up to 128 spare threads.
   *
   * <p>The groups of a loop take turns of 2 ms, and a turn executes at least one whole instance.
   * While busy groups fill the loop, each other group gets one turn in each round, and falls behind
   * if it needs more.
   *
   * <p>Default: 2. Increase it if machines need much processor time.
   */
  public int applyLoops() {
    return values.applyLoops;
  }

  /**
   * The executor that runs callbacks and listeners.
   *
   * <p>Managed groups whose ids differ by a multiple of 16 can share one sequence of callbacks.
   *
   * <p>Default: empty. Then a single loop of the library runs them. Set it if callbacks take long,
   * or must run on threads of the application.
   */
  public Optional<Executor> callbackExecutor() {
    return Optional.ofNullable(values.callbackExecutor);
  }

  /**
   * The size of one journal file, in bytes. The largest value and 4 KiB more must fit into half of
   * it. Disk space is freed in whole files, so decrease it if the disk is small.
   *
   * <p>Default: 64 MiB.
   */
  public int segmentBytes() {
    return values.segmentBytes;
  }

  /**
   * The free disk space, in bytes, that the log leaves unused. Before a new journal file would
   * leave less, groups take checkpoints early and delete the log that these cover, even what {@link
   * GroupOptions#keptInstances} would keep. If that is not enough, all groups pause on this node
   * until there is space again.
   *
   * <p>After a crash, or a close on a full disk, each group writes its last values again. If these
   * exceed about a quarter of the reserve, the nodes can stay paused, and refuse deletions too. So
   * with hundreds of groups, add the bytes of the proposals in flight and of one instance of each
   * group, and raise the reserve by several times that sum.
   *
   * <p>A group refuses no command while a majority has ample space, so a replica on a smaller disk
   * falls behind. If it lacks room for a second state, it deletes its own only while all other full
   * members run. The machine of a static group must override {@link
   * StateMachine#discardStoredState} for that, and {@code beforeDiscard} if its writes wait for
   * space.
   *
   * <p>Default: 256 MiB. Increase it if other programs on the disk need more space.
   */
  public long diskReserveBytes() {
    return values.diskReserveBytes;
  }

  /**
   * The size, in bytes, that the journal files of all groups together should not exceed. When three
   * quarters of it are used, groups take checkpoints early and delete the log that these cover,
   * even what {@link GroupOptions#keptInstances} would keep. Nodes that lag then receive a
   * checkpoint instead of log entries. The log becomes larger than this if a checkpoint takes too
   * long, or if a state machine does not support checkpoints.
   *
   * <p>Default: 512 MiB or more, as the state grows. The result is then {@link Long#MAX_VALUE}, and
   * the log keeps its newest 512 MiB, 8 journal files, or 2.5 times the size that the checkpoints
   * of all groups copy, whichever is largest. That bound overrides no option that the program has
   * set for a group. Set the option to keep more log for nodes that lag. On a {@link #witness}, the
   * default is 4 GiB or 8 journal files.
   *
   * <p>The node also bounds the commands that a start executes again, for all groups together: to
   * 100,000, to 100 for each group, or to one for each 100 bytes that the checkpoints copy,
   * whichever is largest. With many small groups, the checkpoints for these bounds lower the rate
   * of writes a little.
   */
  public long maxLogBytes() {
    if (values.maxLogBytes != 0) {
      return values.maxLogBytes;
    }
    return values.witness ? Math.max(WITNESS_LOG_BYTES, 8L * values.segmentBytes) : Long.MAX_VALUE;
  }

  /**
   * The most bytes on disk for the {@linkplain GroupOptions#historyTime history} of all groups of
   * this node. Beyond that, and whenever the disk is short of space, the oldest history is deleted.
   * A start does not read the history.
   *
   * <p>Default: 1 GiB. Zero keeps none.
   */
  public long maxHistoryBytes() {
    return values.maxHistoryBytes;
  }

  /**
   * The size of the largest network frame that this node sends or accepts, in bytes.
   *
   * <p>Default: 32 MiB. Use the same value on all nodes, because a node refuses larger frames.
   * Decrease it to limit the memory that a single message can take.
   */
  public int maxFrameBytes() {
    return values.maxFrameBytes;
  }

  /**
   * The number of bytes that may wait to be sent to one peer. Further messages to that peer are
   * dropped and reported to {@link NodeObserver#dropped}. The protocol repeats them if they are
   * needed. A quarter is reserved for heartbeats and votes. A quarter also bounds the unanswered
   * requests that the node relays for all its clients.
   *
   * <p>Default: a sixteenth of the heap, between 16 and 64 MiB.
   */
  public long maxOutgoingBytes() {
    return values.maxOutgoingBytes;
  }

  /**
   * The number of bytes of received messages that may wait for each group loop, or for the node to
   * open its groups. Further messages are dropped and reported to {@link NodeObserver#refused}. The
   * same happens while more than this number of bytes wait to be written to the log. The protocol
   * repeats the messages if they are needed. A quarter is reserved for heartbeats and votes.
   *
   * <p>Default: a sixteenth of the heap, between 16 and 64 MiB.
   */
  public long maxIncomingBytes() {
    return values.maxIncomingBytes;
  }

  /**
   * The number of proposals, in all groups together, that may wait for their result on this node.
   * Further proposals are refused with {@link Status#OVERLOADED}. Each group also has its own
   * limit: {@link GroupOptions#maxPendingProposals}. While proposals arrive faster than they are
   * answered, fewer can wait. On a managed node, this limit and those of bytes and reads have a
   * reserve of a quarter, for groups with few requests.
   *
   * <p>Default: 131,072.
   */
  public int maxPendingProposals() {
    return values.maxPendingProposals;
  }

  /**
   * The total size, in bytes, of the proposals, in all groups together, that may wait for their
   * result on this node. Further proposals are refused with {@link Status#OVERLOADED}. Each group
   * also has its own limit: {@link GroupOptions#maxPendingBytes}. The subscriptions of all clients
   * have a separate bound of this size, and so have their requests that are still arriving.
   *
   * <p>Default: an eighth of the heap, between 16 and 256 MiB.
   */
  public long maxPendingBytes() {
    return values.maxPendingBytes;
  }

  /**
   * The size, in bytes, of the unanswered {@linkplain Effects#send messages} of all replicas on
   * this node, from which their groups refuse further ones. The messages to one target are refused
   * from a quarter of this size. Commands that were proposed before can send further messages.
   * Those above the limit wait in the data directory.
   *
   * <p>Default: an eighth of the heap, between 16 and 256 MiB.
   */
  public long maxBacklogBytes() {
    return values.maxBacklogBytes;
  }

  /**
   * The heap, in bytes, for the results of all groups that wait for their receivers: the events of
   * commands that are being executed, and outputs and answers that are arrays of more than 1 KiB.
   * Further results wait in the data directory. With {@link Storage#MEMORY}, all wait on the heap.
   *
   * <p>Default: an eighth of the heap, between 16 and 256 MiB.
   */
  public long maxResultBytes() {
    return values.maxResultBytes;
  }

  /**
   * The heap, in bytes, for the chosen values of all groups that their machines have not executed
   * yet. Further values are read from the log when the machines reach them. A group keeps no more
   * than is still free, and no more than {@link GroupOptions#maxUnappliedBytes}.
   *
   * <p>Default: an eighth of the heap, between 16 and 256 MiB.
   */
  public long maxUnappliedBytes() {
    return values.maxUnappliedBytes;
  }

  /**
   * The number of read barriers, in all groups together, that may wait on this node. Further ones
   * fail with {@link Status#OVERLOADED}. Each group also has its own limit: {@link
   * GroupOptions#maxPendingReads}.
   *
   * <p>Default: 131,072.
   */
  public int maxPendingReads() {
    return values.maxPendingReads;
  }

  /**
   * The number of incoming connections that may be open at once. Each peer opens up to two.
   *
   * <p>Default: 256. Increase it for clusters of more than 100 nodes.
   */
  public int maxConnections() {
    return values.maxConnections;
  }

  /**
   * The number of groups on this node that may try to elect a new master at the same time. The
   * others wait, and those with a waiting request go first. Without this limit, thousands of groups
   * that lose their master together would delay each other until every election times out.
   *
   * <p>Default: 256. While many ballots fail, the node uses a lower number by itself.
   */
  public int maxContendingGroups() {
    return values.maxContendingGroups;
  }

  /**
   * Whether connections use the socket option {@code TCP_NODELAY}.
   *
   * <p>Default: true. False saves packets and adds latency.
   */
  public boolean tcpNoDelay() {
    return values.tcpNoDelay;
  }

  /**
   * The certificate and key files for TLS between nodes.
   *
   * <p>A connection ends within five seconds when the certificate of its other end expires, is
   * revoked or loses its authority. So the node warns in the last 30 days of its certificate or of
   * an issuer's, or in the last quarter of a validity below 120 days.
   *
   * <p>Default: empty, which means no encryption. A node {@linkplain #isBeyondLoopback beyond
   * loopback} then needs {@link #trustedNetwork}.
   */
  public Optional<TlsOptions> tls() {
    return Optional.ofNullable(values.tls);
  }

  /**
   * The application's own TLS between nodes. It excludes {@link #tls} and {@link #managed}.
   *
   * <p>Default: empty.
   */
  public Optional<TlsProvider> tlsProvider() {
    return Optional.ofNullable(values.tlsProvider);
  }

  /**
   * Whether this node, although it has TLS, also connects with nodes and clients without TLS. Its
   * port is then as open as without TLS, and its health has a warning.
   *
   * <p>Default: false. Set it only while a running cluster changes to TLS: restart one node after
   * the other with TLS and this option, then the clients with TLS, and then the nodes without this
   * option.
   */
  public boolean tlsAllowPlain() {
    return values.tlsAllowPlain;
  }

  /**
   * Whether you trust every program that can reach the port of this node. Such a program can join
   * the cluster, and read, change and delete all data. A node {@linkplain #isBeyondLoopback beyond
   * loopback} starts only with TLS or with this statement. It has no effect on a node with TLS.
   *
   * <p>Default: false.
   */
  public boolean trustedNetwork() {
    return values.trustedNetwork;
  }

  /**
   * Decides whether the groups of the service can be backed up together. Give all full nodes the
   * same guard. A witness asks a full node.
   *
   * <p>Default: {@link BackupGuard#NONE}.
   */
  public BackupGuard backupGuard() {
    return values.backupGuard;
  }

  /**
   * The name of the cluster in the URIs of certificates. Another name lets a new cluster use the
   * certificates of an earlier one. It must be the same on all nodes.
   *
   * <p>Default: {@link #clusterName}.
   */
  public String tlsClusterName() {
    return values.tlsClusterName == null ? clusterName() : values.tlsClusterName;
  }

  /**
   * The longest pause before the first attempt to reconnect to a peer. The actual pause is random.
   * The longest pause doubles with each failed attempt, up to 20 times this value. It is at most 4
   * times this value while nothing listens at the address of a member.
   *
   * <p>Default: 50 ms. Increase it to reduce the number of attempts while a peer is down.
   */
  public Duration reconnectPeriod() {
    return values.reconnectPeriod;
  }

  /**
   * The rate, in bytes per second, at which this node reads and sends old log entries and
   * checkpoints to nodes that have fallen behind. The limit applies to all these nodes together.
   * Votes and heartbeats use a separate connection.
   *
   * <p>Default: 64 MiB per second. Decrease it if catching up slows down normal traffic.
   */
  public long catchUpBytesPerSecond() {
    return values.catchUpBytesPerSecond;
  }

  /**
   * The pause between two rounds in which this node verifies the {@linkplain
   * Checkpoint.Snapshot#isImmutable immutable files} of its groups. A round reads at most 8 MiB per
   * second. The first one begins a minute after the start, or after this pause if it is shorter.
   *
   * <p>Default: 1 day. Decrease it to find damage sooner.
   */
  public Duration fileCheckPause() {
    return values.fileCheckPause;
  }

  /**
   * The largest size of the pieces, in bytes, in which this node requests a checkpoint from another
   * node. Their size and number adapt to the link.
   *
   * <p>Default: 256 KiB, or half of {@link #maxFrameBytes} if that is less.
   */
  public int catchUpPieceBytes() {
    return values.catchUpPieceBytes == 0
        ? Math.min(DEFAULT_CATCH_UP_PIECE_BYTES, values.maxFrameBytes / 2)
        : values.catchUpPieceBytes;
  }

  /**
   * The receiver of metrics and events.
   *
   * <p>Default: {@link NodeObserver#NONE}.
   */
  public NodeObserver observer() {
    return values.observer;
  }

  /**
   * Returns the number of writes that the service has executed through this node, for the rate on
   * the admin page. Set it if one proposal carries several writes. It must not decrease or block.
   * Thread: any.
   *
   * <p>Default: empty, which counts the proposals that end with {@link Status#OK}.
   */
  public Optional<LongSupplier> writeCount() {
    return Optional.ofNullable(values.writeCount);
  }

  /**
   * Checks that a group can be opened on this node. {@link Builder#build} makes the same check for
   * the groups that the node opens when it starts.
   *
   * @param group the options of the group
   * @throws IllegalArgumentException if the options of the group and of this node contradict each
   *     other: the group has neither a founding membership nor a node to learn one from, or its
   *     values do not fit into a frame, a journal file or the limit for pending bytes
   */
  public void checkFits(GroupOptions group) {
    new NodeOptionsCheck(this).checkGroup(self(), group);
  }

  /**
   * Sets and checks the options of a node. A value outside the stated range is refused with an
   * {@link IllegalArgumentException}. Not thread-safe.
   */
  public static final class Builder implements Cloneable {

    private @Nullable Member self;
    private @Nullable ManagedOptions managed;
    private @Nullable InetSocketAddress listen;
    private @Nullable Path dataDirectory;
    private @Nullable String clusterName;
    private List<Member> seeds = List.of();
    private IntPredicate knownFollowers = node -> false;
    private List<GroupOptions> groups = new ArrayList<>();
    private boolean witness;
    private Storage storage = Storage.JOURNAL;
    private Duration lease = Duration.ofSeconds(2);
    private @Nullable Duration heartbeatPeriod;
    private Duration learnPeriod = Duration.ofSeconds(10);
    private int maxClockDriftPpm = 200_000;
    private int masterPriority;
    private Map<String, String> attributes = Map.of();
    private int groupLoops = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    private @Nullable Integer connectionLoops;
    private int applyLoops = 2;
    private Duration polling = Duration.ZERO;
    private @Nullable Executor callbackExecutor;
    private int segmentBytes = 64 << 20;
    private long diskReserveBytes = 256L << 20;
    private long maxLogBytes; // 0 means the default.
    private long maxHistoryBytes = 1L << 30;
    private int maxFrameBytes = 32 << 20;
    private long maxOutgoingBytes = HeapShare.of(16, 64L << 20);
    private long maxIncomingBytes = HeapShare.of(16, 64L << 20);
    private int maxPendingProposals = 1 << 17;
    private long maxPendingBytes = HeapShare.of(8, 256L << 20);
    private long maxBacklogBytes = HeapShare.of(8, 256L << 20);
    private long maxResultBytes = HeapShare.of(8, 256L << 20);
    private long maxUnappliedBytes = HeapShare.of(8, 256L << 20);
    private int maxPendingReads = 1 << 17;
    private int maxConnections = 256;
    private int maxContendingGroups = 256;
    private boolean tcpNoDelay = true;
    private @Nullable TlsOptions tls;
    private @Nullable TlsProvider tlsProvider;
    private @Nullable String tlsClusterName;
    private boolean tlsAllowPlain;
    private boolean trustedNetwork;
    private @Nullable Boolean mayFound;
    private BackupGuard backupGuard = BackupGuard.NONE;
    private Duration reconnectPeriod = Duration.ofMillis(50);
    private long catchUpBytesPerSecond = 64L << 20;
    private Duration fileCheckPause = Duration.ofDays(1);
    private int catchUpPieceBytes; // 0 means the default.
    private NodeObserver observer = NodeObserver.NONE;
    private @Nullable LongSupplier writeCount;

    private Builder() {}

    /** Sets {@link NodeOptions#self}. */
    public Builder self(Member member) {
      this.self = member;
      return this;
    }

    /** Sets {@link NodeOptions#managed}. */
    public Builder managed(ManagedOptions options) {
      this.managed = options;
      return this;
    }

    /** Sets {@link NodeOptions#listen}. */
    public Builder listen(InetSocketAddress address) {
      this.listen = address;
      return this;
    }

    /** Sets {@link NodeOptions#dataDirectory}. Required. */
    public Builder dataDirectory(Path directory) {
      this.dataDirectory = directory;
      return this;
    }

    /** Sets {@link NodeOptions#clusterName}: not blank, and at most 128 characters. */
    public Builder clusterName(String name) {
      this.clusterName = Checks.notBlank("NodeOptions.clusterName", name);
      Checks.that(
          name.length() <= 128,
          "NodeOptions.clusterName must have at most 128 characters; got " + name.length());
      return this;
    }

    /** Sets {@link NodeOptions#seeds}. */
    public Builder seeds(List<Member> members) {
      this.seeds = List.copyOf(members);
      return this;
    }

    /** Sets {@link NodeOptions#knownFollowers}. */
    public Builder knownFollowers(IntPredicate isFollower) {
      this.knownFollowers = isFollower;
      return this;
    }

    /** Adds a group to {@link NodeOptions#groups}. */
    public Builder group(GroupOptions group) {
      groups.add(group);
      return this;
    }

    /** Adds several groups to {@link NodeOptions#groups}. */
    public Builder groups(Collection<GroupOptions> more) {
      groups.addAll(List.copyOf(more));
      return this;
    }

    /** Sets {@link NodeOptions#witness}. */
    public Builder witness(boolean isWitness) {
      this.witness = isWitness;
      return this;
    }

    /** Sets {@link NodeOptions#storage}. */
    public Builder storage(Storage where) {
      this.storage = where;
      return this;
    }

    /** Sets {@link NodeOptions#lease}: 100 ms to 1 minute. */
    public Builder lease(Duration time) {
      this.lease =
          Checks.between("NodeOptions.lease", time, Duration.ofMillis(100), Duration.ofMinutes(1));
      return this;
    }

    /** Sets {@link NodeOptions#heartbeatPeriod}: 10 ms to a third of the lease. */
    public Builder heartbeatPeriod(Duration time) {
      this.heartbeatPeriod =
          Checks.between(
              "NodeOptions.heartbeatPeriod", time, Duration.ofMillis(10), Duration.ofSeconds(20));
      return this;
    }

    /** Sets {@link NodeOptions#learnPeriod}: 10 ms to 1 hour. */
    public Builder learnPeriod(Duration time) {
      this.learnPeriod =
          Checks.between(
              "NodeOptions.learnPeriod", time, Duration.ofMillis(10), Duration.ofHours(1));
      return this;
    }

    /** Sets {@link NodeOptions#maxClockDriftPpm}: 0 to 1,000,000, which means twice as fast. */
    public Builder maxClockDriftPpm(int millionths) {
      this.maxClockDriftPpm =
          Checks.between("NodeOptions.maxClockDriftPpm", millionths, 0, 1_000_000);
      return this;
    }

    /**
     * Sets one of the {@link NodeOptions#attributes}. A node has at most 16, whose names and values
     * have at most 1,024 bytes together in UTF-8.
     *
     * @param name consists of ASCII letters, digits, {@code .}, {@code _} and {@code -}
     * @param value any text without control characters and line breaks
     */
    public Builder attribute(String name, String value) {
      this.attributes = Attributes.with(attributes, name, value);
      return this;
    }

    /** Sets {@link NodeOptions#masterPriority}: -100 to 100. */
    public Builder masterPriority(int priority) {
      this.masterPriority = Checks.between("NodeOptions.masterPriority", priority, -100, 100);
      return this;
    }

    /** Sets {@link NodeOptions#polling}: zero to one minute. */
    public Builder polling(Duration time) {
      this.polling =
          Checks.between("NodeOptions.polling", time, Duration.ZERO, Duration.ofMinutes(1));
      return this;
    }

    /** Sets {@link NodeOptions#groupLoops}: 1 to 256. */
    public Builder groupLoops(int threads) {
      this.groupLoops = Checks.between("NodeOptions.groupLoops", threads, 1, 256);
      return this;
    }

    /** Sets {@link NodeOptions#connectionLoops}: 0 to 256. */
    public Builder connectionLoops(int threads) {
      this.connectionLoops = Checks.between("NodeOptions.connectionLoops", threads, 0, 256);
      return this;
    }

    /** Sets {@link NodeOptions#applyLoops}: 1 to 256. */
    public Builder applyLoops(int threads) {
      this.applyLoops = Checks.between("NodeOptions.applyLoops", threads, 1, 256);
      return this;
    }

    /**
     * Sets {@link NodeOptions#callbackExecutor}. The node does not shut it down. The callbacks of
     * one group run in order, even if the executor runs tasks out of order. If the executor rejects
     * a task, the callback loop of the library runs it.
     */
    public Builder callbackExecutor(Executor executor) {
      this.callbackExecutor = executor;
      return this;
    }

    /** Sets {@link NodeOptions#segmentBytes}: 1 MiB to 1 GiB, a multiple of 8. */
    public Builder segmentBytes(int bytes) {
      this.segmentBytes = Checks.between("NodeOptions.segmentBytes", bytes, 1 << 20, 1 << 30);
      Checks.that(bytes % 8 == 0, "NodeOptions.segmentBytes must be a multiple of 8; got " + bytes);
      return this;
    }

    /** Sets {@link NodeOptions#diskReserveBytes}: at least 0. */
    public Builder diskReserveBytes(long bytes) {
      this.diskReserveBytes = Checks.atLeast("NodeOptions.diskReserveBytes", bytes, 0);
      return this;
    }

    /** Sets {@link NodeOptions#maxHistoryBytes}: 0 to 256 GiB. */
    public Builder maxHistoryBytes(long bytes) {
      this.maxHistoryBytes = Checks.between("NodeOptions.maxHistoryBytes", bytes, 0, 256L << 30);
      return this;
    }

    /** Sets {@link NodeOptions#maxLogBytes}: at least 8 times {@link NodeOptions#segmentBytes}. */
    public Builder maxLogBytes(long bytes) {
      this.maxLogBytes = Checks.atLeast("NodeOptions.maxLogBytes", bytes, 8 << 20);
      return this;
    }

    /**
     * Sets {@link NodeOptions#maxFrameBytes}: 64 KiB to 256 MiB, and at least 2 MiB if the node has
     * groups.
     */
    public Builder maxFrameBytes(int bytes) {
      this.maxFrameBytes = Checks.between("NodeOptions.maxFrameBytes", bytes, 64 << 10, 256 << 20);
      return this;
    }

    /** Sets {@link NodeOptions#maxOutgoingBytes}: at least 64 KiB. */
    public Builder maxOutgoingBytes(long bytes) {
      this.maxOutgoingBytes = Checks.atLeast("NodeOptions.maxOutgoingBytes", bytes, 64 << 10);
      return this;
    }

    /** Sets {@link NodeOptions#maxIncomingBytes}: at least 1 KiB. */
    public Builder maxIncomingBytes(long bytes) {
      this.maxIncomingBytes = Checks.atLeast("NodeOptions.maxIncomingBytes", bytes, 1 << 10);
      return this;
    }

    /** Sets {@link NodeOptions#maxPendingProposals}: at least 1. */
    public Builder maxPendingProposals(int count) {
      this.maxPendingProposals = Checks.atLeast("NodeOptions.maxPendingProposals", count, 1);
      return this;
    }

    /**
     * Sets {@link NodeOptions#maxPendingBytes}: at least {@link GroupOptions#maxProposalBytes} of
     * each group.
     */
    public Builder maxPendingBytes(long bytes) {
      this.maxPendingBytes = Checks.atLeast("NodeOptions.maxPendingBytes", bytes, 1);
      return this;
    }

    /** Sets {@link NodeOptions#maxBacklogBytes}: at least 1 KiB. */
    public Builder maxBacklogBytes(long bytes) {
      this.maxBacklogBytes = Checks.atLeast("NodeOptions.maxBacklogBytes", bytes, 1 << 10);
      return this;
    }

    /** Sets {@link NodeOptions#maxResultBytes}: at least 1 KiB. */
    public Builder maxResultBytes(long bytes) {
      this.maxResultBytes = Checks.atLeast("NodeOptions.maxResultBytes", bytes, 1 << 10);
      return this;
    }

    /** Sets {@link NodeOptions#maxUnappliedBytes}: at least 1. */
    public Builder maxUnappliedBytes(long bytes) {
      this.maxUnappliedBytes = Checks.atLeast("NodeOptions.maxUnappliedBytes", bytes, 1);
      return this;
    }

    /** Sets {@link NodeOptions#maxPendingReads}: at least 1. */
    public Builder maxPendingReads(int count) {
      this.maxPendingReads = Checks.atLeast("NodeOptions.maxPendingReads", count, 1);
      return this;
    }

    /** Sets {@link NodeOptions#maxConnections}: at least 8. */
    public Builder maxConnections(int count) {
      this.maxConnections = Checks.atLeast("NodeOptions.maxConnections", count, 8);
      return this;
    }

    /** Sets {@link NodeOptions#maxContendingGroups}: at least 1. */
    public Builder maxContendingGroups(int count) {
      this.maxContendingGroups = Checks.atLeast("NodeOptions.maxContendingGroups", count, 1);
      return this;
    }

    /** Sets {@link NodeOptions#tcpNoDelay}. */
    public Builder tcpNoDelay(boolean noDelay) {
      this.tcpNoDelay = noDelay;
      return this;
    }

    /** Sets {@link NodeOptions#tls}. */
    public Builder tls(TlsOptions files) {
      this.tls = files;
      return this;
    }

    /** Sets {@link NodeOptions#tlsProvider}. */
    public Builder tlsProvider(TlsProvider provider) {
      this.tlsProvider = provider;
      return this;
    }

    /** Sets {@link NodeOptions#tlsAllowPlain}. It needs {@link #tls} or {@link #tlsProvider}. */
    public Builder tlsAllowPlain(boolean isAllowed) {
      this.tlsAllowPlain = isAllowed;
      return this;
    }

    /** Sets {@link NodeOptions#trustedNetwork}. */
    public Builder trustedNetwork(boolean isTrusted) {
      this.trustedNetwork = isTrusted;
      return this;
    }

    /** Sets {@link NodeOptions#mayFound}. */
    public Builder mayFound(boolean foundsByItself) {
      this.mayFound = foundsByItself;
      return this;
    }

    /** Sets {@link NodeOptions#backupGuard}. */
    public Builder backupGuard(BackupGuard guard) {
      this.backupGuard = Objects.requireNonNull(guard, "NodeOptions.backupGuard");
      return this;
    }

    /** Sets {@link NodeOptions#tlsClusterName}: not blank. */
    public Builder tlsClusterName(String name) {
      this.tlsClusterName = Checks.notBlank("NodeOptions.tlsClusterName", name);
      return this;
    }

    /** Sets {@link NodeOptions#reconnectPeriod}: 1 ms to 1 minute. */
    public Builder reconnectPeriod(Duration time) {
      this.reconnectPeriod =
          Checks.between(
              "NodeOptions.reconnectPeriod", time, Duration.ofMillis(1), Duration.ofMinutes(1));
      return this;
    }

    /** Sets {@link NodeOptions#fileCheckPause}: 1 ms to 365 days. */
    public Builder fileCheckPause(Duration time) {
      this.fileCheckPause =
          Checks.between(
              "NodeOptions.fileCheckPause", time, Duration.ofMillis(1), Duration.ofDays(365));
      return this;
    }

    /** Sets {@link NodeOptions#catchUpBytesPerSecond}: at least 64 KiB per second. */
    public Builder catchUpBytesPerSecond(long bytes) {
      this.catchUpBytesPerSecond =
          Checks.atLeast("NodeOptions.catchUpBytesPerSecond", bytes, 64 << 10);
      return this;
    }

    /**
     * Sets {@link NodeOptions#catchUpPieceBytes}: 1 KiB to 4 MiB, and at most half of {@link
     * NodeOptions#maxFrameBytes}.
     */
    public Builder catchUpPieceBytes(int bytes) {
      this.catchUpPieceBytes =
          Checks.between("NodeOptions.catchUpPieceBytes", bytes, 1 << 10, 4 << 20);
      return this;
    }

    /** Sets {@link NodeOptions#observer}. */
    @SuppressWarnings("ReferenceEquality") // The identity is meant.
    public Builder observer(NodeObserver hooks) {
      this.observer = hooks == NodeObserver.NONE ? hooks : new GuardedObserver(hooks);
      return this;
    }

    /** Sets {@link NodeOptions#writeCount}. */
    public Builder writeCount(LongSupplier count) {
      this.writeCount = count;
      return this;
    }

    /**
     * Checks the options against each other and builds them.
     *
     * @return the options; later calls on this builder do not change them
     * @throws IllegalArgumentException if a required option is missing, two groups have the same
     *     id, or two options contradict each other; the message names the options
     */
    public NodeOptions build() {
      if (managed == null) {
        required("self", self);
      }
      required("dataDirectory", dataDirectory);
      Checks.that(
          tlsProvider == null || (tls == null && managed == null),
          "NodeOptions.tlsProvider cannot be combined with tls or managed");
      Checks.that(
          !tlsAllowPlain || tls != null || tlsProvider != null,
          "NodeOptions.tlsAllowPlain needs tls or tlsProvider");
      if (heartbeatPeriod != null) {
        Checks.between(
            "NodeOptions.heartbeatPeriod (at most a third of the lease)",
            heartbeatPeriod,
            Duration.ofMillis(10),
            lease.dividedBy(3));
      }
      Builder copy = copy();
      copy.groups = List.copyOf(groups);
      NodeOptions options = new NodeOptions(copy);
      new NodeOptionsCheck(options).check(self);
      return options;
    }

    private Builder copy() {
      try {
        return (Builder) clone();
      } catch (CloneNotSupportedException impossible) {
        throw new AssertionError(impossible);
      }
    }

    private static <T> T required(String name, @Nullable T value) {
      if (value == null) {
        throw new IllegalArgumentException("NodeOptions." + name + " is required");
      }
      return value;
    }
  }
}
