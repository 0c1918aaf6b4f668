package io.github.skywalker.examples.journey.store;

import io.github.skywalker.examples.journey.keyspace.Records;
import io.github.skywalker.examples.journey.keyspace.Workspace;
import io.github.skywalker.machine.rocksdb.RocksDatabase;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import io.github.skywalker.machine.rocksdb.RocksSnapshot;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The records of one group in a {@link RocksDatabase}. Adds the rules of the {@link Workspace} and
 * the observer, and writes changes early if they are too large for memory. Guarded by the lock of
 * the database.
 */
final class StoredRecords implements Records.Stored {
  private final RocksDatabase disk;
  private final Workspace workspace;
  private final LongSupplier maxPendingBytes;

  volatile @Nullable Observer observer;

  StoredRecords(RocksDatabase disk, Workspace workspace, LongSupplier maxPendingBytes) {
    this.disk = disk;
    this.workspace = workspace;
    this.maxPendingBytes = maxPendingBytes;
  }

  /** Thread: any. */
  RocksDatabase disk() {
    return disk;
  }

  @Override
  public void beforeDiskAccess() {
    workspace.beforeWaiting();
  }

  @Override
  public void beforeReading(int length) {
    workspace.use(length);
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    beforeDiskAccess();
    return disk.get(key);
  }

  @Override
  public List<Row> page(byte[] from, byte[] to, int limit) {
    beforeDiskAccess();
    return disk.page(from, to, limit);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    disk.put(key, value);
    onChanged(key);
  }

  @Override
  public void delete(byte[] key) {
    disk.delete(key);
    onChanged(key);
  }

  @Override
  public void deleteRange(byte[] from, byte[] to) {
    beforeDiskAccess();
    Optional<List<Row>> deleted = disk.deleteRange(from, to);
    if (deleted.isPresent()) {
      deleted.get().forEach(row -> onChanged(row.key()));
      return;
    }
    Observer present = observer;
    if (present != null) {
      present.deleted(from, to);
    }
    limitPending();
  }

  @Override
  public RocksSnapshot snapshot() {
    disk.writeEarly();
    return disk.snapshot();
  }

  private void onChanged(byte[] key) {
    Observer present = observer;
    if (present != null) {
      present.changed(key);
    }
    limitPending();
  }

  private void limitPending() {
    if (disk.pendingBytes() > maxPendingBytes.getAsLong() && workspace.mayWait()) {
      disk.writeEarly();
    }
  }
}
