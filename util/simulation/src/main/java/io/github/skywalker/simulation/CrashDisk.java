package io.github.skywalker.simulation;

import io.github.skywalker.storage.disk.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A disk in memory that simulates power failures. It stores the current content of all files, and
 * the content that is certainly durable. After a crash, a random subset of the unsynced writes
 * remains. The same calls with the same seed give the same bytes.
 *
 * <p>Of an unsynced write, any subset of its 512-byte sectors may remain. Each creation, rename or
 * deletion of a file may remain or not, unless its directory was synced. Thread: any.
 */
public final class CrashDisk implements Disk {

  /** The size of a sector. A sector is written completely or not at all. */
  public static final int SECTOR_BYTES = 512;

  /** The operations that can fail; see {@link Faults}. */
  public enum Operation {
    /** Opens a file, and may create it. */
    OPEN,
    /** Reads bytes. */
    READ,
    /** Writes bytes. If this fails, any of the sectors may have been written. */
    WRITE,
    /**
     * Syncs a file. If this fails, some unsynced sectors may be lost, and the next sync succeeds.
     */
    FORCE,
    /** Creates, links, renames or deletes a file or directory. */
    NAME,
    /** Syncs a directory. */
    SYNC_DIRECTORY
  }

  /** Decides for each operation whether it fails. */
  @FunctionalInterface
  public interface Faults {

    /** Returns the exception that the operation throws; null if it succeeds. */
    @Nullable IOException at(Operation operation, Path file);
  }

  private final Random random;
  private NavigableMap<Path, DiskNode> names = new TreeMap<>();
  private NavigableMap<Path, DiskNode> durableNames = new TreeMap<>();
  private final List<NameChange> pendingNames = new ArrayList<>();
  private final Set<Path> locks = new HashSet<>();
  private final Set<OpenFile> openFiles = new HashSet<>();
  private Faults faults = (operation, file) -> null;
  private DiskCorruption corruption = new DiskCorruption() {};
  private long capacity = Long.MAX_VALUE;
  private long reportedSpace = Long.MAX_VALUE;
  private long volumeBytes;
  private long foreignBytes;
  private int life;

  private long crashesWithUnsyncedWrites;
  private long forces;

  /** Creates an empty disk. */
  public CrashDisk(long seed) {
    this.random = new Random(seed);
  }

  /** Sets which operations fail from now on. */
  public synchronized void setFaults(Faults faults) {
    this.faults = faults;
  }

  /** Sets which data is corrupted silently from now on. */
  public synchronized void setCorruption(DiskCorruption corruption) {
    this.corruption = corruption;
  }

  /** Flips one bit, also in the durable content. */
  public synchronized void flipBit(Path file, long position, int bit) throws IOException {
    DiskNode node = existing(file);
    node.current.flip(position, bit);
    node.durable.flip(position, bit);
  }

  /** Sets the space for all files in bytes. Parts of a file that were never written use none. */
  public synchronized void setCapacity(long bytes) {
    this.capacity = bytes;
  }

  /**
   * Sets the free space that the disk reports at most. Writes do not fail because of it, as if
   * other programs used the space for a while.
   */
  public synchronized void setReportedSpace(long bytes) {
    this.reportedSpace = bytes;
  }

  /**
   * Makes the disk report a size, and the free space that its files and those of other programs
   * leave. Writes do not fail because of it.
   */
  public synchronized void setReportedVolume(long bytes, long foreignBytes) {
    this.volumeBytes = bytes;
    this.foreignBytes = foreignBytes;
  }

  /** Returns the number of power failures with unsynced writes. */
  public synchronized long crashesWithUnsyncedWrites() {
    return crashesWithUnsyncedWrites;
  }

  /** Returns the number of syncs of files. */
  public synchronized long forces() {
    return forces;
  }

  /** Returns whether a crash could lose a write. */
  public synchronized boolean hasUnsyncedWrites() {
    return names.values().stream().anyMatch(node -> !node.pending.isEmpty());
  }

