package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.util.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command whose exception cannot be logged, because its message throws. */
@Tag("real-time")
final class UnprintableExceptionTest {
  @TempDir Path directory;

  private static final class Unprintable extends RuntimeException {
    private static final long serialVersionUID = 1;

    @Override
    public String getMessage() {
      throw new IllegalStateException("no message");
    }
  }

  private static final class Failing implements StateMachine {
    @Override
    public Object execute(Execution execution) {
      throw new Unprintable();
    }
  }

  @Test
  void theCallerLearnsOfTheFailure() throws Exception {
    Member self = new Member(1, "127.0.0.1", FreePorts.find());
    GroupOptions.Builder group =
        GroupOptions.builder(0).foundingMembers(List.of(self)).machine(new Failing());
    NodeOptions.Builder options =
        NodeOptions.builder()
            .self(self)
            .dataDirectory(directory)
            .lease(Duration.ofMillis(600))
            .heartbeatPeriod(Duration.ofMillis(50))
            .segmentBytes(4 << 20)
            .diskReserveBytes(0);
    try (Node node = PaxosNode.start(options.group(group.build()).build())) {
      node.ready().join();
      ProposeResult result = node.propose(0, new byte[1]).join();
      assertEquals(Status.HALTED, result.status(), result.detail());
      assertTrue(result.detail().contains(Unprintable.class.getName()), result.detail());
    }
  }
}
