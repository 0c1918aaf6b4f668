package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The life cycle of machines, and groups beside a machine that blocks, on single nodes. */
@Tag("extended")
@Tag("real-time")
class MachineLifeTest {

  private static final byte[] VALUE = new byte[1];
  private static final List<String> CALLS =
      List.of("execute", "query", "capture", "writeTo", "compute");

  @TempDir Path directory;

  private final Map<Integer, GatedMachine> machines = new ConcurrentHashMap<>();
  private final List<AutoCloseable> started = new ArrayList<>();
  private final Member self = new Member(1, "127.0.0.1", FreePorts.find());

  MachineLifeTest() throws IOException {}

  @AfterEach
  void close() throws Exception {
    machines.values().forEach(GatedMachine::release);
    for (AutoCloseable each : started) {
      each.close();
    }
  }

  private GroupOptions group(int id, StateMachine machine) {
    return GroupOptions.builder(id)
        .machine(machine)
        .foundingMembers(List.of(self))
        .maxElectionDelay(Duration.ofMillis(20))
        .digestInstances(1)
        .build();
  }

  private NodeOptions.Builder options() {
    return NodeOptions.builder()
        .self(self)
        .dataDirectory(directory)
        .segmentBytes(4 << 20)
        .diskReserveBytes(0)
        .lease(Duration.ofMillis(600))
        .reconnectPeriod(Duration.ofMillis(10))
        .applyLoops(1);
  }

  /** Starts a static node, whose group i blocks in the call i. */
  private Node start(List<String> blocksIn) throws Exception {
    NodeOptions.Builder options = options();
    for (int id = 0; id < blocksIn.size(); id++) {
      machines.put(id, new GatedMachine(blocksIn.get(id)));
      options.group(group(id, machines.get(id)));
    }
    Node node = PaxosNode.start(options.build());
    started.add(node);
    return node;
  }

  /** Starts the only node of a managed cluster. */
  private Node startManaged(GroupType type) throws Exception {
    ManagedCluster cluster = new ManagedCluster(directory, 1);
    started.add(cluster);
    cluster.managedOptions = managed -> managed.groupType("gated", type);
    cluster.startFirst(1).node(0).ready().get(20, TimeUnit.SECONDS);
    return cluster.node(0);
  }

  /** Causes the call in which the machine of a group blocks. */
  private void block(Node node, int group, String call) {
    CompletableFuture<ProposeResult> proposed = node.propose(group, VALUE);
    switch (call) {
      case "query" -> {
        var _ = node.query(group, VALUE, ReadConsistency.LOCAL);
      }
      case "capture", "writeTo" -> {
        var _ = proposed.thenCompose(result -> node.control().local().checkpoint(group));
      }
      default -> {}
    }
    Await.seconds(20).until(() -> machines.containsKey(group)); // A type creates it later.
    machines.get(group).awaitBlocked();
  }

  private void awaitOneClose(GatedMachine machine) {
    Await.seconds(20).until(machine::sinceClose, List.of("close")::equals);
  }

  @Test
  void aMachineCanEndItsWaitWhenTheNodeCloses() throws Exception {
    Node node = start(List.of("execute"));
    node.ready().get(20, TimeUnit.SECONDS);
    block(node, 0, "execute");
    machines.get(0).releasesBeforeClose = true;

    assertTrue(node.close(Duration.ofSeconds(20)));

    awaitOneClose(machines.get(0));
  }

  @Test
  void aMachineIsClosedAfterItsLastCallEvenIfTheNodeDoesNotWait() throws Exception {
    List<String> blocksIn = new ArrayList<>(CALLS);
    blocksIn.add("nothing");
    Node node = start(blocksIn);
    node.ready().get(20, TimeUnit.SECONDS);
    for (int id = 0; id < CALLS.size(); id++) {
      block(node, id, CALLS.get(id));
    }

    assertFalse(node.close(Duration.ofMillis(100)));

    awaitOneClose(machines.get(CALLS.size()));
    for (int id = 0; id < CALLS.size(); id++) {
      assertEquals(List.of(), machines.get(id).sinceClose(), CALLS.get(id));
      assertFalse(node.close(Duration.ZERO), CALLS.get(id));
      machines.get(id).release();
      awaitOneClose(machines.get(id));
    }
    assertTrue(node.close(Duration.ofSeconds(20)));
    start(List.of("nothing")); // The directory is unlocked.
  }

