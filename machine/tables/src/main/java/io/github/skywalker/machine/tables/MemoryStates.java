package io.github.skywalker.machine.tables;

import static com.google.common.base.Preconditions.checkState;

import io.github.skywalker.api.Shard;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Collects the entries of new groups on the heap, and writes an {@link EntryFile} for each. */
final class MemoryStates implements TableStateBuilder.Sink {
  private static final int PAGE_ENTRIES = 1024;
  private static final byte[] END = {(byte) 0xFF};

  private final Path directory;

  /** 0 for a single group. */
  private final int shards;

  /** Empty after the end. */
  private final List<EntryTree> trees = new ArrayList<>();

  MemoryStates(Path directory, int shards) throws IOException {
    this.directory = directory;
    this.shards = shards;
    EntryFile.requireEmpty(directory);
    for (int i = 0; i < Math.max(1, shards); i++) {
      trees.add(new EntryTree());
    }
  }

  @Override
  public void put(byte @Nullable [] shardKey, byte[] key, byte[] value) {
    checkState(!trees.isEmpty(), "The builder is finished or closed");
    checkState(shardKey != null || shards == 0, "A row of shards needs shardOf");
    checkState(shardKey == null || shards > 0, "A row of a single group has no key of a shard");
    var _ = trees.get(shardKey == null ? 0 : Shard.indexOf(shardKey, shards)).replace(key, value);
  }

  @Override
  public void finish(byte @Nullable [] types) throws IOException {
    checkState(!trees.isEmpty(), "The builder is finished or closed");
    List<EntryTree> all = List.copyOf(trees);
    trees.clear();
    for (int i = 0; i < all.size(); i++) {
      write(
          all.get(i), types, shards == 0 ? directory : EntryFile.createShard(directory, i, shards));
    }
  }

  private static void write(EntryTree given, byte @Nullable [] types, Path to) throws IOException {
    EntryTree whole = given.copy();
    BiConsumer<byte[], byte[]> output =
        (key, value) -> {
          var _ = whole.replace(key, value);
        };
    DerivedEntries derived = new DerivedEntries(types);
    List<Entry> page = given.page(new byte[0], END, false, PAGE_ENTRIES);
    while (!page.isEmpty()) {
      page.forEach(entry -> derived.add(entry.key(), entry.value(), output));
      page = given.page(Layout.after(page.get(page.size() - 1).key()), END, false, PAGE_ENTRIES);
    }
    byte[] digest = derived.end(output);
    EntryFile.write(whole, digest, to);
  }

  @Override
  public void close() {
    trees.clear();
  }
}
