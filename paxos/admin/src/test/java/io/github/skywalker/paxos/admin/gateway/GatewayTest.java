package io.github.skywalker.paxos.admin.gateway;

import static io.github.skywalker.paxos.admin.gateway.HttpCaller.assertProblem;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.skywalker.api.ClientPolicy;
import io.github.skywalker.api.Node;
import io.github.skywalker.client.Client;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.admin.gateway.HttpCaller.Event;
import io.github.skywalker.paxos.admin.gateway.HttpCaller.Events;
import io.github.skywalker.util.Await;
import java.net.InetSocketAddress;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two gateways of three nodes: one in a node, and one beside a client. */
@Tag("real-time")
final class GatewayTest {
  static final String SAMPLE =
      "{'at':'2030-12-31T23:59:00Z','byName':{'a':'-9223372036854775808'},"
          + "'byNumber':[{'key':7,'value':true}],'bytes':'AP8=','colour':'RED',"
          + "'figure':{'Circle':{'radius':1.5}},'huge':'123456789012345678901234567890',"
          + "'id':'123e4567-e89b-12d3-a456-426614174000','note':null,"
          + "'price':'0.10000000000000000001','tree':{'children':[{'children':[]}]}}";

  private static final String DEPOSIT = "/shards/bank/commands/Deposit";
  private static final String BALANCE = "/shards/bank/queries/Balance";

  /** The actions that the policy refuses, as "CLIENT ACTION". */
  private static final Set<String> DENIED = ConcurrentHashMap.newKeySet();

  @TempDir static Path directory;

  private static ManagedCluster cluster;
  private static Client client;
  private static Gateway inNode;
  private static Gateway besideClient;
  private static HttpCaller first;
  private static HttpCaller second;

  @BeforeAll
  static void start() throws Exception {
    ClientPolicy policy =
        (name, action, group) ->
            !DENIED.contains(name + " " + action)
                && !group.equals("secret")
                && (name.isEmpty() || group.startsWith(name));
    cluster = new ManagedCluster(directory, 3);
    cluster.managedOptions =
        managed ->
            managed
                .groupType(Bank.TYPE, group -> group.machine(Bank::new))
                .clientPolicy(policy)
                .clientsMaySubscribe(true);
    Node node = cluster.startFirst(3).node(0);
    Await.seconds(60).until(() -> node.formats().isFinalized());
    var created =
        List.of(
            node.shards("bank").create(Bank.TYPE, 2, 3),
            node.group("shop/till 1").create(Bank.TYPE, 3),
            node.group("secret").create(Bank.TYPE, 3),
            node.group("plain").create(ManagedCluster.TYPE, 3));
    created.forEach(each -> each.join());
    client = Client.connect(cluster.address(1));
    inNode =
        Gateway.start(node, GatewayOptions.onLoopback(0).withOrigins(List.of("https://a.test")));
    besideClient = Gateway.start(client, GatewayOptions.onLoopback(0));
    first = new HttpCaller(inNode);
    second = new HttpCaller(besideClient);
  }

  @AfterAll
  static void close() {
    inNode.close();
    besideClient.close();
    client.close();
    cluster.close();
  }

  @Test
  void aCommandReachesTheShardThatTheJavaClientUses() throws Exception {
    for (int i = 0; i < 4; i++) {
      String owner = "Z\u00fcrich " + i;
      assertEquals("'5'", first.call(DEPOSIT, "{'owner':'" + owner + "','amount':5}"));
      assertEquals(
          "",
          second.call("/shards/bank/commands/Withdraw", "{'owner':'" + owner + "','amount':'2'}"));
      assertEquals(
          3, Bank.SERVICE.on(client.shards("bank")).query(new Bank.Balance(owner)).join().get());
    }
    assertEquals("null", second.call(BALANCE + "?consistency=local", "{'owner':'nobody'}"));
    assertTrue(first.call("/shards/bank/queries/Accounts/all", "").matches("\\[\\d+,\\d+]"));
    assertTrue(second.call("/shards/bank/queries/Accounts?key=x", "{}").matches("\\d+"));
    assertEquals(
        "'1'", second.call("/groups/shop%2Ftill%201/commands/Deposit", "{'owner':'a','amount':1}"));
  }

