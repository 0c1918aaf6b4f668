package io.github.skywalker.examples.journey.legacy;

import io.github.skywalker.examples.journey.keyspace.RecordKeys;
import io.github.skywalker.examples.service.files.CheckpointFile;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Reads a checkpoint in format 1 or 2. Format 1 has one file with the keys and values. In format 2
 * this file is in a subdirectory, and has all portable records.
 */
public final class OldCheckpoint {
  private static final String FORMAT_2_DIRECTORY = "format-2";

  private OldCheckpoint() {}

  /** Passes the portable records of a checkpoint to a receiver. */
  public static void read(Path directory, Consumer<Row> to) throws IOException {
    Path format2 = directory.resolve(FORMAT_2_DIRECTORY);
    boolean isFormat1 = !Files.exists(format2);
    try (CheckpointFile.Reader in = new CheckpointFile.Reader(isFormat1 ? directory : format2)) {
      for (CheckpointFile.Pair pair = in.next(); pair != null; pair = in.next()) {
        to.accept(new Row(isFormat1 ? RecordKeys.data(pair.key()) : pair.key(), pair.value()));
      }
    }
  }
}
