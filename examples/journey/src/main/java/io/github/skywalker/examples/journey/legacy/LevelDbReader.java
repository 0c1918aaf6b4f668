package io.github.skywalker.examples.journey.legacy;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.RecordKeys;
import io.github.skywalker.machine.rocksdb.DamageException;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.fusesource.leveldbjni.JniDBFactory;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.DBFactory;
import org.iq80.leveldb.DBIterator;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.ReadOptions;
import org.iq80.leveldb.impl.Iq80DBFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the LevelDB database of a group of version 0.1.0 or 0.2.0. It uses only iterators, without
 * snapshots, because both engines of LevelDB can return wrong data otherwise.
 *
 * <p>Besides the {@link PortableRecords}, the database has a record with its last instance, and a
 * numbered marker for each recent batch. LevelDB skips unreadable batches silently, so a missing
 * marker means damage. A value begins with a CRC-32C of the key and the rest of the value.
 */
public final class LevelDbReader implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(LevelDbReader.class);
  private static final byte[] APPLIED = {'a'};
  private static final int APPLIED_BYTES = 1 + 3 * Long.BYTES;
  private static final byte MARKER = 'l';

  private final DB db;

  public LevelDbReader(Path directory, DBFactory engine) throws IOException {
    Options options =
        new Options()
            .createIfMissing(false)
            .verifyChecksums(true)
            .cacheSize(1 << 20)
            .maxOpenFiles(200);
    this.db =
        engine.open(
            directory.toFile(), options.compressionType(org.iq80.leveldb.CompressionType.NONE));
  }

  /** Returns the native engine if it can be loaded, otherwise the one in Java. */
  public static DBFactory bestEngine(@Nullable Path library) {
    try {
      return library == null ? JniDBFactory.factory : NativeLevelDb.load(library);
    } catch (LinkageError unavailable) {
      log.debug("Reading LevelDB with the engine in Java", unavailable);
      return Iq80DBFactory.factory;
    }
  }

  /** Returns the last instance whose changes the database has; 0 if it is empty. */
  long instance() throws IOException {
    try (DBIterator records = iterator()) {
      records.seekToFirst();
      if (!records.hasNext()) {
        return 0;
      }
      Row first = decode(records.next());
      ByteBuffer applied = ByteBuffer.wrap(first.value());
      if (!Arrays.equals(first.key(), APPLIED)
          || applied.remaining() != APPLIED_BYTES
          || applied.get() != 1) {
        throw new DamageException("the record of its last instance is missing");
      }
      long instance = applied.getLong();
      if (instance <= 0) {
        throw new DamageException("the server has stopped in the middle of a large change");
      }
      checkMarkers(records, applied.getLong(), applied.getLong());
      return instance;
    }
  }

  private static void checkMarkers(DBIterator records, long oldest, long newest)
      throws DamageException {
    long expected = oldest;
    records.seek(marker(expected));
    while (records.hasNext() && Arrays.equals(records.next().getKey(), marker(expected))) {
      expected++;
    }
    if (expected != newest + 1) {
      throw new DamageException("batch " + expected + " is missing");
    }
  }

  private static byte[] marker(long number) {
    return ByteBuffer.allocate(1 + Long.BYTES).put(MARKER).putLong(number).array();
  }

  /** Passes the portable records to a receiver, in their order. */
  public void read(Consumer<Row> to) throws IOException {
    try (DBIterator records = iterator()) {
      records.seek(RecordKeys.data(Bytes.EMPTY));
      while (records.hasNext()) {
        Map.Entry<byte[], byte[]> record = records.next();
        if (record.getKey()[0] != MARKER) {
          to.accept(decode(record));
        }
      }
    }
  }

  private DBIterator iterator() {
    return db.iterator(new ReadOptions().verifyChecksums(true).fillCache(false));
  }

  private static Row decode(Map.Entry<byte[], byte[]> record) throws DamageException {
    byte[] key = record.getKey();
    byte[] stored = record.getValue();
    if (stored.length >= Integer.BYTES) {
      byte[] value = Arrays.copyOfRange(stored, Integer.BYTES, stored.length);
      CRC32C crc = new CRC32C();
      crc.update(RecordKeys.isData(key) ? RecordKeys.keyOf(key) : key);
      crc.update(value);
      if ((int) crc.getValue() == ByteBuffer.wrap(stored).getInt()) {
        return new Row(key, value);
      }
    }
    throw new DamageException("a record of " + stored.length + " bytes has a wrong checksum");
  }

  @Override
  public void close() throws IOException {
    db.close();
  }
}
