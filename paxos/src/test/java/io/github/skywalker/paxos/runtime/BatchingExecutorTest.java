package io.github.skywalker.paxos.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.paxos.StillLoop;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how many wake-ups the tasks for another loop cause. */
final class BatchingExecutorTest {

  private final StillLoop from = new StillLoop();
  private final StillLoop to = new StillLoop();
  private final BatchingExecutor gathering = new BatchingExecutor(from, to);
  private final List<Integer> ran = new ArrayList<>();

  private void passOn(int tasks) {
    for (int i = 1; i <= tasks; i++) {
      int number = i;
      gathering.execute(() -> ran.add(number));
    }
  }

  @Test
  void aTurnWakesTheOtherLoopForItsFirstTaskAndAtItsEnd() {
    for (int round = 0; round < 3; round++) {
      from.execute(() -> passOn(5));
      from.run();
      assertEquals(2 * round + 1, to.woken);
      from.run();
      assertEquals(2 * round + 2, to.woken);
    }
    while (!to.tasks.isEmpty()) {
      to.run();
    }
    assertEquals(List.of(1, 2, 3, 4, 5, 1, 2, 3, 4, 5, 1, 2, 3, 4, 5), ran);
  }

  @Test
  void aTurnWithOneTaskWakesTheOtherLoopOnce() {
    from.execute(() -> passOn(1));
    from.run();
    from.run();
    assertEquals(1, to.woken);
  }

  @Test
  void aTurnWithManyTasksWakesTheOtherLoopBeforeItsEnd() {
    from.execute(() -> passOn(100));
    from.run();
    assertEquals(2, to.woken);
  }

  @Test
  void aTaskOfAnotherThreadWakesTheLoopAtOnce() {
    passOn(2);
    assertEquals(2, to.woken);
  }
}
