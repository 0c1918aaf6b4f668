package io.github.skywalker.paxos.protocol.heartbeats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.paxos.protocol.heartbeats.FullDisks.Space;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rule C15. */
final class FullDisksTest {
  /**
   * Each letter is a member: with ample space (s), tight (t), full (f), down (d), or down after it
   * was full (x).
   */
  @ParameterizedTest
  @CsvSource({
    "s, false",
    "t, false",
    "f, true",
    "sf, true",
    "ssf, false",
    "ttt, false",
    "stf, true",
    "ttf, true",
    "ttx, false",
    "tff, true",
    "sff, true",
    "sfd, true",
    "sdx, false",
    "sssff, false",
    "ssttf, true",
    "ssffx, true"
  })
  void aFullMemberStopsGrowthUnlessAMajorityCanContinueWithoutIt(String members, boolean isMarked) {
    FullDisks disks = new FullDisks(node -> "stf".indexOf(members.charAt(node)) >= 0);
    int[] ids = IntStream.range(0, members.length()).toArray();
    disks.set(99, Space.FULL, "");
    for (int id : ids) {
      disks.set(
          id,
          switch (members.charAt(id)) {
            case 'f', 'x' -> Space.FULL;
            case 't' -> Space.TIGHT;
            default -> Space.AMPLE;
          },
          "");
    }

    assertEquals(isMarked, disks.stopGrowthOf(ids));
  }
}
