package io.github.skywalker.paxos.protocol.life;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.base.Splitter;
import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.paxos.protocol.life.Remainder.Reason;
import io.github.skywalker.paxos.protocol.life.Remainder.Step;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The replicas that a group can do without. Rules I3, I4. */
final class RemainderTest {
  private static final long NEEDED = 10;

  private static Copy copy(int node, String kind) {
    return switch (kind) {
      case "intact" -> new Copy(node, true, StateCondition.INTACT, NEEDED, 0);
      case "behind" -> new Copy(node, true, StateCondition.INTACT, NEEDED - 1, 0);
      case "paused" -> new Copy(node, false, StateCondition.INTACT, NEEDED, 0);
      case "hung" -> new Copy(node, true, StateCondition.HANGS, NEEDED, 0);
      case "waits5" -> new Copy(node, true, StateCondition.WAITING, NEEDED, 5);
      case "waits7" -> new Copy(node, true, StateCondition.WAITING, NEEDED, 7);
      case "disputed" -> new Copy(node, true, StateCondition.IN_DISPUTE, NEEDED, 0);
      case "faulty" -> new Copy(node, true, StateCondition.FAULTY, NEEDED, 0);
      case "witness" -> new Copy(node, true, StateCondition.NONE, NEEDED, 0);
      case "down" -> new Copy(node, false, StateCondition.UNKNOWN);
      default -> throw new IllegalArgumentException(kind);
    };
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          SHRINK,    intact,   intact intact,
          SHRINK,    faulty,   intact intact,
          SHRINK,    intact,   intact faulty,        FEWER_STATES
          SHRINK,    intact,   intact waits5,        FEWER_STATES
          SHRINK,    intact,   faulty,               LAST_STATE
          SHRINK,    down,     faulty faulty,        LAST_STATE
          SHRINK,    faulty,   intact down,          NO_MAJORITY
          MOVE,      intact,   intact faulty down,
          MOVE,      hung,     intact intact intact,
          MOVE,      hung,     hung hung hung,
          MOVE,      waits5,   waits5 waits5 down,
          MOVE,      waits5,   waits5 waits7 waits5, WAIT
          MOVE,      waits5,   waits5 intact intact, WAIT
          MOVE,      disputed, intact intact intact, DISPUTE
          MOVE,      intact,   disputed intact,      DISPUTE
          MOVE,      down,     disputed disputed,    DISPUTE
          MOVE,      faulty,   disputed disputed,
          DELETE,    intact,   intact down down,
          DELETE,    intact,   down down witness,    LAST_STATE
          DELETE,    intact,   waits5 faulty hung,   LAST_STATE
          DELETE,    intact,   behind faulty,        BEHIND
          DELETE,    waits5,   intact,               WAIT
          DELETE,    faulty,   faulty,               LAST_STATE
          DELETE,    witness,  faulty,               LAST_STATE
          DELETE,    witness,  waits5,
          MAKE_ROOM, intact,   intact intact,
          MAKE_ROOM, faulty,   intact down,          FEWER_STATES
          MAKE_ROOM, intact,   intact behind,        BEHIND
          MAKE_ROOM, waits5,   intact intact,        WAIT
          MAKE_ROOM, waits5,   waits5 waits5,        FEWER_STATES
          MAKE_ROOM, disputed, intact intact,        DISPUTE
          REMOVE,    intact,   down down,
          REMOVE,    waits5,   intact intact,
          REMOVE,    down,     disputed disputed,
          REMOVE,    intact,   faulty waits5,        LAST_STATE
          REMOVE,    intact,   faulty behind,        BEHIND
          REMOVE,    disputed, disputed disputed,    DISPUTE
          STOP,      intact,   intact faulty,
          STOP,      waits5,   waits5 waits5,
          STOP,      faulty,   faulty witness,
          STOP,      intact,   intact,               NO_MAJORITY
          STOP,      intact,   faulty hung,          LAST_STATE
          STOP,      intact,   paused faulty witness witness, LAST_STATE
          STOP,      waits5,   witness witness,      LAST_STATE
          STOP,      disputed, disputed disputed,    DISPUTE
          """)
  void aStepDependsOnTheVotesAndStatesThatRemain(
      Step step, String leaving, String remaining, Reason expected) {
    List<Copy> others =
        Splitter.on(' ').splitToStream(remaining).map(kind -> copy(2, kind)).toList();
    assertEquals(
        Optional.ofNullable(expected),
        new Remainder(List.of(copy(1, leaving)), others, NEEDED).obstacle(step));
  }

  @Test
  void theTargetOfAPlanGetsNoBetterStateThanAMemberHas() {
    assertEquals(Optional.empty(), moveOfSoleMember("intact"));
    assertEquals(Optional.empty(), moveOfSoleMember("waits5"));
    assertEquals(Optional.of(Reason.LAST_STATE), moveOfSoleMember("faulty"));
  }

  @Test
  void aTargetThatWaitsCanHaveTheLastState() {
    List<Copy> members = List.of(copy(1, "down"), copy(2, "faulty"), copy(3, "witness"));
    assertEquals(
        Optional.empty(),
        Remainder.ofPlan(members, List.of(1), List.of(copy(4, "waits5"))).obstacle(Step.MOVE));
  }

  private static Optional<Reason> moveOfSoleMember(String kind) {
    return Remainder.ofPlan(List.of(copy(1, kind)), List.of(1), List.of(copy(2, "down")))
        .obstacle(Step.MOVE);
  }
}
