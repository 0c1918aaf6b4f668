package io.github.skywalker.paxos.group.survey;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.paxos.protocol.life.Decision;
import io.github.skywalker.paxos.protocol.life.DisputeState;
import io.github.skywalker.paxos.protocol.life.Waiters;
import io.github.skywalker.proto.MachinesTold;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Node 1 of five members lacks the log that node 2 asks for, and has stored its wait. Rule K7. */
final class SurveyedWaitsTest {
  private static final int WAITER = 2;
  private static final long FROM = 21;
  private static final DisputeState STORED =
      new DisputeState(
          Decision.NONE,
          null,
          0,
          DisputeState.Standing.IN_USE,
          new Waiters(List.of(new Waiters.Waiter(WAITER, 1, 10, true)), List.of()),
          0);

  private static MachinesTold logAfter(long deletedUpTo) {
    return MachinesTold.newBuilder().setChosenUpTo(100).setDeletedUpTo(deletedUpTo).build();
  }

  private static boolean withholds(DisputeState own, Map<Integer, MachinesTold> answers) {
    return ReplicaSurvey.read(answers)
        .mayKeepLogFor(WAITER, FROM, 1, List.of(1, 2, 3, 4, 5), own.waiters());
  }

  @Test
  void aMinorityThatIsDownDoesNotWithholdTheCheckpoint() {
    assertFalse(withholds(STORED, Map.of(3, logAfter(FROM))));
  }

  @Test
  void aMajorityThatIsDownMayKeepTheLog() {
    assertTrue(withholds(STORED, Map.of()));
  }

  @Test
  void oneLogIsEnough() {
    assertTrue(withholds(STORED, Map.of(3, logAfter(FROM), 4, logAfter(FROM - 1))));
  }

  @Test
  void aReplicaThatHasNotWaitedGetsTheCheckpoint() {
    assertFalse(withholds(DisputeState.NONE, Map.of(4, logAfter(0))));
  }
}
