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

import io.github.skywalker.simulation.DiskCorruption;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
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
  void anUnreadablePageInALaterChunkAffectsOnlyItsGroup() throws IOException {
    JournalFixture fixture = new JournalFixture(1);
    fixture.segmentBytes = 8 * CHUNK_BYTES;
    try (Journal journal = fixture.open()) {
      for (int group = 0; group < 7; group++) {
        write(journal, value(group, 1, "v".repeat(CHUNK_BYTES)));
      }
    }
    makeUnreadable(fixture, 5 * CHUNK_BYTES + 2 * Disk.PAGE_BYTES);

    assertEquals(Set.of(5), fixture.open().damage().keySet());
  }

  @Test
  void anUnreadableEndOfTheLogInALaterChunkIsRefused() throws IOException {
    JournalFixture fixture = new JournalFixture(1);
    fixture.segmentBytes = 8 * CHUNK_BYTES;
    Journal journal = fixture.open();
    write(journal, value(0, 1, "v".repeat(5 * CHUNK_BYTES)));
    write(journal, value(0, 2, "v".repeat(CHUNK_BYTES)));
    makeUnreadable(fixture, 5 * CHUNK_BYTES + 2 * Disk.PAGE_BYTES);

    DamagedException e = assertThrows(DamagedException.class, fixture::crashAndOpen);
    assertTrue(e.getMessage().contains("The newest records"), e.getMessage());
  }

  private static void makeUnreadable(JournalFixture fixture, int offset) throws IOException {
    Path file = fixture.segments().get(0);
    fixture.disk.setCorruption(
        new DiskCorruption() {
          @Override
          public @Nullable Misread read(FileRange meant) throws DamagedException {
            if (meant.file().equals(file)
                && meant.position() <= offset
                && meant.position() + meant.length() > offset) {
              throw new DamagedException(file + " cannot be read");
            }
            return null;
          }
        });
  }
}
