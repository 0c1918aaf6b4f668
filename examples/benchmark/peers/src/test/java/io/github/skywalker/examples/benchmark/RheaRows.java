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

  /** Runs the worker. The arguments are the number of regions, and its own ones. */
  public static void main(String[] arguments) {
    int regions = Integer.parseInt(arguments[0]);
    RheaStore.exitAfter(answers ->
        YcsbWorker.serve(
            (directory, started) -> start(regions, directory, started),
            List.of(arguments).subList(1, arguments.length),
            answers));
  }

  /** Spreads the rows evenly over the regions, as the hash of the library's shards does. */
  private static String placed(String key, int regions) {
    return RheaStore.startOf(Math.floorMod(key.hashCode(), regions)) + key;
  }

  private static Map<String, YcsbWorker.Layout> start(
      int regions, Path directory, List<Closeable> started) throws IOException {
    RheaKVStore client = RheaStore.connect(directory, started, regions);
    started.add(client::shutdown);
    return Map.of(
        "a key for each row", () -> new KeyForRow(client, regions),
        "a key for each field", () -> new KeyForField(client, regions));
  }

  /** A read gets one key. An update reads the row, and writes it if it is still the same. */
  private record KeyForRow(RheaKVStore client, int regions) implements RowStore {
    @Override
    public CompletableFuture<?> insert(String key, Map<String, byte[]> fields) {
      return stored(client.put(bytes(placed("r" + key, regions)), RowBytes.encode(fields)));
    }

    @Override
    public CompletableFuture<?> update(String key, String field, byte[] value) {
      return replace(bytes(placed("r" + key, regions)), bytes(field), value);
    }

    private CompletableFuture<Boolean> replace(byte[] key, byte[] name, byte[] value) {
      return client
          .get(key, LINEARIZABLE)
          .thenCompose(row -> client.compareAndPut(key, row, RowBytes.with(row, name, value)))
          .thenCompose(isStored ->
              isStored ? CompletableFuture.completedFuture(true) : replace(key, name, value));
    }

    @Override
    public CompletableFuture<Map<String, byte[]>> read(String key) {
      return client
          .get(bytes(placed("r" + key, regions)), LINEARIZABLE)
          .thenApply(row -> row == null ? Map.of() : RowBytes.decode(row));
    }
  }

  /** An update is one put. A read scans the row's keys. */
  private record KeyForField(RheaKVStore client, int regions) implements RowStore {
    @Override
    public CompletableFuture<?> insert(String key, Map<String, byte[]> fields) {
      return stored(
          client.put(
              fields.entrySet().stream()
                  .map(field ->
                      new KVEntry(
                          bytes(placed(key, regions) + "/" + field.getKey()), field.getValue()))
                  .toList()));
    }

    @Override
    public CompletableFuture<?> update(String key, String field, byte[] value) {
      return stored(client.put(bytes(placed(key, regions) + "/" + field), value));
    }

    @Override
    public CompletableFuture<Map<String, byte[]>> read(String key) {
      byte[] from = bytes(placed(key, regions) + "/");
      return client
          .scan(from, bytes(placed(key, regions) + (char) ('/' + 1)), LINEARIZABLE)
          .thenApply(entries -> {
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
