package io.github.skywalker.examples.journey.server.managed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.KeyspaceListener;
import io.github.skywalker.examples.journey.store.CommandReport;
import io.github.skywalker.examples.journey.store.DatabaseDirectory;
import io.github.skywalker.examples.journey.store.GroupEvents;
import io.github.skywalker.examples.journey.store.ManagedReplica;
import io.github.skywalker.examples.journey.store.Proposal;
import io.github.skywalker.examples.journey.store.RoutedProposal;
import io.github.skywalker.examples.journey.store.RoutedReads;
import io.github.skywalker.examples.journey.store.SlotScope;
import io.github.skywalker.examples.journey.store.SlotSteps;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the order of tracked reads and events, with a replica that the test drives. */
class GroupWatchTest {

  private static final long CLIENT = (5L << CommandReport.CLIENT_BITS) + 1;
  private static final long OTHER_SERVER = (6L << CommandReport.CLIENT_BITS) + 1;

  private final List<String> told = new ArrayList<>();
  private final List<String> counted = new ArrayList<>();
  private ManagedReplica replica;
  private GroupWatch watch;

  private final class Clients implements Audience, KeyspaceListener, CommandReport.Receiver {
    @Override
    public Set<GroupEvents.Kind> wanted() {
      return Set.of(GroupEvents.Kind.CHANGES, GroupEvents.Kind.FLUSHED);
    }

    @Override
    public KeyspaceListener listener() {
      return this;
    }

    @Override
    public void messagesLost() {}

    @Override
    public int receivers(byte[] channel, boolean isSharded) {
      return 0;
    }

    @Override
    public long server() {
      return CommandReport.serverOf(CLIENT);
    }

    @Override
    public CommandReport.Receiver statistics() {
      return this;
    }

    @Override
    public void expired(long keys) {}

    @Override
    public boolean tracks(long client) {
      return true;
    }

    @Override
    public void invalidate(byte[] key, long reader) {
      told.add("invalidate " + Bytes.text(key));
    }

    @Override
    public void changed(byte[] key, long writer) {
      told.add("changed " + Bytes.text(key));
    }

    @Override
    public void read(byte[] key, long reader) {
      told.add("read " + Bytes.text(key));
    }

    @Override
    public void flushed() {
      told.add("all");
    }

    @Override
    public void lookedUp(int hits, int misses) {}

    @Override
    public void executed(String name, byte[][] words, long nanos, boolean hasFailed) {
      counted.add(name);
    }

    @Override
    public void wasSlow(long client, byte[][] words, long nanos) {}
  }

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    replica =
        ManagedReplica.open(new DatabaseDirectory(directory, 1), 0, 1, new ManagedReplica.Shared());
    Node node =
        (Node)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Node.class},
                (proxy, query, arguments) ->
                    CompletableFuture.completedFuture(replica.query((byte[]) arguments[1])));
    watch = new GroupWatch(node, 0, new Clients(), () -> {});
    execute(SlotSteps.found(1, 1));
  }

  @AfterEach
  void close() throws IOException {
    replica.database().close();
  }

  private void execute(byte[] value) throws IOException {
    replica.execute(
        new Execution(
            0, replica.executedUpTo() + 1, 1, ByteBuffer.wrap(value), Instant.ofEpochSecond(1000)));
  }

  private static byte[][] words(String line) {
    return Stream.of(line.split(" ", -1)).map(Bytes::of).toArray(byte[][]::new);
  }

  /** Executes commands in one instance. */
  private void run(long client, String... lines) throws IOException {
    Proposal commands = new Proposal().from(client);
    Stream.of(lines).forEach(line -> commands.add(words(line), false));
    execute(
        RoutedProposal.encode(
            List.of(
                new RoutedProposal.Part(
                    SlotScope.ALL, replica.slots().fence(), commands.encode()))));
  }

  /** Reads a key. The result passes the answer to the watch. */
  private Runnable read(String key) throws IOException {
    RoutedReads.Read read =
        new RoutedReads.Read(RoutedReads.Kind.RESP2, SlotScope.NONE, 0, words("GET " + key));
    long position =
        RoutedReads.decode(replica.query(RoutedReads.encode(List.of(List.of(read))))).position();
    return () -> watch.track(List.of(Bytes.of(key)), CLIENT, position);
  }

  private void deliver() {
    watch.ask(ReadConsistency.LOCAL).join();
  }

  @Test
  void aReadAheadOfTheEventsIsTrackedBetweenTheChangesAroundIt() throws IOException {
    run(OTHER_SERVER, "SET a 1");
    read("a").run();
    run(OTHER_SERVER, "SET a 2");
    read("a").run();
    deliver();

    assertEquals(List.of("changed a", "read a", "changed a", "read a"), told);
  }

  @Test
  void aReadBehindTheEventsIsInvalidatedIfItsKeyHasChangedSince() throws IOException {
    run(OTHER_SERVER, "SET b 1");
    List<Runnable> answers = List.of(read("a"), read("b"));
    run(OTHER_SERVER, "SET a 1");
    deliver();
    answers.forEach(Runnable::run);

    assertEquals(List.of("changed b", "changed a", "invalidate a", "read b"), told);
  }

  @Test
  void onlyMarkedReadsInTheLogAreTrackedAndOnlyOwnCommandsAreCounted() throws IOException {
    run(CLIENT | CommandReport.TRACKED, "SET a 1", "GET a", "SET a 2");
    run(CLIENT, "EXISTS b");
    run(OTHER_SERVER, "STRLEN b");
    watch.executed(replica);
    deliver();

    assertEquals(List.of("changed a", "read a", "changed a"), told);
    assertEquals(List.of("set", "get", "set", "exists"), counted);
  }

  @Test
  void aGapInTheEventsInvalidatesAllKeys(@TempDir Path checkpoint) throws Exception {
    read("a").run();
    Runnable late = read("b");
    run(OTHER_SERVER, "MSET a 1 b 1");
    try (Checkpoint.Snapshot snapshot = replica.checkpoint().orElseThrow().capture()) {
      snapshot.writeTo(checkpoint);
    }
    replica.checkpoint().orElseThrow().restore(replica.executedUpTo(), checkpoint);
    deliver();
    late.run();

    assertEquals(List.of("read a", "all", "invalidate b"), told);
  }

  @Test
  void tooManyChangesInOneInstanceInvalidateAllKeys() throws IOException {
    run(
        OTHER_SERVER,
        IntStream.range(0, 80)
            .mapToObj(i -> "SET " + i + "k".repeat(60_000) + " 1")
            .toArray(String[]::new));
    deliver();

    assertEquals(List.of("all"), told);
  }

  @Test
  void theEndOfTheGroupInvalidatesAllKeys() throws IOException {
    Runnable late = read("a");
    watch.end();
    late.run();

    assertEquals(List.of("all", "invalidate a"), told);
  }
}
