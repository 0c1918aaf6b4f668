package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.examples.service.files.CheckpointFile;
import io.github.skywalker.util.Mutator;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that mutated checkpoint files are either read correctly or refused. */
@Tag("real-time")
class MutatedDatabasesTest {

  @Test
  void aMutatedCheckpointFileIsReadOrRefused() throws Exception {
    new Mutator(
            3,
            dump(),
            dump(new CheckpointFile.Pair(new byte[] {1, 2}, new byte[300])),
            dump(many()))
        .check(IOException.class, input -> assertArrayEquals(input, dump(read(input))));
  }

  /** Tests lengths near the largest array size of Java, which random mutations rarely produce. */
  @Test
  void aWrongLengthInACheckpointFileAllocatesNoMemory() {
    for (int length : new int[] {Integer.MAX_VALUE - 8, Integer.MAX_VALUE, -2, 3}) {
      byte[] key = {0, 0, 0, 1, 0, 0, 0, 2, 'k', 'v'};
      byte[] value = key.clone();
      ByteBuffer.wrap(key).putInt(0, length);
      ByteBuffer.wrap(value).putInt(4, length);
      assertThrows(IOException.class, () -> read(key));
      assertThrows(IOException.class, () -> read(value));
    }
  }

  private static CheckpointFile.Pair[] many() {
    CheckpointFile.Pair[] pairs = new CheckpointFile.Pair[20];
    for (int i = 0; i < pairs.length; i++) {
      pairs[i] = new CheckpointFile.Pair(new byte[i], new byte[2 * i]);
    }
    return pairs;
  }

  private static CheckpointFile.Pair[] read(byte[] file) throws IOException {
    List<CheckpointFile.Pair> pairs = new ArrayList<>();
    try (CheckpointFile.Reader in =
        new CheckpointFile.Reader(file.length, new ByteArrayInputStream(file))) {
      for (CheckpointFile.Pair pair = in.next(); pair != null; pair = in.next()) {
        pairs.add(pair);
      }
    }
    return pairs.toArray(CheckpointFile.Pair[]::new);
  }

  private static byte[] dump(CheckpointFile.Pair... pairs) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (CheckpointFile.Writer out = new CheckpointFile.Writer(bytes)) {
      for (CheckpointFile.Pair pair : pairs) {
        out.put(pair.key(), pair.value());
      }
      out.end();
    }
    return bytes.toByteArray();
  }
}
