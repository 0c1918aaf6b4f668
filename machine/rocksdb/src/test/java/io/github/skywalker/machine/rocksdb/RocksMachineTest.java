package io.github.skywalker.machine.rocksdb;

import static io.github.skywalker.machine.rocksdb.Texts.bytes;
import static io.github.skywalker.machine.rocksdb.Texts.text;
import static io.github.skywalker.machine.rocksdb.Texts.texts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import com.google.common.io.MoreFiles;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.DamagedStateException;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FailedExecution;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.Validity;
import io.github.skywalker.api.typed.Codec;
import io.github.skywalker.api.typed.Codecs;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.util.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the view of commands, and the duties that a machine takes from its subclass. */
@Tag("real-time")
class RocksMachineTest {
  private static final Codecs<String, String, String> CODECS =
      new Codecs<>(Codec.text(), Codec.text(), Codec.text());

  /** A command is the index of a function. The answer to each query is the whole state. */
  private static final class Scripted extends RocksMachine<String, String, String> {
    private List<Consumer<KeyValueStore>> functions = List.of();
    private boolean isDiskFull;
    private final RocksFiles files;

    Scripted(RocksDatabase database) {
      super(database, CODECS);
      this.files = database.handle().present();
    }

    @Override
    protected String apply(String index, KeyValueStore state, Execution execution) {
      functions.get(Integer.parseInt(index)).accept(state);
      return "done";
    }

    @Override
    protected String answer(String query, KeyValueReader state) {
      return texts(state.range(new byte[0], null, Integer.MAX_VALUE)).toString();
    }

    /** Executes the next instance, and returns the output of its last command. */
    Object runAll(List<Consumer<KeyValueStore>> commands) throws Exception {
      functions = commands;
      List<Execution> executions = new ArrayList<>();
      for (int i = 0; i < commands.size(); i++) {
        ByteBuffer value = ByteBuffer.wrap(CODECS.command(Integer.toString(i)));
        executions.add(
            new Execution(
                0,
                executedUpTo() + 1,
                1,
                value,
                Instant.EPOCH,
                0,
                isDiskFull,
                Effects.NONE,
                Optional.empty(),
                Optional.empty(),
                Validity.UNCHECKED,
                /* format= */ 9));
      }
      return executeAll(executions)[commands.size() - 1];
    }

    void run(Consumer<KeyValueStore> command) throws Exception {
      assertEquals("done", CODECS.result((byte[]) runAll(List.of(command))));
    }

    String refusal(Consumer<KeyValueStore> command) {
      return assertThrows(RefusedException.class, () -> run(command)).getMessage();
    }

    String state() throws Exception {
      return CODECS.result(query(CODECS.query("")));
    }

    String digest() throws IOException {
      try (StateDigest digest = stateDigest().orElseThrow()) {
        return HexFormat.of().formatHex(digest.compute());
      }
    }
  }

  @TempDir Path directory;

  private final Random random = new Random(1);
  private RocksEngine engine;
  private Scripted machine;

  @BeforeEach
  void open() throws IOException {
    engine = RocksEngine.builder().build();
    machine = open("first");
  }

  private Scripted open(String name) throws IOException {
    return new Scripted(engine.open(directory.resolve(name)));
  }

  private void restart() throws IOException {
    machine.close();
    machine = open("first");
  }

  @AfterEach
  void close() {
    engine.close();
  }

  private static Consumer<KeyValueStore> put(String key, String value) {
    return state -> state.put(bytes(key), bytes(value));
  }

  @Test
  void theDigestOfASmallStateNeedsNoOpenDatabase() throws Exception {
    try (RocksEngine narrow = RocksEngine.builder().openFiles(20).build()) {
      var _ = List.of(narrow.open(directory.resolve("a")), narrow.open(directory.resolve("b")));
      RocksDatabase database = narrow.open(directory.resolve("small"));
      Scripted closed = new Scripted(database);
      for (int round = 1; round <= 3; round++) { // The first one has no files.
        for (Consumer<KeyValueStore> command :
            List.of(
                put("kept" + round, "1"),
                put("gone" + round, "2"),
                put("kept1", "" + round),
                state -> state.delete(bytes("gone1")))) {
          machine.run(command);
          closed.run(command);
          assertEquals(machine.digest(), closed.digest());
          assertNull(database.handle().present());
        }
        closed.checkpoint().orElseThrow().capture().close();
        closeFiles(database);
        assertEquals(machine.digest(), closed.digest());
        assertNull(database.handle().present());
      }

      Consumer<KeyValueStore> large = put("large", "x".repeat(SmallState.MAX_BYTES));
      machine.run(large);
      closed.run(large);
      assertEquals(machine.digest(), closed.digest());
      closeFiles(database);
      assertEquals(machine.digest(), closed.digest());
    }
  }

