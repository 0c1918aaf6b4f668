package io.github.skywalker.storage.checkpoint;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.storage.checkpoint.CheckpointManifest.Item;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.util.Checksum;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A checkpoint that is being received from another node, in a directory of its own. The manifest
 * comes first, and then each file from its beginning to its end. After an interruption or a restart
 * of either node, the transfer continues at the same byte.
 *
 * <p>An immutable file that a local checkpoint contains is linked, and not received (Rule C11).
 *
 * <p>No file stays open between two pieces, so a transfer can be abandoned at any time.
 *
 * <p>Thread: one at a time.
 */
public final class StagedCheckpoint {

  /**
   * A file is synced whenever it reaches a multiple of this size. A transfer resumes there, and one
   * large sync at its end would delay the log on the same disk.
   */
  static final long BYTES_BETWEEN_SYNCS = 4 << 20;

  private static final String RECEIVING = "receiving-";

  /** The file name of the manifest until the checkpoint is complete. */
  private static final String WANTED = "wanted";

  private static final Logger log = LoggerFactory.getLogger(StagedCheckpoint.class);

  private final GroupCheckpoints checkpoints;
  private final GroupCheckpoints local;
  private final Disk disk;
  private final long instance;
  private final int manifestCrc;
  private final int manifestBytes;
  private final Path directory;
  private final ByteArrayOutputStream manifestSoFar = new ByteArrayOutputStream();
  private @Nullable CheckpointManifest manifest;
  private int file;
  private long offset;
  private long doneBytes;
  private boolean failedBefore;

  /** Whether it is known which files must be received. */
  private boolean isPlanned;

  /** The names of the files that are links to local ones. */
  private final Set<String> linked = new HashSet<>();

  /** The names of the files that have not matched the manifest. They are not linked again. */
  private final Set<String> mismatched = new HashSet<>();

  private StagedCheckpoint(
      GroupCheckpoints checkpoints,
      GroupCheckpoints local,
      long instance,
      int manifestCrc,
      int manifestBytes) {
    this.local = local;
    this.checkpoints = checkpoints;
    this.disk = checkpoints.disk;
    this.instance = instance;
    this.manifestCrc = manifestCrc;
    this.manifestBytes = manifestBytes;
    String name = RECEIVING + instance + "-" + Integer.toHexString(manifestCrc);
    this.directory = checkpoints.directory().resolve(name);
  }

  /**
   * Begins to receive a checkpoint, or continues to do so. Deletes the received parts of all other
   * checkpoints.
   *
   * @param manifestCrc the CRC32C of the manifest, which identifies the checkpoint
   * @param manifestBytes the announced length of the manifest in bytes
   * @throws DamagedException if the instance or the length is invalid
   */
  public static StagedCheckpoint open(
      GroupCheckpoints checkpoints, long instance, int manifestCrc, int manifestBytes)
      throws IOException {
    return open(checkpoints, checkpoints, instance, manifestCrc, manifestBytes);
  }

  /** Like the other {@code open}, but links the immutable files of other checkpoints. */
  public static StagedCheckpoint open(
      GroupCheckpoints checkpoints,
      GroupCheckpoints local,
      long instance,
      int manifestCrc,
      int manifestBytes)
      throws IOException {
    if (instance < 1 || manifestBytes < 1 || manifestBytes > CheckpointManifest.MAX_BYTES) {
      throw new DamagedException(
          "Invalid offer of a checkpoint at instance "
              + instance
              + " with a manifest of "
              + manifestBytes
              + " bytes");
    }
    StagedCheckpoint staged =
        new StagedCheckpoint(checkpoints, local, instance, manifestCrc, manifestBytes);
    staged.clearOthers();
    DurableFiles.createDirectories(checkpoints.disk, staged.directory);
    staged.resume();
    return staged;
  }

  /**
   * Returns the instance of the checkpoint that is received in a directory with this name; 0 if the
   * name has another form.
   */
  static long instanceOf(String name) {
    int crc = Math.max(0, name.lastIndexOf('-'));
    return GroupCheckpoints.instanceOf(RECEIVING, name.substring(0, crc));
  }

