package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.ManagedOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The zones and options of the hosts in a managed cluster, and the clusters that they have joined.
 */
public final class ManagedHosts {

  public static final String TYPE = "counter";

  /** The time after which a node that is down is replaced, in the runs that wait for it. */
  private static final int REPLACE_LEASES = 3;

  private static final int FOUNDING_LEASES = 2;
  private static final int MOVE_LEASES = 10;

  /** Lets one node be down, and not two of seven. */
  private static final int FEW_DOWN_PERCENT = 10;

  private final Script script;
  private final int zones;
  private final int joinHosts;
  private final int maxMovesPerNode;
  private final int maxDownPercent;
  private final boolean replacesSoon;

  private final Set<Integer> witnessHosts;

  /** The ids of all nodes that have run as witnesses. */
  private final Set<Integer> witnessIds = new HashSet<>();

  /** The hosts whose present disks hold the id of the cluster. */
  private final Set<Host> joined = new HashSet<>();

  private String clusterId = "";

  /** A host that belongs to another cluster on purpose; null if there is none. */
  private Host stranger;

  /** Whether the stranger has only its own address to join. */
  private boolean isStrangerAlone;

  /** Changes the options of the next process of a host. */
  private final Map<Host, Consumer<ManagedOptions.Builder>> nextOptions = new HashMap<>();

  public ManagedHosts(Script script) {
    this.script = script;
    SplittableRandom random = script.random.split();
    Swarm swarm = script.swarm;
    if (swarm.isMixed()) {
      this.zones = swarm.has(Feature.ZONES) ? 3 : 1;
    } else {
      this.zones = random.nextBoolean() ? 3 : 1 + random.nextInt(4);
    }
    this.joinHosts = random.nextInt(5) == 0 ? 1 : 3;
    this.maxMovesPerNode = 1 << random.nextInt(4);
    this.maxDownPercent = random.nextBoolean() ? FEW_DOWN_PERCENT : 50;
    this.replacesSoon = random.nextInt(3) != 0;
    if (swarm.seed.scenario() == Scenario.MANAGED_WITNESSES) {
      this.witnessHosts = random.nextInt(4) == 0 ? Set.of(3) : Set.of(3, 6);
    } else if (swarm.has(Feature.WITNESSES)) {

      this.witnessHosts = Set.of(3);
    } else {
      this.witnessHosts = Set.of();
    }
  }

  /** With three zones, all witnesses are in one of them. */
  public boolean isWitness(Host host) {
    return witnessHosts.contains(host.id());
  }

  public boolean wasWitness(int nodeId) {
    return witnessIds.contains(nodeId);
  }

  public List<Host> fullHosts() {
    return script.hosts.stream().filter(host -> !isWitness(host)).toList();
  }

  public boolean hasThreeZones() {
    return zones == 3;
  }

  public String zone(Host host) {
    return "zone-" + host.id() % zones;
  }

  /** Returns the hosts at the join addresses. */
  public List<Host> joinHosts() {
    return script.hosts.subList(0, joinHosts);
  }

  /** Whether a node that stays down is replaced within a run. */
  public boolean replacesSoon() {
    return replacesSoon;
  }

  /** Whether two nodes that are down count as many. */
  public boolean areTwoMany() {
    return maxDownPercent == FEW_DOWN_PERCENT;
  }

  public long replaceNanos() {
    return replacesSoon ? REPLACE_LEASES * script.swarm.leaseNanos : Duration.ofDays(1).toNanos();
  }

  public static String address(Host host) {
    return host.member().host() + ":" + host.member().port();
  }

  public ManagedOptions options(Host host, GroupType type) {
    return builder(host, type).build();
  }

  public ManagedOptions.Builder builder(Host host, GroupType type) {
    List<Host> join = host == stranger && isStrangerAlone ? List.of(host) : joinHosts();
    ManagedOptions.Builder options =
        ManagedOptions.builder()
            .address(address(host))
            .zone(zone(host))
            .maxClients(Integer.MAX_VALUE)
            .join(join.stream().map(ManagedHosts::address).toArray(String[]::new))
            .foundingDelay(Duration.ofNanos(foundingNanos()))
            .replaceAfter(Duration.ofNanos(replaceNanos()))
            .maxDownPercent(maxDownPercent)
            .maxMovesPerNode(maxMovesPerNode)
            .moveTimeout(Duration.ofNanos(MOVE_LEASES * script.swarm.leaseNanos));
    if (!isWitness(host)) {
      options.clientsMaySubscribe(true).groupType(TYPE, type).groupType("unknown", type);
    }
    nextOptions.getOrDefault(host, same -> {}).accept(options);
    nextOptions.remove(host);
    return options;
  }

  /** Starts a host with other options than its usual ones. */
  public void start(Host host, Consumer<ManagedOptions.Builder> change) {
    nextOptions.put(host, change);
    host.start();
  }

  public long foundingNanos() {
    return FOUNDING_LEASES * script.swarm.leaseNanos;
  }

  /** Lets a host belong to another cluster, which it founds while it is alone. */
  public void setStranger(Host host, boolean isAlone) {
    stranger = host;
    isStrangerAlone = isAlone;
  }

  /** Expects a new id of the cluster on all hosts. */
  public void replaceCluster(String id) {
    clusterId = id;
  }

  /** Expects a new id of the cluster on all hosts, except on one that is lost. */
  public void replaceCluster(String id, Host lost) {
    clusterId = id;
    stranger = lost;
  }

  public static Layout layout(Host host) {
    return Script.node(host).control().catalog().layout();
  }

  /** Returns the cluster of a running node; empty if it has joined none. */
  public static String clusterOf(Host host) {
    return host.process().network().visitors().card().getClusterId();
  }

  /** Checks from now on that all nodes join the same cluster. Rules J2, J3. */
  public void watch() {
    for (Host host : script.hosts) {
      String id = host.isOpen() && host != stranger ? clusterOf(host) : "";
      if (host.isOpen() && isWitness(host)) {
        witnessIds.add(host.nodeId());
      }
      if (!id.isEmpty()) {
        joined.add(host);
        clusterId = clusterId.isEmpty() ? id : clusterId;
        if (!id.equals(clusterId)) {
          script
              .fabric
              .judge()
              .fail(
                  "one cluster",
                  "host %d belongs to %s, and others to %s",
                  host.id(),
                  id,
                  clusterId);
        }
      }
    }
    script.fabric.scheduler().after(script.swarm.leaseNanos / 4, this::watch);
  }

  public boolean hasJoined(Host host) {
    return joined.contains(host);
  }

  /**
   * Whether another join address keeps the id of the cluster. If all of them are empty while the
   * network fails, a second cluster cannot be prevented.
   */
  public boolean mayLoseDisk(Host host) {
    return joinHosts().stream()
        .anyMatch(other -> other != host && joined.contains(other) && other.isSound());
  }

  public void emptyDisk(Host host) {
    script.fabric.figures().count("emptied disks");
    renewDisk(host);
  }

  /** Gives a host an empty disk, which does not count as a fault. */
  public void renewDisk(Host host) {
    script.fabric.trace().event(host.id(), "gets an empty disk");
    joined.remove(host);
    host.renewDisk();
    host.setNodeId(host.id());
  }

  /** Returns the ids of the nodes whose disks are intact. */
  public Set<Integer> survivors() {
    return script.hosts.stream()
        .filter(Host::isSound)
        .map(Host::nodeId)
        .collect(Collectors.toSet());
  }
}
