package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.simulation.CrashDisk;
import io.github.skywalker.simulation.DiskCorruption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Simulates disk faults that return no error: misdirected and short writes, wrong reads, and
 * flipped bits. The node must detect all of them, with one exception: the newest batch looks like
 * an interrupted write if the note of its sync is lost too, by a power cut or a failed write. Such
 * a disk is not used again.
 */
public final class SilentDiskFaults implements DiskCorruption {

  private static final int PAGE_BYTES = 4096;
  private static final int SECTOR_BYTES = 512;

  /** The way in which a write goes wrong. */
  public enum WriteFault {
    MISDIRECTED,
    SHORT
  }

  private final CrashDisk disk;
  private final Figures figures;
  private final SplittableRandom random;
  private final List<FileRange> synced = new ArrayList<>();
  private FileRange lastWritten;
  private FileRange lastSynced;
  private WriteFault next;
  private boolean lastIsWrong;
  private boolean lastBatchIsWrong;

  /** Whether the file {@code mark} has failed to take the note of the last sync, or has lost it. */
  private boolean lacksNote;

  private boolean damaged;
  private boolean misreading;
  private boolean returnedWrongPage;

  SilentDiskFaults(CrashDisk disk, Figures figures, SplittableRandom random) {
    this.disk = disk;
    this.figures = figures;
    this.random = random;
    disk.setCorruption(this);
  }

  private static boolean isSegment(Path file) {
    return file.toString().endsWith(".segment");
  }

  /** Returns whether stored data was damaged, now or earlier. */
  boolean hasDamaged() {
    return damaged;
  }

  /**
   * Returns whether the present process has read wrong data, although the stored data was intact.
   */
  boolean hasReturnedWrongPage() {
    return returnedWrongPage;
  }

  /** Returns whether a crash at this moment may lose a vote without being detected. */
  boolean mayLoseVote() {
    return lastBatchIsWrong && lacksNote;
  }

  /** Notes that the unsynced writes may be lost now. */
  void powerIsCut() {
    lacksNote = true;
  }

  /** Makes one of the next writes to the log go wrong. */
  public void spoilWrite(WriteFault how) {
    next = how;
  }

  /** Begins or stops to return wrong pages. */
  public void misread(boolean on) {
    misreading = on;
  }

  /** Stops wrong reads, and cancels a wrong write that has not happened yet. */
  void calm() {
    misreading = false;
    next = null;
  }

  /** Forgets the state of the process that has ended. */
  void reset() {
    returnedWrongPage = false;
    next = null;
    lastWritten = null;
  }

  /** Notes that a file was synced. */
  void forced(Path file) {
    FileRange last = lastWritten;
    if (last == null || !last.file().equals(file)) {
      return;
    }
    lastWritten = null;
    lacksNote = true;
    if (!lastIsWrong) {
      lastBatchIsWrong = false;
      lastSynced = last;
      synced.add(last);
    }
  }

  @Override
  public FileRange written(FileRange meant) {
    if (!isSegment(meant.file())) {
      lacksNote &= !(meant.file().endsWith("mark") && meant.position() == 2 * PAGE_BYTES);
      return meant;
    }
    lastWritten = meant;
    lastIsWrong = next != null && random.nextInt(3) == 0;
    if (!lastIsWrong) {
      return meant;
    }
    FileRange real = next == WriteFault.SHORT ? shorten(meant) : misdirect(meant);
    figures.count(next == WriteFault.SHORT ? "writes that stopped short" : "writes misdirected");
    next = null;
    damaged = true;
    lastBatchIsWrong = true;
    return real;
  }

  private FileRange shorten(FileRange meant) {
    return new FileRange(meant.file(), meant.position(), random.nextInt(meant.length()));
  }

  /**
   * Picks another place in any log segment: at the beginning of a sector, and not beyond the end of
   * the file.
   */
  private FileRange misdirect(FileRange meant) {
    Path other = synced.isEmpty() || random.nextBoolean() ? meant.file() : pick(synced).file();
    Path file = disk.exists(other) ? other : meant.file();
    long sectors = (size(file) - meant.length()) / SECTOR_BYTES;
    long position = sectors <= 0 ? 0 : random.nextLong(sectors) * SECTOR_BYTES;
    int length = Math.min(meant.length(), (int) (size(file) - position));
    return new FileRange(file, position, length);
  }

  private long size(Path file) {
    try {
      return disk.sizeOf(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private FileRange pick(List<FileRange> ranges) {
    return ranges.get(random.nextInt(ranges.size()));
  }

  @Override
  public Misread read(FileRange meant) {
    if (!misreading || !isSegment(meant.file()) || synced.isEmpty() || random.nextInt(3) != 0) {
      return null;
    }
    long position = (meant.position() + random.nextInt(meant.length())) & -PAGE_BYTES;
    if (mustStayIntact(meant.file(), position, PAGE_BYTES)) {
      return null;
    }
    returnedWrongPage = true;
    if (random.nextBoolean()) {
      figures.count("stale reads");
      return new Misread(position, null);
    }
    figures.count("reads misdirected");
    FileRange from = pick(synced);
    return new Misread(position, new FileRange(from.file(), from.position() & -PAGE_BYTES, 0));
  }

  /** Returns whether a range overlaps the newest batches, which must not be damaged. */
  private boolean mustStayIntact(Path file, long position, int length) {
    return overlaps(lastSynced, file, position, length)
        || overlaps(lastWritten, file, position, length);
  }

  private static boolean overlaps(FileRange range, Path file, long position, int length) {
    return range != null
        && range.file().equals(file)
        && position < range.position() + range.length()
        && range.position() < position + length;
  }

  /** Cuts the newest log file at a random position in its content. */
  public void cut() {
    FileRange last = lastSynced;
    if (last == null || !disk.exists(last.file())) {
      return;
    }
    int end = random.nextInt((int) last.position() + 1);
    figures.count("logs cut");
    damaged = true;
    try {
      disk.damage(last.file(), bytes -> Arrays.copyOf(bytes, Math.min(end, bytes.length)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Flips a bit at the end of the batch that was synced last, after the kill of the process. */
  public void rotLastBatch() {
    FileRange last = lastSynced;
    if (last == null || lacksNote || !disk.exists(last.file())) {
      return;
    }
    figures.count("last batches rotten");
    damaged = true;
    lastBatchIsWrong = true;
    try {
      // The range has whole pages, of which the batch may fill only a small part.
      byte[] content = disk.contentOf(last.file());
      int end = (int) Math.min(content.length, last.position() + last.length());
      while (end > last.position() && content[end - 1] == 0) {
        end--;
      }
      if (end > last.position()) {
        disk.flipBit(last.file(), end - 1L, random.nextInt(8));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Flips a random bit in data that was synced earlier. */
  public void rot() {
    if (synced.isEmpty()) {
      return;
    }
    FileRange range = pick(synced);
    long at = range.position() + random.nextInt(range.length());
    boolean other = random.nextInt(16) == 0;
    Path file = other ? range.file().resolveSibling("mark") : range.file();
    if (other) {
      at = random.nextInt(2 * PAGE_BYTES);
    }
    if (disk.exists(file) && !mustStayIntact(file, at, 1)) {
      figures.count("bits rotten");
      damaged = true;
      try {
        disk.flipBit(file, at, random.nextInt(8));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
