package io.github.skywalker.paxos.group.digest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.github.skywalker.paxos.protocol.budget.DigestSchedule;
import io.github.skywalker.util.Labels;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The comparison of digests, without nodes. */
final class GroupDigestsTest {

  private static final Set<Integer> MEMBERS = Set.of(1, 2, 3);

  private final GroupDigests digests = new GroupDigests(1, new DigestSchedule(0).new Rounds(), 0);

  private static NodeDigests of(int node, long instance, String state, String version) {
    TreeMap<Integer, ByteString> machines = new TreeMap<>();
    machines.put(1001, ByteString.copyFromUtf8(state));
    return new NodeDigests(node, instance, machines, version, "0.2.0", false, 0, 0);
  }

  private boolean add(int node, long instance, String state) {
    return digests.add(of(node, instance, state, "a.jar"), MEMBERS);
  }

  private Difference report(long instance) {
    return Objects.requireNonNull(digests.report(instance));
  }

  @Test
  void aMajorityDecidesWhichNodesDiffer() {
    assertFalse(add(3, 10, "wrong"));
    assertTrue(add(1, 10, "right"));
    assertEquals(Set.of(1, 3), report(10).suspects(), "one against one");
    assertTrue(add(2, 10, "right"));
    assertEquals(Set.of(3), report(10).suspects());
  }

  @Test
  void aFollowerDoesNotCountForTheMajority() {
    add(1, 10, "one");
    add(4, 10, "two");
    add(5, 10, "two");
    assertEquals(Set.of(1, 4, 5), report(10).suspects());
  }

  @Test
  void onlyDigestsOfTheSameInstanceAreCompared() {
    assertFalse(add(1, 10, "after 10"));
    assertFalse(add(2, 20, "after 20"));
    assertFalse(add(3, 30, "after 30"));
    assertFalse(add(1, 20, "after 20"));
    assertNull(digests.report(20));
  }

  @Test
  void aNodeThatIsFarBehindIsNotCompared() {
    for (int i = 1; i <= 2 * GroupDigests.KEPT_OF_A_LEVEL + 1; i++) {
      add(1, 10L * i, "state");
    }
    assertFalse(add(2, 10, "another state"));
  }

  @Test
  void aNodeThatTakesFewRoundsIsComparedAlthoughItIsLate() {
    for (int round = 1; round < 128; round++) {
      add(1, 10L * round, "state");
    }
    assertTrue(add(2, 640, "another state"));
  }

  @Test
  void theSameDifferenceIsReportedOnceUntilTheStatesAreEqualAgain() {
    add(1, 10, "right");
    add(2, 10, "right");
    add(3, 10, "wrong");
    assertEquals(Set.of(3), report(10).suspects());
    add(1, 20, "right");
    add(2, 20, "right");
    add(3, 20, "wrong");
    assertNull(digests.report(20));
    add(1, 30, "right");
    add(2, 30, "right");
    add(3, 30, "right");
    add(1, 40, "right");
    add(2, 40, "right");
    add(3, 40, "wrong");
    assertEquals(Set.of(3), report(40).suspects());
  }

  @Test
  void differentVersionsOfTheApplicationAreNamedAndNoNodeIsToBeReplaced() {
    digests.add(of(1, 10, "old", "a.jar 1"), MEMBERS);
    digests.add(of(2, 10, "old", "a.jar 1"), MEMBERS);
    digests.add(of(3, 10, "new", "a.jar 2"), MEMBERS);
    String explanation = report(10).explanation(Labels.NONE);
    assertTrue(explanation.contains("3=a.jar 2"), explanation);
    assertTrue(explanation.contains("all states are kept"), explanation);
    assertFalse(explanation.contains("skywalker replace-member"), explanation);
  }
}
