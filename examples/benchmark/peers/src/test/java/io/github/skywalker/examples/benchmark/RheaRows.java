package io.github.skywalker.examples.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.alipay.sofa.jraft.rhea.client.RheaKVStore;
import com.alipay.sofa.jraft.rhea.storage.KVEntry;
import io.github.skywalker.examples.benchmark.ycsb.RowBytes;
import io.github.skywalker.examples.benchmark.ycsb.RowStore;
import io.github.skywalker.examples.benchmark.ycsb.YcsbWorker;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** RheaKV as in {@link RheaStore}, for {@code benchmark ycsb}. All reads use a read index. */
final class RheaRows {
  private static final boolean LINEARIZABLE = true;

  private RheaRows() {}

  public static void main(String[] arguments) {
    RheaStore.exitAfter(answers -> YcsbWorker.serve(RheaRows::start, List.of(arguments), answers));
  }

  private static Map<String, YcsbWorker.Layout> start(Path directory, List<Closeable> started)
      throws IOException {
    RheaKVStore client = RheaStore.connect(directory, started);
    started.add(client::shutdown);
    return Map.of(
        "a key for each row", () -> new KeyForRow(client),
        "a key for each field", () -> new KeyForField(client));
  }

  /** A read gets one key. An update reads the row, and writes it if it is still the same. */
  private record KeyForRow(RheaKVStore client) implements RowStore {
    @Override
    public CompletableFuture<?> insert(String key, Map<String, byte[]> fields) {
      return stored(client.put(bytes("r" + key), RowBytes.encode(fields)));
    }

    @Override
    public CompletableFuture<?> update(String key, String field, byte[] value) {
      return replace(bytes("r" + key), bytes(field), value);
    }

    private CompletableFuture<Boolean> replace(byte[] key, byte[] name, byte[] value) {
      return client
          .get(key, LINEARIZABLE)
          .thenCompose(row -> client.compareAndPut(key, row, RowBytes.with(row, name, value)))
          .thenCompose(
              isStored ->
                  isStored ? CompletableFuture.completedFuture(true) : replace(key, name, value));
    }

    @Override
    public CompletableFuture<Map<String, byte[]>> read(String key) {
      return client
          .get(bytes("r" + key), LINEARIZABLE)
          .thenApply(row -> row == null ? Map.of() : RowBytes.decode(row));
    }
  }

  /** An update is one put. A read scans the row's keys. */
  private record KeyForField(RheaKVStore client) implements RowStore {
    @Override
    public CompletableFuture<?> insert(String key, Map<String, byte[]> fields) {
      return stored(
          client.put(
              fields.entrySet().stream()
                  .map(field -> new KVEntry(bytes(key + "/" + field.getKey()), field.getValue()))
                  .toList()));
    }

    @Override
    public CompletableFuture<?> update(String key, String field, byte[] value) {
      return stored(client.put(bytes(key + "/" + field), value));
    }

    @Override
    public CompletableFuture<Map<String, byte[]>> read(String key) {
      byte[] from = bytes(key + "/");
      return client
          .scan(from, bytes(key + (char) ('/' + 1)), LINEARIZABLE)
          .thenApply(
              entries -> {
                Map<String, byte[]> fields = new HashMap<>();
                for (KVEntry entry : entries) {
                  byte[] name = entry.getKey();
                  fields.put(
                      new String(name, from.length, name.length - from.length, UTF_8),
                      entry.getValue());
                }
                return fields;
              });
    }
  }

  private static CompletableFuture<?> stored(CompletableFuture<Boolean> put) {
    return put.thenAccept(RheaStore::checkIsStored);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
