package io.github.skywalker.paxos.managed;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.Layout;
import io.github.skywalker.paxos.controllers.health.HealthCheck;
import io.github.skywalker.paxos.controllers.health.Warnings;
import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.Layouts;
import io.github.skywalker.paxos.managed.moves.FailedReplicas;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts.Tenure;
import io.github.skywalker.proto.CatalogGroup;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes the state of the managed layer, for the health of the node and the layout. Thread: any.
 */
final class ManagedHealth implements HealthCheck.Managed {
  private final ClusterView view;
  private final ManagedNode parts;

  /**
   * Whether the node has started with static groups and without a cluster. It serves them at once.
   */
  private final boolean isConverting;

  ManagedHealth(ManagedNode parts) {
    this.parts = parts;
    this.view = parts.view;
    this.isConverting = parts.cluster.card() == null && !parts.groups.present().isEmpty();
  }

  @Override
  public @Nullable String obstacle() {
    return isConverting
        ? null
        : Stream.of(
                parts.drain.obstacle(),
                parts.management.whyNotStarted(),
                parts.arrival.obstacle(),
                parts.required.obstacle())
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
  }

  @Override
  public boolean isRequired(ReadOnlyGroup group) {
    if (!view.catalog().isManaged(group.id())) {
      return true;
    }
    CatalogGroup row = group.id() == Catalog.GROUP ? null : view.catalog().group(group.id());
    return row != null && (isMember(row, group) || showsFaultyRelease(group));
  }

  private boolean isMember(CatalogGroup row, ReadOnlyGroup group) {
    return row.getMembersList().contains(view.self()) && group.membership().contains(view.self());
  }

  /** A rollout must not count on an ephemeral node whose copy of a group waits. Rule G27. */
  private boolean showsFaultyRelease(ReadOnlyGroup group) {
    return group.life().isWaiting()
        && !group.life().failsOnMajority()
        && view.isEphemeral(view.self());
  }

  @Override
  public boolean isDeleted(int group) {
    return view.catalog().isDeleted(group);
  }

  /** A recovery can lose data, so the health advises none for a short silence. */
  @Override
  public Tenure tenure(int node) {
    boolean isKnown =
        view.catalog().node(node) != null && parts.outages.mayAdviseRecovery(List.of(node));
    return isKnown ? view.tenure(node, false) : Tenure.LASTING;
  }

  @Override
  public boolean lacksCatalog() {
    return !view.hasCatalog();
  }

  @Override
  public Stream<HealthCheck.Unopened> unopened() {
    return parts.openFailures.problems();
  }

  @Override
  public boolean cannotOpen() {
    return parts.management.hasStarted() && !parts.openFailures.isEmpty();
  }

  @Override
  public List<Health.Problem> warnings() {
    Warnings found = new Warnings();
    SortedMap<Integer, String> steps = parts.tasks.slow();
    steps.putAll(parts.planner.warnings());
    steps.putAll(parts.splits.warnings());
    steps.putAll(parts.tasks.failures());
    steps.forEach((key, why) -> found.add(why, key < 0 ? Catalog.GROUP : key));
    Stream.of(
            isConverting ? parts.management.whyNotStarted() : null,
            parts.outages.held(),
            parts.registration.warning())
        .forEach(why -> found.add(why, Catalog.GROUP));
    FailedReplicas.report(view.catalog()).forEach((group, why) -> found.add(why, group));
    parts.typeVersions.addWarnings(found);
    parts.removal.addWarnings(found);
    return found.list();
  }

  /** Describes the cluster with some of its groups. */
  Layout layout(Layouts layouts, Collection<CatalogGroup> shown) {
    List<String> notes =
        Stream.of(
                Stream.of(parts.management.whyNotStarted(), parts.outages.held()),
                layouts.notesOnSpace(shown),
                FailedReplicas.report(view.catalog()).values().stream())
            .flatMap(part -> part)
            .filter(Objects::nonNull)
            .toList();
    return layouts.of(
        parts.cluster.id(),
        shown,
        notes,
        parts.nearest.zones().all(),
        node -> parts.outages.absenceOf(node, view.now()));
  }
}