  private static void closeFiles(RocksDatabase database) {
    database.flush();
    Await.slowly(10, "the database to close")
        .until(() -> database.handle().closeIfIdle() == DatabaseHandle.Yield.CLOSED);
  }

  @Test
  void aDigestReportsAMissingTableOfAClosedDatabase() throws Exception {
    RocksDatabase database = engine.open(directory.resolve("damaged"));
    Scripted closed = new Scripted(database);
    closed.run(put("key", "value"));
    String intact = closed.digest();
    closeFiles(database);
    for (Path file : MoreFiles.listFiles(directory.resolve("damaged"))) {
      if (file.toString().endsWith(".sst")) {
        Files.delete(file);
      }
    }

    assertThrows(IOException.class, closed::digest, intact);
    assertFalse(database.isUsable());
  }

  @Test
  void eachOutputIsPassedOnBeforeTheNextCommandRuns() throws Exception {
    List<String> steps = new ArrayList<>();
    machine.functions = List.of(state -> steps.add("command"));
    Execution command = Execution.of(0, 1, 1, ByteBuffer.wrap(CODECS.command("0")), Instant.EPOCH);
    machine.executeEach(List.of(command, command), output -> steps.add("output"));
    assertEquals(List.of("command", "output", "command", "output"), steps);
  }

  @Test
  void anExceptionNamesTheOneCommandThatHasThrown() {
    machine.functions =
        List.of(
            put("a", "1"),
            state -> {
              throw new IllegalStateException("a bug");
            });
    List<Execution> batch =
        Stream.of("0", "1", "0")
            .map(function ->
                Execution.of(0, 1, 1, ByteBuffer.wrap(CODECS.command(function)), Instant.EPOCH))
            .toList();
    Exception thrown =
        assertThrows(IllegalStateException.class, () -> machine.executeEach(batch, output -> {}));
    assertEquals(OptionalInt.of(1), FailedExecution.find(thrown, batch));
  }

  @Test
  void randomCommandsSeeTheSameRowsAsInASortedMap() throws Exception {
    NavigableMap<String, String> model = new TreeMap<>();
    for (int instance = 1; instance <= 300; instance++) {
      Consumer<KeyValueStore> command =
          state -> {
            NavigableMap<String, String> changed = new TreeMap<>(model);
            for (int steps = random.nextInt(30); steps > 0; steps--) {
              step(state, changed);
            }
            if (random.nextInt(3) == 0) {
              throw new RefusedException("by chance");
            }
            model.clear();
            model.putAll(changed);
          };
      machine.runAll(List.of(command, command, command));
      if (instance % 100 == 0) {
        restart();
      }
      assertEquals(instance, machine.executedUpTo());
      assertEquals(model.entrySet().toString(), machine.state());
    }
  }

  private void step(KeyValueStore state, NavigableMap<String, String> model) {
    String key = key();
    String to = random.nextInt(8) == 0 ? null : key();
    NavigableMap<String, String> range =
        to == null
            ? model.tailMap(key, true)
            : model.subMap(key, true, key.compareTo(to) < 0 ? to : key, false);
    byte[] end = to == null ? null : bytes(to);
    int kind = random.nextInt(40);
    if (kind == 0) {
      state.deleteRange(bytes(key), end);
      range.clear();
    } else if (kind < 8) {
      state.delete(bytes(key));
      model.remove(key);
    } else if (kind < 24) {
      String value = "v".repeat(random.nextInt(3)) + (kind == 8 ? "" : random.nextInt(100));
      state.put(bytes(key), bytes(value));
      model.put(key, value);
    } else if (kind < 28) {
      assertEquals(model.get(key), text(state.get(bytes(key))));
    } else {
      int limit = random.nextInt(12);
      assertEquals(
          range.entrySet().stream().limit(limit).map(Object::toString).toList(),
          texts(state.range(bytes(key), end, limit)));
      assertEquals(
          Lists.reverse(List.copyOf(range.entrySet())).stream()
              .limit(limit)
              .map(Object::toString)
              .toList(),
          texts(state.descendingRange(bytes(key), end, limit)));
    }
  }

