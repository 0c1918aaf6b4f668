package io.github.skywalker.machine.rocksdb;

import com.google.common.io.MoreFiles;
import com.google.common.primitives.Longs;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.EnvOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.RateLimiter;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;
import org.rocksdb.WriteOptions;

/**
 * Writes the database of one group from sorted rows, as a checkpoint has it. The rows go directly
 * into the tables of the last level, on other threads. Not thread-safe.
 */
final class StateWriter implements AutoCloseable {
  /** The rows of one table, before their compression. */
  private static final long TABLE_BYTES = 64 << 20;

  private static final long BATCH_BYTES = 1 << 20;

  private static final long UNLIMITED_RATE = 1L << 40;

  private final Path directory;
  private final RocksStateBuilder.Derivation derivation;
  private final Options options;

  /** Computes no checksum of a whole table, because the ingestion would ignore it. */
  private final Options tableOptions;

  private final NativePath path;
  private final RateLimiter rate;
  private final RocksDB db;
  private final EnvOptions environment;
  private final WriteOptions unlogged;
  private final List<Row> derived = new ArrayList<>();
  private final Consumer<Row> output = derived::add;
  private final WriteThread writer = new WriteThread("rocksdb-builder");

  /** Syncs each table, and lets RocksDB read it again for its checksum. */
  private final WriteThread ingester = new WriteThread("rocksdb-ingester");

  /** The tables that are open. After a failure, the ingester leaves some. */
  private final Queue<SstFileWriter> unfinished = new ConcurrentLinkedQueue<>();

  private List<Row> batch = new ArrayList<>();
  private long batchBytes;

  // The thread of the writer uses these fields.
  private int tables;
  private @Nullable SstFileWriter table;
  private long tableBytes;

  StateWriter(Budget budget, Path directory, RocksStateBuilder.Derivation derivation)
      throws IOException, RocksDBException {
    this.directory = directory;
    this.derivation = derivation;
    this.options = VolumeLimits.of(directory).applyTo(budget.options());
    this.path = NativePath.of(directory);
    this.rate = new RateLimiter(UNLIMITED_RATE); // The engine paces only its open databases.
    try {
      this.db = RocksDB.open(options.setRateLimiter(rate), path.toString());
    } catch (RocksDBException failure) {
      closeOptions();
      throw failure;
    }
    try (DBOptions plain = new DBOptions();
        ColumnFamilyOptions family = new ColumnFamilyOptions(options)) {
      this.tableOptions = new Options(plain, family);
    }
    this.environment = new EnvOptions();
    this.unlogged = new WriteOptions().setDisableWAL(true);
  }

  /** Adds a row whose key is above all earlier ones. */
  void add(Row row) throws RocksDBException {
    batch.add(new Row(Transaction.stored(row.key()), row.value()));
    batchBytes += Transaction.ROW_BYTES + row.key().length + row.value().length;
    derivation.add(row, output);
    writeDerived();
    if (batchBytes >= BATCH_BYTES) {
      startBatch();
    }
  }

  private void startBatch() throws RocksDBException {
    List<Row> rows = batch;
    batch = new ArrayList<>();
    batchBytes = 0;
    writer.add(() -> {
      for (Row row : rows) {
        write(row);
      }
    });
  }

  private void write(Row row) throws RocksDBException {
    SstFileWriter open = table;
    if (open == null) {
      open = new SstFileWriter(environment, tableOptions);
      table = open;
      unfinished.add(open);
      open.open(nameOf(++tables));
    }
    open.put(row.key(), row.value());
    tableBytes += row.key().length + row.value().length;
    if (tableBytes >= TABLE_BYTES) {
      endTable();
    }
  }

  private void endTable() throws RocksDBException {
    SstFileWriter full = table;
    if (full != null) {
      table = null;
      tableBytes = 0;
      String name = nameOf(tables);
      ingester.add(() -> {
        full.finish();
        full.close();
        unfinished.remove(full);
        try (IngestExternalFileOptions moving = new IngestExternalFileOptions()) {
          db.ingestExternalFile(List.of(name), moving.setMoveFiles(true));
        }
      });
    }
  }

  private String nameOf(int number) {
    return path + "/new-" + number;
  }

  private void writeDerived() throws RocksDBException {
    for (Row row : derived) {
      db.put(unlogged, Transaction.stored(row.key()), row.value());
    }
    derived.clear();
  }

  /** Completes the database, and leaves only the files that a checkpoint has. */
  void finish() throws IOException, RocksDBException {
    startBatch();
    writer.add(this::endTable);
    writer.await();
    ingester.await();
    derivation.end(output);
    writeDerived();
    db.put(unlogged, RocksFiles.APPLIED, Longs.toByteArray(1));
    try (FlushOptions waiting = new FlushOptions().setWaitForFlush(true)) {
      db.flush(waiting);
    }
    db.closeE();
    for (Path file : MoreFiles.listFiles(directory)) {
      String name = file.getFileName().toString();
      if (!TableFiles.isTable(name) && !name.startsWith("MANIFEST-") && !name.equals("CURRENT")) {
        Files.delete(file);
      }
    }
    RocksVersion.running().recordIn(directory);
  }

  @Override
  public void close() {
    writer.close();
    ingester.close();
    unfinished.forEach(SstFileWriter::close);
    db.close();
    unlogged.close();
    environment.close();
    tableOptions.close();
    closeOptions();
  }

  private void closeOptions() {
    options.close();
    rate.close();
    path.close();
  }
}
