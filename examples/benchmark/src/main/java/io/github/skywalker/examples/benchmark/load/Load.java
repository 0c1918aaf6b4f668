package io.github.skywalker.examples.benchmark.load;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The load for one endpoint of a system.
 *
 * @param groups the number of groups in the system
 * @param lanes for each operation in flight, the groups that it uses in turn; the open loop uses
 *     the lanes in turn
 * @param valueBytes the size of each value
 * @param reads the share of operations that are reads
 * @param consistency the consistency of the reads
 * @param rate the operations per second of the open loop; 0 for the closed loop
 */
public record Load(
    int groups,
    List<List<Integer>> lanes,
    int valueBytes,
    double reads,
    Workload.Consistency consistency,
    long rate) {

  /**
   * Distributes a workload over endpoints.
   *
   * @param leaders for each group, the endpoint that leads it; or that of the client, if it
   *     proposes
   */
  public static List<Load> spread(Workload work, int endpoints, int[] leaders) {
    List<List<List<Integer>>> lanes =
        IntStream.range(0, endpoints)
            .mapToObj(endpoint -> (List<List<Integer>>) new ArrayList<List<Integer>>())
            .toList();
    if (work.window() >= work.groups()) {
      for (int i = 0; i < work.window(); i++) {
        int group = i % work.groups();
        boolean atMaster = work.proposeAt() != Workload.ProposeAt.ANY;
        int endpoint = atMaster ? leaders[group] : (group + i / work.groups()) % endpoints;
        lanes.get(endpoint).add(List.of(group));
      }
    } else {
      // There are fewer operations in flight than groups. Each operation uses all groups that its
      // endpoint may propose to, in turn.
      for (int i = 0; i < work.window(); i++) {
        int endpoint = work.proposeAt() != Workload.ProposeAt.ANY ? leaders[i] : i % endpoints;
        lanes.get(endpoint).add(round(work, i, endpoint, leaders));
      }
    }
    long all = lanes.stream().mapToLong(List::size).sum();
    return lanes.stream()
        .map(mine ->
            new Load(
                work.groups(),
                mine,
                work.valueBytes(),
                work.reads(),
                work.consistency(),
                mine.isEmpty() ? 0 : (work.rate() * mine.size() + all - 1) / all))
        .toList();
  }

  private static List<Integer> round(Workload work, int first, int endpoint, int[] leaders) {
    return IntStream.range(0, work.groups())
        .map(i -> (first + i) % work.groups())
        .filter(group -> work.proposeAt() == Workload.ProposeAt.ANY || leaders[group] == endpoint)
        .boxed()
        .toList();
  }

  @Override
  public String toString() {
    String shown =
        lanes.stream()
            .map(lane -> lane.stream().map(String::valueOf).collect(Collectors.joining("-")))
            .collect(Collectors.joining(","));
    return String.join(
        " ",
        String.valueOf(groups),
        String.valueOf(valueBytes),
        String.valueOf(reads),
        consistency.name(),
        String.valueOf(rate),
        shown);
  }

  public static Load parse(String text) {
    String[] words = text.split(" ", -1);
    List<List<Integer>> lanes =
        words[5].isEmpty()
            ? List.of()
            : Stream.of(words[5].split(",", -1))
                .map(lane -> Stream.of(lane.split("-", -1)).map(Integer::valueOf).toList())
                .toList();
    return new Load(
        Integer.parseInt(words[0]),
        lanes,
        Integer.parseInt(words[1]),
        Double.parseDouble(words[2]),
        Workload.Consistency.valueOf(words[3]),
        Long.parseLong(words[4]));
  }
}
