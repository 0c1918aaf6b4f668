package io.github.skywalker.machine.rocksdb;

import static io.github.skywalker.machine.rocksdb.Texts.bytes;
import static io.github.skywalker.machine.rocksdb.Texts.text;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Iterables;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.Validity;
import io.github.skywalker.api.typed.Codec;
import io.github.skywalker.api.typed.Codecs;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a machine that replaces one whose checkpoint is a file with a line for each key. */
class MachineReplacementTest {
  private static final int EARLIER = 2;
  private static final byte[] VALUE = new byte[4096];

  /** Their rows exceed the limit of a command, and fill many pages. */
  private static final List<String> MANY =
      IntStream.range(1000, 6000).mapToObj(Integer::toString).toList();

  private static final class Lines implements EarlierCheckpoints {
    @Override
    public int lastVersion() {
      return EARLIER;
    }

    @Override
    public void read(Path files, Consumer<Row> rows) throws IOException {
      for (String line : Files.readAllLines(files.resolve("lines"))) {
        if (line.isEmpty()) {
          throw new IOException("an empty line");
        }
        rows.accept(new Row(bytes(line), VALUE));
      }
    }

    @Override
    public void write(Iterable<Row> rows, Path files) throws IOException {
      Files.write(files.resolve("lines"), Iterables.transform(rows, row -> text(row.key())));
    }
  }

  private final class KeySet extends RocksMachine<String, String, String> {
    KeySet(String name) throws IOException {
      super(
          engine.open(directory.resolve(name)),
          new Codecs<>(Codec.text(), Codec.text(), Codec.text()),
          new Lines());
    }

    @Override
    protected String apply(String key, KeyValueStore state, Execution execution) {
      state.put(bytes(key), VALUE);
      return "";
    }

    @Override
    protected String answer(String key, KeyValueReader state) {
      return Boolean.toString(state.get(bytes(key)) != null);
    }

    void add(String key, int version) throws Exception {
      execute(
          new Execution(
              0,
              executedUpTo() + 1,
              1,
              ByteBuffer.wrap(bytes(key)),
              Instant.EPOCH,
              version,
              false,
              Effects.NONE,
              Optional.empty(),
              Optional.empty(),
              Validity.UNCHECKED,
              /* format= */ 9));
    }

    Checkpoint.Snapshot capture() throws IOException {
      return checkpoint().orElseThrow().capture();
    }

    void load(Path files) throws IOException {
      checkpoint().orElseThrow().restore(7, files);
    }

    byte[] digest() throws IOException {
      try (StateDigest digest = stateDigest().orElseThrow()) {
        return digest.compute();
      }
    }
  }

  @TempDir Path directory;

  private RocksEngine engine;
  private KeySet machine;

  @BeforeEach
  void open() throws IOException {
    engine = RocksEngine.builder().build();
    machine = new KeySet("first");
  }

  @AfterEach
  void close() {
    engine.close();
  }

  private void restart() throws IOException {
    machine.close();
    machine = new KeySet("first");
  }

  private Path write(Checkpoint.Snapshot snapshot) throws IOException {
    try (snapshot) {
      Path files = Files.createTempDirectory(directory, "checkpoint");
      snapshot.writeTo(files);
      return files;
    }
  }

  private List<String> lines(Checkpoint.Snapshot snapshot) throws IOException {
    return Files.readAllLines(write(snapshot).resolve("lines"));
  }

  private Path earlierCheckpoint(Iterable<String> keys) throws IOException {
    Path files = Files.createTempDirectory(directory, "earlier");
    Files.write(files.resolve("lines"), keys);
    return files;
  }

  @Test
  void aCheckpointThatIsReadAsOtherRowsFails() throws Exception {
    machine.add("two\nlines", EARLIER);
    IOException failure = assertThrows(IOException.class, () -> write(machine.capture()));
    assertTrue(failure.getMessage().contains("reads other rows"), failure.getMessage());
  }

  @Test
  void checkpointsAndDigestsChangeWithTheFirstCommandOfANewVersion() throws Exception {
    machine.add("a", EARLIER);
    assertTrue(machine.stateDigest().isEmpty());
    Checkpoint.Snapshot before = machine.capture();
    machine.add("b", EARLIER + 1);
    assertEquals(List.of("a"), lines(before));

    restart();
    Path after = write(machine.capture());
    assertTrue(RocksDatabase.isCheckpoint(after));
    KeySet other = new KeySet("other");
    other.load(after);
    assertArrayEquals(machine.digest(), other.digest());

    other.load(earlierCheckpoint(List.of("a")));
    other.add("b", EARLIER + 1);
    assertArrayEquals(machine.digest(), other.digest());
  }

  @Test
  void aLargeEarlierCheckpointReplacesTheWholeState() throws Exception {
    machine.add("dropped", EARLIER + 1);
    machine.load(earlierCheckpoint(MANY));
    restart();
    assertEquals(7, machine.executedUpTo());
    assertEquals(MANY, lines(machine.capture()));
  }

  @Test
  void aConversionThatFailsLeavesNoRows() throws Exception {
    Path broken = earlierCheckpoint(Iterables.concat(MANY, List.of("")));
    assertThrows(IOException.class, () -> machine.load(broken));
    assertThrows(UncheckedIOException.class, () -> machine.query(bytes("1000")));
    restart();
    assertEquals(0, machine.executedUpTo());
    assertEquals(List.of(), lines(machine.capture()));
  }
}
