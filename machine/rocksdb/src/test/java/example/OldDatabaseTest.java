package example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.common.io.MoreFiles;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.typed.Codec;
import io.github.skywalker.api.typed.Codecs;
import io.github.skywalker.machine.rocksdb.KeyValueReader;
import io.github.skywalker.machine.rocksdb.KeyValueStore;
import io.github.skywalker.machine.rocksdb.RocksDatabase;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.machine.rocksdb.RocksMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.BuiltinComparator;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.StringAppendOperator;

/** The export of {@code api/docs/move.md} passes on all rows, or throws. */
@Tag("real-time")
class OldDatabaseTest {
  private static final Codecs<String, String, String> TEXT =
      new Codecs<>(Codec.text(), Codec.text(), Codec.text());

  private static final class Listing extends RocksMachine<String, String, String> {
    Listing(RocksDatabase database) {
      super(database, TEXT);
    }

    @Override
    protected String apply(String command, KeyValueStore state, Execution execution) {
      return command;
    }

    @Override
    protected String answer(String query, KeyValueReader state) {
      return state.range(new byte[0], null, 100).stream()
          .map(row -> new String(row.key(), UTF_8) + "=" + new String(row.value(), UTF_8))
          .collect(Collectors.joining(" "));
    }
  }

  @TempDir Path data;
  private Path old;
  private RocksEngine engine;
  private Options options;

  @BeforeEach
  void start() throws IOException {
    old = data.resolve("old");
    engine = RocksEngine.builder().build();
    options = new Options().setCreateIfMissing(true);
  }

  @AfterEach
  void close() {
    options.close();
    engine.close();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private String exported() throws Exception {
    OldDatabase.export(old, engine, data.resolve("export"));
    Listing machine = new Listing(engine.open(data.resolve("new")));
    try {
      machine.checkpoint().orElseThrow().restore(1, data.resolve("export"));
      return TEXT.result(machine.query(TEXT.query("")));
    } finally {
      machine.close();
    }
  }

  @Test
  void equalKeysOfTwoColumnFamiliesStayApart() throws Exception {
    try (RocksDB db = RocksDB.open(options, old.toString());
        ColumnFamilyHandle orders =
            db.createColumnFamily(new ColumnFamilyDescriptor(bytes("orders")))) {
      db.put(bytes("a"), bytes("1"));
      db.put(orders, bytes("a"), bytes("2"));
    }
    assertEquals("default\0a=1 orders\0a=2", exported());
  }

  private void writeOperands(boolean flushes) throws RocksDBException {
    try (StringAppendOperator append = new StringAppendOperator('|');
        RocksDB db = RocksDB.open(options.setMergeOperator(append), old.toString());
        FlushOptions waiting = new FlushOptions()) {
      db.merge(bytes("a"), bytes("1"));
      db.merge(bytes("a"), bytes("2"));
      db.put(bytes("b"), bytes("3"));
      if (flushes) {
        db.flush(waiting);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void operandsAreMerged(boolean flushes) throws Exception {
    writeOperands(flushes);
    assertEquals("a=1|2 b=3", exported());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anUnknownMergeOperatorEndsTheExport(boolean flushes) throws Exception {
    writeOperands(flushes);
    for (Path file : MoreFiles.listFiles(old)) {
      if (file.getFileName().toString().startsWith("OPTIONS-")) {
        Files.writeString(
            file, Files.readString(file).replaceAll("merge_operator=.*", "merge_operator=Own"));
      }
    }
    assertThrows(RocksDBException.class, this::exported);
  }

  @Test
  void aLogInAnotherDirectoryAndAnotherOrderAreRead() throws Exception {
    options
        .setWalDir(data.resolve("log").toString())
        .setComparator(BuiltinComparator.REVERSE_BYTEWISE_COMPARATOR)
        .useFixedLengthPrefixExtractor(1);
    try (RocksDB db = RocksDB.open(options, old.toString())) {
      db.put(bytes("a"), bytes("1"));
      db.put(bytes("b"), bytes("2"));
    }
    assertEquals("a=1 b=2", exported());
  }

  @Test
  void aDamagedLogEndsTheExport() throws Exception {
    writeOperands(false);
    for (Path file : MoreFiles.listFiles(old)) {
      if (file.toString().endsWith(".log")) {
        byte[] log = Files.readAllBytes(file);
        log[log.length / 2] ^= 1;
        Files.write(file, log);
      }
    }
    assertThrows(RocksDBException.class, this::exported);
  }

  @Test
  void theComparisonFindsAMissingOrChangedRow() throws Exception {
    writeOperands(false);
    Map<String, byte[]> rows = new TreeMap<>(Map.of("a", bytes("1|2"), "b", bytes("3")));
    OldDatabase.NewService service = key -> rows.getOrDefault(new String(key, UTF_8), new byte[0]);
    assertEquals(2, OldDatabase.compare(old, service));

    rows.put("b", bytes("4"));
    assertThrows(IOException.class, () -> OldDatabase.compare(old, service));
    rows.remove("b");
    assertThrows(IOException.class, () -> OldDatabase.compare(old, service));
  }
}