  /** Includes the empty key, the reserved key of a database, and the lowest and highest byte. */
  private String key() {
    StringBuilder key = new StringBuilder();
    for (int length = random.nextInt(4); length > 0; length--) {
      key.append("\0ak\u00ff".charAt(random.nextInt(4)));
    }
    return key.toString();
  }

  @Test
  void aLargeRangeIsReadAndDeletedWhole() throws Exception {
    machine.run(state -> {
      for (int i = 10_000; i < 20_000; i++) {
        state.put(bytes("n" + i), new byte[300]);
      }
    });
    machine.run(state -> assertEquals(9999, state.range(bytes("n"), null, 9999).size()));

    machine.runAll(
        List.of(
            state -> {
              state.deleteRange(bytes("n"), null);
              state.put(bytes("n15000"), bytes("again"));
            },
            state -> assertEquals(1, state.range(bytes(""), null, 5).size()),
            state ->
                assertEquals(
                    List.of("n15000=again"), texts(state.descendingRange(bytes(""), null, 5)))));

    restart();
    assertEquals("[n15000=again]", machine.state());
  }

  @Test
  void aDescendingRangeStepsOverALargeDeletionThatIsNotWritten() throws Exception {
    machine.run(state -> {
      for (int i = 10_000; i <= 12_002; i++) {
        state.put(bytes("n" + i), bytes("v"));
      }
    });
    restart();

    machine.runAll(
        List.of(
            state -> state.deleteRange(bytes("n10001"), bytes("n12002")),
            state ->
                assertEquals(
                    List.of("n12002=v", "n10000=v"),
                    texts(state.descendingRange(bytes(""), null, 5)))));
  }

  @Test
  void aCommandThatExceedsALimitIsRefused() throws Exception {
    byte[] large = new byte[9 << 20];
    Consumer<KeyValueStore> first = state -> state.put(bytes("1"), large);
    Consumer<KeyValueStore> second = state -> state.put(bytes("2"), large);
    assertTrue(machine.refusal(first.andThen(second)).contains("changes of the command exceed"));
    assertEquals("[]", machine.state());

    machine.runAll(List.of(first, second, put("3", "after an early write")));
    restart();

    assertEquals(2, machine.executedUpTo());
    assertTrue(machine.refusal(state -> state.range(bytes(""), null, 2)).contains("lower limit"));
    assertTrue(machine.refusal(state -> state.range(bytes(""), null, -1)).contains("negative"));
  }

  @Test
  void arraysOfTheCommandAreNotSharedWithTheState() throws Exception {
    byte[] buffer = bytes("x");
    machine.run(state -> {
      state.put(buffer, buffer);
      buffer[0] = 'y';
      state.get(bytes("x"))[0] = 'z';
      state.range(bytes(""), null, 1).get(0).value()[0] = 'z';
    });

    assertEquals("[x=x]", machine.state());
  }

  @Test
  void theStateCannotBeUsedAfterItsCommand() throws Exception {
    List<KeyValueStore> kept = new ArrayList<>();
    machine.run(kept::add);

    assertThrows(IllegalStateException.class, () -> put("k", "v").accept(kept.get(0)));
  }

  @Test
  void aFaultDropsItsWholeInstance() throws Exception {
    machine.run(put("k", "1"));
    awaitWritten(machine);
    machine.run(put("k", "2"));
    Consumer<KeyValueStore> faulty =
        state -> {
          throw new ArithmeticException();
        };

    assertThrows(
        ArithmeticException.class, () -> machine.runAll(List.of(put("k", "half"), faulty)));

    assertThrows(UncheckedIOException.class, machine::state);
    restart();
    assertEquals("[k=" + machine.executedUpTo() + "]", machine.state());
  }

