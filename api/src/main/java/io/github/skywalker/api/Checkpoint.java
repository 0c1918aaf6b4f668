package io.github.skywalker.api;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.ProviderMismatchException;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** Saves the state of a machine to files, and loads it from them. */
public interface Checkpoint {

  /**
   * Captures the current state for a checkpoint. It must be fast, because the apply loop waits for
   * it: take a reference to immutable data, a copy-on-write view or a file-system link, and leave
   * the writing to {@link Snapshot#writeTo}. Thread: apply loop.
   *
   * @return the captured state; the library always closes it
   * @throws IOException if the state cannot be captured; the library tries again later
   */
  Snapshot capture() throws IOException;

  /**
   * Replaces the state of the machine with the state that a snapshot has written, possibly on
   * another node. If the process dies during the call, it is called again at the next start. It is
   * also called for a {@linkplain #needsTrial trial}. Thread: apply loop; for a machine from {@link
   * MachineSupplier#createIn}, the checkpoint loop.
   *
   * @param instance the last instance whose effects the files contain
   * @param directory the files; they belong to the library, must not be changed, and may be deleted
   *     after the call
   * @throws IOException if the files cannot be loaded. The replica then uses an older checkpoint or
   *     its whole log. If it has neither, the group halts on this node.
   */
  void restore(long instance, Path directory) throws IOException;

  /**
   * Whether each checkpoint must pass a trial: a new machine from the {@link MachineSupplier} loads
   * it, and must then have the {@linkplain StateMachine#stateDigest digest} of the captured state.
   * In memory, that machine replaces the running one between two commands, and the replica executes
   * nothing meanwhile. A machine that stores its own state is tried in a {@linkplain
   * MachineSupplier#createIn second one}. If a machine lacks the supplier or the digest, its group
   * takes no checkpoints, keeps its log, and has a warning in the health.
   *
   * <p>Return false to state that each checkpoint is readable and complete, because your own tests
   * show that. A faulty checkpoint then replaces the log. The result must not change. Default:
   * true. Thread: any.
   *
   * <p>A trial in memory lasts as long as writing the checkpoint, loading it, and computing two
   * digests. With a checkpoint above 1 MiB, or after a trial of more than a second, the replicas
   * take turns, and a master first hands over. Such a trial also waits while a member is down,
   * unless an operator, the bound of the log or the disk needs it. After a failed one, the replica
   * builds its state again from its last checkpoint and the log.
   */
  default boolean needsTrial() {
    return true;
  }

  /**
   * Reads and decodes the whole state, for the trial of an import. A machine whose {@link #restore}
   * leaves files unread, or values undecoded, finds their faults here. It is called after that
   * method, with the same directory, on a machine that serves no replica. Thread: the loop of
   * imports.
   *
   * @return the number of rows or other items. Default: empty; the trial then compares digests or
   *     checkpoints to learn whether the machine has found anything.
   * @throws IOException if a part is damaged or does not fit. The import is then refused.
   */
  default OptionalLong verify(Path directory) throws IOException {
    return OptionalLong.empty();
  }

  /**
   * Estimates the heap that {@link #restore} needs for the files of an import, which is refused
   * beforehand if the heap is too small. It is not called for a machine that stores its own state.
   * Thread: the loop of imports.
   *
   * <p>The states may fill two thirds of the heap of a member, together with its other groups.
   * Garbage does not count, unless the JVM ignores {@code System.gc()}.
   *
   * @param fileBytes the size of all files, which is the default
   * @throws IOException if the files cannot be read
   */
  default long heapBytesOf(Path directory, long fileBytes) throws IOException {
    return fileBytes;
  }

  /**
   * Gives an {@linkplain Snapshot#isImmutable immutable} file a second name: by a hard link, or by
   * a copy where links are impossible, as between two volumes. Use it in {@link Snapshot#writeTo},
   * and in {@link #restore} to take a file from the checkpoint. A copy is synced; the directory is
   * not.
   *
   * @param name the new name; it must not exist, and its directory must exist
   * @throws IOException if the file can be neither linked nor copied
   */
  static void link(Path file, Path name) throws IOException {
    try {
      Files.createLink(name, file);
    } catch (FileSystemException
        | UnsupportedOperationException
        | ProviderMismatchException noLink) {
      try {
        Files.copy(file, name);
        try (RandomAccessFile copy = new RandomAccessFile(name.toFile(), "rw")) {
          copy.getFD().sync();
        }
      } catch (IOException noCopy) {
        noCopy.addSuppressed(noLink);
        throw noCopy;
      }
    }
  }

  /** The state of a machine at one instance. */
  interface Snapshot extends AutoCloseable {

    /**
     * Writes the state to files. It is called once, while the machine continues to execute. Thread:
     * checkpoint loop; in a {@linkplain #needsTrial trial}, the apply loop.
     *
     * <p>A checkpoint has at most 10,000 files.
     *
     * @param directory an empty directory that belongs to the library; only regular files and
     *     directories may be created in it
     * @throws IOException if the state cannot be written; the library deletes the directory
     */
    void writeTo(Path directory) throws IOException;

    /**
     * Returns whether a file that {@link #writeTo} has created is immutable: the machine may delete
     * its own name of the file, but never writes to the file again. Thread: checkpoint loop.
     *
     * <p>Create such a file with {@link Checkpoint#link}, under the same name in each checkpoint.
     * The library then reads it only for the first one, and does not send it to a node that has it.
     * A name may be used again for another file.
     *
     * <p>The machine and its checkpoints share one copy of the file, so the library verifies it in
     * the background. If it is damaged, {@link Checkpoint#restore} is called with a checkpoint of
     * another node. So {@code restore} must not keep an own file in place of one with the same
     * name.
     *
     * <p>The node checks that such files are unchanged before it deletes a part of the log. After a
     * change, the group takes no more checkpoints and keeps its log, and the health has a warning.
     *
     * @param name the path of the file below the directory, with {@code /} between its parts
     * @return false by default
     */
    default boolean isImmutable(String name) {
      return false;
    }

    /**
     * Returns the CRC32C of an {@linkplain #isImmutable immutable} file, if the machine has
     * computed it while it wrote the file. The library then does not read the file for the
     * checkpoint. A wrong number counts as damage. Thread: checkpoint loop.
     *
     * @return empty by default
     */
    default OptionalInt crc32c(String name) {
      return OptionalInt.empty();
    }

    /**
     * Releases the resources that {@link Checkpoint#capture} acquired. It is always called, exactly
     * once.
     */
    @Override
    void close();
  }
}