  /**
   * Simulates a power failure: closes all files, releases all locks, and keeps a random subset of
   * the unsynced changes.
   */
  public synchronized void crash() {

    if (hasUnsyncedWrites()) {
      crashesWithUnsyncedWrites++;
    }
    int keptInTen = random.nextInt(11);
    for (NameChange change : pendingNames) {
      if (random.nextInt(10) < keptInTen) {
        change.applyTo(durableNames);
      }
    }
    pendingNames.clear();
    dropOrphans();
    Set<DiskNode> nodes = new HashSet<>();
    for (DiskNode node : durableNames.values()) {
      if (nodes.add(node)) {
        node.crash(random, keptInTen);
      }
    }
    names = new TreeMap<>(durableNames);
    kill();
  }

  /**
   * Simulates the end of the process: closes all files and releases all locks. All written data
   * remains, synced or not.
   */
  public synchronized void kill() {
    life++;
    locks.clear();
    openFiles.clear();
  }

  /** Returns the files that are open, by the names with which they were opened. */
  public synchronized List<Path> openFiles() {
    return openFiles.stream().map(file -> file.path).sorted().toList();
  }

  /** Returns a copy with only the durable content. */
  public synchronized CrashDisk durableCopy(long seed) {
    CrashDisk copy = new CrashDisk(seed);
    Map<DiskNode, DiskNode> copies = new HashMap<>();
    durableNames.forEach((path, node) ->
        copy.durableNames.put(path, copies.computeIfAbsent(node, DiskNode::durableCopy)));
    copy.dropOrphans();
    copy.names = new TreeMap<>(copy.durableNames);
    return copy;
  }

  /** Returns a copy with the current content, which is completely durable in the copy. */
  public synchronized CrashDisk copy(long seed) {
    CrashDisk copy = new CrashDisk(seed);
    Map<DiskNode, DiskNode> copies = new HashMap<>();
    names.forEach(
        (path, node) -> copy.names.put(path, copies.computeIfAbsent(node, DiskNode::copy)));
    copy.durableNames = new TreeMap<>(copy.names);
    return copy;
  }

  /**
   * Changes the content of a file, also the durable one, without a call of the program under test.
   */
  public synchronized void damage(Path file, UnaryOperator<byte[]> change) throws IOException {
    DiskNode node = existing(file);
    byte[] bytes = change.apply(node.current.toArray());
    node.current.become(bytes);
    node.durable.become(bytes);
    node.pending.clear();
  }

  /** Deletes a file, also from the durable content, without a call of the program under test. */
  public synchronized void lose(Path file) {
    names.remove(file);
    durableNames.remove(file);
    pendingNames.removeIf(change -> change.entries.containsKey(file));
  }

  @Override
  public synchronized DiskFile open(Path file) throws IOException {
    check(Operation.OPEN, file);
    DiskNode node = names.get(file);
    if (node == null) {
      requireDirectory(parent(file));
      node = new DiskNode(false);
      change(parent(file), file, node);
    } else if (node.directory) {
      throw new IOException(file + " is a directory");
    }
    OpenFile opened = new OpenFile(file, node, life);
    openFiles.add(opened);
    return opened;
  }

  /**
   * Returns the current size of a file. Unlike {@link DiskFile#size}, this is not an operation that
   * can fail.
   */
  public synchronized long sizeOf(Path file) throws IOException {
    return existing(file).current.size();
  }

  /**
   * Returns the current content of a file. Unlike {@link DiskFile#read}, this is not an operation
   * that can fail.
   */
  public synchronized byte[] contentOf(Path file) throws IOException {
    return existing(file).current.toArray();
  }

  /** Returns the synced content of a file; empty if its name is not synced. */
  public synchronized byte[] durableContentOf(Path file) {
    DiskNode node = durableNames.get(file);
    return node == null ? new byte[0] : node.durable.toArray();
  }

  @Override
  public synchronized boolean exists(Path path) {
    return isRoot(path) || names.containsKey(path);
  }

  @Override
  public synchronized Kind kind(Path path) {
    DiskNode node = names.get(path);
    if (node == null) {
      return isRoot(path) ? Kind.DIRECTORY : Kind.NOTHING;
    }
    return node.directory ? Kind.DIRECTORY : Kind.FILE;
  }

