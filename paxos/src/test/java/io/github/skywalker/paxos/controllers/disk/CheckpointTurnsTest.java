package io.github.skywalker.paxos.controllers.disk;

import static io.github.skywalker.paxos.controllers.disk.CheckpointTurns.MAX_TURNS;
import static io.github.skywalker.paxos.controllers.disk.CheckpointTurns.Purpose.LOG;
import static io.github.skywalker.paxos.controllers.disk.CheckpointTurns.Purpose.STATE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.paxos.controllers.disk.CheckpointTurns.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Rule C13. */
class CheckpointTurnsTest {
  private static final int ROOM_BYTES = 100;

  private long now;
  private final CheckpointTurns turns = new CheckpointTurns(() -> now);
  private final List<Integer> started = new ArrayList<>();
  private final Queue<Runnable> ends = new ArrayDeque<>();

  private List<Request> requests(int groups) {
    return IntStream.range(0, groups)
        .mapToObj(group ->
            new Request(
                group,
                ROOM_BYTES,
                end -> {
                  started.add(group);
                  ends.add(end);
                }))
        .toList();
  }

  private static List<Integer> first(int groups) {
    return IntStream.range(0, groups).boxed().toList();
  }

  @Test
  void theEndOfACheckpointStartsTheNextOne() {
    turns.request(LOG, requests(100));
    assertEquals(first(MAX_TURNS), started);

    ends.remove().run();

    assertEquals(first(MAX_TURNS + 1), started);
  }

  @Test
  void repeatedRequestsReachEachGroupBeforeAnyGetsASecondTurn() {
    while (started.size() < 100) {
      turns.request(LOG, requests(100));
      ends.remove().run();
    }

    assertEquals(first(100), started);
  }

  @Test
  void onlyASingleCheckpointMayExceedTheRoom() {
    turns.setRoom(ROOM_BYTES - 1);
    turns.request(STATE, requests(10));
    assertEquals(first(1), started);

    turns.setRoom(3 * ROOM_BYTES);
    ends.remove().run();

    assertEquals(first(4), started);
  }

  @Test
  void aTurnWithTwoPurposesEndsAfterBoth() {
    turns.setRoom(0);
    turns.request(LOG, requests(3));
    turns.request(STATE, requests(3));
    ends.remove().run();
    ends.remove().run();
    assertEquals(List.of(0, 1, 1), started);

    ends.remove().run();

    assertEquals(List.of(0, 1, 1, 2, 2), started);
  }

  @Test
  void checkpointsThatHangDoNotBlockTheOthers() {
    turns.request(LOG, requests(100));

    now += CheckpointTurns.MAX_TURN_NANOS + 1;
    turns.request(LOG, requests(100));

    assertEquals(first(2 * MAX_TURNS), started);
  }

  @Test
  void aWithdrawnRequestGetsNoTurn() {
    turns.request(LOG, requests(100));

    turns.request(LOG, List.of());
    ends.remove().run();

    assertEquals(first(MAX_TURNS), started);
  }
}
