package io.github.skywalker.storage.checkpoint;

import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.util.Checksum;
import io.github.skywalker.util.Labels;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file in which the small checkpoints of all groups share their syncs. It has a copy of at most
 * one checkpoint of each group. The directory of that checkpoint is never synced, and a start
 * restores it from the copy. Rule C21.
 *
 * <p>Records are appended and synced, and then the header with the new length is synced. So a crash
 * leaves no incomplete record within that length, and each wrong checksum means damage. The last
 * record of a group counts.
 *
 * <p>Thread: any. Writes are guarded by {@code this}.
 */
public final class CheckpointCopies {
  public static final String FILE = "checkpoint-copies";

  /** The file is written anew when its outdated records exceed both this size and the others. */
  static final int LEAST_OUTDATED_BYTES = 256 << 10;

  private static final long MAGIC = 0x534B59434F505901L;

  /** The magic number, the length of the file's valid part, and a checksum. */
  private static final int HEADER_BYTES = 2 * Long.BYTES + Integer.BYTES;

  /** A record begins with its length, its group and its instance. It ends with a checksum. */
  private static final int RECORD_HEAD_BYTES = 2 * Integer.BYTES + Long.BYTES;

  private static final int MAX_RECORD_BYTES = 16 * CheckpointCopy.MAX_BYTES;

  private static final Logger log = LoggerFactory.getLogger(CheckpointCopies.class);

  private record Position(long instance, long offset, int length) {}

  /** A record that waits for its sync. Guarded by the lock of the file. */
  static final class Queued {
    private final int group;
    private final byte[] record;
    private boolean isDurable;
    private @Nullable IOException failure;

    /** Instance 0 removes the copy of the group. */
    private Queued(int group, long instance, byte[] content) {
      this.group = group;
      int length = RECORD_HEAD_BYTES + content.length + Integer.BYTES;
      ByteBuffer bytes = ByteBuffer.allocate(length);
      bytes.putInt(length).putInt(group).putLong(instance).put(content);
      record = withChecksum(bytes.array());
    }
  }

  private final Disk disk;
  final Labels labels;
  private final Path dataDirectory;
  private final Path path;
  final boolean isAllowed;
  private final Map<Integer, Position> positions = new ConcurrentHashMap<>();
  private final Queue<Queued> queue = new ConcurrentLinkedQueue<>();

  /** The length of the valid part; 0 if there is no file. */
  private long end;

  /** The size of the records in {@link #positions}. */
  private long neededBytes;

  /** Whether a write has failed, so that the disk may have another header or file name. */
  private volatile boolean isUncertain;

  private CheckpointCopies(Disk disk, Path dataDirectory, boolean isAllowed, Labels labels) {
    this.disk = disk;
    this.labels = labels;
    this.dataDirectory = dataDirectory.toAbsolutePath().normalize();
    this.path = this.dataDirectory.resolve(FILE);
    this.isAllowed = isAllowed;
  }

  /** Returns an instance for a directory that has no copies and gets none, such as a backup. */
  static CheckpointCopies none(Disk disk, Path directory) {
    return new CheckpointCopies(disk, directory, false, Labels.NONE);
  }

  /** Reads the file, and restores the checkpoints whose own files are incomplete. */
  public static CheckpointCopies open(Disk disk, Path dataDirectory, Labels labels)
      throws IOException {
    CheckpointCopies copies = new CheckpointCopies(disk, dataDirectory, true, labels);
    copies.deleteTemporaryFile();
    if (!copies.load()) {
      for (int group : GroupCheckpoints.groups(disk, dataDirectory)) {
        copies.checkpointsOf(group).small().syncAll();
      }
      disk.delete(copies.path);
      disk.syncDirectory(copies.dataDirectory);
    } else if (copies.end > 0) {
      copies.settle(); // A killed process may have left the header or the name unsynced.
      for (int group : copies.groups()) {
        GroupCheckpoints.listed(disk, dataDirectory, group, copies)
            .small()
            .restore(Objects.requireNonNull(copies.read(group)));
      }
    }
    return copies;
  }

