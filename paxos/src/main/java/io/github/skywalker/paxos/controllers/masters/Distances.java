package io.github.skywalker.paxos.controllers.masters;

import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The round trips between the running nodes, as their heartbeats report them. All nodes have the
 * same reports, and so find the same members distant. Immutable. Rules N4, N5.
 *
 * @param reported for each node, the microseconds to its peers
 */
public record Distances(Map<Integer, Map<Integer, Integer>> reported) {

  /** No round trip is known. */
  public static final Distances NONE = new Distances(Map.of());

  /** A distant member needs more than this time longer than the nearest one. */
  private static final int MARGIN_MICROS = 5_000;

  /** A distant member also needs more than this multiple of the time of the nearest one. */
  private static final double FACTOR = 1.5;

  /** Returns the round trip between two nodes: the shorter time of those that they report. */
  public OptionalInt micros(int one, int other) {
    Integer there = reported.getOrDefault(one, Map.of()).get(other);
    Integer back = reported.getOrDefault(other, Map.of()).get(one);
    if (there == null) {
      return back == null ? OptionalInt.empty() : OptionalInt.of(back);
    }
    return OptionalInt.of(back == null ? there : Math.min(there, back));
  }

  /** Returns {@link #NONE} if all round trips are too short to make any member distant. */
  Distances ifRelevant() {
    boolean isAnyLong =
        reported.values().stream()
            .flatMap(times -> times.values().stream())
            .anyMatch(micros -> micros > MARGIN_MICROS);
    return isAnyLong ? this : NONE;
  }

  /**
   * Returns the candidates that do not need much longer than another one to reach a majority.
   * Returns all of them while a running member has reported no round trips.
   *
   * @param candidates some members of a group
   * @param members all of its members
   */
  List<Integer> near(List<Integer> candidates, List<Integer> members) {
    if (candidates.size() < 2
        || members.stream().anyMatch(member -> Map.of().equals(reported.get(member)))) {
      return candidates;
    }
    Map<Integer, Integer> times = new TreeMap<>();
    for (int candidate : candidates) {
      OptionalInt micros = toMajority(candidate, members);
      if (micros.isEmpty()) {
        return candidates;
      }
      times.put(candidate, micros.getAsInt());
    }
    int least = Collections.min(times.values());
    double limit = Math.max(FACTOR * least, (double) least + MARGIN_MICROS);
    times.values().removeIf(micros -> micros > limit);
    return List.copyOf(times.keySet());
  }

  /** The round trip to the last of the nearest members that complete a majority with one member. */
  private OptionalInt toMajority(int member, List<Integer> members) {
    Stream<Integer> others = members.stream().filter(other -> other != member);
    return others
        .flatMapToInt(other -> micros(member, other).stream())
        .sorted()
        .skip(Majority.of(members.size()) - 2)
        .findFirst();
  }
}
