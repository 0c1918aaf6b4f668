package io.github.skywalker.examples.saber.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.examples.saber.testing.ApacheServer;
import io.github.skywalker.examples.saber.testing.Await;
import io.github.skywalker.examples.saber.testing.Ensemble;
import io.github.skywalker.examples.saber.testing.LocalCluster;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the monitoring commands with those of Apache ZooKeeper. */
@Tag("extended")
@Tag("real-time")
class MonitoringTest {

  private static final String ALL_WORDS = "4lw.commands.whitelist=*";
  private static final String ODD_PATH = "/\"grün\": <b>";

  private final int httpPort = FreePorts.find();

  @TempDir Path directory;

  private LocalCluster startSaber() throws Exception {
    return LocalCluster.start(
        directory.resolve("saber"),
        1,
        LocalCluster.LONG_LEASE,
        ALL_WORDS,
        "admin.serverAddress=127.0.0.1",
        "admin.serverPort=" + httpPort);
  }

  /** Opens a session with an ephemeral node and each kind of watch, and returns its id. */
  private static long use(Ensemble server) throws Exception {
    ZooKeeper client = server.connect();
    client.create("/lock", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
    client.getData("/lock", event -> {}, null);
    client.exists(ODD_PATH, event -> {});
    client.getChildren("/", event -> {});
    client.addWatch("/tree", event -> {}, AddWatchMode.PERSISTENT_RECURSIVE);
    return client.getSessionId();
  }

  private static List<String> lines(Ensemble server, String word, long session) throws IOException {
    return server.ask(1, word).replace(Long.toHexString(session), "ID").lines().sorted().toList();
  }

  private static List<String> withoutNumbers(List<String> lines) {
    return lines.stream()
        .filter(line -> !line.contains(" expire at "))
        .map(line -> line.replaceAll("\\d+", "N"))
        .sorted()
        .toList();
  }

  @Test
  void theFourLetterWordsAnswerAsInZooKeeper() throws Exception {
    try (ApacheServer apache = ApacheServer.start(directory.resolve("apache"));
        LocalCluster saber = startSaber()) {
      long theirs = use(apache);
      long ours = use(saber);
      for (String word : List.of("wchs", "wchc", "wchp", "crst", "srst")) {
        assertEquals(lines(apache, word, theirs), lines(saber, word, ours), word);
      }
      for (String word : List.of("dump", "dirs")) {
        assertEquals(
            new HashSet<>(withoutNumbers(lines(apache, word, theirs))),
            new HashSet<>(withoutNumbers(lines(saber, word, ours))),
            word);
      }
      assertTrue(saber.metric(1, "packets_received") < 6, "the reset forgets the six requests");
      assertFalse(saber.ask(1, "cons").contains("recved=6"));
    }
  }

  private HttpURLConnection request(String path) throws IOException {
    return (HttpURLConnection)
        URI.create("http://127.0.0.1:" + httpPort + path).toURL().openConnection(Proxy.NO_PROXY);
  }

  private String get(String path) throws IOException {
    try (var body = request(path).getInputStream()) {
      return new String(body.readAllBytes(), UTF_8);
    }
  }

  private JsonObject json(String command) throws IOException {
    return JsonParser.parseString(get("/commands/" + command)).getAsJsonObject();
  }

  @Test
  void theHttpCommandsHaveTheFieldsOfZooKeeper() throws Exception {
    try (ApacheServer apache = ApacheServer.start(directory.resolve("apache"));
        LocalCluster saber = startSaber()) {
      use(apache);
      long session = use(saber);
      Set<String> unknown = new HashSet<>();
      for (var each : json("").getAsJsonArray("commands")) {
        String name = each.getAsString();
        JsonObject answer = json(name);
        assertTrue(answer.get("error").isJsonNull(), name);
        if (!name.equals("leader")) { // A single ZooKeeper has none.
          Map<String, Object> expected = apache.command(name);
          answer.keySet().stream().filter(key -> !expected.containsKey(key)).forEach(unknown::add);
        }
      }
      assertEquals(
          Set.of(
              "quorum_size",
              "fsync_threshold_exceed_count",
              "secure_client_port",
              "tree_bytes",
              "tree_limit_bytes"),
          unknown);
      assertEquals(
          session,
          json("wchp").getAsJsonObject("path_to_session_ids").getAsJsonArray(ODD_PATH).getAsLong());
      assertTrue(get("/commands/ruok/?x=1").contains("\"error\" : null"));
      assertEquals(404, request("/commands/nothing").getResponseCode());
      assertEquals(404, request("/ruok").getResponseCode());
    }
  }

  @Test
  void theValuesForAlertsFollowTheDeathOfTheLeader() throws Exception {
    try (LocalCluster saber =
        LocalCluster.start(directory, 3, "masterLease=3000", "snapCount=20")) {
      int first = saber.master();
      Await.until("both followers count", () -> saber.metric(first, "synced_followers") == 2);
      long changes = saber.metric(saber.after(first), "looking_count");
      saber.stop(first);
      int next = saber.after(first);
      int last = saber.after(next);
      Await.until(
          "a new leader",
          () ->
              LocalReplica.of(saber.node(next), 0).isMaster()
                  || LocalReplica.of(saber.node(last), 0).isMaster());
      int second = LocalReplica.of(saber.node(next), 0).isMaster() ? next : last;
      Await.until("one follower counts", () -> saber.metric(second, "learners") == 1);
      Await.until(
          "the change counts", () -> saber.metric(saber.after(first), "looking_count") > changes);
      saber.node(second).control().local().checkpoint(0).get();
      for (String name :
          List.of("cnt_election_time", "cnt_fsynctime", "cnt_snapshottime", "commit_count")) {
        Await.until(name + " has risen", () -> saber.metric(second, name) > 0);
      }
      assertEquals(0, saber.metric(second, "pending_syncs"));
    }
  }
}