  @Override
  public synchronized @Nullable Object identity(Path file) {
    return names.get(file);
  }

  /** Returns whether a power failure would change neither this path nor anything below it. */
  public synchronized boolean isDurable(Path path) {
    if (durableNames.get(path) == null) {
      return false;
    }
    for (Map.Entry<Path, DiskNode> each : names.entrySet()) {
      boolean below = each.getKey().startsWith(path);
      if (below
          && (durableNames.get(each.getKey()) != each.getValue()
              || !each.getValue().pending.isEmpty())) {
        return false;
      }
    }
    return true;
  }

  @Override
  public synchronized List<String> list(Path directory) throws IOException {
    requireDirectory(directory);
    List<String> found = new ArrayList<>();
    for (Path path : names.keySet()) {
      if (directory.equals(parent(path))) {
        found.add(path.getFileName().toString());
      }
    }
    found.sort(null);
    return found;
  }

  @Override
  public synchronized void createDirectories(Path directory) throws IOException {
    if (isRoot(directory)) {
      return;
    }
    DiskNode node = names.get(directory);
    if (node != null && !node.directory) {
      throw new FileAlreadyExistsException(directory.toString());
    }
    if (node == null) {
      createDirectories(parent(directory));
      check(Operation.NAME, directory);
      settleBelow(directory);
      change(parent(directory), directory, new DiskNode(true));
    }
  }

  @Override
  public synchronized void rename(Path from, Path to) throws IOException {
    check(Operation.NAME, from);
    DiskNode node = existing(from);
    requireDirectory(parent(to));
    if (node.directory && names.containsKey(to)) {
      throw new FileAlreadyExistsException(to.toString());
    }
    Map<Path, DiskNode> entries = new TreeMap<>();
    entries.put(from, null);
    entries.put(to, node);
    change(new NameChange(new HashSet<>(List.of(parent(from), parent(to))), entries));
  }

  @Override
  public synchronized boolean link(Path file, Path name) throws IOException {
    check(Operation.NAME, name);
    requireDirectory(parent(name));
    if (names.containsKey(name)) {
      throw new FileAlreadyExistsException(name.toString());
    }
    if (kind(file) != Kind.FILE) {
      return false;
    }
    change(parent(name), name, existing(file));
    return true;
  }

  @Override
  public synchronized boolean isSameFile(Path one, Path other) {
    return names.containsKey(one) && names.get(one) == names.get(other);
  }

  @Override
  public synchronized boolean hasOtherNames(Path file) throws IOException {
    return Collections.frequency(names.values(), existing(file)) > 1;
  }

  @Override
  public synchronized void delete(Path file) throws IOException {
    check(Operation.NAME, file);
    if (existing(file).directory && !list(file).isEmpty()) {
      throw new DirectoryNotEmptyException(file.toString());
    }
    change(parent(file), file, null);
  }

  @Override
  public synchronized void syncDirectory(Path directory) throws IOException {
    check(Operation.SYNC_DIRECTORY, directory);
    requireDirectory(directory);
    Iterator<NameChange> changes = pendingNames.iterator();
    while (changes.hasNext()) {
      NameChange change = changes.next();
      if (change.directories.contains(directory)) {
        change.applyTo(durableNames);
        changes.remove();
      }
    }
  }

  @Override
  public synchronized long usableBytes(Path directory) {
    long left = capacity == Long.MAX_VALUE ? capacity : Math.max(0, capacity - used());
    if (volumeBytes > 0) {
      left = Math.min(left, Math.max(0, volumeBytes - foreignBytes - used()));
    }
    return Math.min(left, reportedSpace);
  }

  @Override
  public synchronized long capacityBytes(Path directory) {
    return volumeBytes;
  }

  @Override
  public synchronized Closeable lock(Path file) throws IOException {
    open(file).close();
    if (!locks.add(file)) {
      throw new IOException("Another process holds the lock " + file + ".");
    }
    int lockedIn = life;
    return () -> {
      synchronized (this) {
        if (lockedIn == life) {
          locks.remove(file);
        }
      }
    };
  }

