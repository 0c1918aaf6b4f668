package io.github.skywalker.paxos;

import static io.github.skywalker.api.ReadConsistency.LINEARIZABLE;
import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Queries to one of several machines of a group. */
@VirtualTime
final class ChosenMachineTest {
  private static final byte[] QUESTION = new byte[0];

  @TempDir Path directory;

  /** Answers with its id. */
  private record Named(int machineId) implements QueryMachine {
    @Override
    public Object execute(Execution execution) {
      return null;
    }

    @Override
    public byte[] query(byte[] question) {
      return bytes("machine " + machineId);
    }
  }

  private record Silent(int machineId) implements StateMachine {
    @Override
    public Object execute(Execution execution) {
      return null;
    }
  }

  private static GroupOptions.Builder addMachines(GroupOptions.Builder group) {
    return group.machine(new Silent(2000)).machine(new Named(2001)).machine(new Named(2002));
  }

  private static void assertChooses(IntFunction<CompletableFuture<byte[]>> ask) {
    assertEquals("machine 2002", text(ask.apply(2002).join()));
    assertEquals("machine 2001", text(ask.apply(2001).join()));
    for (int wrong : new int[] {2000, 2003, 0, -1}) {
      Throwable failure = assertThrows(CompletionException.class, ask.apply(wrong)::join);
      NodeException why = assertInstanceOf(NodeException.class, failure.getCause());
      assertEquals(Status.CONFLICT, why.status());
      assertTrue(why.getMessage().contains("with the id " + wrong), why::getMessage);
      assertTrue(why.getMessage().contains("2001, 2002]"), why::getMessage);
    }
  }

  @Test
  void inAStaticGroup() throws IOException {
    Member self = new Member(1, "127.0.0.1", TestBed.current().freePort());
    NodeOptions options =
        NodeOptions.builder()
            .self(self)
            .dataDirectory(directory)
            .segmentBytes(4 << 20)
            .diskReserveBytes(0)
            .group(
                addMachines(GroupOptions.builder(0).membership(Membership.founding(List.of(self))))
                    .build())
            .build();
    try (Node node = TestBed.current().start(options)) {
      node.ready().join();
      assertChooses(machine -> node.query(0, machine, QUESTION, LINEARIZABLE));
      assertEquals("machine 2001", text(node.query(0, QUESTION, LINEARIZABLE).join()));
    }
  }

  @Test
  void inAManagedGroupFromANodeAndFromAClient() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 1)) {
      cluster.groupOptions = ChosenMachineTest::addMachines;
      int group = cluster.startFirst(1).catalog(0).createGroup("a", TYPE, 1).join();
      assertChooses(machine -> cluster.node(0).query(group, machine, QUESTION, LINEARIZABLE));

      try (VirtualClient client = VirtualClient.connect(cluster.address(0))) {
        VirtualClient.Group remote = client.group("a");
        assertChooses(machine -> remote.query(machine, QUESTION, LINEARIZABLE));
        assertEquals("", text(remote.query(QUESTION).join()));
      }
    }
  }
}
