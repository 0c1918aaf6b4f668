package io.github.skywalker.machine.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;

final class CompactionPaceTest {

  @Test
  void eachFurtherTableSpeedsCompactionsUpAndSlowsWritesDownInASmallStep() {
    for (int tables = 9; tables < 36; tables++) {
      long writes = CompactionPace.ofWrites(tables);
      long next = CompactionPace.ofWrites(tables + 1);
      assertTrue(next <= writes && next > writes / 2 && next >= 1 << 20, "at " + tables);
      assertTrue(
          CompactionPace.ofBackground(0, tables + 1, 1)
              >= CompactionPace.ofBackground(0, tables, 1));
    }
    assertEquals(CompactionPace.UNLIMITED, CompactionPace.ofWrites(8));
    assertEquals(CompactionPace.UNLIMITED, CompactionPace.ofBackground(0, 35, 1));
  }

  @Test
  void theLimitIsLiftedWhileACallerWaitsOrSpaceIsScarce() throws Exception {
    NativeLibrary.load(null);
    BackgroundRate rate = new BackgroundRate(true);
    try {
      rate.check(0, false, 1);
      long paced = rate.limiter.getBytesPerSecond();
      assertEquals(CompactionPace.ofBackground(0, 0, 1), paced);

      rate.beginWait();
      rate.check(0, false, 1);
      assertEquals(CompactionPace.UNLIMITED, rate.limiter.getBytesPerSecond());
      rate.endWait();
      assertEquals(paced, rate.limiter.getBytesPerSecond());
      rate.check(0, true, 1);
      assertEquals(CompactionPace.UNLIMITED, rate.limiter.getBytesPerSecond());
    } finally {
      rate.close();
    }
  }

  @Test
  void aBacklogShrinksTheBatchesAndDelaysTheNextWrite(@TempDir Path directory) throws Exception {
    NativeLibrary.load(null);
    try (Options options = new Options().setCreateIfMissing(true).setDisableAutoCompactions(true);
        FlushOptions flush = new FlushOptions();
        RocksDB db = RocksDB.open(options, directory.toString())) {
      WriteDelay delay = new WriteDelay(db);
      for (int table = 0; table < 16; table++) {
        db.put(new byte[1], new byte[1]);
        db.flush(flush);
      }
      long begun = System.nanoTime();

      delay.onWritten(1 << 20, begun);
      delay.awaitTurn();

      assertEquals(8 << 20, CompactionPace.ofWrites(delay.tables()));
      assertTrue(System.nanoTime() - begun >= 125_000_000);
      assertTrue(delay.batchBytes() < 200_000);
    }
  }

  @Test
  void bytesThatWaitInDeeperLevelsSlowWritesDownBeforeRocksDbStopsThem() {
    int half = CompactionPace.backlog(1, CompactionPace.STOPPING_BYTES / 2);

    assertEquals(CompactionPace.STOPPING_TABLES / 2, half);
    assertTrue(CompactionPace.ofWrites(half) <= 4 << 20);
    assertEquals(7, CompactionPace.backlog(7, 1 << 30));
  }

  @Test
  void theBudgetOfTheNodeRaisesTheRateButNeverLowersIt() {
    assertEquals(3 * CompactionPace.ofBackground(0, 0, 1), CompactionPace.ofBackground(0, 0, 3));
    assertEquals(CompactionPace.ofBackground(0, 20, 1), CompactionPace.ofBackground(0, 20, 3));
    assertEquals(
        CompactionPace.UNLIMITED, CompactionPace.ofBackground(0, 0, Double.POSITIVE_INFINITY));
  }
}