  private void clearOthers() throws IOException {
    if (!disk.exists(checkpoints.directory())) {
      return;
    }
    for (String name : disk.list(checkpoints.directory())) {
      Path path = checkpoints.directory().resolve(name);
      boolean same = path.equals(directory) && disk.kind(path) == Disk.Kind.DIRECTORY;
      if (name.startsWith(RECEIVING) && !same) {
        DurableFiles.deleteTree(disk, path);
      }
    }
  }

  /** Finds the byte where the transfer continues: at or before the end of the received data. */
  private void resume() throws IOException {
    Path wanted = directory.resolve(WANTED);
    Path sealing = directory.resolve(GroupCheckpoints.MANIFEST);
    if (disk.kind(sealing) == Disk.Kind.FILE) {
      // A crash happened after the manifest got its final name, and before the directory did.
      disk.rename(sealing, wanted);
    }
    Path temporary = directory.resolve(WANTED + DurableFiles.TEMPORARY_SUFFIX);
    if (disk.kind(temporary) != Disk.Kind.NOTHING) {
      disk.delete(temporary);
    }
    byte[] bytes = disk.kind(wanted) == Disk.Kind.FILE ? DurableFiles.read(disk, wanted) : null;
    if (bytes == null || bytes.length != manifestBytes || Checksum.of(bytes) != manifestCrc) {
      return;
    }
    take(CheckpointManifest.decode(bytes));
    skipReceivedFiles();
    skipPresentFiles(); // A crash may have deleted an empty file, and no piece is sent for it.
  }

  private void skipReceivedFiles() throws IOException {
    List<Item> files = files();
    while (file <= files.size()) {
      Item item = files.get(file - 1);
      long size = sizeOf(item);
      if (size != item.size()) {
        long synced = size <= 0 ? 0 : (size - 1) / BYTES_BETWEEN_SYNCS * BYTES_BETWEEN_SYNCS;
        offset = size > item.size() || isShared(item) ? 0 : synced;
        doneBytes += offset;
        return;
      }
      doneBytes += size;
      file++;
    }
  }

  /** Returns the size of a regular file; -1 if it does not exist. */
  private long sizeOf(Item item) throws IOException {
    if (!CheckpointFiles.isRegularFile(disk, directory, item.name())) {
      return -1;
    }
    try (Disk.DiskFile found = disk.open(directory.resolve(item.name()))) {
      return found.size();
    }
  }

  /** Returns whether a file may be a link to a local one, and so must not be written. */
  private boolean isShared(Item item) throws IOException {
    return manifest != null
        && ImmutableFiles.areIn(manifest)
        && CheckpointFiles.isRegularFile(disk, directory, item.name())
        && disk.hasOtherNames(directory.resolve(item.name()));
  }

  private void take(CheckpointManifest read) throws DamagedException {
    if (read.instance() != instance || read.group() != checkpoints.group()) {
      throw new DamagedException(
          String.format(
              "The received manifest is for group %s and instance %s, not for group %s and"
                  + " instance %s",
              read.group(), read.instance(), checkpoints.group(), instance));
    }
    manifest = read;
    isPlanned = !ImmutableFiles.areIn(read);
    linked.clear();
    file = 1;
    offset = 0;
  }

  private List<Item> files() {
    return manifest == null ? List.of() : manifest.files();
  }

  /** Returns the manifest; null until it is complete. */
  public @Nullable CheckpointManifest manifest() {
    return manifest;
  }

  /**
   * Returns the index of the next file: 0 for the manifest, 1 for the first file in the manifest.
   */
  public int file() {
    return file;
  }

  public long offset() {
    return offset;
  }

  /** Returns the size of a file in bytes, by the same index. */
  public long sizeOf(int which) {
    return which == 0 ? manifestBytes : files().get(which - 1).size();
  }

