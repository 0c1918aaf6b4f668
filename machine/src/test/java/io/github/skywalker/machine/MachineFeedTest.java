package io.github.skywalker.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.feed.FeedState;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class MachineFeedTest {
  private long nanos;
  private long reportedNanos;

  private final StateMachine slow =
      new StateMachine() {
        @Override
        public Object execute(Execution execution) {
          return execution.instance();
        }

        @Override
        public Optional<FeedOptions> feedOptions() {
          return Optional.of(FeedOptions.DEFAULT);
        }

        @Override
        public boolean storesOwnState() {
          return true;
        }

        @Override
        public void discardStoredState() {
          nanos += 7;
          reportedNanos = machines.machines().calls().blockedNanos();
        }
      };

  private final CommandPipeline machines =
      new CommandPipeline(
          0,
          () -> List.of(slow),
          new StoredResults(),
          new FeedState(() -> null),
          () -> nanos,
          () -> false);

  @Test
  void discardingAStoredStateCountsAsACallOfTheMachine() throws Exception {
    var _ = machines.execute(1, 0, Value.NOOP, List.of(), Skips.NONE);
    assertEquals(7, reportedNanos);
    assertEquals(0, machines.machines().calls().blockedNanos());
  }
}
