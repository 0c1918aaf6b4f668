package io.github.skywalker.paxos.controllers.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.paxos.protocol.heartbeats.Heartbeats;
import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import io.github.skywalker.paxos.runtime.changes.ChangedGroups;
import io.github.skywalker.paxos.runtime.codec.HeartbeatCodec;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerGroupsTest {

  @Test
  void aHeartbeatCountsAlthoughOneWithoutGroupsHasOvertakenIt() {
    PeerGroups peers = new PeerGroups(1, false, ChangedGroups.unobserved());
    var mark = Plain.progress(7, 1, Participation.VOTES);

    peers.heard(2, 1, Plain.heartbeat(20, Heartbeats.WITHHELD, List.of()), true, 0);
    peers.heard(2, 1, Plain.heartbeat(10, 1, List.of(mark)), false, 0);
    peers.heard(2, 1, Plain.heartbeat(30, 1, List.of()), false, 0);

    assertFalse(peers.lacks(2, 7));
    assertTrue(peers.lacks(2, 8));
  }

  @Test
  void onlyAFullMemberCountsTheChosenInstancesOfAHeartbeatWithoutHintsAsStored() throws Exception {
    var withHint = HeartbeatCodec.write(Plain.heartbeat(10, 1, List.of()));
    withHint.addMarksBuilder().setGroup(7).setChosenUpTo(5).setStoredUpTo(3);
    Heartbeats.Heartbeat ofLastRelease =
        HeartbeatCodec.read(
            HeartbeatCodec.write(Plain.heartbeat(20, 2, List.of()))
                .addAdvancedGroups(7)
                .addAdvancedChosenUpTo(9)
                .build());

    for (boolean isWitness : List.of(false, true)) {
      PeerGroups peers = new PeerGroups(1, isWitness, ChangedGroups.unobserved());
      peers.heard(2, 1, HeartbeatCodec.read(withHint.build()), true, 0);
      peers.heard(2, 1, ofLastRelease, true, 0);

      assertEquals(9, peers.find(2, 7).chosenUpTo());
      assertEquals(isWitness ? 3 : 9, peers.find(2, 7).storedUpTo());
    }
  }

  @Test
  void theReportsOfARemovedNodeAreDroppedWhenItsConnectionEnds() {
    PeerGroups peers = new PeerGroups(1, false, ChangedGroups.unobserved());
    var mark = Plain.progress(7, 1, Participation.VOTES);
    peers.connected(2);
    peers.heard(2, 1, Plain.heartbeat(10, 1, List.of(mark)), true, 0);

    peers.removed(2);
    assertTrue(peers.groupsOf(2).contains(7));

    peers.disconnected(2);
    assertTrue(peers.groupsOf(2).isEmpty());
    assertTrue(peers.reportedGroups().isEmpty());
    assertFalse(peers.lacks(2, 7));
  }
}
