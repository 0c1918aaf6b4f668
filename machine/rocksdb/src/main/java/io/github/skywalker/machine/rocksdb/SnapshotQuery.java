package io.github.skywalker.machine.rocksdb;

import static com.google.common.base.Preconditions.checkState;

import io.github.skywalker.api.CapturedQuery;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** A query of a {@link RocksMachine} with the state of one commit. Thread: any, one at a time. */
final class SnapshotQuery implements CapturedQuery, KeyValueReader {

  /** Computes the encoded answer. */
  interface Answering {
    byte[] from(KeyValueReader state) throws Exception;
  }

  private final RocksDatabase database;
  private final RocksSnapshot snapshot;
  private final Answering answering;
  private volatile boolean hasEnded;

  SnapshotQuery(RocksDatabase database, Answering answering) {
    this.database = database;
    this.snapshot = database.snapshot();
    this.answering = answering;
  }

  @Override
  public byte[] answer() throws Exception {
    try {
      return answering.from(this);
    } catch (NodeException ofMachine) { // Only the loss of the state makes the library ask again.
      throw new ExecutionException(ofMachine);
    } finally {
      hasEnded = true;
      requireState(); // The query may have caught the failure of a read.
    }
  }

  private void requireState() {
    try {
      database.requireUsable();
    } catch (UncheckedIOException unusable) {
      throw lostState(unusable);
    }
    if (database.handle().isStopping()) {
      throw lostState(null);
    }
  }

  private NodeException lostState(@Nullable Exception cause) {
    NodeException lost =
        new NodeException(
            Status.UNAVAILABLE,
            database
                + " was closed or replaced, or has failed, during the query"
                + (cause == null ? "" : ": " + RocksFailure.messageOf(cause)));
    lost.initCause(cause);
    return lost;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    requireOpen();
    return snapshot.getForQuery(Transaction.stored(key));
  }

  @Override
  public List<Row> range(byte[] from, byte @Nullable [] to, int limit) {
    return rows(new Span(Transaction.stored(from), Transaction.storedEnd(to), false), limit);
  }

  @Override
  public List<Row> descendingRange(byte[] from, byte @Nullable [] to, int limit) {
    return rows(new Span(Transaction.stored(from), Transaction.storedEnd(to), true), limit);
  }

  private List<Row> rows(Span span, int limit) {
    requireOpen();
    RangeRows rows = new RangeRows(limit);
    for (Span rest = span; rows.missing() > 0; ) {
      requireState();
      List<Row> page = snapshot.pageForQuery(rest, rows.missing());
      if (page.isEmpty()) {
        break;
      }
      page.forEach(row -> rows.add(row.key(), row.value()));
      rest = rest.after(page.get(page.size() - 1).key());
    }
    return rows.all();
  }

  private void requireOpen() {
    checkState(!hasEnded, "The state is valid only during the call that has received it");
  }

  @Override
  public void close() {
    snapshot.close();
  }
}
