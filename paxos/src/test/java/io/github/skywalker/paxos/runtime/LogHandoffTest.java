package io.github.skywalker.paxos.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.paxos.StillLoop;
import io.github.skywalker.storage.LogRecord;
import io.github.skywalker.storage.LogWriter;
import io.github.skywalker.storage.MemoryLogStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The wake-ups between a group loop and the log writer. */
class LogHandoffTest {
  private final StillLoop groupLoop = new StillLoop();
  private final StillLoop logLoop = new StillLoop();
  private final LogHandoff handoff =
      new LogHandoff(groupLoop, () -> 0, new BackgroundWork(() -> 0));
  private final LogWriter writer =
      new LogWriter(
          new MemoryLogStore(),
          logLoop,
          () -> 0,
          (records, bytes, nanos) -> handoff.batchSynced(),
          1 << 20);
  private final List<Integer> synced = new ArrayList<>();

  private void append(int group) {
    handoff.append(
        writer,
        List.of(new LogRecord(group, LogRecord.Kind.VALUE, 1, LogRecord.EMPTY, LogRecord.EMPTY)),
        new LogWriter.Completion() {
          @Override
          public void synced() {
            handoff.complete(() -> synced.add(group));
          }

          @Override
          public void failed(IOException why) {
            throw new AssertionError(why);
          }
        });
  }

  @Test
  void groupsShareOneWakeUpInEachDirection() {
    for (int round = 1; round <= 2; round++) {
      IntStream.range(0, 3).forEach(this::append);
      assertEquals(0, logLoop.tasks.size());
      groupLoop.run();
      assertEquals(1, logLoop.tasks.size());
      logLoop.runAll();
      assertEquals(1, groupLoop.tasks.size());
      groupLoop.run();
    }
    assertEquals(List.of(0, 1, 2, 0, 1, 2), synced);
  }

  @Test
  void manyAppendsWakeTheWriterEarlyAndCompleteInSeveralTasks() {
    List<Integer> groups = IntStream.range(0, 200).boxed().toList();
    groups.forEach(this::append);
    assertEquals(1, logLoop.woken);
    groupLoop.run();
    logLoop.runAll();
    groupLoop.run();
    assertEquals(LogHandoff.MAX_COMPLETIONS, synced.size());
    groupLoop.runAll();
    assertEquals(groups, synced);
  }

  @Test
  void aCompletionThatFailsDoesNotAffectOtherGroups() {
    handoff.complete(() -> {
      throw new IllegalStateException("thrown by the test");
    });
    handoff.complete(() -> synced.add(1));
    handoff.batchSynced();
    groupLoop.run();
    assertEquals(List.of(1), synced);
  }
}
