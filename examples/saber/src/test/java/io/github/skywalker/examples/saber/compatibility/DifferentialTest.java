package io.github.skywalker.examples.saber.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.examples.saber.testing.ApacheServer;
import io.github.skywalker.examples.saber.testing.Call;
import io.github.skywalker.examples.saber.testing.Ensemble;
import io.github.skywalker.examples.saber.testing.LocalCluster;
import io.github.skywalker.examples.saber.testing.RawClient;
import io.github.skywalker.examples.saber.tree.Tree;
import io.github.skywalker.examples.saber.wire.Decoder;
import io.github.skywalker.examples.saber.wire.Encoder;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.CheckVersionRequest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends the same requests to Apache ZooKeeper and to saber, and compares all frames.
 *
 * <p>Times are ignored, and zxids are compared by their order. {@code -Dseeds=N} runs more
 * requests.
 */
@Tag("extended")
@Tag("real-time")
class DifferentialTest {

  private static final int SEEDS =
      Integer.getInteger("seeds", Boolean.getBoolean("long") ? 1000 : 6);

  private static ApacheServer apache;
  private static LocalCluster saber;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    // The deletion of an empty container takes a zxid, and the embedded ZooKeeper deletes none.
    String noDeletions = "znode.container.checkIntervalMs=86400000";
    saber = LocalCluster.start(directory.resolve("saber"), 1, LocalCluster.LONG_LEASE, noDeletions);
    apache = ApacheServer.start(directory.resolve("apache"));
  }

  @AfterAll
  static void stop() throws IOException {
    apache.close();
    saber.close();
  }

  @Test
  void generatedRequestsHaveEqualResultsEventsAndStats() throws Exception {
    Set<Object> missing =
        new HashSet<>(
            List.of(
                Code.NONODE,
                Code.NOAUTH,
                Code.BADVERSION,
                Code.NODEEXISTS,
                Code.NOTEMPTY,
                Code.NOCHILDRENFOREPHEMERALS,
                Code.INVALIDACL,
                Code.BADARGUMENTS,
                Code.NOWATCHER,
                Code.MARSHALLINGERROR,
                EventType.NodeCreated,
                EventType.NodeDeleted,
                EventType.NodeDataChanged,
                EventType.NodeChildrenChanged));
    for (int seed = 0; seed < SEEDS; seed++) {
      List<String> expected = play(apache, seed);
      List<String> actual = play(saber, seed);
      for (int i = 0; i < expected.size(); i++) {
        List<String> around =
            expected.subList(Math.max(0, i - 3), Math.min(expected.size(), i + 4));
        String where = "seed " + seed + ", line " + i;
        assertEquals(
            expected.get(i),
            actual.get(i),
            () -> where + ", within\n" + String.join("\n", around) + "\n");
      }
      missing.removeIf(
          outcome -> expected.stream().anyMatch(line -> line.contains(outcome.toString())));
    }
    assertEquals(Set.of(), missing, "outcomes that no request had");
  }

  /**
   * Three sessions take turns. Each turn is a pipeline of requests, a login or a new connection.
   */
  private static List<String> play(Ensemble server, int seed) throws IOException {
    Random random = new Random(seed);
    CallGenerator generator = new CallGenerator(random, "/" + seed);
    Transcript transcript = new Transcript();
    RawClient[] clients = new RawClient[3];
    long[] seen = new long[clients.length];
    for (int i = 0; i < clients.length; i++) {
      clients[i] = RawClient.open(server.address(1));
      transcript.addSession(clients[i].session());
    }
    exchange(transcript, clients[0], List.of(Call.create("/" + seed, null)), false);
    for (int turn = 0; turn < 80; turn++) {
      int i = random.nextInt(clients.length);
      switch (random.nextInt(20)) {
        case 0, 1 ->
            exchange(
                transcript,
                clients[i],
                List.of(Call.login(CallGenerator.USERS.get(random.nextInt(2)))),
                false);
        case 2, 3 -> {
          exchange(transcript, clients[i], List.of(Call.PING), false);
          try (RawClient old = clients[i]) {
            clients[i] = RawClient.resume(server.address(1), old.session(), seen[i]);
          }
          transcript.addSession(clients[i].session());
          exchange(transcript, clients[i], List.of(generator.watches().apply(seen[i])), false);
        }
        case 4 -> {
          collectEvents(transcript, clients, false);
          end(transcript, clients[i]);
          clients[i] = RawClient.open(server.address(1));
          transcript.addSession(clients[i].session());
          collectEvents(transcript, clients, true);
        }
        default ->
            seen[i] =
                exchange(
                    transcript,
                    clients[i],
                    Stream.generate(generator::next).limit(1 + random.nextInt(16)).toList(),
                    false);
      }
    }
    collectEvents(transcript, clients, false);
    for (RawClient client : clients) {
      end(transcript, client);
    }
    return transcript.lines();
  }

  /** ZooKeeper deletes the ephemeral nodes of a session in no particular order. */
  private static void end(Transcript transcript, RawClient client) throws IOException {
    exchange(transcript, client, List.of(Call.CLOSE), true);
    client.expectEnd();
    client.close();
  }

  private static void collectEvents(Transcript transcript, RawClient[] clients, boolean sort)
      throws IOException {
    for (RawClient client : clients) {
      exchange(transcript, client, List.of(Call.PING), sort);
    }
  }

  private static long exchange(
      Transcript transcript, RawClient client, List<Call> calls, boolean sortEvents)
      throws IOException {
    calls.forEach(client::send);
    long zxid = 0;
    for (Call call : calls) {
      zxid = transcript.receive(client, call, sortEvents);
    }
    return zxid;
  }

  @Test
  void unusualRequestsHaveEqualResults() throws Exception {
    for (Call call :
        List.of(
            new Call(999, null),
            new Call(OpCode.auth, new AuthPacket(0, "other", new byte[1])),
            new Call(OpCode.auth, new AuthPacket(0, "ip", new byte[1])),
            new Call(OpCode.check, new CheckVersionRequest("/", 7)),
            Call.create("/", null),
            Call.create("", null),
            Call.create("//a", null),
            Call.get(""),
            Call.set(Tree.CONFIG, null),
            Call.get("/zookeeper/quota"),
            Call.get(Tree.CONFIG))) {
      assertEquals(codeOf(apache, call), codeOf(saber, call), call.toString());
    }
    assertEquals(
        apache.connect().exists("/zookeeper", false), saber.connect().exists("/zookeeper", false));
  }

  private static Code codeOf(Ensemble server, Call call) throws IOException {
    try (RawClient client = RawClient.open(server.address(1))) {
      Code code = client.call(call).code();
      try (RawClient again = RawClient.resume(server.address(1), client.session(), 0)) {
        again.succeed(Call.CLOSE);
      }
      return code;
    }
  }

  /** Clients before ZooKeeper 3.4, and ClickHouse before 2024, omit the last field. */
  @Test
  void theReplyToAConnectRequestHasTheFormOfTheRequest() throws Exception {
    for (byte[] password : new byte[][] {new byte[16], new byte[0], null}) {
      for (long session : List.of(0L, 12_345L)) {
        for (int flagBytes = 0; flagBytes <= 2; flagBytes++) {
          Encoder request = new Encoder().putInt(0).putLong(0).putInt(9000).putLong(session);
          byte[] fields = request.putBuffer(password).toArray();
          byte[] frame = Arrays.copyOf(fields, fields.length + flagBytes);
          assertEquals(greeting(apache, frame), greeting(saber, frame), Arrays.toString(frame));
        }
      }
    }
  }

  private static List<Object> greeting(Ensemble server, byte[] frame) throws IOException {
    try (RawClient client = new RawClient(server.address(1))) {
      client.sendBytes(new Encoder().putBuffer(frame).toArray());
      Decoder in = client.frame();
      List<Object> fields = new ArrayList<>(List.of(in.readInt("version"), in.readInt("timeout")));
      boolean isOpen = in.readLong("session") != 0;
      fields.addAll(List.of(isOpen, in.readBuffer("password").length));
      while (in.hasMore()) {
        fields.add(in.readByte("flag"));
      }
      if (isOpen) {
        client.succeed(Call.CLOSE);
      }
      return fields;
    }
  }

  @Test
  void oldFormsAndInvalidArgumentsHaveEqualResults() throws Exception {
    List<String> differences = new ArrayList<>();
    for (Ensemble server : List.of(apache, saber)) {
      assertEquals(Code.OK, codeOf(server, Call.create(RequestForms.ROOT, null)));
    }
    for (RequestForms.Form form : RequestForms.all()) {
      String expected = outcome(apache, form);
      String actual = outcome(saber, form);
      if (!expected.equals(actual)) {
        differences.add(form.name() + ": " + expected + " in ZooKeeper, " + actual + " in saber");
      }
    }
    assertEquals("", String.join("; ", differences));
  }

  /** Returns the code and the length of the reply. */
  private static String outcome(Ensemble server, RequestForms.Form form) throws IOException {
    try (RawClient client = RawClient.open(server.address(1))) {
      client.sendBytes(new Encoder().putBuffer(form.frame()).toArray());
      RawClient.Reply reply = client.receive();
      int bytes = 0;
      for (; reply.body().hasMore(); bytes++) {
        reply.body().readByte("any");
      }
      return reply.code() + " with " + bytes + " bytes";
    } catch (EOFException closed) {
      return "closed";
    }
  }

  @Test
  void theMonitoringCommandsHaveTheFormatsOfZooKeeper() throws Exception {
    apache.connect();
    saber.connect();
    for (String word : List.of("ruok", "isro", "srvr", "stat", "cons")) {
      assertEquals(shapes(apache.ask(1, word)), shapes(saber.ask(1, word)), word);
    }
    Set<String> unknown = shapes(saber.ask(1, "mntr"));
    unknown.removeAll(shapes(apache.ask(1, "mntr")));
    // A single ZooKeeper has no quorum, none has a limit for its tree, and only older ones count
    // slow syncs.
    assertEquals(
        Set.of(
            "zk_quorum_size\tN",
            "zk_fsync_threshold_exceed_count\tN",
            "zk_tree_bytes\tN",
            "zk_tree_limit_bytes\tN"),
        unknown);
  }

  private static Set<String> shapes(String answer) {
    return answer
        .lines()
        .map(line ->
            line.replaceAll("3\\.\\d+\\..*, built on .*", "VERSION")
                .replaceAll("lop=\\w+", "lop=")
                .replaceAll("0x\\p{XDigit}+|-?[\\d.]+", "N"))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
