package io.github.skywalker.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.RequestId;
import io.github.skywalker.machine.RequestRows.Row;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.disk.PageFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rule Q15, with room for four pages on the heap. */
final class RequestRowsTest {
  private static final int HEAP_BYTES = 4 * PageFile.PAGE_BYTES;

  @TempDir Path directory;

  private RequestPages pages(long reserveBytes) {
    return new RequestPages(
        new PageFile(new FileDisk(), directory, "ids", reserveBytes), HEAP_BYTES);
  }

  private static List<Row> all(RequestRows rows) {
    List<Row> all = new ArrayList<>();
    for (Row row = rows.after(null); row != null; row = rows.after(row.request())) {
      all.add(row);
    }
    assertEquals(all.size(), rows.size());
    return all;
  }

  private static RequestRows filled(RequestPages pages, int count) {
    RequestRows rows = new RequestRows(pages);
    for (int i = 1; i <= count; i++) {
      rows.put(new Row(new RequestId(i, 0), i, 0));
    }
    return rows;
  }

  @Test
  void theRowsAndTheirCopiesBehaveLikeSortedMaps() throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    RequestPages pages = pages(0);
    RequestRows rows = new RequestRows(pages);
    TreeMap<RequestId, Row> expected = new TreeMap<>();
    RequestRows copy = rows.copy();
    List<Row> copied = List.of();
    for (int step = 0; step < 30_000; step++) {
      int lag = random.nextInt(random.nextInt(4) == 0 ? 400 : 3);
      RequestId id = new RequestId(1_000 + step / 8 - lag, random.nextLong(-4, 4));
      assertEquals(expected.get(id), rows.get(id));
      Row row = new Row(id, step, -step);
      rows.put(row);
      expected.put(id, row);
      while (expected.size() > 2_000) {
        assertEquals(expected.pollFirstEntry().getValue(), rows.removeFirst());
      }
      if (step % 1_000 == 999) {
        assertEquals(copied, all(copy));
        copy.clear();
        copy = rows.copy();
        copied = List.copyOf(expected.values());
        for (int left = random.nextInt(300); left > 0; left--) {
          assertEquals(expected.pollLastEntry().getValue(), rows.removeLast());
        }
        assertEquals(List.copyOf(expected.values()), all(rows));
      }
      assertTrue(pages.heapBytes() < HEAP_BYTES + 2 * PageFile.PAGE_BYTES);
    }

    long filePages = Files.size(directory.resolve("ids")) / PageFile.PAGE_BYTES;
    assertTrue(filePages > 10 && filePages < 70, "free pages are used again: " + filePages);
    rows.clear();
    copy.clear();
    assertEquals(0, pages.heapBytes());
  }

  @Test
  void aFullDiskLosesNoRow() {
    assertEquals(5_000, all(filled(pages(Long.MAX_VALUE), 5_000)).size());
    assertFalse(Files.exists(directory.resolve("ids")));
  }

  @Test
  void aDamagedPageIsNotTakenForAnAbsentId() throws IOException {
    RequestRows rows = filled(pages(0), 5_000);
    Path file = directory.resolve("ids");
    Files.write(file, new byte[(int) Files.size(file)]);

    assertThrows(UncheckedIOException.class, () -> rows.get(new RequestId(1, 0)));
  }

  @Test
  void theNextProcessDeletesTheFile() {
    var _ = filled(pages(0), 5_000);
    assertTrue(Files.exists(directory.resolve("ids")));

    var _ = pages(0);

    assertFalse(Files.exists(directory.resolve("ids")));
  }
}
