package io.github.skywalker.paxos.group.services;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.util.RunLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@VirtualTime
final class PeerEventsTest {
  private final List<Long> wokenAt = new ArrayList<>();

  private final class Sleeper implements PeerEvents.Subscriber {
    int wakeUps;

    @Override
    public GroupView view() {
      throw new AssertionError("These events need no view");
    }

    @Override
    public void checkGrants(boolean areSettled) {
      wakeUps++;
      wokenAt.add(VirtualBed.current().clock().nanos());
    }

    @Override
    public void checkConnections() {
      checkGrants(false);
    }
  }

  private static PeerEvents events() {
    RunLoop loop = VirtualBed.current().clock().loop("events");
    return new PeerEvents(loop, List.of(loop), VirtualBed.current().clock());
  }

  private Sleeper subscribe(PeerEvents events, int... peers) {
    Sleeper replica = new Sleeper();
    Arrays.stream(peers).forEach(peer -> events.subscribe(peer, replica));
    return replica;
  }

  @Test
  void anEventWakesOnlyTheReplicasThatMayKnowThePeer() {
    PeerEvents events = events();
    List<Sleeper> all =
        List.of(
            subscribe(events, 2, 3),
            subscribe(events, 3),
            subscribe(events, PeerEvents.ANY_PEER),
            subscribe(events, 2));
    events.unsubscribe(2, all.get(3));

    events.connected(2);
    assertEquals(List.of(1, 0, 1, 0), all.stream().map(each -> each.wakeUps).toList());

    events.givenGrantChanged(PeerEvents.ALL_PEERS);
    assertEquals(List.of(2, 1, 2, 0), all.stream().map(each -> each.wakeUps).toList());
  }

  @Test
  void theReportsOfAHeartbeatPassInSlicesAndOnlyTheNewestOneWaits() {
    PeerEvents events = events();
    Map<Integer, List<Integer>> heard = new TreeMap<>();
    for (int beat : List.of(1, 2)) {
      Map<Integer, Runnable> steps = new TreeMap<>();
      for (int group = 0; group < 1_000; group++) {
        List<Integer> beats = heard.computeIfAbsent(group, none -> new ArrayList<>());
        steps.put(
            group,
            () -> {
              beats.add(beat);
              wokenAt.add(VirtualBed.current().clock().nanos());
            });
      }
      events.reported(2, steps);
    }
    VirtualBed.pass(Duration.ofSeconds(1));

    heard.forEach((group, beats) ->
        assertEquals(group < PeerEvents.SLICE ? List.of(1, 2) : List.of(2), beats));
    assertEquals(1_000 / PeerEvents.SLICE + 2, Set.copyOf(wokenAt).size());
  }

  @Test
  void manyReplicasAreWokenInSlicesAndWaitingRepetitionsAreMerged() {
    PeerEvents events = events();
    List<Sleeper> all = Stream.generate(() -> subscribe(events, 2)).limit(1_000).toList();

    for (int i = 0; i < 5; i++) {
      events.givenGrantChanged(2);
    }
    VirtualBed.pass(Duration.ofSeconds(1));

    assertEquals(List.of(2), all.stream().map(each -> each.wakeUps).distinct().toList());
    assertEquals(
        PeerEvents.SLICE,
        TreeMultiset.create(wokenAt).entrySet().stream()
            .mapToInt(Multiset.Entry::getCount)
            .max()
            .orElseThrow());
  }
}
