package io.github.skywalker.machine.rocksdb;

import com.google.common.base.Throwables;
import com.google.common.collect.Iterables;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Snapshot;

/**
 * The records of a {@link RocksDatabase} at one commit, for example for a digest. Reads throw
 * {@link UncheckedIOException} if the disk fails, or if the snapshot or its database is closed.
 * Thread: any, one at a time.
 */
public final class RocksSnapshot implements AutoCloseable {
  private static final int PAGE_ROWS = 4096;

  private record Moment(RocksReader reader, Snapshot snapshot) {}

  final RocksDatabase database;

  private final CompletableFuture<Moment> moment;
  private final AtomicBoolean closed = new AtomicBoolean();

  RocksSnapshot(RocksDatabase database) {
    this.database = database;
    this.moment =
        database.afterCommit(db -> {
          Moment taken = new Moment(db.reader, db.reader.snapshot());
          database.handle().hold(); // A snapshot ends with its RocksDB.
          return taken;
        });
  }

  /** Like {@link RocksDatabase#get}. */
  public byte @Nullable [] get(byte[] key) {
    try {
      return RocksFiles.isReserved(key) ? null : moment().reader.get(key, moment().snapshot, false);
    } catch (IOException failure) {
      throw database.failIfDamaged(failure);
    }
  }

  /** Like {@link RocksDatabase#page}. It fails after {@link RocksDatabase#beginStop}. */
  public List<Row> page(byte[] from, byte[] to, int limit) {
    try {
      return moment().reader.page(from, to, limit, moment().snapshot);
    } catch (IOException failure) {
      throw database.failIfDamaged(failure);
    }
  }

  /** Returns the rows of a {@link RocksMachine}, with the keys that it uses. */
  Iterable<Row> rowsOfMachine() {
    Iterable<List<Row>> pages =
        () ->
            Stream.iterate(
                    page(Transaction.FIRST, Transaction.END, PAGE_ROWS),
                    page -> !page.isEmpty(),
                    page -> page(Keys.after(page.getLast().key()), Transaction.END, PAGE_ROWS))
                .iterator();
    return Iterables.transform(
        Iterables.concat(pages),
        row ->
            new Row(
                Arrays.copyOfRange(row.key(), Transaction.FIRST.length, row.key().length),
                row.value()));
  }

  /** Like {@link #get}, but uses the cache like the reads of commands. */
  byte @Nullable [] getForQuery(byte[] key) {
    try {
      return moment().reader.get(key, moment().snapshot, true);
    } catch (IOException failure) {
      throw database.fail(failure);
    }
  }

  /** Like {@link #page}, but uses the cache and handles deleted keys like the reads of commands. */
  List<Row> pageForQuery(Span span, int limit) {
    try {
      return moment().reader.page(span, limit, new Changes(), moment().snapshot);
    } catch (IOException failure) {
      throw database.fail(failure);
    }
  }

  private Moment moment() throws IOException {
    if (closed.get()) {
      throw new IOException("the snapshot is closed");
    }
    try {
      return moment.join();
    } catch (CompletionException failed) {
      throw new IOException(RocksFailure.messageOf(Throwables.getRootCause(failed)), failed);
    }
  }

  /** Lets RocksDB drop the records that only this snapshot needs. A second call does nothing. */
  @Override
  public void close() {
    if (!closed.getAndSet(true)) {
      var _ =
          moment.thenAccept(taken -> {
            taken.reader.release(taken.snapshot);
            database.handle().release();
          });
    }
  }
}
