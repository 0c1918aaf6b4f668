package io.github.skywalker.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.simulation.CrashDisk;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.OpenFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the zeros that are written behind a batch, so that later batches find allocated blocks. */
class SegmentFileTest {

  private static final int CAPACITY = 1 << 20;
  private static final int AHEAD = 128 << 10;
  private static final int BLOCK = 4096;
  private static final Path PATH = Path.of("/data/1.segment").toAbsolutePath();

  private final Disk.DiskFile disk;
  private final OpenFiles files;

  SegmentFileTest() throws IOException {
    CrashDisk all = new CrashDisk(1);
    all.createDirectories(PATH.getParent());
    this.disk = all.open(PATH);
    this.files = new OpenFiles(all);
    byte[] marked = new byte[CAPACITY];
    Arrays.fill(marked, (byte) 1);
    disk.write(ByteBuffer.wrap(marked), 0);
  }

  /**
   * Returns the beginning and the end of the zeros. The file was filled with other bytes before.
   */
  private String zeros() throws IOException {
    ByteBuffer all = ByteBuffer.allocate(2 * CAPACITY);
    int size = disk.read(all, 0);
    assertEquals(CAPACITY, size, "it never grows");
    int from = 0;
    while (from < size && all.get(from) != 0) {
      from++;
    }
    int to = from;
    while (to < size && all.get(to) == 0) {
      to++;
    }
    for (int i = to; i < size; i++) {
      assertEquals(1, all.get(i), "at " + i);
    }
    return from + "-" + to;
  }

  @Test
  void theFirstBatchWritesZerosForTheNextOnes() throws IOException {
    SegmentFile file = SegmentFile.made(PATH, files, CAPACITY);
    file.fillAhead(0, 100);
    assertEquals("100-" + AHEAD, zeros());
    assertEquals(CAPACITY - AHEAD, file.unfilledBytes());
  }

  @Test
  void noZerosAreWrittenWhereTheFileHasBlocks() throws IOException {
    SegmentFile file = SegmentFile.made(PATH, files, CAPACITY);
    file.fillAhead(0, 100);
    disk.write(ByteBuffer.wrap(new byte[] {1, 1, 1}), 100);
    file.fillAhead(100, 103);
    assertEquals("103-" + AHEAD, zeros());
  }

  @Test
  void theFirstBatchBehindTheZerosWritesMoreZeros() throws IOException {
    SegmentFile file = SegmentFile.made(PATH, files, CAPACITY);
    file.fillAhead(AHEAD - 50, AHEAD + 50);
    assertEquals((AHEAD + 50) + "-" + 2 * AHEAD, zeros());
  }

  @Test
  void afterALargeBatchOnlyItsLastBlockIsFilled() throws IOException {
    SegmentFile file = SegmentFile.made(PATH, files, CAPACITY);
    file.fillAhead(0, AHEAD + 1);
    assertEquals((AHEAD + 1) + "-" + (AHEAD + BLOCK), zeros());
  }

  @ParameterizedTest
  @CsvSource({"2, 128", "16, 512", "64, 1024", "120, 128"})
  void theZerosDependOnTheSizeOfRecentBatches(int batchKib, int aheadKib) throws IOException {
    SegmentFile file = SegmentFile.made(PATH, files, 16 << 20);
    int end = 0;
    for (int i = 0; i < 100; i++) {
      file.fillAhead(end, end + (batchKib << 10));
      end += batchKib << 10;
    }
    assertEquals(end + (aheadKib << 10), file.blocksUpTo(end, end + 1));
  }

  @Test
  void zerosEndAtTheEndOfTheFile() throws IOException {
    SegmentFile file = SegmentFile.made(PATH, files, CAPACITY);
    file.fillAhead(CAPACITY - 100, CAPACITY - 10);
    assertEquals((CAPACITY - 10) + "-" + CAPACITY, zeros());
    assertEquals(0, file.unfilledBytes());
  }

  @Test
  void anExistingFileIsNotFilledWithZeros() throws IOException {
    SegmentFile file = SegmentFile.found(PATH, files);
    file.fillAhead(0, 100);
    assertEquals(CAPACITY + "-" + CAPACITY, zeros());
    assertEquals(0, file.unfilledBytes());
  }
}
