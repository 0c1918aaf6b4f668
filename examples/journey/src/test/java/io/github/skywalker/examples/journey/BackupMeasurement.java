package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Prints how much a backup slows a loaded cluster down. Compilations, compactions, digests and
 * other work on the computer change the throughput more than a backup does, for many seconds at a
 * time. So the backup alternates with pauses of equal length, and that work affects both alike. Run
 * it with {@code -Dtest=BackupMeasurement}. {@code -Dmebibytes=1024} sets the size of the data.
 */
class BackupMeasurement {
  private static final int MEBIBYTES = Integer.getInteger("mebibytes", 1024);
  private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int WARM_UP_WRITES = 100_000;

  @TempDir Path directory;

  /** The number of writes in some time. */
  private record Part(long writes, long nanos) {
    Part plus(Part other) {
      return new Part(writes + other.writes, nanos + other.nanos);
    }

    double perSecond() {
      return writes * 1e9 / nanos;
    }
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void writesDuringABackupAndInItsPauses() throws Exception {
    try (LocalCluster cluster = new LocalCluster(directory.resolve("data"), null, false)) {
      cluster.start();
      try (BackupLoad load = new BackupLoad(cluster, MEBIBYTES, WARM_UP_WRITES)) {
        load.start();
        Turns turns = new Turns(load);
        long bytes =
            load.backup(directory.resolve("backup"), progress -> turns.pauseIfDue()).totalBytes();
        turns.pause();
        assertTrue(bytes >> 20 >= MEBIBYTES, bytes + " bytes");
        System.out.printf(
            "%d MiB in %d s; %.0f writes per second during the backup, %.0f in the pauses; ratio"
                + " %.2f%n",
            bytes >> 20,
            TimeUnit.NANOSECONDS.toSeconds(turns.copies.nanos()),
            turns.copies.perSecond(),
            turns.pauses.perSecond(),
            turns.copies.perSecond() / turns.pauses.perSecond());
      }
    }
  }

  /** Counts the writes during a backup, and during the pauses that interrupt it. */
  private static final class Turns {
    Part copies = new Part(0, 0);
    Part pauses = new Part(0, 0);
    private final BackupLoad load;
    private long writesBefore;
    private long began = System.nanoTime();

    Turns(BackupLoad load) {
      this.load = load;
      this.writesBefore = load.written();
    }

    void pauseIfDue() {
      if (System.nanoTime() - began >= TURN_NANOS) {
        pause();
      }
    }

    void pause() {
      Part copy = endTurn();
      copies = copies.plus(copy);
      Uninterruptibles.sleepUninterruptibly(Duration.ofNanos(copy.nanos()));
      pauses = pauses.plus(endTurn());
    }

    private Part endTurn() {
      Part turn = new Part(load.written() - writesBefore, System.nanoTime() - began);
      writesBefore += turn.writes();
      began += turn.nanos();
      return turn;
    }
  }
}