  /**
   * Returns whether it is known which files must be received. That needs the manifest, and the list
   * of the immutable files if there is one.
   */
  public boolean isPlanned() {
    return isPlanned;
  }

  /** Returns the index of the last file for which {@link #lacks} is known. */
  public int lastKnownFile() {
    return isPlanned ? files().size() : Math.min(1, files().size());
  }

  /** Returns whether a file comes from the sender, and not from a local checkpoint. */
  public boolean lacks(int which) {
    return which == 0 || !linked.contains(files().get(which - 1).name());
  }

  /** Returns the size of the files that come from the sender, and were or will be received. */
  public long lackedBytes() {
    return files().stream()
        .filter(item -> !linked.contains(item.name()))
        .mapToLong(Item::size)
        .sum();
  }

  /** Returns how many bytes of the files lie before the next byte. */
  public long doneBytes() {
    return doneBytes;
  }

  /** Returns whether all files were received, so that {@link #seal} can be called. */
  public boolean isComplete() {
    return manifest != null && file > files().size();
  }

  /**
   * Writes the next piece.
   *
   * @return whether this was the next piece; any other piece is ignored
   * @throws DamagedException if the piece exceeds the end of its file, or completes an invalid
   *     manifest
   */
  public boolean write(int fileIndex, long fileOffset, byte[] bytes) throws IOException {
    if (isComplete() || fileIndex != file || fileOffset != offset || bytes.length == 0) {
      return false;
    }
    if (bytes.length > sizeOf(file) - offset) {
      throw new DamagedException(
          String.format(
              "A received piece of %s bytes at offset %s exceeds the file size of %s bytes",
              bytes.length, offset, sizeOf(file)));
    }
    if (manifest == null) {
      manifestSoFar.writeBytes(bytes);
      offset += bytes.length;
      if (offset == manifestBytes) {
        completeManifest();
      }
      return true;
    }
    append(files().get(file - 1), bytes);
    offset += bytes.length;
    doneBytes += bytes.length;
    if (offset == sizeOf(file)) {
      file++;
      offset = 0;
    }
    skipPresentFiles();
    return true;
  }

  private void append(Item item, byte[] bytes) throws IOException {
    Path path = directory.resolve(item.name());
    if (offset == 0 && isShared(item)) {
      disk.delete(path);
    } else if (offset > 0 && !disk.exists(path)) {
      throw new IOException(path + " was deleted during the transfer");
    }
    try (Disk.DiskFile into = disk.open(prepare(item.name()))) {
      if (into.size() > offset) {
        into.truncate(offset);
      }
      into.write(ByteBuffer.wrap(bytes), offset);
      if (offset / BYTES_BETWEEN_SYNCS != (offset + bytes.length) / BYTES_BETWEEN_SYNCS) {
        into.force();
      }
    }
  }

  private void completeManifest() throws IOException {
    byte[] bytes = manifestSoFar.toByteArray();
    if (Checksum.of(bytes) != manifestCrc) {
      throw new DamagedException("The received manifest does not have the announced checksum");
    }
    CheckpointManifest read = CheckpointManifest.decode(bytes);
    DurableFiles.write(disk, directory.resolve(WANTED), bytes);
    take(read);
    skipPresentFiles();
  }

  /** Passes over the files that are empty or linked. */
  private void skipPresentFiles() throws IOException {
    while (true) {
      if (!isPlanned && file > 1) {
        isPlanned = true;
        linkLocalFiles();
      }
      if (isComplete() || offset > 0 || (sizeOf(file) > 0 && lacks(file))) {
        return;
      }
      if (sizeOf(file) == 0) {
        disk.open(prepare(files().get(file - 1).name())).close();
      }
      doneBytes += sizeOf(file);
      file++;
    }
  }

