package io.github.skywalker.examples.benchmark.ycsb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A store that returns wrong data gets no result. */
@Tag("real-time")
final class YcsbClientTest {
  private static final Duration TIME = Duration.ofMillis(200);

  private final YcsbClient client = new YcsbClient(10, 2, true);

  private static class Rows implements RowStore {
    final Map<String, byte[]> rows = new ConcurrentHashMap<>();

    @Override
    public CompletableFuture<?> insert(String key, Map<String, byte[]> fields) {
      rows.put(key, RowBytes.encode(fields));
      return completedFuture(true);
    }

    @Override
    public CompletableFuture<?> update(String key, String field, byte[] value) {
      rows.computeIfPresent(key, (same, row) -> RowBytes.with(row, field.getBytes(UTF_8), value));
      return completedFuture(true);
    }

    @Override
    public CompletableFuture<Map<String, byte[]>> read(String key) {
      return completedFuture(RowBytes.decode(rows.getOrDefault(key, new byte[0])));
    }
  }

  /** One test, because YCSB keeps the status of a wrong value for the life of its JVM. */
  @Test
  void aWrongValueOrAMissingRowFailsTheRound() throws IOException {
    Rows store = new Rows();
    client.load(store);
    Round round = client.run(store, Mix.A, TIME, 0);
    assertTrue(round.perSecond() > 0, round::toString);

    store.rows.replaceAll((key, row) -> RowBytes.with(row, "field3".getBytes(UTF_8), new byte[1]));
    assertRoundFails(store, 0, "[VERIFY], Return=UNEXPECTED_STATE");

    store.rows.clear();
    assertRoundFails(store, 0, "has the fields []");
    assertRoundFails(store, 8, "has the fields []");
  }

  private void assertRoundFails(RowStore store, int window, String reason) {
    IOException failure =
        assertThrows(IOException.class, () -> client.run(store, Mix.C, TIME, window));
    assertTrue(failure.toString().contains(reason), failure::toString);
  }

  @Test
  void anUpdateThatReplacesTheWholeRowFailsTheLoad() {
    Rows store =
        new Rows() {
          @Override
          public CompletableFuture<?> update(String key, String field, byte[] value) {
            return insert(key, Map.of(field, value));
          }
        };

    assertEquals(
        "An update has not changed exactly its field",
        assertThrows(IOException.class, () -> client.load(store)).getMessage());
  }
}
