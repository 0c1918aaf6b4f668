package io.github.skywalker.machine;

import static io.github.skywalker.machine.BuiltInStateTest.membership;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.Master;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.util.Mutator;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Decodes mutated bytes of a {@link GroupImage}. Each input must be the encoding of a valid state,
 * or give a {@link MalformedValueException}.
 */
@Tag("real-time")
class MutatedImagesTest {

  private static final GroupImage YOUNG =
      new GroupImage(
          1,
          membership(0, 1, 2, 3),
          membership(0, 1, 2, 3),
          null,
          Ballot.ZERO,
          new TreeMap<>(),
          0,
          MachineVersions.NONE,
          0,
          false,
          0);

  private static GroupImage old() {
    TreeMap<Integer, OriginTable.Row> origins = new TreeMap<>();
    origins.put(1, new OriginTable.Row(1, 1));
    origins.put(2, new OriginTable.Row(7, 1L << 40));
    origins.put(300, new OriginTable.Row(1 << 20, 77));
    Member master = new Member(4, "ünïcode.example", 7004);
    return new GroupImage(
        1_000,
        membership(0, 1, 2, 3),
        new Membership(900, new TreeSet<>(List.of(master, new Member(5, "::1", 1)))),
        new Master(master, 950),
        new Ballot(900, 12, 4, 3),
        origins,
        1_800_000_000_000L,
        MachineVersions.NONE,
        0,
        true,
        990);
  }

  @Test
  void aNegativeNumberOfOriginsIsMalformed() {
    byte[] bytes = YOUNG.encode();
    ByteBuffer.wrap(bytes).putInt(bytes.length - Integer.BYTES, -1);
    assertThrows(MalformedValueException.class, () -> GroupImage.decode(bytes));
  }

  @Test
  void mutatedBytesAreAValidStateOrMalformed() throws Exception {
    new Mutator(1, YOUNG.encode(), old().encode())
        .check(
            MalformedValueException.class,
            input -> {
              GroupImage read = GroupImage.decode(input);
              assertArrayEquals(input, read.encode());
              BuiltInState joined = new BuiltInState(new Membership(0, new TreeSet<>()));
              joined.restore(read);
              assertEquals(read, joined.image());
            });
  }
}
