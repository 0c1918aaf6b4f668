package io.github.skywalker.storage.checkpoint;

import io.github.skywalker.storage.checkpoint.CheckpointManifest.Item;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.util.Checksum;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A checkpoint that is being received from another node, in a directory of its own. The manifest
 * comes first, and then each file from its beginning to its end. After an interruption or a restart
 * of either node, the transfer continues at the same byte. Thread: one at a time.
 */
public final class StagedCheckpoint {

  /** Written bytes are synced before this many further bytes are written. */
  static final long BYTES_BETWEEN_SYNCS = 4 << 20;

  private static final String RECEIVING = "receiving-";

  /** The file name of the manifest until the checkpoint is complete. */
  private static final String WANTED = "wanted";

  private final GroupCheckpoints checkpoints;
  private final Disk disk;
  private final long instance;
  private final int manifestCrc;
  private final int manifestBytes;
  private final Path directory;
  private final ByteArrayOutputStream manifestSoFar = new ByteArrayOutputStream();
  private @Nullable CheckpointManifest manifest;
  private Disk.@Nullable DiskFile open;
  private int file;
  private long offset;
  private long doneBytes;
  private boolean failedBefore;

  private StagedCheckpoint(
      GroupCheckpoints checkpoints, long instance, int manifestCrc, int manifestBytes) {
    this.checkpoints = checkpoints;
    this.disk = checkpoints.disk();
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
    if (instance < 1 || manifestBytes < 1 || manifestBytes > CheckpointManifest.MAX_BYTES) {
      throw new DamagedException(
          "Invalid offer of a checkpoint at instance "
              + instance
              + " with a manifest of "
              + manifestBytes
              + " bytes");
    }
    StagedCheckpoint staged =
        new StagedCheckpoint(checkpoints, instance, manifestCrc, manifestBytes);
    staged.clearOthers();
    DurableFiles.createDirectories(checkpoints.disk(), staged.directory);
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
    skipEmptyFiles(); // A crash may have deleted an empty file, and no piece would be sent for it.
  }

  private void skipReceivedFiles() throws IOException {
    List<Item> files = files();
    while (file <= files.size()) {
      Item item = files.get(file - 1);
      long size = sizeOf(item);
      if (size != item.size()) {
        long synced = size <= 0 ? 0 : (size - 1) / BYTES_BETWEEN_SYNCS * BYTES_BETWEEN_SYNCS;
        offset = size > item.size() ? 0 : synced;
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

  private void take(CheckpointManifest read) throws DamagedException {
    if (read.instance() != instance || read.group() != checkpoints.group()) {
      throw new DamagedException(
          "The received manifest is for group "
              + read.group()
              + " and instance "
              + read.instance()
              + ", not for group "
              + checkpoints.group()
              + " and instance "
              + instance);
    }
    manifest = read;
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

  /** Returns the offset of the next byte in that file. */
  public long offset() {
    return offset;
  }

  /** Returns the size of a file in bytes, by the same index. */
  public long sizeOf(int which) {
    return which == 0 ? manifestBytes : files().get(which - 1).size();
  }

  /** Returns how many bytes of the files were received. */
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
          "A received piece of "
              + bytes.length
              + " bytes at offset "
              + offset
              + " exceeds the file size of "
              + sizeOf(file)
              + " bytes");
    }
    if (manifest == null) {
      manifestSoFar.writeBytes(bytes);
      offset += bytes.length;
      if (offset == manifestBytes) {
        completeManifest();
      }
      return true;
    }
    Disk.DiskFile into = open;
    if (into == null) {
      into = openFile(files().get(file - 1).name());
      open = into;
      into.truncate(offset);
    }
    if (offset / BYTES_BETWEEN_SYNCS != (offset + bytes.length - 1) / BYTES_BETWEEN_SYNCS) {
      into.force();
    }
    into.write(ByteBuffer.wrap(bytes), offset);
    offset += bytes.length;
    doneBytes += bytes.length;
    if (offset == sizeOf(file)) {
      closeFile();
      file++;
      offset = 0;
    }
    skipEmptyFiles();
    return true;
  }

  private void completeManifest() throws IOException {
    byte[] bytes = manifestSoFar.toByteArray();
    if (Checksum.of(bytes) != manifestCrc) {
      throw new DamagedException("The received manifest does not have the announced checksum");
    }
    CheckpointManifest read = CheckpointManifest.decode(bytes);
    DurableFiles.write(disk, directory.resolve(WANTED), bytes);
    take(read);
    skipEmptyFiles();
  }

  private void skipEmptyFiles() throws IOException {
    while (!isComplete() && offset == 0 && sizeOf(file) == 0) {
      openFile(files().get(file - 1).name()).close();
      file++;
    }
  }

  /** Opens a file, and creates its parent directories. Refuses a path with a link. */
  private Disk.DiskFile openFile(String name) throws IOException {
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
    return disk.open(path);
  }

  private void closeFile() throws IOException {
    Disk.DiskFile done = open;
    open = null;
    if (done != null) {
      done.close();
    }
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
    Map<String, Item> found = new HashMap<>();
    for (Item item : CheckpointFiles.sync(disk, directory)) {
      found.put(item.name(), item);
    }
    found.remove(WANTED);
    boolean complete = true;
    for (Item item : files()) {
      Item held = found.remove(item.name());
      if (!item.equals(held)) {
        complete = false;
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
    checkpoints.seal(directory, instance, files().stream().mapToLong(Item::size).sum());
    return true;
  }

  /**
   * Closes the open file. The received data stays on disk, so that the transfer can continue later.
   */
  public void close() throws IOException {
    closeFile();
  }

  /** Deletes the received data. */
  public void discard() throws IOException {
    closeFile();
    DurableFiles.deleteTree(disk, directory);
  }
}
