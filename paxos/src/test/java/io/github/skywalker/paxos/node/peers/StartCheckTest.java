package io.github.skywalker.paxos.node.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.util.RunLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Groups start when their members have answered, or after a timeout. Rule S4. */
final class StartCheckTest {

  private final List<String> started = new ArrayList<>();
  private final List<Runnable> timers = new ArrayList<>();

  /** Runs each task at once, and stores the timers. */
  private final RunLoop loop =
      new RunLoop() {
        @Override
        public void execute(Runnable task) {
          task.run();
        }

        @Override
        public Timer at(long nanos, Runnable task) {
          assertEquals(105, nanos);
          timers.add(task);
          return () -> {};
        }

        @Override
        public boolean inLoop() {
          return true;
        }

        @Override
        public void close() {}
      };

  private final StartCheck check = new StartCheck(loop, () -> 100);

  private void startGroup(String group, Integer... members) {
    check.whenAnswered(Set.of(members), 5, () -> started.add(group));
  }

  @Test
  void aGroupWaitsForAnswersOfAllItsMembersOnly() {
    startGroup("a", 2, 3);
    startGroup("b", 3);
    startGroup("alone");
    assertEquals(List.of("alone"), started);
    check.answered(3);
    check.answered(3);
    assertEquals(List.of("alone", "b"), started);
    check.answered(4);
    check.answered(2);
    assertEquals(List.of("alone", "b", "a"), started);
  }

  @Test
  void aGroupStartsOnceAfterTheTimeout() {
    startGroup("a", 2, 3);
    check.answered(2);
    timers.forEach(Runnable::run);
    assertEquals(List.of("a"), started);
    check.answered(3);
    assertEquals(List.of("a"), started);
  }

  @Test
  void aGroupStartsAtOnceIfItsMembersHaveAnsweredBefore() {
    check.answered(2);
    startGroup("later", 2);
    assertEquals(List.of("later"), started);
    assertEquals(List.of(), timers);
  }
}
