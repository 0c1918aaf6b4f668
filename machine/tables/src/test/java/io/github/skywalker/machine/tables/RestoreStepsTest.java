package io.github.skywalker.machine.tables;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.primitives.Bytes;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.HistorySource;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Validity;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.RecordCodec;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.machine.tables.undo.Note;
import io.github.skywalker.machine.tables.undo.Restore;
import io.github.skywalker.machine.tables.undo.Restore.Phase;
import io.github.skywalker.testkit.RecordingEffects;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The steps of a restore on one machine, between its other calls. */
class RestoreStepsTest {
  private static final byte[] ANN = "ann".getBytes(UTF_8);
  private static final int ROWS = 2 * Job.STEP_ENTRIES + 10;

  record Cell(String tenant, int number) {}

  record Fill(String tenant, int count) implements Command<Void> {}

  record Clear(String tenant) implements Command<Void> {}

  /** Sends a message, whose reply doubles the cell 0. */
  record Ask(String tenant) implements Command<Void> {}

  record Sum(String tenant) implements Query<Long> {}

  static final class Cells extends TableMachine {
    static final Service SERVICE =
        Service.of(Fill.class, Clear.class, Ask.class, Sum.class).withKey("tenant");

    final Table<Cell, Long> cells = table("cells", Cell.class, Long.class);
    final Messages<Fill> fills =
        messages(
            Fill.class,
            (_, _) -> {
              Cell first = new Cell("ann", 0);
              cells.put(first, 2 * cells.get(first).orElseThrow());
            });

    Cells() {
      super(SERVICE);
      onVoidCommand(
          Fill.class,
          fill ->
              IntStream.range(0, fill.count())
                  .forEach(i -> cells.put(new Cell(fill.tenant(), i), 1L)));
      onVoidCommand(Clear.class, clear -> cells.prefix(clear.tenant()).delete());
      onVoidCommand(Ask.class, _ -> fills.send(new Fill("bob", 0)));
      onQuery(Sum.class, sum -> cells.prefix(sum.tenant()).stream().mapToLong(Row::value).sum());
    }

    @Override
    public Optional<FeedOptions> feedOptions() {
      return Optional.of(FeedOptions.DEFAULT);
    }
  }

  private final Cells machine = new Cells();
  private final RecordingEffects effects = new RecordingEffects(0);
  private long millis = 1000;

  @BeforeEach
  void fill() throws Exception {
    machine.onGroupName(Shard.of("s", 1, ANN).group());
    call(new Fill("ann", 1));
  }

  private byte[] execute(Execution base, Validity validity) throws Exception {
    return machine.execute(
        new Execution(
            1,
            base.instance(),
            1,
            base.value(),
            Instant.ofEpochMilli(++millis),
            0,
            false,
            effects,
            base.sender(),
            base.reply(),
            validity,
            9));
  }

  private void call(Command<?> command) throws Exception {
    byte[] bytes = Cells.SERVICE.codecs().command(command);
    var _ = Cells.SERVICE.codecs().result(execute(effects.proposal(bytes), Validity.VALID));
  }

  private Restore.State step(Restore.Step step) throws Exception {
    byte[] output = execute(effects.proposal(Restore.commandOf(step)), Validity.VALID);
    return Restore.SERVICE.resultOf(step, output);
  }

  private void reply() throws Exception {
    var sent = effects.messages().getFirst();
    var _ =
        execute(
            effects.reply(sent, MessageReply.Outcome.NO_GROUP, new byte[0]), Validity.UNCHECKED);
  }

  private long sum() throws Exception {
    Sum sum = new Sum("ann");
    return Cells.SERVICE.resultOf(sum, machine.query(Cells.SERVICE.codecs().query(sum)));
  }

  private void finishJobs() throws Exception {
    while (machine.wakeUpTime().isPresent()) {
      millis += 10;
      var _ = machine.wakeUpStep(Instant.ofEpochMilli(millis), effects, 9);
    }
  }

  private Restore.Slice slice(Cell cell, Object value) {
    byte[] bytes =
        value instanceof Long number ? RecordCodec.of(Long.class).encode(number) : (byte[]) value;
    return new Restore.Slice(machine.cells.keys.encode(cell), 0, Optional.of(bytes), true);
  }

