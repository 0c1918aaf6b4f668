package io.github.skywalker.machine.feed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.FeedOptions;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** The groups of one node, each of which is led by that node. No message is answered. */
final class BacklogBudgetTest {
  private static final int BUDGET = 4 << 20;

  private final List<FeedState> groups = new ArrayList<>();
  private final Queue<Runnable> loop = new ArrayDeque<>();
  private FullTargets marked = FullTargets.NONE;
  private final BacklogBudget budget =
      new BacklogBudget(
          BUDGET, Lists.transform(groups, FeedState::sent), loop::add, full -> marked = full);

  /** Adds a group that tries to send messages in one value. Returns the size of their commands. */
  private long send(String target, int count, int bytes) throws IOException {
    FeedState group =
        new FeedState(
            new FeedState.Host() {
              @Override
              public FeedFiles newFiles() {
                return null;
              }

              @Override
              public void onSent(long bytes) {
                budget.onSent(bytes);
              }
            });
    groups.add(group);
    Effects effects = group.begin(marked);
    byte[] command = new byte[bytes];
    long sent = 0;
    for (int i = 0; i < count && effects.send(target, command); i++) {
      sent += bytes;
    }
    group.end(1, 0, FeedOptions.DEFAULT);
    while (!loop.isEmpty()) {
      loop.remove().run();
    }
    return sent;
  }

  @Test
  void tenThousandSendersShareAQuarterOfTheBudget() throws IOException {
    long sent = 0;
    for (int i = 0; i < 10_000; i++) {
      sent += send("dead", 1, 10_000);
    }
    assertTrue(sent > BUDGET / 5 && sent < BUDGET / 3, sent + " bytes");
    assertEquals(List.of("dead"), budget.fullNames());
    assertEquals(400, send("dead", 100, 100)); // 1 KiB with the overhead.
  }

  @Test
  void aTargetThatHasExceededTheWholeBudgetLeavesOthersTheirShare() throws IOException {
    send("dead", 1_000, 60_000);
    marked = FullTargets.NONE; // The next value was proposed before the mark.
    send("dead", 1_000, 60_000);
    assertEquals(900_000, send("healthy", 15, 60_000));
    assertEquals(FullTargets.of(List.of("dead")), marked);
  }

  @Test
  void manyDeadTargetsGetSmallerSharesAndFinallyAllTargetsAreFull() throws IOException {
    long sent = 0;
    for (int target = 0; target < 100; target++) {
      for (int sender = 0; sender < 30; sender++) {
        sent += send("dead-" + target, 1, 60_000);
      }
      assertFalse(target < 8 && marked.contains("healthy"));
    }
    assertTrue(sent < BUDGET * 1.1, sent + " bytes");
    assertEquals(FullTargets.ALL, marked);
    assertTrue(budget.isUsedUp());
    assertEquals(100, send("healthy", 1, 100));

    groups.clear();
    budget.check();
    assertEquals(FullTargets.NONE, marked);
  }
}
