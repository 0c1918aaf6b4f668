package io.github.skywalker.paxos.managed.moves;

import com.google.common.collect.Maps;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.network.requests.Silence;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.placement.Placement;
import io.github.skywalker.paxos.managed.placement.WitnessBounds;
import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.CatalogNode.Departure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * For how long the nodes have been down, and which of them are replaced. Rules G5, G24. Thread:
 * management loop.
 */
public final class Outages {
  /** The time after which an ephemeral node that is down is replaced. */
  private static final int EPHEMERAL_LEASES = 3;

  /** No node retires if fewer would stay, because it may return with its votes. */
  private static final int LEAST_STAYING = 3;

  /** The time after which a node that was only behind a silent connection has returned. */
  private static final long RETURN_NANOS = 2 * Silence.CLOSE_TICKS * Silence.TICK_NANOS;

  /** The time that the peers get to answer a node that has just started. */
  private static final long ANSWER_NANOS = Duration.ofSeconds(3).toNanos();

  /** The present outage of a node. */
  private static final class Outage {
    final long since;

    /** Whether this node has not seen the beginning. */
    final boolean mayBeOlder;

    /**
     * The last departure that the catalog has shown. If it is gone, the node runs behind a cut
     * link, and is not marked again.
     */
    Departure marked = Departure.STAYS;

    Outage(long since, boolean mayBeOlder) {
      this.since = since;
      this.mayBeOlder = mayBeOlder;
    }
  }

  private final ClusterView view;
  private final ManagedOptions options;
  private List<Placement.Site> lastSites = List.of();
  private volatile Map<Integer, Outage> outages = Map.of();
  private volatile Set<Integer> possiblyLost = Set.of();

  /** For each node that is up, the time since which this node has seen it so. */
  private Map<Integer, Long> upSince = Map.of();

  /** The time since which the last known master of the catalog has been up. */
  private volatile @Nullable Long masterSince;

  private volatile boolean areMany;
  private volatile @Nullable String held;

  public Outages(ClusterView view) {
    this.view = view;
    this.options = view.options();
  }

  /** Looks at all nodes that are not removed, and returns them for the placement. */
  public List<Placement.Site> check(long now) {
    List<CatalogNode> nodes = view.catalog().nodes().toList();
    Map<Integer, Outage> present = new HashMap<>();
    Map<Integer, Long> up = new HashMap<>();
    int active = 0;
    int down = 0;
    for (CatalogNode node : nodes) {
      int id = node.getMember().getNode();
      if (!view.isUp(id)) {
        Outage outage = outages.containsKey(id) ? outages.get(id) : new Outage(now, !wasListed(id));
        outage.marked =
            node.getDeparture() == Departure.STAYS ? outage.marked : node.getDeparture();
        present.put(id, outage);
      } else {
        up.put(id, upSince.getOrDefault(id, now));
      }
      if (Placement.Site.stays(node)) {
        active++;
        down += present.containsKey(id) && !isExplained(node) ? 1 : 0;
      }
    }
    upSince = up;
    CatalogGroup catalog = present.isEmpty() ? null : view.catalog().group(Catalog.GROUP);
    masterSince = catalog == null ? null : up.getOrDefault(view.leader(catalog), masterSince);
    outages = present;
    possiblyLost =
        Set.copyOf(Maps.filterValues(present, each -> now - each.since >= RETURN_NANOS).keySet());
    areMany = down > 1 && 100 * down > options.maxDownPercent() * active;
    String lostCatalog = describeLostCatalog();
    String why = lostCatalog != null || !areMany ? lostCatalog : describeMany(down, active);
    boolean awaitsAnswers =
        present.values().stream()
            .allMatch(each -> each.mayBeOlder && now - each.since < ANSWER_NANOS);
    held = awaitsAnswers ? null : why;
    List<Placement.Site> sites = new ArrayList<>();
    for (CatalogNode node : nodes) {
      int id = node.getMember().getNode();
      boolean leaves =
          !Placement.Site.stays(node)
              || (isDownForLong(id, now) && (!areMany || isExplained(node)));
      Placement.Site site = Placement.Site.of(node, !present.containsKey(id), leaves);
      sites.add(site.isUp() && !view.works(id) ? site.withoutSpace() : site);
    }
    lastSites = sites;
    return sites;
  }

  private boolean wasListed(int id) {
    return lastSites.stream().anyMatch(site -> site.id() == id);
  }

  /** Whether the absence of a node is no sign of a fault of the network. */
  private boolean isExplained(CatalogNode node) {
    return node.getEphemeral()
        || node.getDeparture() == Departure.STOPPED
        || view.peers().hasClosed(node.getMember().getNode());
  }

