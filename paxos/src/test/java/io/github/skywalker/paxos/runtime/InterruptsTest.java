package io.github.skywalker.paxos.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Application code that interrupts its thread disturbs neither the node nor other application code.
 */
@Timeout(120)
@Tag("extended")
@Tag("real-time")
final class InterruptsTest {

  private static final int GROUP = 0;

  @TempDir Path directory;

  /** The calls of application code. */
  private final Set<String> called = new ConcurrentSkipListSet<>();

  /** The calls whose thread was already interrupted. */
  private final Set<String> disturbed = new ConcurrentSkipListSet<>();

  /** Called by all application code of this test. */
  private void interruptIn(String call) {
    called.add(call);
    if (Thread.currentThread().isInterrupted()) {
      disturbed.add(call);
    }
    Thread.currentThread().interrupt();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theNodeContinuesAfterInterruptsInAllApplicationCode(boolean withExecutor) throws Exception {
    Member self = new Member(1, "127.0.0.1", FreePorts.find());
    for (int life = 0; life < 2; life++) {
      try (Node node = PaxosNode.start(options(self, withExecutor))) {
        for (int i = 0; i < 100; i++) {
          assertEquals(Status.OK, propose(node).status());
        }
        assertTrue(node.control().local().checkpoint(GROUP).get(60, TimeUnit.SECONDS) > 0);
        ControlResult changed =
            node.control()
                .changeMembership(
                    GROUP,
                    LocalReplica.of(node, GROUP).membership().version(),
                    List.of(new MembershipChange.Replace(1, self)),
                    true)
                .get(60, TimeUnit.SECONDS);
        assertEquals(Status.OK, changed.status(), changed::toString);
        assertEquals(Status.OK, propose(node).status());
        assertEquals(Optional.empty(), LocalReplica.of(node, GROUP).report().haltReason());
      }
    }
    assertEquals(Set.of(), disturbed);
    for (String call :
        List.of(
            "answered",
            "callback",
            "capture",
            "checkpointed",
            "close",
            "decided",
            "execute",
            "executedUpTo",
            "masterChanged",
            "membershipChanged",
            "restore",
            "synced",
            "writeTo")) {
      assertTrue(called.contains(call), call + " is not among " + called);
    }
    assertEquals(withExecutor, called.contains("executor"));
  }

  private ProposeResult propose(Node node) throws Exception {
    CompletableFuture<ProposeResult> done = new CompletableFuture<>();
    node.propose(
        GROUP,
        new byte[100],
        ProposeOptions.DEFAULT,
        result -> {
          interruptIn("callback");
          done.complete(result);
        });
    return done.get(60, TimeUnit.SECONDS);
  }

  private NodeOptions options(Member self, boolean withExecutor) {
    NodeOptions.Builder options =
        NodeOptions.builder()
            .self(self)
            .dataDirectory(directory.resolve("data"))
            .observer(
                (NodeObserver)
                    Proxy.newProxyInstance(
                        NodeObserver.class.getClassLoader(),
                        new Class<?>[] {NodeObserver.class},
                        (proxy, method, arguments) -> {
                          interruptIn(method.getName());
                          return null;
                        }))
            .group(
                GroupOptions.builder(GROUP)
                    .membership(Membership.founding(List.of(self)))
                    .onMaster((group, master) -> interruptIn("masterChanged"))
                    .onMaster((group, master) -> interruptIn("masterChanged"))
                    .onMembership((group, members) -> interruptIn("membershipChanged"))
                    .machine(new Interrupting())
                    .build());
    if (withExecutor) {
      Executor direct =
          task -> {
            task.run();
            var _ = Thread.interrupted(); // Set by the callbacks that it runs.
            interruptIn("executor");
          };
      options.callbackExecutor(direct);
    }
    return options.build();
  }

  private final class Interrupting implements StateMachine {

    @Override
    public Object execute(Execution execution) {
      interruptIn("execute");
      return execution.instance();
    }

    @Override
    public long executedUpTo() {
      interruptIn("executedUpTo");
      return 0;
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(
          new Checkpoint() {
            @Override
            public Snapshot capture() {
              interruptIn("capture");
              return new Snapshot() {
                @Override
                public void writeTo(Path to) throws IOException {
                  interruptIn("writeTo");
                  Files.write(to.resolve("state"), new byte[10]);
                }

                @Override
                public void close() {
                  interruptIn("close");
                }
              };
            }

            @Override
            public boolean needsTrial() {
              return false; // Trials have their own tests.
            }

            @Override
            public void restore(long instance, Path from) {
              interruptIn("restore");
            }
          });
    }
  }
}
