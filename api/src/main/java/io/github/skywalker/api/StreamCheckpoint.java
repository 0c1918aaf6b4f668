package io.github.skywalker.api;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A {@link Checkpoint} that writes the state as one stream, into a single file. A state machine can
 * implement it itself, and return {@code Optional.of(this)} from {@link StateMachine#checkpoint}.
 */
public interface StreamCheckpoint extends Checkpoint {

  /** Writes a captured state. */
  @FunctionalInterface
  interface StreamWriter {

    /**
     * Writes the state. It is called once, while the machine continues to execute. Thread: as for
     * {@link Snapshot#writeTo}.
     *
     * @param out the buffered stream; the library closes it
     * @throws IOException if the state cannot be written; the library deletes the checkpoint
     */
    void writeTo(DataOutputStream out) throws IOException;

    /** Releases the resources of the captured state. It is always called, exactly once. */
    default void close() {}
  }

  /**
   * Captures the current state. Like {@link #capture} it must be fast, because the apply loop waits
   * for it: take a reference to immutable data or a copy, and leave the rest to the writer. Thread:
   * apply loop.
   *
   * @throws IOException if the state cannot be captured; the library tries again later
   */
  StreamWriter captureStream() throws IOException;

  /**
   * Replaces the state of the machine with the one that a {@link StreamWriter} has written, as
   * described for {@link #restore(long, Path)}. Thread: apply loop.
   *
   * @param in the buffered stream; the library closes it
   * @throws IOException if the state cannot be read
   */
  void restoreStream(DataInputStream in) throws IOException;

  @Override
  default Snapshot capture() throws IOException {
    StreamWriter writer = captureStream();
    return new Snapshot() {
      @Override
      public void writeTo(Path directory) throws IOException {
        try (DataOutputStream out =
            new DataOutputStream(
                new BufferedOutputStream(Files.newOutputStream(fileIn(directory))))) {
          writer.writeTo(out);
        }
      }

      @Override
      public void close() {
        writer.close();
      }
    };
  }

  @Override
  default void restore(long instance, Path directory) throws IOException {
    try (DataInputStream in =
        new DataInputStream(new BufferedInputStream(Files.newInputStream(fileIn(directory))))) {
      restoreStream(in);
    }
  }

  private static Path fileIn(Path directory) {
    return directory.resolve("state");
  }
}
