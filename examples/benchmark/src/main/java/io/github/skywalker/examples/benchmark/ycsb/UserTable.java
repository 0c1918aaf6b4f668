package io.github.skywalker.examples.benchmark.ycsb;

import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.records.ServiceShards;
import io.github.skywalker.api.records.TypeOf;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.machine.tables.Table;
import io.github.skywalker.machine.tables.TableMachine;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The table of YCSB, with records and tables as the manual teaches them. */
final class UserTable extends TableMachine {
  record Insert(String key, Map<String, byte[]> fields) implements Command<@Nullable Void> {}

  record Update(String key, String field, byte[] value) implements Command<@Nullable Void> {}

  record Read(String key) implements Query<Map<String, byte[]>> {}

  static final Service SERVICE = Service.of(Insert.class, Update.class, Read.class);

  private final Table<String, Map<String, byte[]>> rows =
      table("usertable", String.class, new TypeOf<Map<String, byte[]>>() {});

  UserTable() {
    super(SERVICE);
    onVoidCommand(Insert.class, insert -> rows.put(insert.key(), insert.fields()));
    onVoidCommand(Update.class, this::update);
    onQuery(Read.class, read -> rows.get(read.key()).orElse(Map.of()));
  }

  private void update(Update update) {
    Map<String, byte[]> fields =
        new HashMap<>(
            rows.get(update.key()).orElseThrow(() -> new RefusedException("The row is missing")));
    fields.put(update.field(), update.value());
    rows.put(update.key(), fields);
  }

  /** The caller of these machines. */
  record Caller(ServiceShards shards) implements RowStore {
    @Override
    public CompletableFuture<?> insert(String key, Map<String, byte[]> fields) {
      return shards.of(key).<@Nullable Void>call(new Insert(key, fields));
    }

    @Override
    public CompletableFuture<?> update(String key, String field, byte[] value) {
      return shards.of(key).<@Nullable Void>call(new Update(key, field, value));
    }

    @Override
    public CompletableFuture<Map<String, byte[]>> read(String key) {
      return shards.of(key).query(new Read(key));
    }
  }
}
