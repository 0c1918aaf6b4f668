package io.github.skywalker.simulation;

import java.util.Random;
import org.jspecify.annotations.Nullable;

/** An unsynced write, or an unsynced truncation if there are no bytes. */
record PendingWrite(long position, byte @Nullable [] bytes) {

  void applyTo(DiskImage image) {
    if (bytes == null) {
      image.cut(position);
    } else {
      image.write(position, bytes, 0, bytes.length);
    }
  }

  /** Applies a random subset of the sectors. */
  void applyTo(DiskImage image, Random random, int keptInTen) {
    if (bytes == null) {
      if (random.nextInt(10) < keptInTen) {
        image.cut(position);
      }
      return;
    }
    int from = 0;
    while (from < bytes.length) {
      int toBoundary = (int) (CrashDisk.SECTOR_BYTES - (position + from) % CrashDisk.SECTOR_BYTES);
      int length = Math.min(toBoundary, bytes.length - from);
      if (random.nextInt(10) < keptInTen) {
        image.write(position + from, bytes, from, length);
      }
      from += length;
    }
  }
}