  @Test
  void onlyCloseableMachinesAreClosedAndOnlyOnce() throws Exception {
    AtomicInteger closes = new AtomicInteger();
    class ClosedByItsProgram implements StateMachine, AutoCloseable {
      @Override
      public Object execute(Execution execution) {
        return "";
      }

      @Override
      public void close() {
        closes.incrementAndGet();
      }
    }
    Node node = start(List.of("nothing", "nothing"));
    GroupOptions third = group(2, new GatedMachine("nothing"));
    node.control().createGroup(third).join();
    node.control().createGroup(group(3, new ClosedByItsProgram())).join();

    assertThrows(CompletionException.class, node.control().createGroup(third)::join);
    Throwable shared =
        assertThrows(
            CompletionException.class, node.control().createGroup(group(4, machines.get(0)))::join);
    assertTrue(shared.getMessage().contains("was given to a node before"), shared.getMessage());
    node.control().local().removeGroup(1).join();
    assertEquals(List.of("close"), machines.get(1).sinceClose());
    GatedMachine refused = new GatedMachine("nothing");
    assertThrows(CompletionException.class, node.control().createGroup(group(1, refused))::join);
    assertEquals(List.of("close"), refused.calls);
    List<GatedMachine> open = List.of(machines.get(0), (GatedMachine) third.machines().get(0));
    open.forEach(machine -> assertEquals(List.of(), machine.sinceClose()));

    node.close();
    node.close();

    open.forEach(machine -> assertEquals(List.of("close"), machine.sinceClose()));
    assertEquals(List.of("close"), machines.get(1).sinceClose());
    assertEquals(0, closes.get());
  }

  @Test
  void aRefusedCreationClosesItsMachines() throws Exception {
    Node node = startManaged(group -> group.machine(execution -> null));
    List<GatedMachine> made =
        List.of(
            new GatedMachine("nothing"), new GatedMachine("nothing"), new GatedMachine("nothing"));
    GroupOptions tooLarge =
        GroupOptions.builder(1)
            .machine(made.get(0))
            .foundingMembers(List.of(node.self()))
            .maxValueBytes(8 << 20)
            .maxProposalBytes(8 << 20)
            .build();
    GroupOptions managedId =
        GroupOptions.builder(Catalog.GROUP + 1)
            .machine(made.get(1))
            .foundingMembers(List.of(node.self()))
            .build();
    GroupOptions late =
        GroupOptions.builder(2).machine(made.get(2)).foundingMembers(List.of(node.self())).build();

    assertThrows(IllegalArgumentException.class, () -> node.control().createGroup(tooLarge).join());
    assertThrows(RuntimeException.class, () -> node.control().createGroup(managedId).join());
    node.close();
    assertThrows(CompletionException.class, node.control().createGroup(late)::join);

    assertEquals(
        Collections.nCopies(3, List.of("close")),
        made.stream().map(GatedMachine::sinceClose).toList());
  }

  @Test
  void aFailedStartClosesOpenedAndUnopenedMachines() throws Exception {
    Node node = start(List.of("nothing", "nothing"));
    node.control().local().removeGroup(1).join();
    node.close();

    assertThrows(IOException.class, () -> start(List.of("nothing", "nothing", "nothing")));

    machines.values().forEach(machine -> assertEquals(List.of("close"), machine.sinceClose()));
  }

