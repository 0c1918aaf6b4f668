package io.github.skywalker.examples.torture.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.examples.torture.history.History;
import io.github.skywalker.examples.torture.history.OperationKind;
import io.github.skywalker.examples.torture.history.Step;
import io.github.skywalker.util.Mutator;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that mutated commands, checkpoints and histories are either read correctly or refused. */
@Tag("extended")
@Tag("real-time")
class MutatedInputsTest {

  @TempDir Path directory;

  @Test
  void aCommandIsReadOrRefused() throws Exception {
    new Mutator(
            1,
            new Command(OperationKind.CAS, "k1", "v2", "v1", 0).encode(),
            new Command(OperationKind.APPEND, "kéy", "", "", 1000).encode())
        .check(
            IOException.class,
            input -> {
              Command read = Command.decode(input);
              assertNotEquals(OperationKind.READ, read.kind());
              assertEquals(read, Command.decode(read.encode()));
            });
  }

  @Test
  void aMutatedCheckpointIsReadOrRefused() throws Exception {
    Map<String, String> keys = new TreeMap<>(Map.of("k1", "v1 v2", "kéy", "", "k3", "v"));
    KeyValueSnapshot few = new KeyValueSnapshot(new KeyValueMachine.Digest(1000, 777, -5), keys);
    KeyValueSnapshot none = new KeyValueSnapshot(new KeyValueMachine.Digest(0, 0, 0), Map.of());
    new Mutator(2, bytes(few), bytes(none))
        .check(
            IOException.class,
            input -> {
              KeyValueSnapshot read = KeyValueSnapshot.read(new ByteArrayInputStream(input));
              assertEquals(read, KeyValueSnapshot.read(new ByteArrayInputStream(bytes(read))));
            });
  }

  @Test
  void aCheckpointWithAWrongLengthIsRefused() throws Exception {
    byte[] good =
        bytes(new KeyValueSnapshot(new KeyValueMachine.Digest(1, 1, 1), Map.of("k", "v")));
    byte[] longer = Arrays.copyOf(good, good.length + 1);
    byte[] negative = ByteBuffer.wrap(good.clone()).putInt(3 * Long.BYTES, -1).array();
    byte[] none = ByteBuffer.wrap(good.clone()).putInt(3 * Long.BYTES, 0).array();
    for (byte[] bad : List.of(longer, negative, none)) {
      assertThrows(IOException.class, () -> KeyValueSnapshot.read(new ByteArrayInputStream(bad)));
    }
  }

  private byte[] bytes(KeyValueSnapshot file) throws IOException {
    file.writeTo(directory);
    return Files.readAllBytes(directory.resolve("state"));
  }

  /** A killed process may leave an incomplete line. */
  @Test
  void anIncompleteReportIsIgnored() throws Exception {
    MasterReport report = new MasterReport(3, 1, 1234, 5_678_901, -5_678_999);
    String line = NodeOutput.masterReport(report);
    assertEquals(Optional.of(report), NodeOutput.parseMasterReport(3, line));
    for (int length = 0; length < line.length(); length++) {
      assertEquals(Optional.empty(), NodeOutput.parseMasterReport(3, line.substring(0, length)));
    }
    MasterReport greatest =
        new MasterReport(3, Integer.MAX_VALUE, Long.MAX_VALUE, Long.MIN_VALUE, Long.MAX_VALUE);
    assertEquals(
        Optional.of(greatest), NodeOutput.parseMasterReport(3, NodeOutput.masterReport(greatest)));
    new Mutator(5, line.getBytes(UTF_8), NodeOutput.masterReport(greatest).getBytes(UTF_8))
        .check(
            NoSuchElementException.class,
            input -> {
              MasterReport read =
                  NodeOutput.parseMasterReport(3, new String(input, UTF_8)).orElseThrow();
              assertEquals(
                  Optional.of(read),
                  NodeOutput.parseMasterReport(3, NodeOutput.masterReport(read)));
            });
  }

  @Test
  void aHistoryIsReadOrRefused() throws Exception {
    Path file = directory.resolve("history.jsonl");
    Step call = new Step(3, Step.Type.INVOKE, OperationKind.CAS, "x", "v2", "v1", 17);
    Step read = new Step(4, Step.Type.INVOKE, OperationKind.READ, "ÿ", "", "", 19);
    History history = new History();
    history.add(call);
    history.add(read);
    history.add(read.answered(Step.Type.OK, "v1", 20));
    history.add(call.answered(Step.Type.INFO, "v2", 1L << 60));
    history.write(file);
    new Mutator(3, Files.readAllBytes(file))
        .check(
            IllegalArgumentException.class,
            input -> {
              History found = History.read("a history", reader(input));
              for (Step each : found.steps()) {
                assertEquals(each, Step.parse(each.toJson()));
              }
              found.operations();
            });
  }

  private static BufferedReader reader(byte[] bytes) {
    return new BufferedReader(
        new InputStreamReader(new ByteArrayInputStream(bytes), UTF_8.newDecoder()));
  }
}
