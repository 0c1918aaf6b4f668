package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.paxos.backup.BackupProgress;
import io.github.skywalker.paxos.backup.ClusterBackup;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup of a cluster under load. {@link BackupMeasurement} measures its cost. */
@Tag("long")
@Tag("real-time")
class BackupLoadTest {
  private static final int MEBIBYTES = 256;
  private static final int WARM_UP_WRITES = 1_000;

  /** The backup must not stop the writes while it copies this much, which takes two seconds. */
  private static final long PART_BYTES = 2 * ClusterBackup.DEFAULT_BYTES_PER_SECOND;

  @TempDir Path directory;

  @Test
  void writesAreAcknowledgedDuringEachPartOfABackup() throws Exception {
    try (LocalCluster cluster = new LocalCluster(directory.resolve("data"), null, false)) {
      cluster.start();
      try (BackupLoad load = new BackupLoad(cluster, MEBIBYTES, WARM_UP_WRITES)) {
        load.start();
        Parts parts = new Parts(load);

        long bytes = load.backup(directory.resolve("backup"), parts).totalBytes();

        assertTrue(bytes >> 20 >= MEBIBYTES, bytes + " bytes");
        assertTrue(parts.writes.size() >= bytes / PART_BYTES / 2, parts.writes::toString);
        assertFalse(parts.writes.contains(0L), parts.writes::toString);
      }
    }
  }

  /** Counts the writes during each part of a backup. */
  private static final class Parts implements Consumer<BackupProgress> {
    final List<Long> writes = new ArrayList<>();
    private final BackupLoad load;
    private long writesBefore;
    private long doneInGroup;
    private long doneInPart;

    Parts(BackupLoad load) {
      this.load = load;
      this.writesBefore = load.written();
    }

    @Override
    public void accept(BackupProgress progress) {
      doneInPart += Math.max(0, progress.doneBytes() - doneInGroup);
      doneInGroup = progress.doneBytes();
      if (doneInPart >= PART_BYTES) {
        long written = load.written();
        writes.add(written - writesBefore);
        writesBefore = written;
        doneInPart = 0;
      }
    }
  }
}
