package io.github.skywalker.machine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.machine.feed.FullTargets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests that values can be encoded and decoded, and that invalid bytes are malformed. */
class ValueCodecTest {

  private static final int MUTATIONS = Integer.getInteger("mutations", 100_000);

  private static final List<Value> VALUES =
      List.of(
          Value.NOOP,
          Value.batch(List.of(entry(1, 1, 1, 0, ""))),
          Value.batch(
              List.of(
                  entry(1, 1, 1, 0, "a"),
                  entry(1, 1, 2, 77, "bc"),
                  Entry.tombstone(1, 1, 3),
                  entry(2, 9, 1L << 40, 0, "d"),
                  entry(2, 10, 1, Long.MAX_VALUE, "e"),
                  entry(Integer.MAX_VALUE, Integer.MAX_VALUE, Long.MAX_VALUE - 1, 1, "f"))),
          Value.batch(List.of(entry(1, 1, 1, 0, "a")), 1),
          Value.batch(List.of(entry(1, 1, 1, 0, "a"), entry(3, 1, 9, 5, "b")), Long.MAX_VALUE),
          Value.batch(List.of(), 1_800_000_000_000L),
          Value.change(new Value.Change(0, 1, 1, 1, List.of())),
          Value.change(
              new Value.Change(
                  Long.MAX_VALUE,
                  Integer.MAX_VALUE,
                  7,
                  Long.MAX_VALUE,
                  List.of(
                      new MembershipChange.Add(new Member(4, "zürich.example", 65_535)),
                      new MembershipChange.Remove(3),
                      new MembershipChange.Replace(2, new Member(5, "::1", 1))))),
          Value.mastership(new Value.Mastership(3, 10_000_000_000L, new Ballot(9, 8, 3, 2), 0)),
          Value.mastership(
              new Value.Mastership(
                  Integer.MAX_VALUE,
                  Long.MAX_VALUE,
                  new Ballot(Long.MAX_VALUE, Long.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE),
                  0)));

  private static Entry entry(int node, int boot, long sequence, long fence, String payload) {
    byte[] bytes = ("--" + payload + "--").getBytes(java.nio.charset.StandardCharsets.UTF_8);
    return new Entry(node, boot, sequence, 1001, fence, bytes, 2, payload.length());
  }

  @Test
  void aDecodedValueEqualsTheEncodedOne() throws MalformedValueException {
    for (Value value : VALUES) {
      assertSame(value, Value.decode(value.bytes().clone()));
    }
  }

  private static void assertSame(Value value, Value read) {
    assertEquals(value, read);
    assertEquals(value.kind(), read.kind());
    assertEquals(value.entries().size(), read.entries().size());
    for (int i = 0; i < value.entries().size(); i++) {
      Entry one = value.entries().get(i);
      Entry other = read.entries().get(i);
      assertEquals(one.payload(), other.payload());
      assertEquals(
          List.of(one.node(), one.boot(), one.sequence(), one.machine(), one.fence()),
          List.of(other.node(), other.boot(), other.sequence(), other.machine(), other.fence()));
    }
    if (value.kind() == Value.Kind.CHANGE) {
      assertEquals(value.change(), read.change());
    }
    if (value.kind() == Value.Kind.MASTER) {
      assertEquals(value.mastership(), read.mastership());
    }
  }

  @Test
  void aDecodedBatchEqualsTheEncodedOneForAnyRunsOfEntries() throws MalformedValueException {
    SplittableRandom random = new SplittableRandom(5);
    for (int round = 0; round < 200; round++) {
      List<Entry> entries = new ArrayList<>();
      long sequence = 1;
      for (int i = 0; i < 1 + random.nextInt(40); i++) {
        sequence = random.nextInt(4) == 0 ? 1 + random.nextLong(1L << 50) : sequence + 1;
        int node = 1 + random.nextInt(2);
        entries.add(entry(node, 1, sequence, random.nextInt(3), "x".repeat(random.nextInt(300))));
      }
      Value value = Value.batch(entries);
      assertSame(value, Value.decode(value.bytes()));
    }
  }

  @Test
  void truncatedBytesAreMalformed() {
    for (Value value : VALUES) {
      for (int length = 0; length < value.bytes().length; length++) {
        byte[] cut = Arrays.copyOf(value.bytes(), length);
        assertTrue(isMalformedOrWhole(cut), () -> value + " cut to " + cut.length);
      }
    }
  }