  /** Reads the file of a stopped node. Changes nothing. */
  static CheckpointCopies openReadOnly(Disk disk, Path dataDirectory) throws IOException {
    CheckpointCopies copies = none(disk, dataDirectory);
    var _ = copies.load();
    return copies;
  }

  /** Like {@link GroupCheckpoints#open}, for a group whose checkpoints may have copies. */
  public GroupCheckpoints checkpointsOf(int group) throws IOException {
    return GroupCheckpoints.open(disk, dataDirectory, group, this);
  }

  SortedSet<Integer> groups() {
    return new TreeSet<>(positions.keySet());
  }

  /** Returns the instance of a group's copy; 0 if it has none. */
  long instanceOf(int group) {
    Position position = positions.get(group);
    return position == null ? 0 : position.instance;
  }

  /** Returns false if the file is damaged. No record counts then, because a removal may be lost. */
  private boolean load() throws IOException {
    if (!disk.exists(path)) {
      return true;
    }
    try (Disk.DiskFile file = disk.open(path)) {
      ByteBuffer header = readChecked(file, 0, HEADER_BYTES);
      if (header.getLong() != MAGIC) {
        throw new DamagedException("it has an unknown format version");
      }
      long length = header.getLong();
      end = HEADER_BYTES;
      while (end < length) {
        ByteBuffer recordBytes = ByteBuffer.allocate(Integer.BYTES);
        file.read(recordBytes, end);
        noteAppended(readChecked(file, end, recordBytes.getInt(0)));
      }
      return true;
    } catch (DamagedException damaged) {
      log.warn(
          "{} is damaged: {}. The checkpoints are used without their copies. Check the disk.",
          path,
          damaged.getMessage());
      positions.clear();
      end = 0;
      neededBytes = 0;
      return false;
    }
  }

  private void noteAppended(ByteBuffer record) {
    int length = record.getInt();
    int group = record.getInt();
    long instance = record.getLong();
    Position former =
        instance == 0
            ? positions.remove(group)
            : positions.put(group, new Position(instance, end, length));
    neededBytes += (instance == 0 ? 0 : length) - (former == null ? 0 : former.length);
    end += length;
  }

  /** Returns the copy of a group; null if it has none. */
  synchronized @Nullable CheckpointCopy read(int group) throws IOException {
    Position position = positions.get(group);
    if (position == null) {
      return null;
    }
    try (Disk.DiskFile file = disk.open(path)) {
      ByteBuffer record = readChecked(file, position.offset, position.length);
      return CheckpointCopy.decode(record.position(RECORD_HEAD_BYTES));
    }
  }

  private static ByteBuffer readChecked(Disk.DiskFile file, long offset, int length)
      throws IOException {
    if (length < RECORD_HEAD_BYTES + Integer.BYTES || length > MAX_RECORD_BYTES) {
      throw new DamagedException("the record at offset " + offset + " has an invalid length");
    }
    ByteBuffer bytes = ByteBuffer.allocate(length);
    int checked = length - Integer.BYTES;
    if (file.read(bytes, offset) != length
        || bytes.getInt(checked) != Checksum.of(bytes.array(), checked)) {
      throw new DamagedException("the bytes at offset " + offset + " have a wrong checksum");
    }
    return bytes.flip();
  }

  /** Fills the last bytes with the checksum of the others. */
  private static byte[] withChecksum(byte[] bytes) {
    int checked = bytes.length - Integer.BYTES;
    ByteBuffer.wrap(bytes).putInt(checked, Checksum.of(bytes, checked));
    return bytes;
  }

