package io.github.skywalker.machine.rocksdb;

import com.google.common.collect.AbstractIterator;
import com.google.common.util.concurrent.Uninterruptibles;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the rows of the machines that have changed to {@link RocksMachine#areIntact}. An engine
 * checks one machine at a time, for at most a fortieth of the time. Thread: any.
 */
final class RowChecks {
  private static final Logger log = LoggerFactory.getLogger(RowChecks.class);

  /** The time between the starts of two rounds, unless the first one takes longer. */
  static final Duration PERIOD = Duration.ofMinutes(10);

  private static final int PAGE_ROWS = 512;

  /** The pause after a page, as a multiple of its time. */
  private static final int PAUSE_AFTER_PAGE = 3;

  /** The same for a machine. Most of the pause is here, because a snapshot takes disk space. */
  private static final int PAUSE_AFTER_MACHINE = 9;

  private final Set<RocksMachine<?, ?, ?>> changed = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isRunning = new AtomicBoolean();
  private final CountDownLatch closed = new CountDownLatch(1);
  private final BooleanSupplier isShortOfSpace;

  RowChecks(BooleanSupplier isShortOfSpace) {
    this.isShortOfSpace = isShortOfSpace;
  }

  void onChanged(RocksMachine<?, ?, ?> machine) {
    changed.add(machine);
  }

  void forget(RocksMachine<?, ?, ?> machine) {
    changed.remove(machine);
  }

  /** Starts a round, unless one is running or no machine has changed. */
  void startRound(Executor thread) {
    if (!changed.isEmpty() && isRunning.compareAndSet(false, true)) {
      thread.execute(this::runRound);
    }
  }

  private void runRound() {
    try {
      for (RocksMachine<?, ?, ?> machine : List.copyOf(changed)) {
        long began = System.nanoTime();
        if (mayRead() && changed.remove(machine)) {
          check(machine);
          pause(began, PAUSE_AFTER_MACHINE);
        }
      }
    } finally {
      isRunning.set(false);
    }
  }

  private boolean mayRead() {
    return closed.getCount() > 0 && !isShortOfSpace.getAsBoolean();
  }

  private void pause(long workBegan, int factor) {
    Duration pause = Duration.ofNanos(factor * (System.nanoTime() - workBegan));
    var _ = Uninterruptibles.awaitUninterruptibly(closed, pause);
  }

  private void check(RocksMachine<?, ?, ?> machine) {
    try (RocksSnapshot snapshot = machine.snapshotBetweenInstances()) {
      if (snapshot == null) {
        changed.add(machine);
      } else if (!machine.areIntact(new Rows(snapshot, true))) {
        log.error("{}", RocksFailure.messageOf(damage(snapshot.database)));
      }
    } catch (CancellationException postponed) {
      changed.add(machine);
    } catch (UncheckedIOException failure) {
      // The database was closed or replaced, or its next call reports the failure.
      log.debug("The check of the rows of {} has ended", machine.getClass().getName(), failure);
    } catch (RuntimeException failure) {
      log.error("The check of the rows of {} has failed", machine.getClass().getName(), failure);
    }
  }

  /** Checks the rows of a machine on the calling thread, without pauses. */
  void requireIntact(RocksMachine<?, ?, ?> machine, RocksDatabase database) {
    try (RocksSnapshot snapshot = database.snapshot()) {
      if (!machine.areIntact(new Rows(snapshot, false))) {
        throw damage(database);
      }
    }
  }

  private static UncheckedIOException damage(RocksDatabase database) {
    return database.fail(new DamageException("its rows do not have their stored digest"));
  }

  /** Reads a snapshot. In the background, it pauses between its pages. */
  private final class Rows extends AbstractIterator<Row> {
    private final RocksSnapshot snapshot;
    private final boolean isInBackground;
    private Iterator<Row> page = Collections.emptyIterator();
    private byte[] nextKey = Transaction.FIRST;
    private long pageBegan = System.nanoTime();

    Rows(RocksSnapshot snapshot, boolean isInBackground) {
      this.isInBackground = isInBackground;
      this.snapshot = snapshot;
    }

    @Override
    protected @Nullable Row computeNext() {
      if (!page.hasNext()) {
        if (isInBackground) {
          pause(pageBegan, PAUSE_AFTER_PAGE);
          if (!mayRead()) {
            throw new CancellationException();
          }
        }
        pageBegan = System.nanoTime();
        List<Row> rows = snapshot.page(nextKey, Transaction.END, PAGE_ROWS);
        if (rows.isEmpty()) {
          return endOfData();
        }
        nextKey = Keys.after(rows.get(rows.size() - 1).key());
        page = rows.iterator();
      }
      Row stored = page.next();
      return new Row(Arrays.copyOfRange(stored.key(), 1, stored.key().length), stored.value());
    }
  }

  void close() {
    closed.countDown();
  }
}
