package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.Ready;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Three slow managed nodes recover from pauses under load, without help. */
@VirtualTime
final class PauseRecoveryTest {
  private static final Duration TICK = Duration.ofMillis(50);

  private final Random random = new Random(1);
  private final int[] executed = new int[3];
  private Duration stepTime = Duration.ZERO;
  private Duration commandTimeOfLastNode = Duration.ZERO;
  private ManagedCluster cluster;
  private VirtualClient client;
  private List<GroupHandle> groups;

  @TempDir Path directory;

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  /** The messages of all elections together take much longer than a lease. */
  @Test
  @Tag("extended")
  void electionsThatFailForLackOfTimeBecomeFewerUntilTheySucceed() throws IOException {
    start(200);
    stepTime = Duration.ofMillis(2);
    for (int pauses = 0; pauses < 9; pauses++) {
      pause(pauses % 3, Duration.ofMillis(2500));
      write(100, Duration.ofSeconds(4));
    }

    write(100, Duration.ofSeconds(60));

    assertEquals(groups.size() + 1, led(0) + led(1) + led(2));
    writeToAll();
  }

  enum Gap {
    PAUSE,
    CUT,
    RESTART
  }

  /** Rules N5, N11. No single group lags by many instances. */
  @ParameterizedTest
  @EnumSource
  @Tag("extended")
  void aNodeGetsMastersOnlyAfterItsMachinesHaveCaughtUp(Gap gap) throws IOException {
    start(30);
    Duration absence = Duration.ofSeconds(10);
    HookedWorld world = cluster.worlds.get(2);
    switch (gap) {
      case PAUSE -> pause(2, absence);
      case CUT -> {
        world.drops = message -> true;
        world.loses = message -> true;
      }
      case RESTART -> cluster.stop(2);
    }
    write(40, absence);
    int missed = executed[0];
    commandTimeOfLastNode = Duration.ofMillis(100);
    world.drops = message -> false;
    world.loses = message -> false;
    if (gap == Gap.RESTART) {
      executed[2] = 0;
      startNode(2);
    }

    Wait.seconds(120).until(() -> executed[2] >= missed || led(2) > 0);

    assertTrue(executed[2] >= missed, executed[2] + " of " + missed + " commands are executed");
    Wait.seconds(60).until(() -> led(2), led -> led >= groups.size() / 3);
  }

  private void start(int count) throws IOException {
    cluster = new ManagedCluster(directory, 3);
    cluster.nodeOptions =
        node ->
            node.lease(Duration.ofSeconds(2))
                .heartbeatPeriod(Duration.ofMillis(400))
                .groupLoops(1)
                .applyLoops(1);
    cluster.probe =
        new StepObserver() {
          @Override
          public void stepped(int group, Replica replica, Event event, Ready ready) {
            VirtualBed.work(stepTime);
          }
        };
    for (int place = 0; place < 3; place++) {
      startNode(place);
    }
    cluster.runningNodes().forEach(node -> node.ready().join());
    Wait.seconds(30).until(() -> cluster.catalog(0).layout().nodes().size(), nodes -> nodes == 3);
    client = VirtualClient.connect(cluster.address(0), cluster.address(1), cluster.address(2));
    cluster.node(0).shards("s").create("slow", count, 3).join();
    groups = client.shards("s").all().join();
    writeToAll();
    VirtualBed.pass(Duration.ofSeconds(3));
  }

  private void startNode(int place) throws IOException {
    cluster.worlds.put(place, new HookedWorld());
    cluster.managedOptions =
        managed -> managed.groupType("slow", group -> group.machine(command -> execute(place)));
    cluster.start(place);
  }

  private byte[] execute(int place) {
    VirtualBed.work(place == 2 ? commandTimeOfLastNode : Duration.ZERO);
    executed[place]++;
    return new byte[0];
  }

  private void pause(int place, Duration time) {
    cluster.worlds.get(place).loops().forEach(loop -> loop.execute(() -> VirtualBed.work(time)));
  }

  /** Does not wait for the results, because writes fail during the pauses. */
  private void write(int perSecond, Duration time) {
    for (long ticks = time.dividedBy(TICK); ticks > 0; ticks--) {
      for (long writes = perSecond * TICK.toMillis() / 1000; writes > 0; writes--) {
        var _ = groups.get(random.nextInt(groups.size())).propose(new byte[9]);
      }
      VirtualBed.pass(TICK);
    }
  }

  private void writeToAll() {
    groups.stream()
        .map(group -> VirtualBed.current().awaitable(group.propose(new byte[9])))
        .toList()
        .forEach(result -> assertEquals(Status.OK, result.join().status()));
  }

  private long led(int place) {
    Node node = cluster.node(place);
    return node.groups().stream().filter(its -> LocalReplica.of(node, its).isMaster()).count();
  }
}
