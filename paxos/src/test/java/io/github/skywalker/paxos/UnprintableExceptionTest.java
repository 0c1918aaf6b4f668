package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.util.FreePorts;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A machine whose exception cannot be logged, because its message or its cause throws. */
@Tag("real-time")
final class UnprintableExceptionTest {
  @TempDir Path directory;

  enum Flaw {
    MESSAGE_THROWS,
    MESSAGE_THROWS_ERROR,
    MESSAGE_THROWS_CHECKED,
    CAUSE_THROWS
  }

  private static final class Unprintable extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Flaw flaw;

    Unprintable(Flaw flaw) {
      this.flaw = flaw;
    }

    @Override
    public String getMessage() {
      return switch (flaw) {
        case MESSAGE_THROWS -> throw new IllegalStateException("no message");
        case MESSAGE_THROWS_ERROR -> throw new NoClassDefFoundError("com/example/Formatter");
        case MESSAGE_THROWS_CHECKED -> undeclared(new IOException("no message"));
        case CAUSE_THROWS -> null;
      };
    }

    @Override
    public synchronized Throwable getCause() {
      if (flaw == Flaw.CAUSE_THROWS) {
        throw new IllegalStateException("no cause");
      }
      return null;
    }

    /** Throws a checked exception as Kotlin does. */
    @SuppressWarnings("unchecked")
    private static <T extends Throwable> String undeclared(Throwable thrown) throws T {
      throw (T) thrown;
    }
  }

  private static final class Failing implements StateMachine, StreamCheckpoint {
    private final Flaw flaw;
    volatile String failingCall;

    Failing(String failingCall, Flaw flaw) {
      this.failingCall = failingCall;
      this.flaw = flaw;
    }

    private void enter(String call) {
      if (call.equals(failingCall)) {
        throw new Unprintable(flaw);
      }
    }

    @Override
    public Object execute(Execution execution) {
      enter("execute");
      return null;
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      enter("capture");
      return out -> enter("write");
    }

    @Override
    public boolean needsTrial() {
      return false; // The test makes one call of each kind throw.
    }

    @Override
    public void restoreStream(DataInputStream in) {}
  }

  private Node start(Failing machine) throws IOException {
    Member self = new Member(1, "127.0.0.1", FreePorts.find());
    GroupOptions.Builder group =
        GroupOptions.builder(0).foundingMembers(List.of(self)).machine(machine);
    NodeOptions.Builder options =
        NodeOptions.builder()
            .self(self)
            .dataDirectory(directory)
            .lease(Duration.ofMillis(600))
            .heartbeatPeriod(Duration.ofMillis(50))
            .segmentBytes(4 << 20)
            .diskReserveBytes(0);
    return PaxosNode.start(options.group(group.build()).build());
  }

  private static long checkpoint(Node node) throws Exception {
    return node.control().local().checkpoint(0).get(30, TimeUnit.SECONDS);
  }

  @ParameterizedTest
  @EnumSource
  void theCallerLearnsOfTheFailure(Flaw flaw) throws Exception {
    try (Node node = start(new Failing("execute", flaw))) {
      node.ready().join();
      ProposeResult result = node.propose(0, new byte[1]).join();
      assertEquals(Status.HALTED, result.status(), result.detail());
      assertTrue(result.detail().contains(Unprintable.class.getName()), result.detail());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "capture, MESSAGE_THROWS",
    "write, MESSAGE_THROWS_ERROR",
    "write, MESSAGE_THROWS_CHECKED",
    "write, CAUSE_THROWS"
  })
  void aCheckpointFailsAndTheNextOneIsTaken(String call, Flaw flaw) throws Exception {
    Failing machine = new Failing(call, flaw);
    try (Node node = start(machine)) {
      node.ready().join();
      long instance = node.propose(0, new byte[1]).join().instance();

      String failure = assertThrows(ExecutionException.class, () -> checkpoint(node)).getMessage();
      assertTrue(failure.contains(Unprintable.class.getName()), failure);

      machine.failingCall = "none";
      assertTrue(checkpoint(node) >= instance);
    }
  }
}