  /** Stages the value 10 for many cells. */
  private void stage() throws Exception {
    var _ = step(new Restore.Begin(ANN, 7));
    var rows = IntStream.range(0, ROWS).mapToObj(i -> slice(new Cell("ann", i), 10L)).toList();
    var _ = step(new Restore.Stage(ANN, 7, 1, rows));
  }

  @Test
  void aReplyBeforeTheDecisionMakesTheToolPlanAgain() throws Exception {
    call(new Ask("ann"));
    stage();

    reply();

    assertEquals(2, sum());
    assertEquals(Optional.empty(), step(new Restore.Commit(ANN, 7, 0, "")).last());
    assertTrue(step(new Restore.Commit(ANN, 7, 1, "")).last().isPresent());
  }

  @Test
  void aReplyAfterTheDecisionMeetsTheRestoredRows() throws Exception {
    call(new Ask("ann"));
    stage();
    assertEquals(
        Phase.APPLYING, step(new Restore.Commit(ANN, 7, 0, "")).running().orElseThrow().phase());

    reply();

    assertEquals(1, sum());
    assertThrows(RefusedException.class, () -> call(new Fill("ann", 1)));
    call(new Fill("bob", 1));
    finishJobs();
    assertEquals(10L * ROWS + 10, sum());
    call(new Fill("ann", 1));
  }

  @Test
  void repeatedStepsHaveNoEffect() throws Exception {
    stage();
    var _ = step(new Restore.Stage(ANN, 7, 1, List.of(slice(new Cell("ann", 0), 99L))));
    Restore.State decided = step(new Restore.Commit(ANN, 7, 0, ""));
    finishJobs();

    assertEquals(Optional.empty(), step(new Restore.Begin(ANN, 7)).running());
    assertEquals(decided.last(), step(new Restore.Commit(ANN, 7, 0, "")).last());
    assertEquals(10L * ROWS, sum());
  }

  @Test
  void aSilentToolLeavesNothingBehind() throws Exception {
    stage();

    finishJobs();

    assertEquals(1, sum());
    ((StoredEntries) machine.machineTypes().orElseThrow())
        .scan(
            Layout.STAGED,
            new byte[] {'w'},
            (key, _) -> {
              throw new AssertionError(Arrays.toString(key));
            });
  }

  @Test
  void rowsOfOtherKeysOrTypesAndUncheckedStepsAreRefused() throws Exception {
    var _ = step(new Restore.Begin(ANN, 7));
    byte[] cancel = Restore.commandOf(new Restore.Cancel(ANN, 7));

    for (Restore.Slice wrong :
        List.of(slice(new Cell("bob", 0), 1L), slice(new Cell("ann", 0), new byte[] {0x61, 'x'}))) {
      assertThrows(
          RefusedException.class, () -> step(new Restore.Stage(ANN, 7, 1, List.of(wrong))));
    }
    assertTrue(machine.isRefusal(execute(effects.proposal(cancel), Validity.UNCHECKED)));
    assertTrue(machine.isRefusal(execute(effects.message("other", cancel), Validity.VALID)));
  }

  @Test
  void theRowsOfADeletedRangeHaveTheTimesOfTheirDeletions() throws Exception {
    call(new Fill("ann", 200));
    byte[][] written = {new byte[0]};
    HistorySource.Notes notes =
        new HistorySource.Notes() {
          @Override
          public void append(byte[] key, byte[] bytes, int length) {
            if (Arrays.equals(key, Note.changesOf(ANN))) {
              written[0] = Bytes.concat(written[0], Arrays.copyOf(bytes, length));
            }
          }

          @Override
          public String clientOf(Execution execution) {
            return "";
          }
        };
    call(new Clear("ann"));
    long first = millis;
    call(new Fill("ann", 100));
    call(new Clear("ann"));
    long second = millis;
    machine.historySource().orElseThrow().recordInto(notes);

    finishJobs();

    List<List<Long>> times =
        Note.readAll(ByteBuffer.wrap(written[0])).stream()
            .map(Note.Former.class::cast)
            .map(former -> List.of(former.firstMillis(), former.lastMillis()))
            .toList();
    assertEquals(200, times.size());
    assertEquals(
        List.of(List.of(first, second), List.of(first, first)), times.stream().distinct().toList());
  }
}