  /**
   * Returns whether these bytes are malformed, or are a batch that encodes to the same bytes. A
   * batch that is cut between two runs of entries is a valid shorter batch.
   */
  private static boolean isMalformedOrWhole(byte[] cut) {
    try {
      Value read = Value.decode(cut);
      return read.kind() == Value.Kind.BATCH
          && Arrays.equals(cut, Value.batch(read.entries(), read.time()).bytes());
    } catch (MalformedValueException expected) {
      return true;
    }
  }

  @Test
  void trailingBytesAreMalformed() {
    for (Value value : VALUES) {
      byte[] longer = Arrays.copyOf(value.bytes(), value.bytes().length + 1);
      assertThrows(MalformedValueException.class, () -> Value.decode(longer), value::toString);
    }
  }

  @Test
  void bytesWithOneWrongByteAreAValueOrMalformed() {
    for (Value value : VALUES) {
      for (int at = 0; at < value.bytes().length; at++) {
        for (int other = 0; other < 256; other++) {
          byte[] wrong = value.bytes().clone();
          wrong[at] = (byte) other;
          assertValidOrMalformed(wrong);
        }
      }
    }
  }

  @Test
  void mutatedBytesAreAValueOrMalformed() {
    SplittableRandom random = new SplittableRandom(20);
    for (int i = 0; i < MUTATIONS; i++) {
      byte[] bytes = VALUES.get(random.nextInt(VALUES.size())).bytes();
      byte[] wrong = Arrays.copyOf(bytes, Math.max(0, bytes.length + random.nextInt(9) - 4));
      for (int changes = random.nextInt(6); changes >= 0 && wrong.length > 0; changes--) {
        wrong[random.nextInt(wrong.length)] = (byte) random.nextInt();
      }
      assertValidOrMalformed(wrong);
    }
  }

  /**
   * Checks that the bytes are malformed, or that they are a value with valid fields that can be
   * printed and executed.
   */
  private static void assertValidOrMalformed(byte[] bytes) {
    byte[] before = bytes.clone();
    try {
      Value value = Value.decode(bytes);
      assertFalse(value.toString().isEmpty());
      for (Entry entry : value.entries()) {
        assertTrue(entry.node() > 0 && entry.boot() > 0 && entry.sequence() > 0);
        assertTrue(entry.fence() >= 0 && entry.machine() >= 0);
        assertEquals(entry.length(), entry.payload().remaining());
      }
      new BuiltInState(BuiltInStateTest.membership(0, 1, 2, 3)).execute(1, value);
    } catch (MalformedValueException declared) {
      assertFalse(declared.getMessage().isEmpty());
    }
    assertArrayEquals(before, bytes);
  }

  @Test
  void aRunBeyondTheHighestSequenceNumberIsMalformed() {
    byte[] bytes = Value.batch(List.of(entry(1, 1, Long.MAX_VALUE, 0, ""))).bytes();
    assertThrows(MalformedValueException.class, () -> Value.decode(bytes));
  }

  @Test
  void anEmptyBatchIsRefused() {
    assertThrows(IllegalArgumentException.class, () -> Value.batch(List.of()));
    assertThrows(MalformedValueException.class, () -> Value.decode(new byte[] {1, 1}));
  }

  @Test
  void theMarksAreKeptWithAndWithoutATime() throws MalformedValueException {
    List<Entry> entries = List.of(Entry.tombstone(1, 1, 1));
    for (long time : new long[] {0, 77}) {
      for (Marks marks :
          List.of(
              Marks.NONE,
              new Marks(true, FullTargets.NONE, false, false),
              new Marks(false, FullTargets.NONE, true, false),
              new Marks(false, FullTargets.NONE, true, true),
              new Marks(false, FullTargets.ALL, false, false),
              new Marks(true, FullTargets.of(List.of("a", "b")), true, false))) {
        Value read = Value.ofValid(Value.decode(Value.batch(entries, time, marks).bytes()).bytes());
        assertEquals(marks, read.marks());
        assertEquals(time, read.time());
        assertEquals(1, read.entries().size());
      }
    }
  }

  @Test
  void missingUnknownAndIncompleteMarksAreRefused() throws MalformedValueException {
    assertEquals(7, Value.decode(new byte[] {3, 1, 1, 0, 7}).time());
    for (byte[] bytes : new byte[][] {{3, 1, 0, 0, 7}, {3, 1, 5, 0, 7}, {3, 1, 1, 1, 7}}) {
      assertThrows(MalformedValueException.class, () -> Value.decode(bytes));
    }
  }
}
