package io.github.skywalker.paxos.managed;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.Layout;
import io.github.skywalker.paxos.controllers.health.HealthCheck;
import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.Layouts;
import io.github.skywalker.paxos.managed.catalog.Tasks;
import io.github.skywalker.paxos.managed.messages.MessageHolds;
import io.github.skywalker.paxos.managed.moves.FailedReplicas;
import io.github.skywalker.paxos.managed.moves.Outages;
import io.github.skywalker.paxos.managed.moves.Planner;
import io.github.skywalker.paxos.managed.moves.TypeVersions;
import io.github.skywalker.paxos.managed.replicas.OpenFailures;
import io.github.skywalker.paxos.managed.replicas.ReplicaRemoval;
import io.github.skywalker.paxos.managed.requests.NearestReplicas;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.util.Clock;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes the state of the managed layer, for the health of the node and the layout. Thread: any.
 */
final class ManagedHealth implements HealthCheck.Managed {
  private final Clock clock;
  private final ManagementLoop management;
  private final Layouts layouts;
  private final NearestReplicas nearest;
  private final ClusterView view;
  private final MessageHolds holds;
  private final Registration registration;
  private final Arrival arrival;
  private final SelfDrain drain;
  private final RequiredGroups required;
  private final ReplicaRemoval removal;
  private final Tasks tasks;
  private final Outages outages;
  private final TypeVersions typeVersions;
  private final Planner planner;
  private final OpenFailures openFailures;
  private final JoinedCluster cluster;

  /**
   * Whether the node has started with static groups and without a cluster. It serves them at once.
   */
  private final boolean isConverting;

  ManagedHealth(
      Clock clock, ManagedParts parts, ManagementLoop management, NearestReplicas nearest) {
    this.clock = clock;
    this.management = management;
    this.nearest = nearest;
    this.view = parts.view();
    this.holds = parts.holds();
    this.registration = parts.registration();
    this.arrival = parts.arrival();
    this.drain = parts.drain();
    this.required = parts.required();
    this.removal = parts.removal();
    this.tasks = parts.tasks();
    this.outages = parts.outages();
    this.typeVersions = parts.typeVersions();
    this.planner = parts.planner();
    this.openFailures = parts.openFailures();
    this.cluster = parts.cluster();
    this.layouts = new Layouts(view);
    this.isConverting = cluster.card() == null && !parts.groups().present().isEmpty();
  }

  /** See {@link Catalog#layout}. */
  Layout layout() {
    return layout(view.catalog().groups());
  }

  /** See {@link Catalog#overview}. */
  Layout overview() {
    return layout(layouts.unsettled());
  }

  /** See {@link Catalog#excerpt}. */
  Layout.Excerpt excerpt(int first) {
    return layouts.withSums(layout(layouts.unsettledAndFirst(first)));
  }

  @Override
  public @Nullable String obstacle() {
    return isConverting
        ? null
        : Stream.of(
                drain.obstacle(),
                management.whyNotStarted(),
                arrival.obstacle(),
                required.obstacle())
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
  }

  @Override
  public boolean isOptional(ReadOnlyGroup group) {
    if (!view.catalog().isManaged(group.id())) {
      return false;
    }
    CatalogGroup row = view.catalog().group(group.id());
    return group.id() == Catalog.GROUP
        || row == null
        || !(isMember(row, group) || showsFaultyRelease(group));
  }

  private boolean isMember(CatalogGroup row, ReadOnlyGroup group) {
    return row.getMembersList().contains(view.self()) && group.membership().contains(view.self());
  }

  /** A rollout must not count on an ephemeral node whose copy of a group waits. Rule G27. */
  private boolean showsFaultyRelease(ReadOnlyGroup group) {
    if (!group.life().isWaiting() || group.life().failsOnMajority()) {
      return false;
    }
    CatalogNode self = view.catalog().node(view.self());
    return self != null && self.getEphemeral();
  }

  @Override
  public Stream<HealthCheck.Unopened> unopened() {
    return openFailures.problems();
  }

  @Override
  public boolean cannotOpen() {
    return management.hasStarted() && !openFailures.isEmpty();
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
            isConverting ? management.whyNotStarted() : null,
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

  private Layout layout(Collection<CatalogGroup> shown) {
    List<String> notes =
        Stream.of(
                Stream.of(management.whyNotStarted(), outages.held()),
                layouts.notesOnSpace(shown),
                FailedReplicas.report(view.catalog()).values().stream())
            .flatMap(part -> part)
            .filter(Objects::nonNull)
            .toList();
    return layouts.of(
        cluster.id(),
        shown,
        notes,
        nearest.zones().all(),
        node -> outages.absenceOf(node, clock.nanos()));
  }
}
