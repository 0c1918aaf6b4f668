package io.github.skywalker.paxos.admin.gateway;

import static io.github.skywalker.paxos.admin.gateway.HttpCaller.assertProblem;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.skywalker.api.Node;
import io.github.skywalker.client.Client;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.admin.gateway.HttpCaller.Events;
import io.github.skywalker.util.Await;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A gateway beside a client, while its three nodes stop and its callers misbehave. */
@Tag("extended")
@Tag("real-time")
final class GatewayFaultsTest {
  private static final String DEPOSIT = "/shards/bank/commands/Deposit";
  private static final String BALANCE = "/shards/bank/queries/Balance";

  @TempDir Path directory;

  private ManagedCluster cluster;
  private Client client;
  private Gateway gateway;
  private HttpCaller caller;

  @BeforeEach
  void start() throws Exception {
    cluster = new ManagedCluster(directory, 3);
    cluster.managedOptions =
        managed ->
            managed
                .groupType(Bank.TYPE, group -> group.machine(Bank::new))
                .clientsMaySubscribe(true);
    Node node = cluster.startFirst(3).node(0);
    Await.seconds(60).until(() -> node.formats().isFinalized());
    node.shards("bank").create(Bank.TYPE, 2, 3).join();
    client = Client.connect(cluster.address(0), cluster.address(1), cluster.address(2));
    gateway =
        Gateway.start(client, GatewayOptions.onLoopback(0).withTimeout(Duration.ofSeconds(4)));
    caller = new HttpCaller(gateway);
  }

  @AfterEach
  void close() {
    gateway.close();
    client.close();
    cluster.close();
  }

  /**
   * Sends a deposit of 1 until its outcome is known, as a caller should, and returns the balance.
   */
  private static long deposit(HttpCaller through, String owner, String key) throws Exception {
    while (true) {
      HttpResponse<String> answer =
          through
              .with("Idempotency-Key", key)
              .post(DEPOSIT, "{'owner':'" + owner + "','amount':1}");
      if (!List.of(429, 503, 504).contains(answer.statusCode())) {
        assertEquals(200, answer.statusCode(), answer.body());
        return Long.parseLong(answer.body().replace("\"", ""));
      }
    }
  }

  private interface Disturbance {
    void run() throws Exception;
  }

