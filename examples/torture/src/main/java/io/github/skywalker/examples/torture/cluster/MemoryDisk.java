package io.github.skywalker.examples.torture.cluster;

import io.github.skywalker.examples.service.process.SystemCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A small disk in memory for one node, which can be filled completely. */
public final class MemoryDisk implements AutoCloseable {

  private static final int PIECE_BYTES = 1 << 20;

  private final Path directory;

  private MemoryDisk(Path directory) {
    this.directory = directory;
  }

  /**
   * Mounts the disk.
   *
   * @throws IOException if this process may not mount disks
   */
  static MemoryDisk at(Path directory, int mebibytes) throws IOException {
    Files.createDirectories(directory);
    SystemCommand.run(
        "mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m", "torture", directory.toString());
    return new MemoryDisk(directory);
  }

  /**
   * Fills the disk.
   *
   * @param leftBytes how much space to leave free
   */
  public void fill(long leftBytes) throws IOException {
    Path filler = directory.resolve("filler");
    try (var out = Files.newOutputStream(filler)) {
      byte[] piece = new byte[PIECE_BYTES];
      while (true) {
        long usable = Files.getFileStore(directory).getUsableSpace() - leftBytes;
        if (usable <= 0) {
          return;
        }
        out.write(piece, 0, (int) Math.min(usable, PIECE_BYTES));
      }
    } catch (IOException full) {
      // The disk is full, because the node has written at the same time.
    }
  }

  /** Frees the space that {@link #fill} has used. */
  public void free() throws IOException {
    Files.deleteIfExists(directory.resolve("filler"));
  }

  /** Unmounts the disk, and keeps its files in the directory where it was mounted. */
  void closeAndKeepFiles() throws IOException {
    free();
    Path copy = directory.resolveSibling(directory.getFileName() + ".copy");
    SystemCommand.run("cp", "-a", directory.toString(), copy.toString());
    close();
    Files.delete(directory);
    Files.move(copy, directory);
  }

  @Override
  public void close() throws IOException {
    SystemCommand.run("umount", "-l", directory.toString());
  }
}
