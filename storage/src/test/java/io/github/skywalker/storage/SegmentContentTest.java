package io.github.skywalker.storage;

import static io.github.skywalker.storage.JournalFixture.contentOf;
import static io.github.skywalker.storage.JournalFixture.value;
import static io.github.skywalker.storage.JournalFixture.write;
import static io.github.skywalker.storage.SegmentContent.CHUNKS_IN_MEMORY;
import static io.github.skywalker.storage.SegmentContent.CHUNK_BYTES;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the reading of segments that are larger than their part in memory. */
class SegmentContentTest {

  private final byte[] bytes = new byte[CHUNKS_IN_MEMORY * CHUNK_BYTES + 100];

  SegmentContentTest() {
    new Random(1).nextBytes(bytes);
  }

  @Test
  void numbersAndArraysMayLieInSeveralChunks() throws IOException {
    SegmentContent content = contentOf(bytes);
    for (int at = CHUNK_BYTES - Long.BYTES; at <= CHUNK_BYTES; at++) {
      assertEquals(ByteBuffer.wrap(bytes).getInt(at), content.getInt(at));
      assertEquals(ByteBuffer.wrap(bytes).getLong(at), content.getLong(at));
      assertArrayEquals(
          Arrays.copyOfRange(bytes, at, bytes.length), content.bytes(at, bytes.length - at));
    }
  }

  @Test
  void aChunkThatDiffersAtTheSecondReadIsRefused() throws IOException {
    SegmentContent content = contentOf(bytes);
    assertArrayEquals(bytes, content.bytes(0, bytes.length));
    bytes[1000]++;

    DamagedException e = assertThrows(DamagedException.class, () -> content.getInt(0));
    assertTrue(e.getMessage().contains("changed while it was read"), e.getMessage());
    assertThrows(DamagedException.class, () -> content.getInt(0));
  }

  @Test
  void aDamagedPageInALaterChunkAffectsOnlyItsGroup() throws IOException {
    JournalFixture fixture = new JournalFixture(1);
    fixture.segmentBytes = 8 * CHUNK_BYTES;
    try (Journal journal = fixture.open()) {
      for (int group = 0; group < 7; group++) {
        write(journal, value(group, 1, "v".repeat(CHUNK_BYTES)));
      }
    }
    fixture.disk.damage(
        fixture.segments().get(0),
        bytes -> {
          bytes[5 * CHUNK_BYTES + 2 * Disk.PAGE_BYTES] ^= 1;
          return bytes;
        });

    assertEquals(Set.of(5), fixture.open().damage().keySet());
  }
}