  /** Each owner sends each deposit twice, and follows its events, while some steps are taken. */
  private void assertExactlyOnceDuring(List<Disturbance> steps) throws Exception {
    AtomicBoolean isOver = new AtomicBoolean();
    AtomicInteger done = new AtomicInteger();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> owners = new ArrayList<>();
      for (String owner : List.of("ann", "bob", "cyd", "dee")) {
        deposit(caller, owner, owner);
        Events events = caller.events("/shards/bank/events?key=" + owner + "&prefix=" + owner);
        owners.add(
            threads.submit(() -> {
              try (events) {
                for (long balance = 2; !isOver.get(); balance++, done.incrementAndGet()) {
                  assertEquals(balance, deposit(caller, owner, owner + balance));
                  assertEquals(1, deposit(caller, owner, owner));
                  JsonObject event = events.next().data();
                  assertTrue(event.has("value"), event.toString());
                  assertEquals(balance, event.getAsJsonObject("value").get("balance").getAsLong());
                }
              }
              return null;
            }));
      }
      try {
        for (Disturbance step : steps) {
          step.run();
          int goal = done.get() + 20;
          Await.seconds(60)
              .until(() -> done.get() >= goal || owners.stream().anyMatch(Future::isDone));
        }
      } finally {
        isOver.set(true);
      }
      for (Future<?> owner : owners) {
        owner.get();
      }
    }
  }

  @Test
  void nodesWithoutFeedsForClientsForbidPositionsAndStreams() throws Exception {
    cluster.managedOptions =
        managed -> managed.groupType(Bank.TYPE, group -> group.machine(Bank::new));
    for (int place : List.of(0, 1, 2)) {
      cluster.stop(place);
      cluster.start(place).ready().join();
    }
    deposit(caller, "ann", "first");

    HttpResponse<String> position = caller.post(BALANCE + "?position=true", "{'owner':'ann'}");
    HttpResponse<String> withoutKey = caller.get("/shards/bank/events");

    assertEquals(403, position.statusCode(), position.body());
    assertEquals(403, caller.get("/shards/bank/events?key=ann").statusCode());
    assertEquals(400, withoutKey.statusCode());
    assertEquals(-1, withoutKey.body().indexOf("/all"), withoutKey.body());
  }

  @Test
  void callsAndEventsOutlastARestartOfEachNode() throws Exception {
    List<Disturbance> steps = new ArrayList<>();
    for (int place : List.of(0, 1, 2)) {
      steps.add(() -> cluster.stop(place));
      steps.add(() -> cluster.start(place).ready().join());
    }
    assertExactlyOnceDuring(steps);
  }

  @Test
  void callsAndEventsFollowTwoSplits() throws Exception {
    Disturbance split = () -> cluster.catalog(0).splitShards("bank").get(3, TimeUnit.MINUTES);

    assertExactlyOnceDuring(List.of(split, split));

    String counts = caller.call("/shards/bank/queries/Accounts/all", "");
    List<JsonElement> all = JsonParser.parseString(counts).getAsJsonArray().asList();
    assertEquals(8, all.size());
    assertEquals(4, all.stream().mapToInt(JsonElement::getAsInt).sum());
  }

  @Test
  void aGatewayLearnsTheCommandsOfANewRelease() throws Exception {
    String close = "/shards/bank/commands/Close";
    assertEquals(1, deposit(caller, "ann", "first"));
    assertProblem(404, "not-found", caller.post(close, "{'owner':'ann'}"));

    cluster.managedOptions =
        managed -> managed.groupType(Bank.TYPE, group -> group.machine(Bank::next));
    for (int place = 0; place < 3; place++) {
      cluster.stop(place);
      cluster.start(place).ready().join();
    }

    Await.seconds(60).until(() -> caller.post(close, "{'owner':'ann'}").statusCode() == 204);
    assertEquals("null", caller.call(BALANCE, "{'owner':'ann'}"));
  }

  @Test
  void anUnknownOutcomeIsResolvedWithTheKey() throws Exception {
    assertEquals(1, deposit(caller, "ann", "first"));
    String shard = client.shards("bank").of("ann").name();
    int master = cluster.placeOf(cluster.catalog(0).layout().group(shard).orElseThrow().master());
    cluster.stop((master + 1) % 3);
    cluster.stop((master + 2) % 3);

    HttpResponse<String> answer =
        caller.with("Idempotency-Key", "second").post(DEPOSIT, "{'owner':'ann','amount':1}");

    // The command reaches the master unless that has noticed its loss first.
    boolean isUnknown = answer.statusCode() == 504;
    JsonObject problem =
        isUnknown
            ? assertProblem(504, "outcome-unknown", answer)
            : assertProblem(503, "unavailable", answer);
    assertEquals(isUnknown ? "UNKNOWN" : "NEVER", problem.get("fate").getAsString());
    HttpResponse<String> query = caller.post(BALANCE, "{'owner':'ann'}");
    assertProblem(503, "unavailable", query);
    assertEquals("1", query.headers().firstValue("Retry-After").get());
    assertEquals("'1'", caller.call(BALANCE + "?consistency=local", "{'owner':'ann'}"));

    cluster.start((master + 1) % 3);
    assertEquals(2, deposit(caller, "ann", "second"));
    assertEquals(3, deposit(caller, "ann", "third"));
  }

  @Test
  void aLargeBodyIsRefusedBeforeItIsSent() throws Exception {
    String head =
        "POST " + DEPOSIT + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n";

    assertTrue(caller.raw(head + "Content-Length: 9000000000\r\n\r\n").startsWith("HTTP/1.1 413"));
    assertTrue(
        caller
            .raw(
                head + "Transfer-Encoding: chunked\r\n\r\n7fffffff\r\n" + " ".repeat((1 << 20) + 1))
            .startsWith("HTTP/1.1 413"));
    assertTrue(
        caller.raw(head + "X: " + "x".repeat(20_000) + "\r\n\r\n").startsWith("HTTP/1.1 400"));
    assertTrue(
        caller.raw(head.replace("localhost", "other.test") + "\r\n").startsWith("HTTP/1.1 421"));
  }

  @Test
  void unfinishedBodiesCauseAnOverloadThatEndsWithTheirConnections() throws Exception {
    String unfinished =
        "POST %s HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: %s\r\n\r\n%s"
            .formatted(DEPOSIT, 1 << 20, " ".repeat((1 << 20) - 1));
    String query = "{'owner':'ann'}" + " ".repeat(100);
    List<Socket> sockets = new ArrayList<>();
    try {
      for (int i = 0; i < 64; i++) {
        sockets.add(new Socket(InetAddress.ofLiteral("127.0.0.1"), caller.port()));
        sockets.getLast().getOutputStream().write(unfinished.getBytes(UTF_8));
      }
      Await.seconds(30).until(() -> caller.post(BALANCE, query).statusCode() == 429);
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
    Await.seconds(30).until(() -> caller.post(BALANCE, query).statusCode() == 200);
  }
}
