package io.github.skywalker.machine.rocksdb;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.rocksdb.CompactionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Level 0 of a database and the base level below it, at one moment. RocksDB merges both in one
 * compaction, whose size has no limit. This class divides that work into small steps.
 */
final class TopLevels {
  static final int LAST_LEVEL = 6;

  /**
   * A compaction of some tables into a level.
   *
   * @param bytes the size of the tables, and of those in that level which they overlap
   */
  record Step(List<LiveFileMetaData> tables, int level, long bytes) {
    void run(RocksDB db, VolumeLimits volume) throws RocksDBException {
      try (CompactionOptions how =
          new CompactionOptions()
              .setCompression(CompressionType.LZ4_COMPRESSION)
              .setOutputFileSizeLimit(volume.tableBytes() / 2)) {
        db.compactFiles(
            how, tables.stream().map(LiveFileMetaData::fileName).toList(), level, 0, null);
      }
    }
  }

  private final List<LiveFileMetaData> all;
  private final Set<String> names;
  private final int base;
  private final long bytes;
  private final long liveBytes;
  private final long lastLevelBytes;

  TopLevels(RocksDB db) {
    this.all = db.getLiveFilesMetaData();
    this.base =
        all.stream()
            .mapToInt(LiveFileMetaData::level)
            .filter(level -> level > 0)
            .reduce(LAST_LEVEL - 1, Math::min);
    this.names =
        all.stream().map(table -> table.fileName().substring(1)).collect(Collectors.toSet());
    this.bytes = size(level(0)) + size(level(base));
    this.liveBytes = size(all);
    this.lastLevelBytes = size(level(LAST_LEVEL));
  }

  long bytes() {
    return bytes;
  }

  /** Like {@link #bytes}, or the excess of all levels above the last one if that is more. */
  long backlogBytes() {
    return Math.max(bytes, liveBytes - lastLevelBytes - lastLevelBytes / 8);
  }

  /** Returns the size of all levels. */
  long liveBytes() {
    return liveBytes;
  }

  /** Returns whether any level has a table. */
  boolean has(String name) {
    return names.contains(name);
  }

  /** Returns a step that fits into some space. The base level comes first, if it is too large. */
  Optional<Step> nextStep(VolumeLimits volume, long maxBytes) {
    Optional<Step> down =
        size(level(base)) <= volume.baseLevelBytes()
            ? Optional.empty()
            : level(base).stream().map(this::stepDown).min(Comparator.comparingLong(Step::bytes));
    return down.filter(step -> step.bytes <= maxBytes).or(() -> oldestOfLevel0(volume, maxBytes));
  }

  private Step stepDown(LiveFileMetaData table) {
    List<LiveFileMetaData> overlapped =
        level(base + 1).stream()
            .filter(each -> !Keys.isBefore(each.largestKey(), table.smallestKey()))
            .filter(each -> !Keys.isBefore(table.largestKey(), each.smallestKey()))
            .toList();
    return new Step(List.of(table), base + 1, table.size() + size(overlapped));
  }

  private Optional<Step> oldestOfLevel0(VolumeLimits volume, long maxBytes) {
    List<LiveFileMetaData> taken = new ArrayList<>();
    long bytes = size(level(base));
    for (LiveFileMetaData table : level(0)) {
      if (bytes + table.size() > maxBytes || size(taken) >= volume.compactionBytes()) {
        break;
      }
      taken.add(table);
      bytes += table.size();
    }
    return taken.isEmpty() ? Optional.empty() : Optional.of(new Step(taken, base, bytes));
  }

  /** Returns the tables of a level, the oldest first. */
  private List<LiveFileMetaData> level(int number) {
    return all.stream()
        .filter(table -> table.level() == number)
        .sorted(Comparator.comparingLong(LiveFileMetaData::largestSeqno))
        .toList();
  }

  private static long size(List<LiveFileMetaData> tables) {
    return tables.stream().mapToLong(LiveFileMetaData::size).sum();
  }
}
