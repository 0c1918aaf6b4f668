package io.github.skywalker.paxos;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StreamCheckpoint;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Optional;

/**
 * A machine without a state, whose feed keeps 4 KiB. "KEY=VALUE" emits an event, with a byte for
 * each character. "to NAME" sends a message at which a group of this type fails, so that it stays
 * unanswered.
 */
public final class EffectsMachine implements StateMachine, StreamCheckpoint {
  public static final String TYPE = "effects";

  /** Starts nodes that have this type. */
  public static void start(ManagedCluster cluster, int nodes) throws IOException {
    cluster.managedOptions =
        managed -> managed.groupType(TYPE, group -> group.machine(new EffectsMachine()));
    cluster.startFirst(nodes);
    Wait.seconds(30).until(() -> cluster.node(0).formats().isFinalized());
  }

  /** Executes commands, one after the other. */
  public static void run(Node node, int group, String... commands) {
    for (String command : commands) {
      assertEquals(Status.OK, node.propose(group, command.getBytes(UTF_8)).join().status());
    }
  }

  /** Emits three events, which displace all earlier ones. */
  public static void overflow(Node node, int group) {
    String large = "k=" + "v".repeat(5_000);
    run(node, group, large, large, large);
  }

  @Override
  public Optional<FeedOptions> feedOptions() {
    return Optional.of(FeedOptions.DEFAULT.withKeptBytes(4 << 10).withHeldBytes(0));
  }

  @Override
  public byte[] execute(Execution execution) {
    if (execution.sender().isPresent()) {
      throw new IllegalStateException("fails at each message");
    }
    String command = ManagedCluster.text(execution.copyValue());
    if (command.startsWith("to ")) {
      assertTrue(execution.effects().send(command.substring("to ".length()), new byte[1]));
    } else if (execution.reply().isEmpty()) {
      String[] parts = command.split("=", 2);
      execution.effects().emit(parts[0].getBytes(ISO_8859_1), parts[1].getBytes(ISO_8859_1));
    }
    return new byte[0];
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  @Override
  public StreamWriter captureStream() {
    return out -> {};
  }

  @Override
  public boolean needsTrial() {
    return false; // The checkpoint is empty.
  }

  @Override
  public void restoreStream(DataInputStream in) {}
}