  private static byte[] header(long length) {
    ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES);
    bytes.putLong(MAGIC).putLong(length);
    return withChecksum(bytes.array());
  }

  /** Queues a copy in place of the group's former one. The caller must {@link #commit} it. */
  Queued add(CheckpointCopy copy) {
    Queued queued = new Queued(copy.manifest().group(), copy.manifest().instance(), copy.encode());
    queue.add(queued);
    return queued;
  }

  /** Removes the copy of a group durably, and also one that waits or whose commit has failed. */
  synchronized void remove(int group) throws IOException {
    for (Iterator<Queued> all = queue.iterator(); all.hasNext(); ) {
      Queued waiting = all.next();
      if (waiting.group == group) {
        all.remove();
        waiting.failure = new IOException("the checkpoints of the group were deleted");
      }
    }
    if (positions.containsKey(group)) {
      Queued removal = new Queued(group, 0, new byte[0]);
      queue.add(removal);
      commit(removal);
    } else {
      forgetFailed();
    }
  }

  /** Makes sure that no start finds a copy whose commit has failed. */
  void forgetFailed() throws IOException {
    if (isUncertain) {
      settle();
    }
  }

  /** Makes a record durable, together with all others that are queued. */
  synchronized void commit(Queued queued) throws IOException {
    if (!queued.isDurable && queued.failure == null) {
      List<Queued> batch = new ArrayList<>();
      for (Queued next = queue.poll(); next != null; next = queue.poll()) {
        batch.add(next);
      }
      try {
        append(batch);
        compactIfDue();
      } catch (IOException failed) {
        batch.forEach(each -> each.failure = failed);
      }
    }
    if (!queued.isDurable) {
      throw new IOException(path + " cannot be written: " + queued.failure, queued.failure);
    }
  }

  private void append(List<Queued> batch) throws IOException {
    if (end == 0) {
      DurableFiles.write(disk, path, header(HEADER_BYTES));
      end = HEADER_BYTES;
    }
    forgetFailed();
    ByteBuffer all = ByteBuffer.allocate(batch.stream().mapToInt(each -> each.record.length).sum());
    batch.forEach(each -> all.put(each.record));
    try (Disk.DiskFile file = disk.open(path)) {
      file.write(all.flip(), end);
      file.force();
      isUncertain = true;
      file.write(ByteBuffer.wrap(header(end + all.capacity())), 0);
      file.force();
    }
    isUncertain = false;
    for (Queued each : batch) {
      noteAppended(ByteBuffer.wrap(each.record));
      each.isDurable = true;
    }
  }

  /** Makes the name of the file durable, and a header that agrees with {@link #positions}. */
  private synchronized void settle() throws IOException {
    try (Disk.DiskFile file = disk.open(path)) {
      file.write(ByteBuffer.wrap(header(end)), 0);
      file.force();
    }
    disk.syncDirectory(dataDirectory);
    isUncertain = false;
  }

  private void compactIfDue() {
    if (end - neededBytes <= Math.max(neededBytes, LEAST_OUTDATED_BYTES)) {
      return;
    }
    try {
      try {
        compact();
      } finally {
        deleteTemporaryFile();
      }
    } catch (IOException failed) {
      log.warn("{} keeps its outdated copies, because it cannot be written anew.", path, failed);
    }
  }

  private void compact() throws IOException {
    Map<Integer, Position> moved = new HashMap<>();
    long length = HEADER_BYTES;
    try (Disk.DiskFile from = disk.open(path);
        Disk.DiskFile to = disk.open(temporaryFile())) {
      for (int group : groups()) {
        Position position = Objects.requireNonNull(positions.get(group));
        to.write(readChecked(from, position.offset, position.length), length);
        moved.put(group, new Position(position.instance, length, position.length));
        length += position.length;
      }
      to.write(ByteBuffer.wrap(header(length)), 0);
      to.force();
    }
    disk.rename(temporaryFile(), path);
    positions.putAll(moved);
    end = length;
    isUncertain = true;
    disk.syncDirectory(dataDirectory);
    isUncertain = false;
  }

  private Path temporaryFile() {
    return dataDirectory.resolve(FILE + DurableFiles.TEMPORARY_SUFFIX);
  }

  private void deleteTemporaryFile() throws IOException {
    DurableFiles.deleteTreeIfExists(disk, temporaryFile());
  }
}
