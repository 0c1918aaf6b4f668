package io.github.skywalker.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests checkpoints that write the state of a machine to one stream. */
class StreamCheckpointTest {

  @TempDir Path directory;

  /** A state of one number. */
  private static final class Counter implements StreamCheckpoint {
    private long count;
    private int closed;

    @Override
    public StreamWriter captureStream() {
      long held = count;
      return new StreamWriter() {
        @Override
        public void writeTo(DataOutputStream out) throws IOException {
          out.writeLong(held);
        }

        @Override
        public void close() {
          closed++;
        }
      };
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      count = in.readLong();
    }
  }

  @Test
  void theCapturedStateIsWrittenAndRestored() throws IOException {
    Counter counter = new Counter();
    counter.count = 7;
    try (Checkpoint.Snapshot snapshot = counter.capture()) {
      counter.count = 8;
      snapshot.writeTo(directory);
    }
    assertEquals(1, counter.closed);

    Counter other = new Counter();
    other.restore(100, directory);
    assertEquals(7, other.count);
  }

  @Test
  void aMissingFileIsAnError() {
    assertThrows(IOException.class, () -> new Counter().restore(100, directory));
  }
}