  private long used() {
    return names.values().stream().distinct().mapToLong(node -> node.current.usedBytes()).sum();
  }

  private void change(Path directory, Path name, @Nullable DiskNode node) {
    Map<Path, DiskNode> entries = new TreeMap<>();
    entries.put(name, node);
    change(new NameChange(Set.of(directory), entries));
  }

  private void change(NameChange change) {
    change.applyTo(names);
    pendingNames.add(change);
  }

  /** Removes the content of directories that were lost in a crash. */
  private void dropOrphans() {
    durableNames.keySet().removeIf(path -> !reachable(parent(path)));
  }

  private boolean reachable(Path directory) {
    if (isRoot(directory)) {
      return true;
    }
    DiskNode node = durableNames.get(directory);
    return node != null && node.directory && reachable(parent(directory));
  }

  private DiskNode existing(Path file) throws IOException {
    DiskNode node = names.get(file);
    if (node == null) {
      throw new NoSuchFileException(file.toString());
    }
    return node;
  }

  private void requireDirectory(Path directory) throws IOException {
    if (!isRoot(directory) && !existing(directory).directory) {
      throw new IOException(directory + " is not a directory");
    }
  }

  private static boolean isRoot(Path path) {
    return path.getParent() == null;
  }

  /** Returns the directory of a file. The root is in itself. */
  private static Path parent(Path file) {
    Path directory = file.getParent();
    return directory == null ? file : directory;
  }

  private void check(Operation operation, Path file) throws IOException {
    IOException fault = faults.at(operation, file);
    if (fault != null) {
      throw fault;
    }
  }

  /** An atomic change of one or more names. */
  private static final class NameChange {
    private final Set<Path> directories;
    private final Map<Path, DiskNode> entries;

    NameChange(Set<Path> directories, Map<Path, DiskNode> entries) {
      this.directories = directories;
      this.entries = entries;
    }

    boolean isBelow(Path directory) {
      for (Path each : directories) {
        if (!each.startsWith(directory)) {
          return false;
        }
      }
      return true;
    }

    void applyTo(NavigableMap<Path, DiskNode> names) {
      moveContents(names);
      entries.forEach((path, node) -> {
        if (node == null) {
          names.remove(path);
        } else {
          names.put(path, node);
        }
      });
    }

    /** Moves the content of a renamed directory. */
    private void moveContents(NavigableMap<Path, DiskNode> names) {
      Path from = null;
      Path to = null;
      for (Map.Entry<Path, DiskNode> each : entries.entrySet()) {
        if (each.getValue() == null) {
          from = each.getKey();
        } else if (each.getValue().directory) {
          to = each.getKey();
        }
      }
      if (from == null || to == null) {
        return;
      }
      Map<Path, DiskNode> moved = new TreeMap<>();
      String beginning = from.toString();
      Iterator<Map.Entry<Path, DiskNode>> next = names.tailMap(from, false).entrySet().iterator();
      while (next.hasNext()) {
        Map.Entry<Path, DiskNode> each = next.next();
        if (!each.getKey().toString().startsWith(beginning)) {
          break; // The paths are sorted, so no later one is below the directory.
        }
        if (each.getKey().startsWith(from)) {
          moved.put(to.resolve(from.relativize(each.getKey())), each.getValue());
          next.remove();
        }
      }
      names.putAll(moved);
    }
  }

  private final class OpenFile implements DiskFile {
    private final Path path;
    private final DiskNode node;
    private final int openedIn;
    private boolean closed;

    OpenFile(Path path, DiskNode node, int openedIn) {
      this.path = path;
      this.node = node;
      this.openedIn = openedIn;
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
      synchronized (CrashDisk.this) {
        checkUsable(Operation.READ);
        if (position >= node.current.size()) {
          return 0;
        }
        int length = (int) Math.min(into.remaining(), node.current.size() - position);
        int begin = into.position();
        node.current.read(position, into, length);
        DiskCorruption.Misread misread =
            corruption.read(new DiskCorruption.FileRange(path, position, length));
        if (misread != null) {
          misread(misread, into.duplicate().position(begin).limit(begin + length), position);
        }
        return length;
      }
    }

