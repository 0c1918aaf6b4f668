package io.github.skywalker.api.metrics;

import io.github.skywalker.api.Node;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Binds the metrics of a node to a Micrometer registry:
 *
 * <pre>{@code
 * new NodeMetrics(node).bindTo(registry);
 * }</pre>
 *
 * <p>The metrics are totals over all groups, so their number does not depend on the number of
 * groups. {@link #withGroups} adds metrics of single groups. All have the tag {@code node.id}. The
 * registry reads them from {@link Node#statistics} when it needs them.
 *
 * <p>The registry does not keep the node in memory. If a node is closed and started again in the
 * same process, bind the metrics of the new one: they replace those of the old one.
 *
 * <p>A node has about 120 time series, and ten for each type of request and outcome. The times of
 * proposals and syncs are counted in buckets from 0.125 ms to 16.384 s, each twice as wide as the
 * one before. They are histograms in registries of Prometheus since Micrometer 1.13. Other
 * registries get the number of the durations and their sum, and have their own form of the names,
 * such as {@code skywalker.log.size}. Without Micrometer, use {@link Node#statistics}.
 *
 * <p>Thread: any.
 */
public final class NodeMetrics implements MeterBinder, AutoCloseable {

  /** The most groups in {@link #withGroups}. */
  public static final int MAX_GROUPS = 100;

  /** The most names in {@link #withConsumers}. */
  public static final int MAX_CONSUMERS = 100;

  private final Node node;
  private final Tags tags;
  private final SortedSet<Integer> groups;
  private final Set<String> consumers;

  /** Remove the registered meters. Guarded by itself. */
  private final List<Runnable> removals = new ArrayList<>();

  /** Creates the metrics of a running node. */
  public NodeMetrics(Node node) {
    this(node, Tags.empty());
  }

  /**
   * Creates the metrics of a running node.
   *
   * @param tags additional tags for all metrics. They are only needed if nodes of several clusters
   *     have the same id in one process.
   */
  public NodeMetrics(Node node, Iterable<Tag> tags) {
    this(
        node,
        Tags.of("node.id", Integer.toString(node.self().nodeId())).and(tags),
        Collections.emptySortedSet(),
        Set.of());
  }

  private NodeMetrics(Node node, Tags tags, SortedSet<Integer> groups, Set<String> consumers) {
    this.node = node;
    this.tags = tags;
    this.groups = groups;
    this.consumers = consumers;
  }

  /**
   * Returns metrics that also describe single groups. These have the additional tag {@code group}.
   * The groups need not be open yet.
   *
   * @param ids the ids of the groups, at most {@value #MAX_GROUPS}: each group adds several time
   *     series for each node
   */
  public NodeMetrics withGroups(Collection<Integer> ids) {
    SortedSet<Integer> copy = Collections.unmodifiableSortedSet(new TreeSet<>(ids));
    if (copy.size() > MAX_GROUPS) {
      throw new IllegalArgumentException(
          "NodeMetrics.withGroups accepts at most "
              + MAX_GROUPS
              + " groups; got "
              + copy.size()
              + ". The other metrics contain the totals of all groups.");
    }
    return new NodeMetrics(node, tags, copy, consumers);
  }

  /**
   * Returns metrics that also have the lags of single consumers of feeds, with the additional tag
   * {@code consumer}.
   *
   * @param names at most {@value #MAX_CONSUMERS}; the consumers need not exist yet
   */
  public NodeMetrics withConsumers(Collection<String> names) {
    Set<String> copy = Set.copyOf(names);
    if (copy.size() > MAX_CONSUMERS) {
      throw new IllegalArgumentException(
          "NodeMetrics.withConsumers accepts at most "
              + MAX_CONSUMERS
              + " names; got "
              + copy.size()
              + ". The other metrics contain the totals of all consumers.");
    }
    return new NodeMetrics(node, tags, groups, copy);
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    NodeMeters meters = new NodeMeters(node.statistics().queues(), consumers);
    List<NumberMeter> numbers = new ArrayList<>(meters.numbers());
    groups.forEach(group -> numbers.addAll(GroupMeters.of(group)));
    synchronized (removals) {
      for (NumberMeter number : numbers) {
        Meter meter = number.register(registry, node, tags);
        removals.add(() -> remove(registry, meter));
      }
      for (DurationMeter duration : meters.durations()) {
        removals.addAll(duration.register(registry, node, tags));
      }
      RequestMeters requests = new RequestMeters(registry, tags);
      removals.add(node.control().listen(requests));
      removals.add(requests::remove);
    }
  }

  /** Removes a meter, unless one with the same name and tags has replaced it. */
  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  static void remove(MeterRegistry registry, Meter meter) {
    if (registry.find(meter.getId().getName()).meters().stream().anyMatch(each -> each == meter)) {
      registry.remove(meter);
    }
  }

  /** Removes the metrics from all registries. The node continues to run. */
  @Override
  public void close() {
    synchronized (removals) {
      removals.forEach(Runnable::run);
      removals.clear();
    }
  }
}
