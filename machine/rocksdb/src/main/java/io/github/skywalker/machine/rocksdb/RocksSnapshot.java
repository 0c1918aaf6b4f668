package io.github.skywalker.machine.rocksdb;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Snapshot;

/**
 * The records of a {@link RocksDatabase} at one commit, for example for a digest. Reads throw
 * {@link UncheckedIOException} if the disk fails, or if the snapshot or its database is closed.
 * Thread: any, one at a time.
 */
public final class RocksSnapshot implements AutoCloseable {
  private final RocksDatabase database;
  private final CompletableFuture<Snapshot> moment;
  private volatile boolean closed;

  RocksSnapshot(RocksDatabase database) {
    this.database = database;
    this.moment = database.afterCommit(db -> db.reader.snapshot());
  }

  /** Like {@link RocksDatabase#get}. */
  public byte @Nullable [] get(byte[] key) {
    try {
      return RocksFiles.isReserved(key) ? null : database.db().reader.get(key, moment(), false);
    } catch (IOException failure) {
      throw database.failIfDamaged(failure);
    }
  }

  /** Like {@link RocksDatabase#page}. It fails after {@link RocksDatabase#beginStop}. */
  public List<Row> page(byte[] from, byte[] to, int limit) {
    try {
      return database.db().reader.page(from, to, limit, moment());
    } catch (IOException failure) {
      throw database.failIfDamaged(failure);
    }
  }

  /** Like {@link #get}, but uses the cache like the reads of commands. */
  byte @Nullable [] getForQuery(byte[] key) {
    try {
      return database.db().reader.get(key, moment(), true);
    } catch (IOException failure) {
      throw database.fail(failure);
    }
  }

  /** Like {@link #page}, but uses the cache and handles deleted keys like the reads of commands. */
  List<Row> pageForQuery(byte[] from, byte[] to, int limit) {
    try {
      return database.db().reader.page(from, to, limit, new Changes(), moment());
    } catch (IOException failure) {
      throw database.fail(failure);
    }
  }

  private Snapshot moment() throws IOException {
    if (closed) {
      throw new IOException("the snapshot is closed");
    }
    try {
      return moment.join();
    } catch (CompletionException failed) {
      throw new IOException(Throwables.getRootCause(failed).getMessage(), failed);
    }
  }

  /** Lets RocksDB drop the records that only this snapshot needs. A second call does nothing. */
  @Override
  public void close() {
    closed = true;
    var unused = moment.thenAccept(database.db().reader::release);
  }
}