    @Override
    public void write(ByteBuffer from, long position) throws IOException {
      synchronized (CrashDisk.this) {
        byte[] bytes = new byte[from.remaining()];
        from.get(bytes);
        PendingWrite whole = new PendingWrite(position, bytes);
        try {
          checkUsable(Operation.WRITE);
          if (capacity != Long.MAX_VALUE
              && used() + node.current.growth(position, bytes.length) > capacity) {
            throw new IOException("No space left on device: " + path);
          }
        } catch (IOException e) {
          if (openedIn == life && !closed) {
            writeSome(whole);
          }
          throw e;
        }
        DiskCorruption.FileRange meant = new DiskCorruption.FileRange(path, position, bytes.length);
        DiskCorruption.FileRange real = corruption.written(meant);
        if (real.equals(meant)) {
          node.current.write(position, bytes, 0, bytes.length);
          node.pending.add(whole);
        } else if (real.length() > 0) {
          PendingWrite part =
              new PendingWrite(real.position(), Arrays.copyOf(bytes, real.length()));
          DiskNode there = real.file().equals(path) ? node : existing(real.file());
          part.applyTo(there.current);
          there.pending.add(part);
        }
      }
    }

    private void misread(DiskCorruption.Misread how, ByteBuffer into, long position)
        throws IOException {
      DiskCorruption.FileRange from = how.from();
      DiskImage image = from == null ? node.old : existing(from.file()).current;
      byte[] page = new byte[DiskImage.PAGE_BYTES];
      image.read(
          from == null ? how.position() : from.position(),
          ByteBuffer.wrap(page),
          DiskImage.PAGE_BYTES);
      for (int i = 0; i < DiskImage.PAGE_BYTES; i++) {
        long at = how.position() + i - position;
        if (at >= 0 && at < into.remaining()) {
          into.put(into.position() + (int) at, page[i]);
        }
      }
    }

    /** Applies a part of a failed write. */
    private void writeSome(PendingWrite whole) {
      DiskImage before = new DiskImage();
      before.become(node.current);
      DiskImage after = new DiskImage();
      after.become(before);
      whole.applyTo(after, random, random.nextInt(11));
      if (after.size() > before.size()) {
        after.cut(before.size());
      }
      node.current.become(after);
      node.pending.add(new PendingWrite(0, after.toArray()));
    }

    @Override
    public void force() throws IOException {
      synchronized (CrashDisk.this) {
        try {
          checkUsable(Operation.FORCE);
        } catch (IOException e) {
          if (openedIn == life && !closed) {
            node.settle(random, random.nextInt(11));
          }
          throw e;
        }
        forces++;
        node.force();
      }
    }

    @Override
    public long size() throws IOException {
      synchronized (CrashDisk.this) {
        checkOpen();
        return node.current.size();
      }
    }

    @Override
    public void truncate(long size) throws IOException {
      synchronized (CrashDisk.this) {
        checkUsable(Operation.WRITE);
        if (size < node.current.size()) {
          node.current.cut(size);
          node.pending.add(new PendingWrite(size, null));
        }
      }
    }

    @Override
    public void close() {
      synchronized (CrashDisk.this) {
        closed = true;
        openFiles.remove(this);
      }
    }

    private void checkUsable(Operation operation) throws IOException {
      checkOpen();
      check(operation, path);
    }

    private void checkOpen() throws IOException {
      if (closed || openedIn != life) {
        throw new IOException(path + (closed ? " is closed" : " was open in a former life"));
      }
    }
  }

  /**
   * Makes the changes in a deleted directory durable before its path is used again. They are kept
   * by path, so a crash would otherwise apply them to the new directory.
   */
  private void settleBelow(Path directory) {
    for (Iterator<NameChange> changes = pendingNames.iterator(); changes.hasNext(); ) {
      NameChange change = changes.next();
      if (change.isBelow(directory)) {
        change.applyTo(durableNames);
        changes.remove();
      }
    }
  }
}