  @Test
  void malformedUtf8IsRefusedButTheReplacementCharacterIsText() throws Exception {
    byte[] latin1 = "{\"owner\":\"Z\u00fcrich\"}".getBytes(ISO_8859_1);
    HttpRequest.Builder malformed =
        first
            .request(BALANCE)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofByteArray(latin1));

    assertProblem(400, "invalid", HttpCaller.send(malformed));
    assertEquals("null", first.call(BALANCE, "{'owner':'Z\ufffdrich'}"));
  }

  @Test
  void largeNumbersAndAllOtherTypesKeepTheirValues() throws Exception {
    assertEquals(
        "'9007199254740993'", first.call(DEPOSIT, "{'owner':'rich','amount':9007199254740993}"));
    assertEquals(
        JsonParser.parseString(SAMPLE),
        JsonParser.parseString(
            second.call("/shards/bank/queries/Echo", "{'owner':'a','sample':" + SAMPLE + "}")));
    assertProblem(
        400, "invalid", first.post(DEPOSIT, "{'owner':'rich','amount':9223372036854775808}"));
  }

  @Test
  void aKeyIsExecutedOnceThroughAnyGateway() throws Exception {
    String deposit = "{'owner':'once','amount':1}";
    assertEquals("'1'", first.with("Idempotency-Key", "k1").call(DEPOSIT, deposit));
    assertEquals("'2'", first.call(DEPOSIT, deposit));

    assertEquals("'1'", second.with("Idempotency-Key", "\"k1\"").call(DEPOSIT, deposit));
    try (Gateway later = Gateway.start(cluster.node(2), GatewayOptions.onLoopback(0))) {
      HttpCaller again = new HttpCaller(later).with("Idempotency-Key", "k1");
      assertEquals("'1'", again.call(DEPOSIT, "{ 'amount':'1', 'owner':'once' }"));
      assertProblem(422, "key-reused", again.post(DEPOSIT, "{'owner':'once','amount':7}"));
    }

    assertEquals("'2'", first.call(BALANCE, "{'owner':'once'}"));
    assertProblem(
        400, "invalid", first.with("Idempotency-Key", "k".repeat(256)).post(DEPOSIT, deposit));
  }

  @Test
  void aRefusalHasItsRecord() throws Exception {
    JsonObject problem =
        assertProblem(
            409,
            "refused",
            second.post("/shards/bank/commands/Withdraw", "{'owner':'poor','amount':1}"));
    assertEquals(JsonParser.parseString("{'TooLittle':{'balance':'0'}}"), problem.get("refusal"));
    assertEquals("NEVER", problem.get("fate").getAsString());
  }

  @Test
  void anExceptionOfTheMachineIsAFailure() throws Exception {
    String green = "{'owner':'a','sample':" + SAMPLE.replace("RED", "GREEN") + "}";
    assertProblem(500, "failed", second.post("/shards/bank/queries/Echo", green));
  }

  @Test
  void aWrongRequestIsExplained() throws Exception {
    for (HttpCaller caller : List.of(first, second)) {
      assertDetail(
          404, "not-found", "[Deposit, Withdraw]", caller.post("/shards/bank/commands/Pay", "{}"));
      assertDetail(404, "not-found", "/groups/NAME", caller.get("/"));
      assertDetail(404, "not-found", "no description", caller.get("/groups/plain/openapi.json"));
      assertProblem(404, "not-found", caller.get("/groups/missing/openapi.json"));
      assertProblem(404, "not-found", caller.get("/shards/missing/openapi.json"));
      assertDetail(400, "invalid", "amount", caller.post(DEPOSIT, "{'owner':'a'}"));
      assertDetail(400, "invalid", "amont", caller.post(DEPOSIT, "{'owner':'a','amont':1}"));
      assertDetail(400, "invalid", "malformed", caller.post(DEPOSIT, "{'owner':"));
      assertDetail(400, "invalid", "kye", caller.post(BALANCE + "?kye=a", "{'owner':'a'}"));
      assertDetail(400, "invalid", "Omit", caller.post(BALANCE + "?key=b", "{'owner':'a'}"));
      assertDetail(400, "invalid", "/all", caller.post("/shards/bank/queries/Accounts", ""));
      assertDetail(405, "wrong-method", "POST", caller.get(DEPOSIT));
      assertProblem(
          415,
          "not-json",
          HttpCaller.send(caller.request(DEPOSIT).POST(BodyPublishers.ofString("{}"))));
    }
  }

  private static void assertDetail(
      int status, String type, String part, HttpResponse<String> answer) {
    assertTrue(
        assertProblem(status, type, answer).get("detail").getAsString().contains(part),
        answer.body());
  }

  @Test
  void deepAndLargeInputIsRefused() throws Exception {
    String deep = SAMPLE.replace("{'children':[]}", "{'children':[".repeat(50_000));
    assertDetail(
        400,
        "invalid",
        "levels",
        first.post("/shards/bank/queries/Echo", "{'owner':'a','sample':" + deep));
    assertProblem(413, "too-large", first.post(DEPOSIT, " ".repeat((1 << 20) + 1)));
  }

  @Test
  void pipelinedRequestsAreAnsweredInOrder() throws Exception {
    String body = "{\"owner\":\"piped\",\"amount\":1}";
    String head =
        "POST %s HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: %s\r\n"
            .formatted(DEPOSIT, body.length());

    String answers =
        second.raw((head + "\r\n" + body).repeat(2) + head + "Connection: close\r\n\r\n" + body);

    assertEquals(
        List.of("\"1\"", "\"2\"", "\"3\""),
        Pattern.compile("\"\\d\"").matcher(answers).results().map(MatchResult::group).toList());
  }

  @Test
  void aStreamContinuesAfterAQueryOrItsLastEvent() throws Exception {
    String events = "/shards/bank/events?key=fed&prefix=fed";
    first.call(DEPOSIT, "{'owner':'fed','amount':1}");
    String position =
        second
            .post(BALANCE + "?position=true", "{'owner':'fed'}")
            .headers()
            .firstValue("Feed-Position")
            .get();
    first.call(DEPOSIT, "{'owner':'fed','amount':1}");

    Event last;
    try (Events stream = second.events(events + "&after=" + position)) {
      last = stream.next();
      assertEquals("fed", last.data().get("key").getAsString());
      assertEquals(JsonParser.parseString("{'balance':'2'}"), last.data().get("value"));
    }
    second.call(DEPOSIT, "{'owner':'fed','amount':1}");
    try (Events stream = first.with("Last-Event-ID", last.id()).events(events + "&after=oldest")) {
      assertEquals(JsonParser.parseString("{'balance':'3'}"), stream.next().data().get("value"));
      second.call(DEPOSIT, "{'owner':'fed','amount':1}");
      assertEquals(JsonParser.parseString("{'balance':'4'}"), stream.next().data().get("value"));
    }
    assertProblem(410, "history-changed", second.get(events + "&after=1-0123456789abcdef"));
    assertProblem(400, "invalid", second.get(events + "&after=soon"));
  }

  @Test
  void bothGatewaysFollowThePolicy() throws Exception {
    for (HttpCaller caller : List.of(first, second)) {
      assertProblem(403, "forbidden", caller.get("/groups/secret/openapi.json"));
      DENIED.addAll(List.of(" WRITE", " SUBSCRIBE"));
      try {
        assertEquals("null", caller.call(BALANCE, "{'owner':'denied'}"));
        assertProblem(403, "forbidden", caller.post(DEPOSIT, "{'owner':'denied','amount':1}"));
        assertProblem(403, "forbidden", caller.get("/shards/bank/events?key=denied"));
      } finally {
        DENIED.clear();
      }
    }
  }

  @Test
  void aClientThatMayOnlyWriteGetsTheTypes() throws Exception {
    second.call(DEPOSIT, "{'owner':'writer','amount':1}"); // Later requests have the group's id.
    DENIED.addAll(List.of(" READ", " SUBSCRIBE"));
    try {
      assertTrue(client.shards("bank").of("writer").describe().join().isPresent());
      assertProblem(403, "forbidden", second.post(BALANCE, "{'owner':'writer'}"));
    } finally {
      DENIED.clear();
    }
  }

  @Test
  void aTokenStandsForItsClient() throws Exception {
    Path file = Files.writeString(directory.resolve("shop"), "the-token-of-the-shop");
    GatewayOptions options = GatewayOptions.onLoopback(0).withTokenFile("shop", file);
    assertThrows(IllegalArgumentException.class, () -> Gateway.start(client, options));
    try (Gateway gateway = Gateway.start(cluster.node(1), options)) {
      HttpCaller stranger = new HttpCaller(gateway);
      HttpCaller shop = stranger.with("Authorization", "Bearer the-token-of-the-shop");
      String own = "/groups/shop%2Ftill%201/openapi.json";

      assertEquals(200, shop.get(own).statusCode());
      assertEquals(204, stranger.get("/health/live").statusCode());
      assertProblem(401, "unauthorized", stranger.get(own));
      assertProblem(401, "unauthorized", stranger.with("Authorization", "Bearer wrong").get(own));
      assertProblem(404, "not-found", shop.post(BALANCE, "{'owner':'a'}"));
      assertEquals(
          shop.get("/shards/missing/openapi.json").body(),
          shop.get("/shards/bank/openapi.json").body());
    }
  }

  @Test
  @Tag("extended")
  void aStreamEndsWithTheTokenOrTheRightOfItsCaller() throws Exception {
    Path file = Files.writeString(directory.resolve("bank"), "the-token-of-the-bank");
    try (Gateway gateway =
        Gateway.start(cluster.node(1), GatewayOptions.onLoopback(0).withTokenFile("bank", file))) {
      HttpCaller bank =
          new HttpCaller(gateway).with("Authorization", "Bearer the-token-of-the-bank");
      try (Events stream = bank.events("/shards/bank/events?key=a&prefix=none")) {
        DENIED.add("bank SUBSCRIBE");
        assertEquals(403, stream.next().data().get("status").getAsInt());
      } finally {
        DENIED.clear();
      }
      try (Events stream = bank.events("/shards/bank/events?key=a&prefix=none")) {
        Files.delete(file);
        Event end = stream.next();
        assertEquals("problem", end.name());
        assertEquals(401, end.data().get("status").getAsInt());
      }
    }
  }

  @Test
  void onlyThePagesOfNamedSitesMayCall() throws Exception {
    assertProblem(
        403, "forbidden", first.with("Origin", "https://b.test").post(BALANCE, "{'owner':'a'}"));
    HttpCaller page = first.with("Origin", "https://a.test");
    HttpResponse<String> preflight =
        HttpCaller.send(page.request(DEPOSIT).method("OPTIONS", BodyPublishers.noBody()));
    assertTrue(
        preflight
            .headers()
            .firstValue("Access-Control-Allow-Headers")
            .get()
            .contains("Idempotency-Key"));
    assertEquals(
        "https://a.test",
        page.post(BALANCE, "{'owner':'a'}")
            .headers()
            .firstValue("Access-Control-Allow-Origin")
            .get());
    assertFalse(
        first
            .post(BALANCE, "{'owner':'a'}")
            .headers()
            .firstValue("Access-Control-Allow-Origin")
            .isPresent());
  }

  @Test
  void beyondLoopbackAGatewayNeedsATokenAndTls() {
    GatewayOptions open = GatewayOptions.at(new InetSocketAddress(0));
    assertTrue(refusalOf(open).contains("needs a token"));
    assertTrue(refusalOf(open.withTokenFile(directory.resolve("unread"))).contains("needs TLS"));
    assertThrows(
        IllegalArgumentException.class, () -> GatewayOptions.onLoopback(0).requireProtection(true));
  }

  private static String refusalOf(GatewayOptions options) {
    return assertThrows(IllegalArgumentException.class, () -> Gateway.start(client, options))
        .getMessage();
  }
}
