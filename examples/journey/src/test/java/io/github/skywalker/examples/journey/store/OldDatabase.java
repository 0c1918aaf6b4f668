package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.github.skywalker.examples.journey.keyspace.RecordKeys;
import io.github.skywalker.examples.journey.legacy.LevelDbReader;
import io.github.skywalker.examples.journey.legacy.OldCheckpoint;
import io.github.skywalker.examples.service.files.CheckpointFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.iq80.leveldb.CompressionType;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.Options;

/** Writes a state of any size in the layouts of version 0.2.0. See {@link LevelDbReader}. */
final class OldDatabase {

  private OldDatabase() {}

  /** Writes the state of a replica in format 2 to two new directories. */
  static void write(Replica source, Path checkpoint, Path levelDb) throws IOException {
    Path entries = Files.createDirectories(checkpoint.resolve("format-2"));
    try (PortableDigest state = (PortableDigest) source.database.stateDigest().orElseThrow();
        CheckpointFile.Writer out = new CheckpointFile.Writer(entries)) {
      state.visit((key, value) -> assertDoesNotThrow(() -> out.put(key, value)));
      out.end();
    }
    Options options = new Options().compressionType(CompressionType.NONE);
    try (DB db =
        LevelDbReader.bestEngine(null).open(Files.createDirectories(levelDb).toFile(), options)) {
      long batch = 1;
      ByteBuffer applied = ByteBuffer.allocate(1 + 3 * Long.BYTES).put((byte) 1);
      applied.putLong(source.database.executedUpTo()).putLong(batch).putLong(batch);
      put(db, new byte[] {'a'}, applied.array());
      put(db, ByteBuffer.allocate(9).put((byte) 'l').putLong(batch).array(), new byte[0]);
      OldCheckpoint.read(checkpoint, row -> put(db, row.key(), row.value()));
    }
  }

  private static void put(DB db, byte[] key, byte[] value) {
    CRC32C crc = new CRC32C();
    crc.update(RecordKeys.isData(key) ? RecordKeys.keyOf(key) : key);
    crc.update(value);
    ByteBuffer stored = ByteBuffer.allocate(Integer.BYTES + value.length);
    db.put(key, stored.putInt((int) crc.getValue()).put(value).array());
  }
}
