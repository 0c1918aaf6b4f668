package io.github.skywalker.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The files of the history, within their bounds. The groups with the same time of retention share
 * one file at a time. The name of a file has its number and the time of its deletion, so the bounds
 * need no content. A process appends only to files that it has created.
 *
 * <p>Thread: any. Guarded by this object.
 */
public final class HistoryDirectory {
  private static final int MAX_FILE_BYTES = 4 << 20;

  /** A file takes at most one of so many parts of the bytes, and of the time of retention. */
  private static final int PARTS = 16;

  private static final Pattern NAME = Pattern.compile("([0-9]{1,18})-until-([0-9]{1,18})");

  /** One file. */
  public static final class Segment {
    public final long number;
    private final long expiresAt;
    private final Path path;
    private long bytes;
    private boolean isSynced = true;

    /** The hashes of its groups; null until it is read after its last change. */
    public volatile @Nullable BitSet groups;

    private Segment(Path directory, long number, long expiresAt) {
      this.number = number;
      this.expiresAt = expiresAt;
      this.path = directory.resolve(number + "-until-" + expiresAt);
    }
  }

  private final Disk disk;
  private final Path directory;
  private final long maxBytes;
  private final long reserveBytes;
  private final NavigableMap<Long, Segment> segments = new TreeMap<>();

  /** The files that take further records, by the time of retention. */
  private final Map<Long, Segment> growing = new HashMap<>();

  private long bytes;
  private long nextNumber;
  private boolean isListed;
  private boolean isClosed;

  /**
   * Creates access to a directory, which need not exist.
   *
   * @param reserveBytes the free space that the files leave on the disk
   */
  public HistoryDirectory(Disk disk, Path directory, long maxBytes, long reserveBytes) {
    this.disk = disk;
    this.directory = directory;
    this.maxBytes = maxBytes;
    this.reserveBytes = reserveBytes;
  }

  private void list() throws IOException {
    if (isListed || isClosed) {
      return;
    }
    for (String name : disk.exists(directory) ? disk.list(directory) : List.<String>of()) {
      Matcher parts = NAME.matcher(name);
      if (parts.matches() && !segments.containsKey(Long.parseLong(parts.group(1)))) {
        Segment segment =
            new Segment(directory, Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)));
        try (Disk.DiskFile file = disk.open(segment.path)) {
          segment.bytes = file.size();
        }
        segments.put(segment.number, segment);
        bytes += segment.bytes;
        nextNumber = Math.max(nextNumber, segment.number + 1);
      }
    }
    isListed = true;
  }

  /**
   * Writes whole records. Deletes the oldest files for them, or drops them if that is too little.
   */
  public synchronized void write(long keptMillis, ByteBuffer records, long now) throws IOException {
    list();
    if (isClosed) {
      return;
    } else if (segments.isEmpty()) {
      disk.createDirectories(directory);
    }
    int size = records.remaining();
    while (bytes + size > maxBytes || disk.usableBytes(directory) - size < reserveBytes) {
      if (!deleteOldest()) {
        return;
      }
    }
    Segment segment = growing.remove(keptMillis); // Nothing may follow a failed write.
    if (segment == null
        || segment.bytes >= Math.min(MAX_FILE_BYTES, maxBytes / PARTS)
        || segment.expiresAt < now + keptMillis) {
      segment = new Segment(directory, nextNumber++, now + keptMillis + keptMillis / PARTS);
      segments.put(segment.number, segment);
    }
    long end = segment.bytes;
    segment.bytes += size;
    bytes += size;
    segment.isSynced = false;
    try (Disk.DiskFile file = disk.open(segment.path)) {
      file.write(records, end);
    }
    growing.put(keptMillis, segment);
  }

  /** Deletes the oldest file, and returns whether there was one. */
  public synchronized boolean deleteOldest() throws IOException {
    list();
    if (segments.isEmpty()) {
      return false;
    }
    delete(segments.firstEntry().getValue());
    return true;
  }

  /**
   * Deletes the files that have expired or exceed the bound. Returns the time at which the next one
   * expires; {@link Long#MAX_VALUE} if none is left.
   */
  public synchronized long trim(long now) throws IOException {
    list();
    long next = Long.MAX_VALUE;
    for (Segment segment : List.copyOf(segments.values())) {
      if (segment.expiresAt <= now || bytes > maxBytes) {
        delete(segment);
      } else {
        next = Math.min(next, segment.expiresAt);
      }
    }
    return next;
  }

  private void delete(Segment segment) throws IOException {
    if (disk.exists(segment.path)) {
      disk.delete(segment.path);
    }
    segments.remove(segment.number);
    growing.values().remove(segment);
    bytes -= segment.bytes;
  }

  /** Makes all records durable. Writers do not wait for that. */
  public void sync() throws IOException {
    List<Segment> written = new ArrayList<>();
    synchronized (this) {
      segments.values().stream().filter(each -> !each.isSynced).forEach(written::add);
      written.forEach(each -> each.isSynced = true);
    }
    for (Segment segment : written) {
      try (Disk.DiskFile file = open(segment)) {
        if (file != null) {
          file.force();
          disk.syncDirectory(directory);
        }
      }
    }
  }

  /** Returns null if the file is deleted. */
  private synchronized Disk.@Nullable DiskFile open(Segment segment) throws IOException {
    return segments.containsKey(segment.number) ? disk.open(segment.path) : null;
  }

  /** Returns the newest file with at most a number; null if there is none. */
  public synchronized @Nullable Segment atMost(long number) throws IOException {
    list();
    Map.Entry<Long, Segment> found = segments.floorEntry(number);
    return found == null ? null : found.getValue();
  }

  /** Returns whether a file may get further records. */
  public synchronized boolean isGrowing(Segment segment) {
    return growing.containsValue(segment);
  }

  /** Returns the content of a file; nothing if it is deleted. */
  public ByteBuffer read(Segment segment) throws IOException {
    try (Disk.DiskFile file = open(segment)) {
      if (file == null) {
        return ByteBuffer.allocate(0);
      }
      ByteBuffer content = ByteBuffer.allocate((int) Math.min(file.size(), 4 * MAX_FILE_BYTES));
      file.read(content, 0);
      return content.flip();
    }
  }

  /** Ends all access to the files, and keeps them. */
  public synchronized void close() {
    isClosed = true;
    segments.clear();
  }
}