  private static boolean isWritten(Scripted machine) throws IOException {
    return machine.files.reader.storedInstance() == machine.executedUpTo();
  }

  /** Does the work of the timer until RocksDB has all instances. */
  private static void awaitWritten(Scripted machine) {
    Await.slowly(60, "a commit")
        .until(() -> {
          machine.files.budget.commits.commitOld();
          return isWritten(machine);
        });
  }

  private static void awaitFreeHeap(Scripted machine, long bytes) {
    CommitBudget budget = machine.files.budget.commits;
    Await.slowly(60, "free heap").until(() -> budget.tryReserve(bytes));
    assertFalse(budget.tryReserve(1));
    budget.release(bytes);
  }

  @Test
  void machinesShareOneBoundAndReturnTheirHeapWhenIdle() throws Exception {
    engine.close();
    engine = RocksEngine.builder().memoryBytes(16 << 20).build();
    machine = open("first");
    List<Scripted> all = List.of(machine, open("second"), open("third"), open("fourth"));
    assertTrue(machine.files.budget.commits.tryReserve((2 << 20) - 50_000));

    for (Scripted each : all) {
      each.run(put("k", "v".repeat(20_000)));
    }

    int waiting = 0;
    for (Scripted each : all) {
      waiting += isWritten(each) ? 0 : 1;
    }
    assertTrue(waiting <= 2, waiting + " machines keep their changes");
    awaitFreeHeap(machine, 50_000);
    for (Scripted each : all) {
      assertTrue(isWritten(each));
    }
  }

  @Test
  void smallInstancesAreCommittedTogetherAndWhenTheEngineCloses() throws Exception {
    int commits = 0;
    for (int i = 1; i <= 100; i++) {
      machine.run(put("k", "v" + i));
      commits += isWritten(machine) ? 1 : 0;
    }
    assertTrue(commits < 50, commits + " commits");

    engine.close();
    open();

    assertEquals(100, machine.executedUpTo());
    assertEquals("[k=v100]", machine.state());
  }

  @Test
  void theTimerCommitsNoPartOfAnInstance() throws Exception {
    CommitBudget budget = machine.files.budget.commits;
    machine.run(put("k", "1"));
    Consumer<KeyValueStore> faulty =
        state -> {
          CompletableFuture.runAsync(budget::commitOld).thenRunAsync(budget::commitOld).join();
          throw new ArithmeticException();
        };

    assertThrows(
        ArithmeticException.class, () -> machine.runAll(List.of(put("k", "half"), faulty)));

    budget.commitOld();
    awaitFreeHeap(machine, 16 << 20);
    restart();
    assertEquals(machine.executedUpTo() == 0 ? "[]" : "[k=1]", machine.state());
  }

  @Test
  void aRestoreDropsLaterInstancesWithoutACommit() throws Exception {
    machine.run(put("k", "1"));
    Path files = Files.createDirectory(directory.resolve("checkpoint"));
    try (Checkpoint.Snapshot snapshot = machine.checkpoint().orElseThrow().capture()) {
      snapshot.writeTo(files);
    }
    machine.run(put("later", "2"));

    machine.checkpoint().orElseThrow().restore(1, files);

    assertEquals(1, machine.executedUpTo());
    awaitFreeHeap(machine, 16 << 20);
    machine.run(put("n", "2"));
    restart();
    assertEquals("[k=1, n=2]", machine.state());
  }

  @Test
  void theRangesOfAQueueStepOverFewPendingDeletions() throws Exception {
    for (int i = 0; i < 1000; i++) {
      machine.run(
          put("n" + i, "v")
              .andThen(state -> state.delete(state.range(bytes(""), null, 1).get(0).key())));
    }

    assertTrue(machine.files.reader.storedInstance() > 700);
  }

