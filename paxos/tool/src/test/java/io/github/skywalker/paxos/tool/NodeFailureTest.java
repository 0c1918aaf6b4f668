package io.github.skywalker.paxos.tool;

import static io.github.skywalker.paxos.tool.ServerLifetime.findFailure;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.FailedCommand;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupReport.Phase;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.storage.disk.SmallMount;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which states of a real node need a restart. */
@Tag("extended")
@Tag("real-time")
class NodeFailureTest {

  @TempDir Path directory;

  private final Member self = new Member(1, "127.0.0.1", FreePorts.find());

  private NodeOptions.Builder options() {
    return NodeOptions.builder().self(self).dataDirectory(directory);
  }

  private static GroupOptions group(int id, StateMachine machine, Member... members) {
    return GroupOptions.builder(id).foundingMembers(List.of(members)).machine(machine).build();
  }

  private static void skipFailedCommand(Node node, int group) {
    FailedCommand failed = node.control().failedCommand(group).join();
    int number = failed.commands().get(0).number();
    Await.slowly(30, "the skip")
        .until(
            () -> node.control().skipCommand(group, failed.instance(), number, Set.of()).join(),
            result -> result.status() == Status.OK);
  }

  @Test
  void aHaltedGroupIsFoundBesideOneWithoutMajority() throws Exception {
    Member absent = new Member(2, "127.0.0.1", FreePorts.find());
    StateMachine faulty =
        execution -> {
          throw new IOException("a test");
        };
    NodeOptions options =
        options()
            .group(group(0, execution -> "", self, absent))
            .group(group(1, faulty, self))
            .build();
    try (Node node = PaxosNode.start(options)) {
      assertNull(findFailure(node));
      while (LocalReplica.of(node, 1).report().phase() != Phase.HALTED) {
        var _ = node.propose(1, new byte[1]).join();
      }
      skipFailedCommand(node, 1);
      String failure = Await.seconds(30).until(() -> findFailure(node), Objects::nonNull);
      assertTrue(
          failure.startsWith("group 1 has halted") && failure.contains("is skipped"), failure);
    }
  }

  @Test
  void aGroupThatWaitsAtACommandNeedsARestartOnlyAfterTheSkip() throws Exception {
    StateMachine faulty =
        execution -> {
          throw new IOException("a test");
        };
    try (Node node = PaxosNode.start(options().group(group(0, faulty, self)).build())) {
      node.ready().join();
      var _ = node.propose(0, new byte[1]).join();
      Await.seconds(30).until(() -> LocalReplica.of(node, 0).report().phase() == Phase.HALTED);
      assertNull(findFailure(node));

      skipFailedCommand(node, 0);
      Await.seconds(30).until(() -> String.valueOf(findFailure(node)).contains("is skipped"));
    }
  }

  @Test
  void theCheckReadsNoHealthyGroupAndNoticesTheClose() throws Exception {
    Node node = PaxosNode.start(options().group(group(0, execution -> "", self)).build());
    try (node) {
      node.ready().join();
      List<String> calls = new ArrayList<>();
      InvocationHandler noting =
          (proxy, method, arguments) -> {
            calls.add(method.getName());
            return method.invoke(node, arguments);
          };
      Class<?>[] types = {Node.class};

      assertNull(
          findFailure((Node) Proxy.newProxyInstance(Node.class.getClassLoader(), types, noting)));
      assertEquals(List.of("health"), calls);
    }
    String failure = String.valueOf(findFailure(node));
    assertTrue(failure.startsWith("group 0 has halted"), failure);
  }

  @Test
  void aManagedNodeNamesTheCatalog() throws Exception {
    String address = "127.0.0.1:" + self.port();
    ManagedOptions cluster =
        ManagedOptions.builder()
            .address(address)
            .join(address)
            .foundingDelay(Duration.ZERO)
            .groupType("empty", group -> group.machine(execution -> ""))
            .build();
    Node node =
        PaxosNode.start(NodeOptions.builder().managed(cluster).dataDirectory(directory).build());
    try (node) {
      node.ready().thenCompose(ready -> node.group("one").create("empty", 1)).join();
      assertNull(findFailure(node));
    }
    String failure = String.valueOf(findFailure(node));
    assertTrue(failure.startsWith("the catalog has halted"), failure);
  }

  @Test
  void aPauseForTheDiskIsNoFailure() throws Exception {
    try (SmallMount mount = SmallMount.at(directory, 64)) {
      NodeOptions options =
          options()
              .segmentBytes(4 << 20)
              .diskReserveBytes(32 << 20)
              .group(group(0, execution -> "", self))
              .build();
      try (Node node = PaxosNode.start(options)) {
        node.ready().join();
        Path filler = mount.fill(24 << 20);
        while (LocalReplica.of(node, 0).report().haltReason().isEmpty()) {
          node.propose(0, new byte[100_000], result -> {});
          Thread.sleep(5);
          assertNull(findFailure(node));
        }
        assertNull(findFailure(node));
        Files.delete(filler);
        node.ready().join();
        assertNull(findFailure(node));
      }
    }
  }
}
