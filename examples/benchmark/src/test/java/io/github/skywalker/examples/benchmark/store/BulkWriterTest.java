package io.github.skywalker.examples.benchmark.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
final class BulkWriterTest {
  private final DataSet data = new DataSet(1000, 100);
  private final MapStore store = new MapStore();
  private final BulkWriter writer = new BulkWriter(store, data, line -> {});

  private static final class MapStore implements Store {
    final Map<Long, byte[]> values = new HashMap<>();
    int refusals;
    int written;

    @Override
    public CompletableFuture<?> put(List<Put> puts) {
      if (refusals-- > 0) {
        return CompletableFuture.failedFuture(new IOException("full"));
      }
      puts.forEach(put -> values.put(ByteBuffer.wrap(put.key()).getLong(), put.value()));
      written += puts.size();
      return CompletableFuture.completedFuture(true);
    }

    @Override
    public CompletableFuture<byte[]> get(byte[] key) {
      return CompletableFuture.completedFuture(
          values.getOrDefault(ByteBuffer.wrap(key).getLong(), new byte[0]));
    }

    @Override
    public void close() {}
  }

  @Test
  void fillingWritesEachKeyOnceDespiteRefusals() throws IOException {
    store.refusals = 3;
    writer.fill();

    assertEquals(1000, store.written);
    assertEquals(1000, store.values.size());
    data.check(store);
  }

  @Test
  void refusedRequestsAreCountedAndRepeated() throws IOException {
    store.refusals = 3;
    BulkWriter.Outcome outcome = writer.overwrite(20_000);

    assertEquals(200, store.written);
    assertEquals(3, outcome.failures());
    assertEquals("full", outcome.firstFailure());
  }

  @Test
  void aStoreThatKeepsRefusingEndsTheLoad() {
    store.refusals = Integer.MAX_VALUE;
    BulkWriter impatient = new BulkWriter(store, data, Duration.ZERO, line -> {});

    assertEquals(
        "Writes have stopped after 0 of 8 requests: full",
        assertThrows(IOException.class, impatient::fill).getMessage());
  }

  @Test
  void theCheckFindsALostKey() throws IOException {
    writer.fill();
    store.values.remove(999L);

    assertEquals(
        "The store has a wrong value for key 999.",
        assertThrows(IOException.class, () -> data.check(store)).getMessage());
  }
}
