package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.keyspace.CommandClient;
import io.github.skywalker.examples.journey.keyspace.KeyspaceListener;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that a command has the same effects on the server of its client and on the others. */
class AbsentClientTest {
  private static final long CLIENT = 7;
  private static final int PROPOSALS = 400;

  /** Notes the reports that it gets. */
  private static final class Client implements CommandClient {
    final List<String> reports = new ArrayList<>();

    @Override
    public long id() {
      return CLIENT;
    }

    @Override
    public void calledByScript(int database, byte[][] words) {
      reports.add("script in " + database);
    }

    @Override
    public void read(List<byte[]> keys) {}

    @Override
    public void lookedUp(int hits, int misses) {
      reports.add(hits + " hits, " + misses + " misses");
    }

    @Override
    public void executed(String name, byte[][] words, long nanos, boolean hasFailed) {
      reports.add(name + (hasFailed ? " failed" : ""));
    }
  }

  private final Client client = new Client();

  @TempDir Path directory;

  private SlotGroup managedGroup() throws IOException {
    SlotGroup group = new SlotGroup(directory);
    group
        .servers
        .get(0)
        .listen(
            new ManagedReplica.Listener() {
              @Override
              public CommandClient caller(long id) {
                return client;
              }
            });
    group.step(SlotSteps.found(1, 1));
    return group;
  }

  private static byte[][] inScript(String... command) {
    Stream<String> script = Stream.of("eval", "return redis.pcall(unpack(ARGV))", "0");
    return Replica.words(Stream.concat(script, Arrays.stream(command)).toArray(String[]::new));
  }

  /** Returns a command, a script and a transaction. */
  private static Proposal next(Supplier<String[]> commands, long connection, boolean resp3) {
    Proposal queued = new Proposal().from(connection);
    queued.add(Replica.words(commands.get()), resp3).add(inScript(commands.get()), resp3);
    return new Proposal()
        .from(connection)
        .add(Replica.words(commands.get()), resp3)
        .add(inScript(commands.get()), resp3)
        .addTransaction(queued);
  }

  static Stream<Supplier<String[]>> generators() {
    return Stream.of(
        new CommandGenerator(3)::next,
        new CommandGenerator(3, false, "geo-and-hyperloglog-templates.txt")::next,
        new StreamGenerator(3, false)::next);
  }

  /** {@link SlotGroup} compares the outputs and the events of each instance. */
  @ParameterizedTest
  @MethodSource("generators")
  void theReplicasOfAManagedGroupStayEqual(Supplier<String[]> generator) throws IOException {
    try (SlotGroup group = managedGroup()) {
      group.run(SlotScope.EACH, "config set notify-keyspace-events KEAmn");
      for (int i = 0; i < PROPOSALS; i++) {
        group.time++;
        long marks =
            (i % 5 == 0 ? 0 : CommandReport.DIRECT) | (i % 2 == 0 ? 0 : CommandReport.TRACKED);
        Proposal commands = next(generator, CLIENT | marks, i % 3 == 0);
        assertNotNull(group.route(SlotScope.ALL, group.state().fence(), commands));
      }
      group.assertEqualReplicas();
      assertTrue(client.reports.size() > PROPOSALS);
    }
  }

  @Test
  void theReplicasOfAStaticGroupStayEqual() throws IOException {
    Supplier<String[]> generator = new CommandGenerator(4)::next;
    try (Replica own = new Replica(directory.resolve("own"), Replica.LARGE_CACHE);
        Replica other = new Replica(directory.resolve("other"), Replica.LARGE_CACHE)) {
      own.database.listen(
          new KeyspaceListener() {
            @Override
            public CommandClient caller(long id) {
              return client;
            }
          });
      for (int i = 0; i < PROPOSALS; i++) {
        other.time = ++own.time;
        byte[] value = next(generator, CLIENT, i % 3 == 0).encode();
        assertEquals(own.execute(value).toString(), other.execute(value).toString());
      }
      assertEquals(own.digest(), other.digest());
      assertTrue(client.reports.size() > PROPOSALS);
    }
  }

  @Test
  void theLookupOfSetWithGetIsReportedOnceAndOnlyToItsClient() throws IOException {
    Proposal commands =
        new Proposal()
            .from(CLIENT | CommandReport.DIRECT)
            .add(Replica.words("set", "key", "old", "get"), false)
            .add(inScript("set", "key", "new", "get"), false)
            .from(Proposal.ANONYMOUS)
            .add(Replica.words("set", "key", "last", "get"), false);
    try (SlotGroup group = managedGroup()) {
      assertEquals(
          "$-1\r\n$3\r\nold\r\n$3\r\nnew\r\n",
          String.valueOf(group.route(SlotScope.ALL, group.state().fence(), commands)));
      group.assertEqualReplicas();
    }
    assertEquals(
        List.of("0 hits, 1 misses", "set", "script in 0", "1 hits, 0 misses", "set", "eval"),
        client.reports);
  }
}
