package io.github.skywalker.storage.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.storage.disk.RecentRecords.Item;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RecentRecordsTest {
  @TempDir Path directory;
  private final List<Runnable> syncs = new ArrayList<>();
  private @Nullable RecentRecords last;

  /** Ends the earlier process, whose open file would prevent a rename on Windows. */
  private RecentRecords open(long reserveBytes) {
    closeLast();
    last = new RecentRecords(new FileDisk(), directory, "records", reserveBytes, syncs::add);
    return last;
  }

  @AfterEach
  void closeLast() {
    if (last != null) {
      last.close();
    }
  }

  private static List<Item> item(long key, int content) {
    return List.of(new Item(key, new byte[] {(byte) content}));
  }

  @Test
  void aLaterProcessFindsTheNewestRecordOfAKey() {
    open(0).append(item(1, 10));
    open(0).append(item(2, 20));
    open(0).append(item(1, 11));

    assertArrayEquals(new byte[] {11}, open(0).find(1));
    assertArrayEquals(new byte[] {20}, open(0).find(2));
    assertNull(open(0).find(3));
  }

  @Test
  void theFilesAreBoundedInBytes() throws IOException {
    RecentRecords records = open(0);
    for (int key = 0; key < 33; key++) {
      records.append(List.of(new Item(key, new byte[1 << 20])));
    }

    RecentRecords later = open(0);
    assertNull(later.find(15));
    LongStream.range(16, 33).forEach(key -> assertNotNull(later.find(key)));
    assertTrue(Files.size(directory.resolve("records.old")) < RecentRecords.FILE_BYTES + 1000);
  }

  @Test
  void theFilesAreBoundedInRecords() {
    RecentRecords records = open(0);
    int full = RecentRecords.FILE_RECORDS;
    for (long first = 0; first <= 2L * full; first += 1000) {
      records.append(
          LongStream.range(first, first + 1000).mapToObj(k -> new Item(k, new byte[0])).toList());
    }

    assertNull(records.find(full - 1));
    assertNotNull(records.find(full));
  }

  @Test
  void aTornOrDamagedRecordLosesNoEarlierOrLaterWrite() throws IOException {
    open(0).append(item(1, 10));
    Path file = directory.resolve("records");
    int first = (int) Files.size(file);
    open(0).append(item(2, 20));
    byte[] whole = Files.readAllBytes(file);
    for (int at = first; at < whole.length; at++) {
      byte[] flipped = whole.clone();
      flipped[at] ^= 0x40;
      for (byte[] damaged : List.of(flipped, Arrays.copyOf(whole, at))) {
        Files.write(file, damaged);
        open(0).append(item(3, 30));

        assertArrayEquals(new byte[] {10}, open(0).find(1));
        assertNull(open(0).find(2));
        assertArrayEquals(new byte[] {30}, open(0).find(3));
      }
    }
  }

  @Test
  void writesShareASyncUntilItHasBegun() {
    RecentRecords records = open(0);
    records.append(item(1, 10));
    records.append(item(2, 20));
    assertEquals(1, syncs.size());
    syncs.get(0).run();
    records.append(item(3, 30));
    assertEquals(2, syncs.size());
  }

  @Test
  void writesShareAnOpenFileUntilASync() {
    List<Disk.DiskFile> opened = new ArrayList<>();
    Disk watched =
        (Disk)
            Proxy.newProxyInstance(
                Disk.class.getClassLoader(),
                new Class<?>[] {Disk.class},
                (proxy, method, arguments) -> {
                  Object result = method.invoke(new FileDisk(), arguments);
                  if (result instanceof Disk.DiskFile file) {
                    opened.add(file);
                  }
                  return result;
                });
    RecentRecords records = new RecentRecords(watched, directory, "records", 0, syncs::add);
    records.append(item(1, 10));
    records.append(item(2, 20));
    assertEquals(1, opened.size());

    syncs.get(0).run();
    assertThrows(ClosedChannelException.class, opened.get(0)::size);
    records.append(item(3, 30));
    records.close();
    opened.forEach(file -> assertThrows(ClosedChannelException.class, file::size));
    assertArrayEquals(new byte[] {30}, open(0).find(3));
  }

  @Test
  void nothingIsWrittenIntoTheReserveOrAfterTheClose() {
    open(Long.MAX_VALUE).append(item(1, 10));
    RecentRecords closed = open(0);
    closed.close();
    closed.append(item(1, 10));

    assertFalse(Files.exists(directory.resolve("records")));
  }

  @Test
  void anInterruptedThreadWritesAndStaysInterrupted() {
    Thread.currentThread().interrupt();
    open(0).append(item(1, 10));

    assertTrue(Thread.interrupted());
    assertNotNull(open(0).find(1));
  }
}