  /**
   * Whether some nodes are up, or have been down for so long that a recovery may be advised. A
   * recovery can lose data, and a silent connection is replaced without it. Thread: any.
   */
  public boolean mayAdviseRecovery(Collection<Integer> nodes) {
    return nodes.stream().allMatch(id -> view.isUp(id) || possiblyLost.contains(id));
  }

  private String describeMany(int down, int active) {
    return String.format(
            "%s of %s nodes are down. More than %s %% suggest a fault of the network, so their"
                + " replicas are not created elsewhere",
            down, active, options.maxDownPercent())
        + (possiblyLost.isEmpty()
            ? ""
            : ". Drain the nodes that will not return. A group that has lost its majority with them"
                + " needs \"skywalker recover-group\"");
  }

  private @Nullable String describeLostCatalog() {
    CatalogGroup catalog = view.catalog().group(Catalog.GROUP);
    if (catalog == null) {
      return null;
    }
    List<Integer> down = catalog.getMembersList().stream().filter(outages::containsKey).toList();
    if (!Majority.isLostWithout(down.size(), catalog.getMembersCount())) {
      return null;
    }
    String state =
        "the catalog has no majority, because its members "
            + view.labels().ofNodes(down)
            + " are down. No node can join, and no replica is moved";
    if (!Majority.isLostWithout(
        down.stream().filter(possiblyLost::contains).count(), catalog.getMembersCount())) {
      return state;
    }
    return state
        + ". Start these members. If they are lost for good, "
        + (options.ephemeral()
            ? "stop all nodes, and then start empty ones. They found a new cluster without the"
                + " data. To keep the data, "
            : "")
        + "run \"skywalker recover-catalog\" on the directories of the remaining nodes";
  }

  boolean isDownForLong(int id, long now) {
    Outage outage = outages.get(id);
    return outage != null && now - outage.since >= patienceFor(view.catalog().node(id));
  }

  private long patienceFor(@Nullable CatalogNode node) {
    long limit = options.replaceAfter().toNanos();
    return node != null && node.getEphemeral()
        ? Math.min(limit, EPHEMERAL_LEASES * view.leaseNanos())
        : limit;
  }

  /** Describes the outage of a node for users; empty if it is up. Thread: any. */
  public Optional<Layout.Absence> absenceOf(CatalogNode node, long now) {
    int id = node.getMember().getNode();
    Outage outage = outages.get(id);
    if (outage == null || view.isUp(id)) {
      return Optional.empty();
    }
    long down = Math.max(0, now - outage.since);
    boolean stays = Placement.Site.stays(node);
    boolean isHeld = stays && areMany && !isExplained(node);
    // The master of the catalog decides, and counts only since its own start.
    Long master = masterSince;
    long counted = master == null ? down : Math.min(down, Math.max(0, now - master));
    Duration left = Duration.ofNanos(stays ? Math.max(0, patienceFor(node) - counted) : 0);
    return Optional.of(
        new Layout.Absence(
            Duration.ofNanos(down),
            isHeld ? Optional.empty() : Optional.of(left),
            outage.mayBeOlder));
  }

  /** Returns the departures that the catalog must note, for the result of {@link #check}. */
  List<CatalogNode> departures(List<Placement.Site> sites, long now) {
    List<CatalogNode> changes = new ArrayList<>();
    List<Placement.Site> staying = new ArrayList<>(sites);
    staying.removeIf(site -> !site.isActive());
    for (Placement.Site site : List.copyOf(staying)) {
      CatalogNode node = view.catalog().node(site.id());
      Outage outage = outages.get(site.id());
      if (node == null || outage == null || !isExplained(node)) {
        continue;
      }
      List<Placement.Site> others = staying.stream().filter(other -> !other.equals(site)).toList();
      CatalogNode.Builder change = CatalogNode.newBuilder().setMember(node.getMember());
      if (outage.marked != Departure.RETIRED
          && isDownForLong(site.id(), now)
          && WitnessBounds.largestGroup(others) >= LEAST_STAYING) {
        staying.remove(site);
        changes.add(change.setDeparture(Departure.RETIRED).build());
      } else if (outage.marked == Departure.STAYS && !node.getEphemeral()) {
        changes.add(change.setDeparture(Departure.STOPPED).build());
      }
    }
    return changes;
  }

  /** Returns why nodes that are down are not replaced; null if they are. Thread: any. */
  public @Nullable String held() {
    return held;
  }
}
