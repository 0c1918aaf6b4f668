package io.github.skywalker.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.MembershipChange.Add;
import io.github.skywalker.api.MembershipChange.Remove;
import io.github.skywalker.api.MembershipChange.Replace;
import io.github.skywalker.machine.BuiltInState.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests the execution of values by {@link BuiltInState}, and the rules of {@link OriginTable}. */
class BuiltInStateTest {

  private final BuiltInState state = new BuiltInState(membership(0, 1, 2, 3));

  static Membership membership(long version, int... nodes) {
    TreeSet<Member> members = new TreeSet<>();
    for (int node : nodes) {
      members.add(member(node));
    }
    return new Membership(version, members);
  }

  private static Member member(int node) {
    return new Member(node, "n" + node, 7000 + node);
  }

  @Test
  void aStateCanBeCopiedBeforeTheFirstInstance() {
    BuiltInState copy = state.copy();

    assertEquals(0, copy.executedUpTo());
    assertEquals(state.membership(), copy.membership());
  }

  @Test
  void anEntryIsExecutedOnlyIfItIsTheNextOneOfItsOrigin() {
    // The last executed entry, the entry that follows, and whether it is the next one of its
    // origin.
    Object[][] table = {
      {"none", entry(1, 1), true},
      {"none", entry(1, 2), false},
      {"none", entry(9, 1), true},
      {"1#1", entry(1, 1), false},
      {"1#1", entry(1, 2), true},
      {"1#1", entry(1, 3), false},
      {"1#1", entry(2, 1), true},
      {"1#1", entry(2, 2), false},
      {"2#1", entry(1, 2), false},
      {"2#1", entry(1, 1), false},
      {"2#1", entry(2, 2), true},
      {"2#1", entry(4, 1), true},
    };
    for (Object[] row : table) {
      OriginTable origins = new OriginTable();
      if (row[0].equals("1#1")) {
        origins.admit(entry(1, 1));
      } else if (row[0].equals("2#1")) {
        origins.admit(entry(2, 1));
      }
      Entry next = (Entry) row[1];
      assertEquals(row[2], origins.admit(next), () -> row[0] + ", then " + next);
    }
  }

  private static Entry entry(int boot, long sequence) {
    return new Entry(5, boot, sequence, 1001, 0, new byte[0], 0, 0);
  }

  private static Entry fenced(long sequence, long fence) {
    return new Entry(5, 1, sequence, 1001, fence, new byte[0], 0, 0);
  }

  @Test
  void originsAreIndependentOfEachOther() {
    OriginTable origins = new OriginTable();
    origins.admit(entry(1, 1));
    assertEquals(OriginTable.Row.NONE, origins.row(6));
    assertEquals(new OriginTable.Row(1, 1), origins.row(5));
  }

  @Test
  void eachEntryOfABatchHasItsOwnVerdict() {
    Value value =
        Value.batch(
            List.of(entry(1, 1), entry(1, 1), Entry.tombstone(5, 1, 2), entry(1, 2), entry(1, 3)));
    assertEquals(
        List.of(Verdict.EXECUTE, Verdict.SKIP, Verdict.CANCEL, Verdict.SKIP, Verdict.EXECUTE),
        state.execute(1, value));
  }

  @Test
  void aFencedEntryUsesItsSequenceNumberEvenIfItsMastershipIsOver() {
    state.execute(1, mastership(1, new Ballot(0, 1, 1, 1)));
    assertEquals(
        List.of(Verdict.FENCED, Verdict.EXECUTE, Verdict.EXECUTE),
        state.execute(2, Value.batch(List.of(fenced(1, 7), fenced(2, 1), fenced(3, 0)))));
    state.execute(3, mastership(2, new Ballot(0, 2, 2, 1)));
    assertEquals(List.of(Verdict.FENCED), state.execute(4, Value.batch(List.of(fenced(4, 1)))));
    assertEquals(List.of(Verdict.EXECUTE), state.execute(5, Value.batch(List.of(fenced(5, 3)))));
  }

  @Test
  void aFencedEntryIsNotExecutedInAGroupWithoutAMaster() {
    assertEquals(List.of(Verdict.FENCED), state.execute(1, Value.batch(List.of(fenced(1, 1)))));
  }

  private static Value mastership(int node, Ballot ballot) {
    return Value.mastership(new Value.Mastership(node, 1, ballot, 0));
  }