  private void linkLocalFiles() throws IOException {
    Collection<ImmutableFiles.Entry> wanted;
    try {
      wanted = ImmutableFiles.read(disk, directory, requireNonNull(manifest)).values();
    } catch (DamagedException damaged) { // A crash may have lost a part of the list.
      log.info("Group {}: all files are fetched: {}.", checkpoints.label(), damaged.getMessage());
      return;
    }
    Map<String, Path> present = ImmutableFiles.byDigest(local);
    for (ImmutableFiles.Entry entry : wanted) {
      String name = entry.item().name();
      Path twin = present.get(entry.digest());
      if (twin != null && entry.item().size() > 0 && !mismatched.contains(name)) {
        Path path = prepare(name);
        if (disk.exists(path) ? disk.isSameFile(path, twin) : disk.link(twin, path)) {
          linked.add(name);
        }
      }
    }
  }

  /** Creates the parent directories of a file, and returns its path. Refuses a symbolic link. */
  private Path prepare(String name) throws IOException {
    Path path = directory;
    String[] parts = name.split("/", -1);
    for (int i = 0; i < parts.length; i++) {
      path = path.resolve(parts[i]);
      boolean last = i == parts.length - 1;
      Disk.Kind kind = disk.kind(path);
      if (kind == Disk.Kind.NOTHING && !last) {
        disk.createDirectories(path);
      } else if (kind != Disk.Kind.NOTHING
          && kind != (last ? Disk.Kind.FILE : Disk.Kind.DIRECTORY)) {
        throw new DamagedException(
            "A checkpoint cannot be received, because "
                + path
                + " is a link or has the wrong type");
      }
    }
    return path;
  }

  /**
   * Reads and syncs all files. If they match the manifest, the directory becomes a checkpoint of
   * the group. Otherwise deletes the files that do not match, so that they are received again.
   *
   * @return whether the checkpoint is complete now
   * @throws DamagedException if the files do not match for the second time, or if there is a file
   *     that the manifest does not name
   */
  public boolean seal() throws IOException {
    return seal(() -> {});
  }

  /** Work of the caller that must go on during a long verification. */
  public interface Upkeep {
    void run() throws IOException;
  }

  /** Like {@link #seal()}, and runs a task before each file. */
  public boolean seal(Upkeep beforeFile) throws IOException {
    Map<String, Item> found = new HashMap<>();
    CheckpointFiles.FileSync files =
        (path, name) -> {
          beforeFile.run();
          return syncFile(path, name);
        };
    for (Item item : CheckpointFiles.sync(disk, directory, files)) {
      found.put(item.name(), item);
    }
    found.remove(WANTED);
    boolean complete = true;
    for (Item item : files()) {
      Item held = found.remove(item.name());
      if (!item.equals(held)) {
        complete = false;
        mismatched.add(item.name());
        if (held != null) {
          disk.delete(directory.resolve(item.name()));
        }
      }
    }
    if (!found.isEmpty() || (!complete && failedBefore)) {
      throw new DamagedException(
          "The received files of the checkpoint at instance "
              + instance
              + " do not match its manifest");
    }
    if (!complete) {
      failedBefore = true;
      file = 1;
      doneBytes = 0;
      offset = 0;
      resume();
      return false;
    }
    disk.rename(directory.resolve(WANTED), directory.resolve(GroupCheckpoints.MANIFEST));
    disk.syncDirectory(directory);
    CheckpointManifest content = requireNonNull(manifest);
    long copiedBytes = checkpoints.mutableBytes(directory, content);
    checkpoints.receiving(instance);
    // A repair replaces a damaged checkpoint of the same instance. Rule H3.
    checkpoints.seal(directory, content, copiedBytes, same -> checkpoints.markers().isDamaged());
    return true;
  }

  private Item syncFile(Path path, String name) throws IOException {
    try {
      return CheckpointFiles.describe(disk, path, name, true);
    } catch (IOException unreadable) {
      if (!linked.contains(name)) {
        throw unreadable;
      }
      log.warn("The local file {} cannot be read, and is fetched.", path, unreadable);
      return new Item(name, 0, 0); // No linked file is empty, so this does not match.
    }
  }

  public void discard() throws IOException {
    DurableFiles.deleteTree(disk, directory);
  }
}
