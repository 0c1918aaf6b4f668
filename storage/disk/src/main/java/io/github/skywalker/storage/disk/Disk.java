package io.github.skywalker.storage.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The file system operations that the log and the data directory use. The simulator replaces them
 * by a virtual disk.
 *
 * <p>A file that was created, renamed or deleted is durable only after {@link #syncDirectory} of
 * its directory.
 */
public interface Disk {

  /**
   * The size of a disk page. If a direct buffer starts at a page boundary and contains whole pages,
   * {@link DiskFile#write} may bypass the page cache of the operating system, which is faster.
   */
  int PAGE_BYTES = 4096;

  /** Opens a file for reading and writing. Creates it if it does not exist. */
  DiskFile open(Path file) throws IOException;

  /** Returns whether a file or directory exists. */
  boolean exists(Path path) throws IOException;

  /** The type of a directory entry. */
  enum Kind {
    /** The path does not exist. */
    NOTHING,
    /** A regular file. */
    FILE,
    DIRECTORY,
    /** Anything else, such as a symbolic link or a device. */
    OTHER
  }

  /** Returns the type of a path. Does not follow links. */
  Kind kind(Path path) throws IOException;

  /**
   * Returns an object that identifies a file until it is replaced by another one. Two calls return
   * equal objects only if the file was not replaced between them. Does not open the file.
   *
   * @return null if the file does not exist
   */
  @Nullable Object identity(Path file) throws IOException;

  /** Returns the names of the entries of a directory, sorted. */
  List<String> list(Path directory) throws IOException;

  /** Creates a directory and its missing parents. */
  void createDirectories(Path directory) throws IOException;

  /** Keeps an existing directory from other users, if the disk has users. */
  default void makePrivate(Path directory) throws IOException {}

  /**
   * Renames a file or directory atomically. A file replaces an existing file with the new name. A
   * directory needs a new name that does not exist.
   */
  void rename(Path from, Path to) throws IOException;

  /**
   * Gives a file a second name, by a hard link.
   *
   * @param name a name that does not exist
   * @return false if the file does not exist, or the file system makes no such link
   */
  boolean link(Path file, Path name) throws IOException;

  /** Returns whether two names exist, and are hard links to the same file. */
  boolean isSameFile(Path one, Path other) throws IOException;

  /** Returns whether a file has more than one name; true if the file system does not tell. */
  boolean hasOtherNames(Path file) throws IOException;

  /** The size of a file, and the time of its last change in any unit. */
  record Stamp(long size, long changedAt) {}

  /** Returns the stamp of a file; null if it does not exist, or the disk keeps no such times. */
  default @Nullable Stamp stamp(Path file) throws IOException {
    return null;
  }

  /** Returns whether the disk has a {@link #stamp} for each file. */
  default boolean hasStamps() {
    return false;
  }

  /** Deletes a file or an empty directory. */
  void delete(Path file) throws IOException;

  /** Makes all earlier creations, renames and deletions in a directory durable. */
  void syncDirectory(Path directory) throws IOException;

  /** Returns the free space in bytes. */
  long usableBytes(Path directory) throws IOException;

  /** Returns the size of the volume in bytes; 0 if it is unknown. */
  default long capacityBytes(Path directory) {
    return 0;
  }

  /**
   * Locks a file against other processes, until the result is closed.
   *
   * @throws IOException if another process holds the lock; the message names the file
   */
  Closeable lock(Path file) throws IOException;

  /** An open file. Thread: any for {@link #read}; one thread for all other methods. */
  interface DiskFile extends Closeable {

    /**
     * Reads until the buffer is full or the file ends. Returns the number of bytes, which is 0 at
     * the end of the file.
     */
    int read(ByteBuffer into, long position) throws IOException;

    /** Writes the whole buffer. The bytes are durable only after {@link #force}. */
    void write(ByteBuffer from, long position) throws IOException;

    /** Makes all written bytes durable, and the size of the file if it has grown. */
    void force() throws IOException;

    /** Returns the size in bytes. */
    long size() throws IOException;

    /** Shortens the file to this size. Does nothing if the file is not longer. */
    void truncate(long size) throws IOException;
  }
}
