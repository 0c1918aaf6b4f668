package io.github.skywalker.machine.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Iterators;
import com.google.common.primitives.Ints;
import io.github.skywalker.api.DamagedStateException;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.typed.Codec;
import io.github.skywalker.api.typed.Codecs;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The background pass over the rows of the machines that have changed. */
final class RowChecksTest {
  /** A command stores the given number of rows. */
  private static final class Filled extends RocksMachine<String, String, String> {
    Predicate<Iterator<Row>> check = rows -> true;

    Filled(RocksDatabase database) {
      super(database, new Codecs<>(Codec.text(), Codec.text(), Codec.text()));
    }

    @Override
    protected String apply(String rows, KeyValueStore state, Execution execution) {
      for (int i = 0; i < Integer.parseInt(rows); i++) {
        state.put(Ints.toByteArray(i), new byte[1]);
      }
      return "";
    }

    @Override
    protected String answer(String query, KeyValueReader state) {
      return "";
    }

    @Override
    protected boolean areIntact(Iterator<Row> rows) {
      return check.test(rows);
    }
  }

  @TempDir Path directory;

  private final List<Integer> counted = new ArrayList<>();
  private RocksEngine engine;
  private RowChecks checks;
  private Filled machine;

  @BeforeEach
  void open() throws IOException {
    engine = RocksEngine.builder().build();
    RocksDatabase database = engine.open(directory.resolve("rows"));
    checks = database.rowChecks();
    machine = new Filled(database);
    machine.check = rows -> counted.add(Iterators.size(rows));
  }

  @AfterEach
  void close() {
    machine.close();
    engine.close();
  }

  private void fill(int rows) {
    ByteBuffer command = ByteBuffer.wrap(Integer.toString(rows).getBytes(UTF_8));
    Execution execution = Execution.of(1, machine.executedUpTo() + 1, 1, command, Instant.EPOCH);
    var _ = assertDoesNotThrow(() -> machine.execute(execution));
  }

  @Test
  void aRoundReadsAllRowsOfAMachineOnlyIfItHasChanged() {
    checks.startRound(Runnable::run);
    fill(1_100);
    checks.startRound(Runnable::run);
    checks.startRound(Runnable::run);

    assertEquals(List.of(1_100), counted);
  }

  @Test
  void aChangeDuringTheCheckBelongsToTheNextRound() {
    fill(3);
    machine.check =
        rows -> {
          fill(5);
          checks.startRound(Runnable::run); // Only one round runs at a time.
          return counted.add(Iterators.size(rows));
        };

    checks.startRound(Runnable::run);
    checks.startRound(Runnable::run);

    assertEquals(List.of(3, 5), counted);
  }

  @Test
  void rowsThatAreNotIntactAreProofOfDamage() throws IOException {
    fill(1);
    machine.check = rows -> rows.next().key().length != Integer.BYTES;

    checks.startRound(Runnable::run);

    assertTrue(
        DamagedStateException.isCauseOf(
            assertThrows(UncheckedIOException.class, () -> machine.query(new byte[0]))));
    machine.close();
    machine = new Filled(engine.open(directory.resolve("rows")));
    assertEquals(0, machine.executedUpTo());
  }

  @Test
  void aCheckThatIsCutShortProvesNothing() throws IOException {
    fill(1_100);
    machine.check =
        rows -> {
          var _ = rows.next();
          machine.close();
          return Iterators.size(rows) == 1_099;
        };

    checks.startRound(Runnable::run);

    machine = new Filled(engine.open(directory.resolve("rows")));
    assertEquals(1, machine.executedUpTo());
  }

  @Test
  void aShortageOfSpaceEndsTheCheckUntilALaterRound() {
    AtomicBoolean isShort = new AtomicBoolean();
    RowChecks own = new RowChecks(isShort::get);
    fill(1_100);
    own.onChanged(machine);
    Predicate<Iterator<Row>> count = machine.check;
    machine.check =
        rows -> {
          isShort.set(true);
          return count.test(rows);
        };

    own.startRound(Runnable::run);
    assertEquals(List.of(), counted);

    isShort.set(false);
    machine.check = count;
    own.startRound(Runnable::run);
    assertEquals(List.of(1_100), counted);
  }
}