  @Test
  void removedFollowsTheCloseWhichFollowsSnapshotsAndDigests() throws Exception {
    AtomicReference<String> next = new AtomicReference<>();
    Node node =
        startManaged(
            new GroupType() {
              @Override
              public void configure(GroupOptions.Builder group) {
                machines.put(group.id(), new GatedMachine(next.get()));
                group
                    .machine(machines.get(group.id()))
                    .digestInstances(1)
                    .maxElectionDelay(Duration.ofMillis(20));
              }

              @Override
              public void removed(int group) {
                machines.get(group).call("removed");
              }
            });
    Catalog catalog = node.control().catalog();
    for (String call : List.of("writeTo", "compute")) {
      next.set(call);
      int id = catalog.createGroup(call, "gated", 1).join();
      block(node, id, call);
      catalog.deleteGroup(call).join();
      // A later group is opened and removed in the meantime.
      next.set("nothing");
      int later = catalog.createGroup("later", "gated", 1).join();
      assertEquals(Status.OK, node.propose(later, VALUE).join().status());
      catalog.deleteGroup("later").join();
      Await.seconds(20).until(() -> machines.get(later).calls.contains("removed"));
      assertFalse(machines.get(id).calls.contains("removed"));

      machines.get(id).release();

      Await.seconds(20).until(machines.get(id)::sinceClose, List.of("close", "removed")::equals);
    }
  }

  @Test
  void theMachinesOfATypeThatFailsAreClosed() throws Exception {
    List<GatedMachine> made = new CopyOnWriteArrayList<>();
    Node node =
        startManaged(group -> {
          made.add(new GatedMachine("nothing"));
          group.machine(made.get(made.size() - 1));
          if (made.size() == 1) {
            throw new IOException("told to fail");
          } else if (made.size() == 2) {
            group.maxProposalBytes(3 << 20); // More than half a segment.
          }
        });

    int id = node.control().catalog().createGroup("a", "gated", 1).join();

    assertEquals(Status.OK, node.propose(id, VALUE).join().status());
    assertEquals(
        List.of(List.of("close"), List.of("close"), List.of()),
        made.stream().map(GatedMachine::sinceClose).toList());
  }

  @Test
  void aGroupContinuesBesideGroupsThatBlockInAnyCall() throws Exception {
    List<String> blocksIn = new ArrayList<>(CALLS);
    blocksIn.addAll(List.of("restore", "nothing"));
    int loading = CALLS.size();
    int free = loading + 1;
    Node first = start(Collections.nCopies(blocksIn.size(), "nothing"));
    first.ready().get(20, TimeUnit.SECONDS);
    first.propose(loading, VALUE).join();
    first.control().local().checkpoint(loading).join();
    first.close();
    Node node = start(blocksIn);
    machines.get(loading).awaitBlocked();
    Await.seconds(20)
        .until(() -> node.groups().stream().allMatch(its -> LocalReplica.of(node, its).isMaster()));
    for (int id = 0; id < CALLS.size(); id++) {
      block(node, id, CALLS.get(id));
    }
    machines.get(free).calls.clear();

    assertEquals(Status.OK, node.propose(free, VALUE).join().status());
    node.query(free, VALUE, ReadConsistency.LINEARIZABLE).join();
    node.control().local().checkpoint(free).get(20, TimeUnit.SECONDS);
    assertEquals(Status.OK, node.propose(free, VALUE).join().status());
    Await.seconds(20).until(() -> machines.get(free).calls.containsAll(CALLS));
  }

  @Test
  void aReplicaIsOpenedBesideATypeThatBlocks() throws Exception {
    GatedMachine gate = new GatedMachine("configure");
    machines.put(0, gate);
    Node node =
        startManaged(group -> {
          gate.call("configure");
          group.machine(gate);
        });
    var _ = node.control().catalog().createGroup("blocked", "gated", 1);
    gate.awaitBlocked();

    int id = node.control().catalog().createGroup("free", ManagedCluster.TYPE, 1).join();

    assertEquals(Status.OK, node.propose(id, VALUE).join().status());
  }
}
