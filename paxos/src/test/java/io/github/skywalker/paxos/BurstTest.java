package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.Client;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many proposals to a managed group at once, which share their requests and replies. */
@Tag("extended")
@Tag("real-time")
final class BurstTest {
  private static final int MAX_PROPOSAL_BYTES = 1_000;
  private static final byte NO_OUTPUT = 0;
  private static final byte TEXT = 1;

  /** Its output is the value, unless the first byte asks for another one. */
  private static final class Echo implements StateMachine {
    @Override
    public Object execute(Execution execution) {
      byte[] value = execution.copyValue();
      return switch (value[0]) {
        case NO_OUTPUT -> null;
        case TEXT -> "text";
        default -> value;
      };
    }
  }

  private final Random random = new Random(1);

  @Test
  void eachProposalGetsItsOwnResultAtEachKindOfSender(@TempDir Path directory) throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 2)) {
      cluster.nodeOptions = node -> node.connectionLoops(2);
      cluster.managedOptions =
          managed ->
              managed.groupType(
                  "echo",
                  group ->
                      group
                          .machine(new Echo())
                          .maxProposalBytes(MAX_PROPOSAL_BYTES)
                          .proposeTimeout(Duration.ofMinutes(1)));
      int group = cluster.startFirst(2).catalog(0).createGroup("a", "echo", 1).join();
      Layout layout =
          cluster.awaitSettled(
              0, all -> all.groups().stream().anyMatch(each -> each.id() == group));
      int member = ManagedCluster.replicasOn(layout, cluster.id(0)) == 1 ? 0 : 1;
      cluster.awaitLayout(1, all -> all.groups().stream().anyMatch(each -> each.id() == group));

      check(value -> cluster.node(member).propose(group, value), true);
      check(value -> cluster.node(1 - member).propose(group, value), false);
      try (Client client = Client.connect(cluster.address(member))) {
        check(client.group("a")::propose, false);
      }
    }
  }

  private byte[] nextValue() {
    byte[] value = new byte[random.nextInt(700) == 0 ? MAX_PROPOSAL_BYTES + 1 : 8];
    random.nextBytes(value);
    value[0] = (byte) random.nextInt(8);
    return value;
  }

  private void check(Function<byte[], CompletableFuture<ProposeResult>> sender, boolean isLocal) {
    List<byte[]> values = Stream.generate(this::nextValue).limit(2_000).toList();
    List<CompletableFuture<ProposeResult>> results = values.stream().map(sender).toList();
    long instance = 0;
    for (int i = 0; i < values.size(); i++) {
      byte[] value = values.get(i);
      ProposeResult result = results.get(i).join();
      if (value.length > MAX_PROPOSAL_BYTES) {
        assertEquals(Status.TOO_LARGE, result.status());
        continue;
      }
      assertEquals(Status.OK, result.status(), result::detail);
      assertTrue(result.instance() >= instance);
      instance = result.instance();
      if (value[0] == NO_OUTPUT) {
        assertNull(result.output());
      } else if (value[0] != TEXT) {
        assertArrayEquals(value, (byte[]) result.output());
      } else if (result.output() != null) { // A repetition gets only outputs that are bytes.
        assertEquals("text", result.output());
        assertTrue(isLocal);
      }
    }
  }
}
