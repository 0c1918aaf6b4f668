package io.github.skywalker.examples.benchmark.ycsb;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Rows with named fields, in one layout of one system. Thread: any. */
public interface RowStore {

  /** Stores a whole row. */
  CompletableFuture<?> insert(String key, Map<String, byte[]> fields);

  /** Atomically sets one field of a row that exists, and keeps the others. */
  CompletableFuture<?> update(String key, String field, byte[] value);

  /** Reads a row linearizably. A missing row has no fields. */
  CompletableFuture<Map<String, byte[]>> read(String key);
}
