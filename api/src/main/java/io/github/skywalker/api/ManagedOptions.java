package io.github.skywalker.api;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The options of a node in a managed cluster, which places its groups on its nodes by itself. All
 * nodes have the same options, apart from address and zone. See {@link NodeOptions#managed}.
 *
 * <p>Immutable. Thread: any.
 */
public final class ManagedOptions {
  private static final int MAX_JOIN_ADDRESSES = 32;

  private final Builder values;

  private ManagedOptions(Builder builder) {
    this.values = builder;
  }

  /** Returns a builder in which every option has its default. */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * The address that other nodes and clients connect to.
   *
   * <p>Required, unless {@link NodeOptions#self} is set or the node is {@link #ephemeral}.
   */
  public Optional<Address> address() {
    return Optional.ofNullable(values.address);
  }

  /**
   * The zone of this node: the nodes that may fail together, such as a rack or an availability
   * zone. The replicas of a group are placed in different zones.
   *
   * <p>Default: {@code default}.
   */
  public String zone() {
    return values.zone;
  }

  /**
   * The addresses at which a node with an empty data directory looks for the cluster. If nodes run
   * at all of them, and none belongs to a cluster, {@link ClusterControl#foundCluster} founds one.
   * Each address must lead to one node, not to a load balancer. For {@link #ephemeral} nodes, a
   * host name stands for all its addresses.
   *
   * <p>Required. Name the same three nodes, in different zones, on all nodes.
   */
  public List<Address> join() {
    return values.join;
  }

  /**
   * The types of groups, by name. A node needs the type of each group that it gets.
   *
   * <p>Default: none.
   */
  public SortedMap<String, GroupType> groupTypes() {
    return Collections.unmodifiableSortedMap(values.groupTypes);
  }

  /**
   * Whether this node agrees to found a cluster without {@link ClusterControl#foundCluster}, while
   * its data directory is empty. The nodes at all {@link #join} addresses must agree. A node joins
   * an existing cluster in either case.
   *
   * <p>Default: empty, so that {@link NodeOptions#mayFound} decides.
   */
  public Optional<Boolean> mayFound() {
    return Optional.ofNullable(values.mayFound);
  }

  /**
   * For how long the empty nodes at the {@link #join} addresses wait for a call of an existing
   * cluster, before they found a new one. The nodes of a cluster call up to six times in this time.
   *
   * <p>Default: 4 s. Increase it if a node can be reached by the others much later than it starts.
   * Zero founds the cluster as soon as these nodes answer. Use it only if no other node can exist,
   * as on a developer's machine.
   */
  public Duration foundingDelay() {
    return values.foundingDelay;
  }

  /**
   * Whether this node loses its address and its disk when it stops, as a pod of a Deployment does.
   *
   * <ul>
   *   <li>A name in {@link #join} is resolved again at each attempt, to all its addresses. Without
   *       {@link #address}, the node listens on the port of the first one, at the local address
   *       that reaches it.
   *   <li>The node joins a cluster only if these addresses lead to most of its nodes, and to no
   *       other cluster. Fewer nodes suffice after two minutes, and an IP address counts at once.
   *   <li>{@link Node#close} first moves the replicas away; see {@link #drainTimeout}. A group for
   *       which there is no other node shrinks, and grows again with the next node.
   *   <li>If the node is down for three leases, its replicas are created elsewhere.
   * </ul>
   *
   * <p>A rollout that stops a node before it starts the next one leaves two members for a moment,
   * which survive no failure. A new node tries only one group of each type. If its machine throws
   * in another one, that group waits on the new nodes for a corrected release, and loses nothing.
   *
   * <p>Default: false.
   */
  public boolean ephemeral() {
    return values.ephemeral;
  }

  /**
   * The least number of empty {@link #ephemeral} nodes that found a cluster by themselves, if they
   * {@link #mayFound}. All of them must have found the same {@link #join} addresses for the {@link
   * #foundingDelay}. {@link ClusterControl#foundCluster} needs no such number.
   *
   * <p>If the DNS server lists only the empty nodes, and the running nodes cannot reach them, they
   * found a second cluster, with its own leaders and locks.
   *
   * <p>Default: 3.
   */
  public int foundingNodes() {
    return values.foundingNodes;
  }

  /**
   * The time in which a closing {@link #ephemeral} node moves its replicas away. It comes before
   * the other steps of {@link Node#close}, and is no part of their timeout. For up to a third of
   * it, the node waits for nodes that are just joining.
   *
   * <p>While a group would lose its last state or its majority with the node, the node stays beyond
   * this time, until the group has moved or the process is killed. It does not stay if no other
   * node does. If a new replica gains nothing on the writes of its group in this time, the node
   * slows these writes.
   *
   * <p>Default: 15 s. It is never above {@link #maxDrainTime}.
   */
  public Duration drainTimeout() {
    return maxDrainTime()
        .filter(limit -> limit.compareTo(values.drainTimeout) < 0)
        .orElse(values.drainTimeout);
  }

  /**
   * The longest time in which a closing {@link #ephemeral} node moves its replicas away, whatever
   * their progress. A group that still depends on the node then loses its majority or its state.
   *
   * <p>Default: no limit. Set it if the end of {@link Node#close} matters more than the data.
   */
  public Optional<Duration> maxDrainTime() {
    return Optional.ofNullable(values.maxDrainTime);
  }

  /**
   * The names of the groups without which the application cannot work. This node is {@linkplain
   * Node#ready ready} only while each of them exists and has a majority, also if it has no replica
   * of them. So the program must not wait for its readiness before it creates them. The name of
   * {@link Shards} requires all of them.
   *
   * <p>Default: none.
   */
  public SortedSet<String> requiredGroups() {
    return Collections.unmodifiableSortedSet(values.requiredGroups);
  }

  /**
   * The time after which the replicas of a node that is down are created on other nodes.
   *
   * <p>Each group needs a majority for that, and a running node without a replica of it. A node
   * that is down and has no replicas leaves the catalog after this time. If it starts again, it is
   * an ordinary node, even if it was drained.
   *
   * <p>Default: 5 minutes. It should be longer than the restart of a machine.
   */
  public Duration replaceAfter() {
    return values.replaceAfter;
  }

  /**
   * The largest share of the nodes, in percent, that may be down while replicas are created in
   * place of theirs. More failures at once suggest a fault of the network, and the copies could
   * overload the remaining nodes. A single node is always replaced. Nodes that were closed in order
   * and {@link #ephemeral} ones do not count.
   *
   * <p>Default: 35, which covers one of three equal zones.
   */
  public int maxDownPercent() {
    return values.maxDownPercent;
  }

  /**
   * The number of moves in which a node takes part at once. {@link
   * NodeOptions#catchUpBytesPerSecond} limits their bandwidth.
   *
   * <p>Default: 8, and tiny groups have {@linkplain #maxTinyMovesPerNode further places}.
   */
  public int maxMovesPerNode() {
    return values.maxMovesPerNode == 0 ? 8 : values.maxMovesPerNode;
  }

  /**
   * The number of moves in which a node takes part at once, if those beyond {@link
   * #maxMovesPerNode} replace or add members of groups with at most 1 MiB. It is never below that
   * option.
   *
   * <p>Default: 64, or {@link #maxMovesPerNode} if that is set.
   */
  public int maxTinyMovesPerNode() {
    return values.maxMovesPerNode == 0 && values.maxTinyMovesPerNode == 0
        ? 64
        : Math.max(maxMovesPerNode(), values.maxTinyMovesPerNode);
  }

  /**
   * The time without progress after which a move is cancelled. Progress is a further piece of a
   * checkpoint, or a lag of the new replica that is smaller than ever before. Its target then gets
   * no move of that group for the same time, so the group goes to another node if there is one.
   * Each timeout of a group doubles the time for its next move.
   *
   * <p>Default: 30 minutes. The target has ten times as long to verify and load a checkpoint.
   */
  public Duration moveTimeout() {
    return values.moveTimeout;
  }

  /**
   * The time after {@link Catalog#moveReplica} in which the group is not moved for balance. A new
   * master of the catalog counts from zero.
   *
   * <p>Default: 24 hours.
   */
  public Duration pinTime() {
    return values.pinTime;
  }

  /**
   * The number of clients that may be connected to this node. Clients whose requests another node
   * relays do not count.
   *
   * <p>While the node does not read a connection, that connection takes about 512 KiB of direct
   * memory. It also holds the small replies to its waiting requests, and one reply with events from
   * each node that the client uses through it.
   *
   * <p>Default: 0, so that the node accepts no clients, and serves no relayed ones.
   */
  public int maxClients() {
    return values.maxClients;
  }

  /**
   * Whether clients may use the {@link Feeds} of all groups through this node.
   *
   * <p>Default: false.
   */
  public boolean clientsMaySubscribe() {
    return values.clientsMaySubscribe;
  }

  /**
   * The types of which clients may create groups, each with a limit. A client is refused while the
   * cluster has that many groups of the type, including those that nodes have created.
   *
   * <p>Default: none.
   */
  public SortedMap<String, Integer> clientsMayCreate() {
    return Collections.unmodifiableSortedMap(values.clientsMayCreate);
  }

  /**
   * Decides which client may do what in which group. {@link #clientsMaySubscribe} and {@link
   * #clientsMayCreate} apply in addition. Only a node with a policy accepts a certificate that has
   * a {@linkplain TlsOptions#clientUri(String, String) name} in place of the common URI of clients.
   *
   * <p>Default: none, so that each client may use all groups.
   */
  public Optional<ClientPolicy> clientPolicy() {
    return Optional.ofNullable(values.clientPolicy);
  }

  /**
   * The size of the largest proposal or question of a client, in bytes.
   *
   * <p>Default: 1 MiB, like {@link GroupOptions#maxProposalBytes}, which applies too.
   */
  public int maxClientValueBytes() {
    return values.maxClientValueBytes;
  }

  /**
   * Sets and checks the options. A value outside the stated range is refused with an {@link
   * IllegalArgumentException}. Not thread-safe.
   */
  public static final class Builder implements Cloneable {
    private @Nullable Address address;
    private String zone = "default";
    private List<Address> join = List.of();
    private SortedMap<String, GroupType> groupTypes = new TreeMap<>();
    private @Nullable Boolean mayFound;
    private Duration foundingDelay = Duration.ofSeconds(4);
    private Duration replaceAfter = Duration.ofMinutes(5);
    private boolean ephemeral;
    private int foundingNodes = 3;
    private Duration drainTimeout = Duration.ofSeconds(15);
    private @Nullable Duration maxDrainTime;
    private SortedSet<String> requiredGroups = new TreeSet<>();
    private int maxDownPercent = 35;
    private int maxMovesPerNode; // 0 unless it is set.
    private int maxTinyMovesPerNode; // 0 unless it is set.
    private Duration moveTimeout = Duration.ofMinutes(30);
    private Duration pinTime = Duration.ofDays(1);
    private int maxClients;
    private boolean clientsMaySubscribe;
    private SortedMap<String, Integer> clientsMayCreate = new TreeMap<>();
    private @Nullable ClientPolicy clientPolicy;
    private int maxClientValueBytes = 1 << 20;

    private Builder() {}

    /** Sets {@link ManagedOptions#address}, as {@code host:port}. */
    public Builder address(String hostAndPort) {
      this.address = Address.parse(hostAndPort);
      return this;
    }

    /** Sets {@link ManagedOptions#zone}: see {@link Catalog#checkName}. */
    public Builder zone(String name) {
      this.zone = Catalog.checkName("ManagedOptions.zone", name.strip());
      return this;
    }

    /** Sets {@link ManagedOptions#join}: 1 to 32 addresses, as for {@link Address#parseAll}. */
    public Builder join(String... addresses) {
      this.join = Address.parseAll(addresses);
      Checks.between(
          "The number of addresses in ManagedOptions.join", join.size(), 1, MAX_JOIN_ADDRESSES);
      return this;
    }

    /** Adds a type to {@link ManagedOptions#groupTypes}; see {@link Catalog#checkName}. */
    public Builder groupType(String name, GroupType type) {
      Checks.that(
          groupTypes.putIfAbsent(
                  Catalog.checkName("ManagedOptions.groupType", name),
                  Objects.requireNonNull(type, "type"))
              == null,
          "ManagedOptions.groupType: two types have the name " + name);
      return this;
    }

    /** Sets {@link ManagedOptions#mayFound}. */
    public Builder mayFound(boolean agrees) {
      this.mayFound = agrees;
      return this;
    }

    /** Sets {@link ManagedOptions#foundingDelay}: 0, or 100 ms to 10 minutes. */
    public Builder foundingDelay(Duration time) {
      this.foundingDelay =
          Duration.ZERO.equals(time)
              ? time
              : Checks.between(
                  "ManagedOptions.foundingDelay",
                  time,
                  Duration.ofMillis(100),
                  Duration.ofMinutes(10));
      return this;
    }

    /** Sets {@link ManagedOptions#ephemeral}. */
    public Builder ephemeral(boolean isEphemeral) {
      this.ephemeral = isEphemeral;
      return this;
    }

    /** Sets {@link ManagedOptions#foundingNodes}: 1 to 1,000. */
    public Builder foundingNodes(int count) {
      this.foundingNodes = Checks.between("ManagedOptions.foundingNodes", count, 1, 1_000);
      return this;
    }

    /** Sets {@link ManagedOptions#drainTimeout}: 100 ms to one day. */
    public Builder drainTimeout(Duration time) {
      this.drainTimeout =
          Checks.between(
              "ManagedOptions.drainTimeout", time, Duration.ofMillis(100), Duration.ofDays(1));
      return this;
    }

    /** Sets {@link ManagedOptions#maxDrainTime}: 100 ms to one day. */
    public Builder maxDrainTime(Duration time) {
      this.maxDrainTime =
          Checks.between(
              "ManagedOptions.maxDrainTime", time, Duration.ofMillis(100), Duration.ofDays(1));
      return this;
    }

    /** Adds a name to {@link ManagedOptions#requiredGroups}; see {@link Catalog#checkName}. */
    public Builder requireGroup(String name) {
      requiredGroups.add(Catalog.checkName("ManagedOptions.requireGroup", name));
      return this;
    }

    /** Sets {@link ManagedOptions#replaceAfter}: 100 ms to 365 days. */
    public Builder replaceAfter(Duration time) {
      this.replaceAfter =
          Checks.between(
              "ManagedOptions.replaceAfter", time, Duration.ofMillis(100), Duration.ofDays(365));
      return this;
    }

    /** Sets {@link ManagedOptions#maxDownPercent}: 0 to 100. */
    public Builder maxDownPercent(int percent) {
      this.maxDownPercent = Checks.between("ManagedOptions.maxDownPercent", percent, 0, 100);
      return this;
    }

    /** Sets {@link ManagedOptions#maxMovesPerNode}: 1 to 256. */
    public Builder maxMovesPerNode(int count) {
      this.maxMovesPerNode = Checks.between("ManagedOptions.maxMovesPerNode", count, 1, 256);
      return this;
    }

    /** Sets {@link ManagedOptions#maxTinyMovesPerNode}: 1 to 256. */
    public Builder maxTinyMovesPerNode(int count) {
      this.maxTinyMovesPerNode =
          Checks.between("ManagedOptions.maxTinyMovesPerNode", count, 1, 256);
      return this;
    }

    /** Sets {@link ManagedOptions#moveTimeout}: 100 ms to 365 days. */
    public Builder moveTimeout(Duration time) {
      this.moveTimeout =
          Checks.between(
              "ManagedOptions.moveTimeout", time, Duration.ofMillis(100), Duration.ofDays(365));
      return this;
    }

    /** Sets {@link ManagedOptions#pinTime}: 100 ms to 365 days. */
    public Builder pinTime(Duration time) {
      this.pinTime =
          Checks.between(
              "ManagedOptions.pinTime", time, Duration.ofMillis(100), Duration.ofDays(365));
      return this;
    }

    /** Sets {@link ManagedOptions#maxClients}: at least 0. */
    public Builder maxClients(int count) {
      this.maxClients = Checks.atLeast("ManagedOptions.maxClients", count, 0);
      return this;
    }

    /** Sets {@link ManagedOptions#clientPolicy}. */
    public Builder clientPolicy(ClientPolicy policy) {
      this.clientPolicy = Objects.requireNonNull(policy, "ManagedOptions.clientPolicy");
      return this;
    }

    /** Sets {@link ManagedOptions#clientsMaySubscribe}. */
    public Builder clientsMaySubscribe(boolean may) {
      this.clientsMaySubscribe = may;
      return this;
    }

    /**
     * Adds a type to {@link ManagedOptions#clientsMayCreate}, with a limit of 1 to {@link
     * Catalog#MAX_GROUPS}.
     */
    public Builder clientsMayCreate(String type, int maxGroups) {
      clientsMayCreate.put(
          type,
          Checks.between(
              "The limit in ManagedOptions.clientsMayCreate", maxGroups, 1, Catalog.MAX_GROUPS));
      return this;
    }

    /** Sets {@link ManagedOptions#maxClientValueBytes}: 1 byte to 16 MiB. */
    public Builder maxClientValueBytes(int bytes) {
      this.maxClientValueBytes =
          Checks.between("ManagedOptions.maxClientValueBytes", bytes, 1, 16 << 20);
      return this;
    }

    /**
     * Builds the options.
     *
     * @return the options; later calls on this builder do not change them
     * @throws IllegalArgumentException if {@link ManagedOptions#join} is missing, or {@link
     *     ManagedOptions#clientsMayCreate} names an unknown type
     */
    public ManagedOptions build() {
      Checks.that(!join.isEmpty(), "ManagedOptions.join is required");
      for (String type : clientsMayCreate.keySet()) {
        Checks.that(
            groupTypes.containsKey(type),
            "ManagedOptions.clientsMayCreate names the unknown type \""
                + type
                + "\". Add it with groupType");
      }
      try {
        Builder copy = (Builder) clone();
        copy.groupTypes = new TreeMap<>(groupTypes);
        copy.requiredGroups = new TreeSet<>(requiredGroups);
        copy.clientsMayCreate = new TreeMap<>(clientsMayCreate);
        return new ManagedOptions(copy);
      } catch (CloneNotSupportedException impossible) {
        throw new AssertionError(impossible);
      }
    }
  }
}
