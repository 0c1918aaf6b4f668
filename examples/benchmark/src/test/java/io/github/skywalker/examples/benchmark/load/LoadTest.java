package io.github.skywalker.examples.benchmark.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how a workload is distributed over endpoints. */
@Tag("real-time")
class LoadTest {

  private static final int[] LEADERS = {2, 0, 1, 2};

  private static Workload work(int window, Workload.ProposeAt at, long rate) {
    return new Workload(
        4,
        100,
        window,
        Duration.ZERO,
        Duration.ofSeconds(1),
        Workload.Mode.ONE_JVM,
        at,
        Workload.Storage.MEMORY,
        Path.of("data"),
        0.5,
        Workload.Consistency.LEASE,
        rate);
  }

  private static int lanes(List<Load> loads) {
    return loads.stream().mapToInt(load -> load.lanes().size()).sum();
  }

  @Test
  void theWindowIsDividedAmongAllGroupsAndEndpoints() {
    for (Workload.ProposeAt at : Workload.ProposeAt.values()) {
      for (int window : new int[] {1, 2, 3, 4, 5, 64, 1023}) {
        assertEquals(window, lanes(Load.spread(work(window, at, 0), 3, LEADERS)));
      }
    }
  }

  @Test
  void withProposeAtMasterEachGroupIsUsedByTheEndpointOfItsLeader() {
    List<Load> loads = Load.spread(work(8, Workload.ProposeAt.MASTER, 0), 3, LEADERS);
    for (int endpoint = 0; endpoint < 3; endpoint++) {
      for (List<Integer> lane : loads.get(endpoint).lanes()) {
        assertEquals(endpoint, LEADERS[lane.get(0)]);
      }
    }
  }

  @Test
  void withProposeAtAnyEachGroupIsUsedByAllEndpoints() {
    List<Load> loads = Load.spread(work(12, Workload.ProposeAt.ANY, 0), 3, LEADERS);
    for (Load load : loads) {
      assertEquals(4, load.lanes().stream().distinct().count());
    }
  }

  @Test
  void aWindowSmallerThanTheNumberOfGroupsReachesAllGroups() {
    List<Load> loads = Load.spread(work(1, Workload.ProposeAt.ANY, 0), 3, LEADERS);
    assertEquals(List.of(List.of(0, 1, 2, 3)), loads.get(0).lanes());
    assertTrue(loads.get(1).lanes().isEmpty());
  }

  @Test
  void theRateIsDividedAmongTheEndpoints() {
    List<Load> loads = Load.spread(work(12, Workload.ProposeAt.ANY, 3000), 3, LEADERS);
    assertEquals(List.of(1000L, 1000L, 1000L), loads.stream().map(Load::rate).toList());
  }

  @Test
  void aLoadCanBeParsedFromItsText() {
    for (Load load : Load.spread(work(3, Workload.ProposeAt.MASTER, 10), 3, LEADERS)) {
      assertEquals(load, Load.parse(load.toString()));
    }
  }
}
