package io.github.skywalker.paxos.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rule C15. */
final class FullDisksTest {
  /** Each letter is a member: with space, full, down, or down after it was full. */
  @ParameterizedTest
  @CsvSource({
    "s, 4, false",
    "f, 4, true",
    "f, 3, false",
    "sf, 4, true",
    "ssf, 4, false",
    "sff, 4, true",
    "sfd, 4, true",
    "sdx, 4, false",
    "sssff, 4, false",
    "ssffx, 4, true"
  })
  void valuesAreMarkedOnlyIfTheMajorityNeedsAFullDisk(
      String members, int format, boolean isMarked) {
    FullDisks disks =
        new FullDisks(node -> "sf".indexOf(members.charAt(node)) >= 0, () -> format >= 4);
    int[] ids = IntStream.range(0, members.length()).toArray();
    disks.set(99, true);
    for (int id : ids) {
      disks.set(id, "fx".indexOf(members.charAt(id)) >= 0);
    }

    assertEquals(isMarked, disks.areNeededBy(ids));
  }
}