  @Test
  void aMasterEntryNeedsAHigherBallotThanTheLastOneAndANodeThatIsAMember() {
    assertNull(state.master());
    state.execute(1, mastership(2, new Ballot(0, 5, 2, 1)));
    assertEquals(1, state.master().version());
    state.execute(2, mastership(1, new Ballot(0, 4, 1, 1)));
    assertEquals(2, state.master().member().nodeId());
    assertEquals(1, state.master().version());
    state.execute(3, mastership(2, new Ballot(0, 5, 2, 1)));
    assertEquals(1, state.master().version());
    state.execute(4, mastership(9, new Ballot(0, 6, 9, 1)));
    assertEquals(2, state.master().member().nodeId());
    state.execute(5, mastership(3, new Ballot(0, 6, 3, 1)));
    assertEquals(5, state.master().version());
  }

  @Test
  void aMembershipChangeTakesEffectOnceAndOnlyInItsEpoch() {
    Value change = change(0, new Add(member(4)));
    state.execute(1, change);
    assertEquals(membership(1, 1, 2, 3, 4), state.membership());
    state.execute(2, change);
    assertEquals(1, state.membership().version());
    state.execute(3, change(1, new Remove(4), new Remove(1)));
    assertEquals(membership(3, 2, 3), state.membership());
  }

  private static Value change(long expected, MembershipChange... steps) {
    return Value.change(new Value.Change(expected, 1, 1, 1, List.of(steps)));
  }

  @Test
  void allStepsOfAMembershipChangeTakeEffectOrNone() {
    Membership from = membership(0, 1, 2, 3);
    assertEquals(
        Optional.of(membership(9, 2, 4, 5)),
        BuiltInState.apply(
            from, 9, List.of(new Add(member(4)), new Remove(1), new Replace(3, member(5)))));
    assertEquals(
        Optional.of(new Membership(9, new TreeSet<>(List.of(new Member(1, "elsewhere", 1))))),
        BuiltInState.apply(
            membership(0, 1), 9, List.of(new Replace(1, new Member(1, "elsewhere", 1)))));
    List<List<MembershipChange>> impossible =
        List.of(
            List.of(),
            List.of(new Add(member(4)), new Add(member(4))),
            List.of(new Add(member(4)), new Remove(5)),
            List.of(new Replace(4, member(5))),
            List.of(new Replace(1, member(2))),
            List.of(new Remove(1), new Remove(2), new Remove(3)));
    for (List<MembershipChange> steps : impossible) {
      assertEquals(Optional.empty(), BuiltInState.apply(from, 9, steps), steps::toString);
    }
  }

  @Test
  void aMembershipChangeWithTooManyMembersHasNoEffect() {
    List<MembershipChange> steps = new ArrayList<>();
    for (int node = 4; node <= Membership.MAX_MEMBERS; node++) {
      steps.add(new Add(member(node)));
    }
    assertEquals(
        Membership.MAX_MEMBERS,
        BuiltInState.apply(membership(0, 1, 2, 3), 9, steps).orElseThrow().members().size());
    steps.add(new Add(member(64)));
    assertEquals(Optional.empty(), BuiltInState.apply(membership(0, 1, 2, 3), 9, steps));
    state.execute(1, change(0, steps.toArray(MembershipChange[]::new)));
    assertEquals(0, state.membership().version());
  }

  /** A node may have been founded with another address for a member, for example a wrong port. */
  @Test
  void anImageBelongsToTheGroupIfItsFoundersAreTheSameNodes() {
    state.execute(1, Value.NOOP);
    Membership elsewhere =
        Membership.founding(List.of(member(1), member(2), new Member(3, "elsewhere", 7003)));
    BuiltInState other = new BuiltInState(elsewhere);

    other.restore(state.image());

    assertEquals(membership(0, 1, 2, 3), other.founding());
    assertEquals(membership(0, 1, 2, 3), other.membership());
    BuiltInState foreign = new BuiltInState(membership(0, 1, 2, 4));
    assertThrows(IllegalStateException.class, () -> foreign.restore(state.image()));
  }

  @Test
  void instancesAreExecutedInOrderAndOnce() {
    state.execute(1, Value.NOOP);
    assertThrows(IllegalStateException.class, () -> state.execute(1, Value.NOOP));
    assertThrows(IllegalStateException.class, () -> state.execute(3, Value.NOOP));
    assertEquals(1, state.executedUpTo());
  }
}
