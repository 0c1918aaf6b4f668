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
    "s, 4, false",
    "t, 4, false",
    "f, 4, true",
    "f, 3, false",
    "sf, 4, true",
    "ssf, 4, false",
    "ttt, 4, false",
    "stf, 4, true",
    "ttf, 4, true",
    "ttx, 4, false",
    "tff, 4, true",
    "sff, 4, true",
    "sfd, 4, true",
    "sdx, 4, false",
    "sssff, 4, false",
    "ssttf, 4, true",
    "ssffx, 4, true"
  })
  void aFullMemberStopsGrowthUnlessAMajorityCanContinueWithoutIt(
      String members, int format, boolean isMarked) {
    FullDisks disks =
        new FullDisks(node -> "stf".indexOf(members.charAt(node)) >= 0, () -> format >= 4);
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