  @Test
  void aCheckpointAndADigestHaveTheStateOfTheirCapture() throws Exception {
    machine.run(put("k", "1"));
    Path files = Files.createDirectory(directory.resolve("checkpoint"));
    String captured;
    try (Checkpoint.Snapshot snapshot = machine.checkpoint().orElseThrow().capture();
        StateDigest digest = machine.stateDigest().orElseThrow()) {
      machine.run(put("k", "2"));
      snapshot.writeTo(files);
      captured = HexFormat.of().formatHex(digest.compute());
    }
    Scripted other = open("other");
    other.run(put("replaced", "1"));

    other.checkpoint().orElseThrow().restore(40, files);

    assertEquals("[k=1]", other.state());
    assertEquals(captured, other.digest());
    assertNotEquals(captured, machine.digest());
    // Nodes of different releases compare their digests.
    assertEquals("f34e57dc5fa12c637257b12f9eb9d291ef711f39880a01fc035849a214c65ff7", captured);
    other.close();
    assertEquals(40, open("other").executedUpTo());
  }

  @Test
  void theCheckpointOfAnotherKindOfMachineReplacesNothing() throws Exception {
    machine.run(put("k", "1"));
    Path files = Files.createDirectory(directory.resolve("checkpoint"));

    assertThrows(IOException.class, () -> machine.checkpoint().orElseThrow().restore(5, files));

    assertEquals("[k=1]", machine.state());
  }

  @Test
  void damageHaltsEvenACommandThatCatchesItAndTheNextStartIsEmpty() throws Exception {
    byte[] noise = new byte[100_000];
    random.nextBytes(noise);
    machine.run(put("first", "v".repeat(10_000)).andThen(state -> state.put(bytes("k"), noise)));
    machine.close();
    for (Path file : MoreFiles.listFiles(directory.resolve("first"))) {
      if (file.toString().endsWith(".sst")) {
        byte[] content = Files.readAllBytes(file);
        Arrays.fill(content, 50_000, 50_010, (byte) 0);
        Files.write(file, content);
      }
    }
    machine = open("first");
    assertEquals(1, machine.executedUpTo());

    Consumer<KeyValueStore> careless =
        state -> assertThrows(UncheckedIOException.class, () -> state.get(bytes("k")));
    Exception halt = assertThrows(UncheckedIOException.class, () -> machine.run(careless));

    assertTrue(halt.getMessage().contains("will be rebuilt"), halt::getMessage);
    assertTrue(DamagedStateException.isCauseOf(halt));
    assertTrue(DamagedStateException.isCauseOf(assertThrows(Exception.class, machine::state)));
    assertTrue(DamagedStateException.isCauseOf(assertThrows(Exception.class, machine::digest)));
    restart();
    assertEquals(0, machine.executedUpTo());
    assertEquals("[]", machine.state());
  }

  @Test
  void onFullDisksOnlyCommandsThatShrinkTheStateRun() throws Exception {
    machine.run(put("a", "12345").andThen(put("b", "12345")).andThen(put("c", "12345")));
    machine.isDiskFull = true;
    Consumer<KeyValueStore> clearB = state -> state.deleteRange(bytes("b"), bytes("c"));
    Consumer<KeyValueStore> deleteA = state -> state.delete(bytes("a"));

    assertTrue(machine.refusal(put("a", "1")).contains("full; delete data"));
    machine.refusal(deleteA.andThen(put("n", "123456")));
    machine.refusal(clearB.andThen(clearB).andThen(put("n", "123456")));
    machine.run(deleteA.andThen(put("n", "2")));
    machine.run(clearB.andThen(put("n", "1")));
    machine.run(deleteA);

    assertTrue(isWritten(machine));
    assertEquals("[c=12345, n=1]", machine.state());
  }

  @Test
  void aRefusalWithoutAMessageHaltsNothing() throws Exception {
    assertTrue(
        machine
            .refusal(state -> {
              throw new RefusedException(null);
            })
            .contains("refused"));
    machine.run(put("a", "1"));
  }

  @Test
  void aDiscardedStateDropsWrittenAndPendingChanges() throws Exception {
    machine.run(put("written", "1"));
    awaitWritten(machine);
    machine.run(put("pending", "2"));

    machine.discardStoredState();

    machine.run(put("k", "1"));
    restart();
    assertEquals(1, machine.executedUpTo());
    assertEquals("[k=1]", machine.state());
  }
}
