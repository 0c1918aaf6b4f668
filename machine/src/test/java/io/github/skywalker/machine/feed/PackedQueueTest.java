package io.github.skywalker.machine.feed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.disk.SpillFiles;
import io.github.skywalker.storage.disk.SpillStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PackedQueueTest {
  private record Element(long label, ByteString bytes) {}

  @TempDir Path directory;

  private SpillStore store(long heapBytes) {
    return new SpillStore(heapBytes, new SpillFiles(new FileDisk(), directory, 0, Runnable::run));
  }

  private static List<Element> read(PackedQueue queue, int from) throws IOException {
    List<Element> all = new ArrayList<>();
    queue.visit(from, (label, array) -> all.add(new Element(label, ByteString.copyFrom(array))));
    return all;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void itBehavesLikeAList(int seed) throws IOException {
    Random random = new Random(seed);
    SpillStore store = store(30_000);
    PackedQueue queue = new PackedQueue(store);
    List<Element> expected = new ArrayList<>();
    for (int step = 0; step < 2_000; step++) {
      int choice = expected.isEmpty() ? 0 : random.nextInt(100);
      if (choice < 50) {
        byte[] array = new byte[random.nextInt(random.nextInt(20) == 0 ? 20_000 : 3)];
        random.nextBytes(array);
        expected.add(new Element(step / 50, ByteString.copyFrom(array)));
        queue.add(step / 50, array);
      } else if (choice < 80) {
        assertEquals(
            expected.remove(0),
            new Element(queue.firstLabel(), ByteString.copyFrom(queue.first())));
        queue.removeFirst();
      } else if (choice < 93) {
        expected.remove(expected.size() - 1);
        queue.removeLast();
      } else if (choice < 96) {
        queue.settle();
      } else {
        PackedQueue copy = queue.share();
        queue.release();
        queue = copy;
        int from = random.nextInt(expected.size());
        assertEquals(expected.subList(from, expected.size()), read(queue, from));
      }
      assertEquals(expected.size(), queue.size());
    }
    queue.release();
    assertEquals(0, store.heapBytes() + store.fileBytes());
  }

  @Test
  void emptyArraysLeaveTheHeapToo() {
    SpillStore store = store(0);
    PackedQueue queue = new PackedQueue(store);
    for (int i = 0; i < 10_000; i++) {
      queue.add(0, new byte[0]);
    }
    assertTrue(store.fileBytes() > 30_000 && queue.looseBytes() < 20_000);
  }

  @Test
  void aReleasedQueueCannotBeReadAndLeavesItsCopyIntact() throws IOException {
    PackedQueue queue = new PackedQueue(store(0));
    queue.add(7, new byte[] {1});
    queue.settle();
    PackedQueue copy = queue.share();
    queue.release();
    queue.release();
    assertEquals(List.of(new Element(7, ByteString.copyFrom(new byte[] {1}))), read(copy, 0));
    copy.release();
    assertThrows(IOException.class, () -> read(queue.share(), 0));
  }
}
