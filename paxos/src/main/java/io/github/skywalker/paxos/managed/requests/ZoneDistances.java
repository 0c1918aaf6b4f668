package io.github.skywalker.paxos.managed.requests;

import io.github.skywalker.api.Layout;
import io.github.skywalker.paxos.controllers.masters.Distances;
import io.github.skywalker.proto.CatalogNode;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * The round trips between zones: for each pair, the median of those between their nodes. Immutable.
 */
public final class ZoneDistances {

  /** Two zones in the order of their names. They may be the same. */
  private record Pair(String first, String second) {
    static Pair of(String one, String other) {
      return one.compareTo(other) <= 0 ? new Pair(one, other) : new Pair(other, one);
    }
  }

  private static final Comparator<Pair> BY_NAMES =
      Comparator.comparing(Pair::first).thenComparing(Pair::second);

  /** The round trips between the nodes, from which this object was computed. */
  final Distances source;

  private final Map<Pair, Integer> medians = new TreeMap<>(BY_NAMES);

  ZoneDistances(List<CatalogNode> nodes, Distances source) {
    this.source = source;
    Map<Pair, List<Integer>> all = new TreeMap<>(BY_NAMES);
    for (int i = 0; i < nodes.size(); i++) {
      CatalogNode node = nodes.get(i);
      for (CatalogNode other : nodes.subList(0, i)) {
        Pair zones = Pair.of(node.getZone(), other.getZone());
        source
            .micros(node.getMember().getNode(), other.getMember().getNode())
            .ifPresent(
                micros -> all.computeIfAbsent(zones, first -> new ArrayList<>()).add(micros));
      }
    }
    all.forEach((zones, times) -> {
      times.sort(Comparator.naturalOrder());
      medians.put(zones, times.get(times.size() / 2));
    });
  }

  /** Returns the round trip between two zones; empty if none of their nodes have measured one. */
  OptionalInt micros(String zone, String other) {
    Integer micros = medians.get(Pair.of(zone, other));
    return micros == null ? OptionalInt.empty() : OptionalInt.of(micros);
  }

  public List<Layout.RoundTrip> all() {
    List<Layout.RoundTrip> all = new ArrayList<>();
    medians.forEach((zones, micros) ->
        all.add(
            new Layout.RoundTrip(
                zones.first, zones.second, Duration.of(micros, ChronoUnit.MICROS))));
    return all;
  }
}
