package io.github.skywalker.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restarts a node whose machine has a feed, and stores its own state. */
@VirtualTime
class FeedRestartTest {

  /** Each command leads to three executions: itself, its message, and the reply. */
  private static final int STEPS = 3;

  private record Stored(long instance, int count) {}

  @TempDir Path directory;

  private final AtomicInteger calls = new AtomicInteger();
  private volatile Stored stored = new Stored(0, 0);
  private ManagedCluster cluster;
  private int group;
  private int commands;

  /** Emits a large event in each execution, and passes each command on to its own group. */
  private final class Machine implements StateMachine, Checkpoint {
    @Override
    public Object execute(Execution execution) {
      calls.incrementAndGet();
      stored = new Stored(execution.instance(), stored.count + 1);
      execution.effects().emit(Integer.toString(stored.count).getBytes(UTF_8), new byte[10_000]);
      if (execution.sender().isEmpty() && execution.reply().isEmpty()) {
        assertTrue(execution.effects().send("own", new byte[1]));
      }
      return new byte[0];
    }

    @Override
    public long executedUpTo() {
      return stored.instance;
    }

    @Override
    public Optional<FeedOptions> feedOptions() {
      return Optional.of(FeedOptions.DEFAULT);
    }

    @Override
    public void discardStoredState() {
      stored = new Stored(0, 0);
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public Snapshot capture() {
      String count = Integer.toString(stored.count);
      return new Snapshot() {
        @Override
        public void writeTo(Path place) throws IOException {
          Files.writeString(place.resolve("count"), count);
        }

        @Override
        public void close() {}
      };
    }

    @Override
    public boolean needsTrial() {
      return false; // Trials have their own tests.
    }

    @Override
    public void restore(long instance, Path place) throws IOException {
      calls.incrementAndGet();
      stored = new Stored(instance, Integer.parseInt(Files.readString(place.resolve("count"))));
    }
  }

  @BeforeEach
  void start() throws IOException {
    cluster = new ManagedCluster(directory, 1);
    cluster.managedOptions =
        managed -> managed.groupType("stored", options -> options.machine(new Machine()));
    cluster.startFirst(1);
    group = cluster.catalog(0).createGroup("own", "stored", 1).join();
    propose();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void propose() {
    assertEquals(Status.OK, cluster.node(0).propose(group, new byte[1]).join().status());
    commands++;
    Wait.seconds(60).until(() -> stored.count >= STEPS * commands);
  }

  /** Starts the node, and proposes a command. Returns the other calls of the machine. */
  private int restart() throws Exception {
    calls.set(0);
    cluster.start(0);
    cluster.node(0).ready().get(60, SECONDS);
    propose();
    List<FeedEvent> events = new CopyOnWriteArrayList<>();
    try (FeedSubscription subscription =
        cluster.node(0).feeds().group(group).fromOldest().listen(events::add)) {
      Wait.seconds(60).until(() -> events.size() >= STEPS * commands);
      assertFalse(subscription.ended().isDone());
    }
    for (int i = 0; i < events.size(); i++) {
      assertEquals(Integer.toString(i + 1), new String(events.get(i).key(), UTF_8));
    }
    assertEquals(STEPS * commands, stored.count);
    return calls.get() - STEPS;
  }

  @Test
  void afterACloseTheMachineAndItsFeedContinueWithoutAReplay() throws Exception {
    cluster.stop(0);
    assertEquals(0, restart());

    cluster.node(0).control().local().checkpoint(group).join();
    propose();
    cluster.stop(0);
    assertEquals(0, restart());
  }

  @Test
  void aMachineThatHasNotStoredItsLastExecutionsIsBuiltAgain() throws Exception {
    Stored earlier = stored;
    propose();
    cluster.stop(0);

    stored = earlier;

    assertEquals(2 * STEPS, restart());
  }

  @ParameterizedTest
  @ValueSource(strings = {"index", "feed/events-1"})
  void aDamagedFeedIsBuiltAgain(String name) throws Exception {
    cluster.stop(0);

    Path file = cluster.dataDirectory(0).resolve("groups/" + group + "/kept-feed/" + name);
    byte[] bytes = Files.readAllBytes(file);
    bytes[7] ^= 1;
    Files.write(file, bytes);

    assertEquals(STEPS, restart());
  }
}
