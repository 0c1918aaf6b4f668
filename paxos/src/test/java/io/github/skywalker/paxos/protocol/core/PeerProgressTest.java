package io.github.skywalker.paxos.protocol.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The progress of peers. */
class PeerProgressTest {
  @Test
  void numbersOnlyRiseAndANewPeerGetsAnotherMap() {
    PeerProgress before = PeerProgress.NONE.with(7, 5).with(2, 0);
    PeerProgress after = before.with(7, 4).with(2, 9).with(3, 1).with(4, -1);
    assertEquals(Map.of(2, 9L, 7, 5L), before);
    assertEquals(Map.of(2, 9L, 3, 1L, 7, 5L), after);
    assertEquals(List.of(2, 3, 7), List.copyOf(after.keySet()));
    assertEquals(9, after.highest());
    assertEquals(-1, after.getOrDefault(4, -1L));
  }
}
