package io.github.skywalker.paxos.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.TestAuthority;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.paxos.admin.http.RequestGuard;
import io.github.skywalker.paxos.operations.Operation;
import io.github.skywalker.paxos.operations.Operations;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.LogLines;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests to the server of a single node. */
@Tag("extended")
@Tag("real-time")
final class AdminServerTest {

  private static final String TOKEN = "0123456789abcdef";
  private static final String WITH_TOKEN = "Authorization: Bearer " + TOKEN;

  private static final String READ_TOKEN = "the-token-for-viewers";
  private static final String WITH_READ_TOKEN = "Authorization: Bearer " + READ_TOKEN;

  @TempDir Path directory;
  private Node node;
  private AdminServer server;

  @BeforeEach
  void start() throws Exception {
    Member self = new Member(1, "127.0.0.1", FreePorts.find());
    node = NodeProcess.startHere("a <b>\"bold\"</b> name", 1, List.of(self), directory);
    server = AdminServer.start(node, AdminOptions.onLoopback(0).withToken(TOKEN));
    node.ready().get(30, TimeUnit.SECONDS);
  }

  @AfterEach
  void close() {
    server.close();
    node.close();
  }

  /** Sends a request, and returns the whole answer. */
  private String request(String line, String... headers) throws IOException {
    return raw(line + " HTTP/1.1\r\n" + String.join("\r\n", headers) + "\r\n\r\n");
  }

  private String raw(String bytes) throws IOException {
    try (Socket socket = new Socket(server.address().getAddress(), server.address().getPort())) {
      socket.setSoTimeout(30_000);
      socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
      InputStream in = socket.getInputStream();
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private String get(String path) throws IOException {
    return request("GET " + path, "Host: localhost");
  }

  private static void assertStatus(int status, String answer) {
    assertTrue(answer.startsWith("HTTP/1.1 " + status + " "), answer);
  }

  private static JsonObject json(String answer) {
    return JsonParser.parseString(answer.substring(answer.indexOf("\r\n\r\n"))).getAsJsonObject();
  }

  @Test
  void oneLineStartsThePageForThisComputerOnly() throws Exception {
    try (AdminServer own = AdminServer.start(node, 0)) {
      assertTrue(own.address().getAddress().isLoopbackAddress());
    }
  }

  @Test
  void thePageMayOnlyLoadItsOwnFiles() throws Exception {
    String page = get("/");
    assertStatus(200, page);
    assertTrue(page.contains("default-src 'none'; script-src 'self';"), page);
    assertTrue(page.contains("frame-ancestors 'none'"), page);
    for (String file : List.of("/admin.js", "/chart.js", "/admin.css", "/icon.svg")) {
      String content = get(file);
      assertStatus(200, content);
      String foreign = content.replace("http://www.w3.org/2000/svg", "");
      assertFalse(foreign.contains("http://") || foreign.contains("https://"), file);
      assertFalse(foreign.contains("innerHTML"), file);
    }
    assertStatus(404, get("/../admin.html"));
  }

  @Test
  void theStateNamesAllGroupsAndEscapesTexts() throws Exception {
    JsonObject state = awaitState();
    assertEquals("a <b>\"bold\"</b> name", state.get("cluster").getAsString());
    assertFalse(get("/state?since=0").contains("<b>"));
    JsonObject self = state.getAsJsonArray("nodes").get(0).getAsJsonObject();
    assertEquals("READY", self.get("state").getAsString());
    assertEquals(NodeProcess.GROUPS, self.get("masters").getAsInt());
    JsonObject page = json(get("/groups?node=1&search=&first=20"));
    assertEquals(NodeProcess.GROUPS, page.get("found").getAsInt());
    assertEquals(NodeProcess.GROUPS - 20, page.getAsJsonArray("groups").size());
  }

  @Test
  void aNameThatResemblesAQuotedExceptionStaysAsItIs() throws Exception {
    close();
    String name = "[[Category: cats]] [[\\u0009a.B: c]]";
    Member self = new Member(1, "127.0.0.1", FreePorts.find());
    node = NodeProcess.startHere(name, 1, List.of(self), directory.resolve("other"));
    server = AdminServer.start(node, AdminOptions.onLoopback(0).withToken(TOKEN));

    assertEquals(name, awaitState().get("cluster").getAsString());
    String withToken = request("GET /state?since=0", "Host: localhost", WITH_TOKEN);
    assertEquals(name, json(withToken).get("cluster").getAsString());
  }

  private JsonObject awaitState() throws Exception {
    for (long end = System.nanoTime() + 30_000_000_000L; System.nanoTime() < end; ) {
      JsonObject state = json(get("/state?since=0"));
      if (state.has("nodes")
          && state.toString().contains("READY")
          && state.getAsJsonArray("samples").size() > 1) {
        return state;
      }
      LockSupport.parkNanos(50_000_000);
    }
    throw new AssertionError("The node did not become ready within 30 s");
  }

  @Test
  void actionsNeedTheToken() throws Exception {
    String checkpoint = "POST /actions/checkpoint?group=3&node=1";
    assertStatus(401, request(checkpoint, "Host: localhost"));
    assertStatus(401, request(checkpoint, "Host: localhost", "Authorization: Bearer wrong"));
    assertStatus(405, request(checkpoint.replace("POST", "GET"), "Host: localhost", WITH_TOKEN));
    assertStatus(401, request(checkpoint + "&token=" + TOKEN, "Host: localhost"));
    String refused = request(checkpoint, "Host: localhost", WITH_TOKEN);
    assertStatus(409, refused);
    assertTrue(refused.contains("No checkpoint of group 3"), refused);
    assertStatus(200, request("POST /actions/balance", "Host: localhost", WITH_TOKEN));
    assertStatus(401, request("POST /actions/reset-time", "Host: localhost"));
    assertStatus(200, request("POST /actions/reset-time", "Host: localhost", WITH_TOKEN));
    String transfer = request("POST /actions/transfer?group=3&node=1", "Host: [::1]", WITH_TOKEN);
    assertStatus(200, transfer);
  }

  @Test
  void operationsAnswerWithJsonAndChangesNeedTheToken() throws Exception {
    JsonObject status = json(get("/operations/status"));
    assertTrue(status.get("ok").getAsBoolean(), status.toString());
    JsonObject row = status.getAsJsonArray("rows").get(0).getAsJsonObject();
    assertEquals(String.valueOf(NodeProcess.GROUPS), row.get("groups").toString());
    assertStatus(409, get("/operations/check-stop?id=1"));
    assertStatus(409, get("/operations/can-stop?id=1"));
    assertTrue(get("/operations").contains("\"aliases\":[\"can-stop\"]"));
    for (String released : List.of("can-stop", "transfer-master", "balance")) {
      assertTrue(get("/operations").contains("\"name\":\"" + released + '"'), released);
    }

    for (Operation operation : Operations.ALL) {
      assertTrue(get("/operations").contains("\"name\":\"" + operation.name() + '"'));
      String post = request("POST /operations/" + operation.name(), "Host: localhost");
      assertStatus(operation.isReadOnly() ? 405 : 401, post);
      assertFalse(json(post).get("ok").getAsBoolean());
    }
    for (String path :
        List.of(
            "/backup/content",
            "/backup/checkpoint",
            "/backup/piece",
            "/feed/events",
            "/operations/balance")) {
      assertStatus(401, request("POST " + path, "Host: localhost"));
      assertStatus(405, request("GET " + path, "Host: localhost", WITH_TOKEN));
    }
  }

  @Test
  void wrongOperationsAndParametersAreRefusedWithTheReason() throws Exception {
    assertError(404, "/operations/nothing", "no such operation");
    assertError(400, "/operations/transfer-master?id=1", "Usage: move-master GROUP ID");
    assertError(400, "/operations/checkpoint?grup=1", "\"grup\" is no parameter of checkpoint");
    assertStatus(
        400,
        request(
            "POST /operations/checkpoint",
            "Host: localhost",
            WITH_TOKEN,
            "Content-Length: 7\r\n\r\ngroup=1"));
    assertError(400, "/operations/checkpoint?group=", "the name or the number of a group");
    assertError(
        400, "/operations/checkpoint?node=0", "Expected the id of a node, or its host:port; got 0");
    assertError(400, "/operations/remove-group?group=1", "needs the id of the node");
    assertError(409, "/operations/remove-group?group=1&node=7", "node 7 is not connected");
    assertError(409, "/backup/piece?group=1&instance=5&file=-1&offset=-1&length=-1", "");
    assertError(400, "/feed/events?group=1&from=oldest", "optionally after and prefix");
    assertError(400, "/feed/events?group=1&prefix=x", "two hexadecimal digits");
    assertError(409, "/feed/events?group=1", "feed");
    assertError(409, "/feed/events?group=99", "99");
    assertError(409, "/feed/events?group=shop", "shop");
    assertEquals(NodeProcess.GROUPS, node.groups().size());
  }

  private void assertError(int status, String path, String reason) throws IOException {
    String answer = request("POST " + path, "Host: localhost", WITH_TOKEN);
    assertStatus(status, answer);
    assertTrue(json(answer).get("error").getAsString().contains(reason), answer);
  }

  @Test
  void withoutATokenActionsAreOff() throws Exception {
    server.close();
    server = AdminServer.start(node, 0);
    String answer = request("POST /actions/balance", "Host: localhost", WITH_TOKEN);
    assertStatus(403, answer);
    assertTrue(answer.contains("Actions are off"), answer);
    assertFalse(awaitState().get("actions").getAsBoolean());
  }

  @Test
  void requestsOfOtherSitesAreRefused() throws Exception {
    String address = "127.0.0.1:" + server.address().getPort();
    String action = "POST /actions/balance";
    assertStatus(421, request("GET /state?since=0", "Host: example.org"));
    assertStatus(421, request(action, "Host: example.org", WITH_TOKEN));
    assertStatus(421, request("GET /"));
    String foreign = "Origin: http://example.org";
    assertStatus(403, request(action, "Host: " + address, foreign, WITH_TOKEN));
    assertStatus(403, request("GET /metrics", "Host: " + address, "Sec-Fetch-Site: cross-site"));
    String own = "Origin: http://" + address;
    assertStatus(200, request(action, "Host: " + address, own, WITH_TOKEN));
    assertFalse(get("/state?since=0").toLowerCase(Locale.ROOT).contains("access-control"));
  }

  @Test
  void furtherNamesOfTheServerCanBeAllowed() throws Exception {
    server.close();
    AdminOptions options = AdminOptions.onLoopback(0).withHostNames(Set.of("Admin.example.org"));
    server = AdminServer.start(node, options);
    assertStatus(200, request("GET /", "Host: admin.example.org:80"));
  }

  @Test
  void metricsAndProbesAnswer() throws Exception {
    String metrics = get("/metrics");
    assertStatus(200, metrics);
    assertTrue(metrics.contains("node_id=\"1\""), metrics);
    assertStatus(200, get("/health/live"));
    assertStatus(200, get("/health/ready"));
    assertStatus(200, get("/health/fit"));
    String stoppable = get("/health/stoppable");
    assertStatus(503, stoppable);
    assertTrue(stoppable.contains("without node 1, only 0 of 1 members would vote"), stoppable);
    node.close();
    assertStatus(503, get("/health/live"));
    assertStatus(503, get("/health/ready"));
    assertStatus(503, get("/health/fit"));
  }

  @Test
  void theGrafanaDashboardUsesOnlyMetricsThatExist() throws Exception {
    assertEquals(Status.OK, node.propose(1, new byte[1]).get(30, TimeUnit.SECONDS).status());
    String metrics = get("/metrics");
    Path file =
        Path.of(System.getProperty("basedir", "."), "../../api/docs/grafana-dashboard.json");
    JsonObject dashboard = JsonParser.parseString(Files.readString(file)).getAsJsonObject();
    Matcher names = Pattern.compile("skywalker_\\w+").matcher(dashboard.get("panels").toString());
    Set<String> used = new TreeSet<>();
    while (names.find()) {
      used.add(names.group());
    }
    assertTrue(used.size() > 10, used.toString());
    used.removeIf(name -> metrics.contains("\n" + name + "{"));
    assertEquals(Set.of(), used, "These metrics do not exist:\n" + metrics);
  }

  @Test
  void groupsThatWaitAtACommandLeaveAStaticNodeUnreadyButFitAndLive() throws Exception {
    byte[] fatal = NodeProcess.FATAL.getBytes(StandardCharsets.UTF_8);
    node.propose(5, fatal).get(30, TimeUnit.SECONDS);
    String ready = awaitUnavailable("/health/ready");
    assertTrue(ready.contains("group 5: halted"), ready);
    assertStatus(200, get("/health/fit"));
    for (int group : node.groups()) {
      node.propose(group, fatal).get(30, TimeUnit.SECONDS);
    }
    Await.seconds(30).until(() -> node.health().waitingGroups().size() == node.groups().size());
    assertStatus(200, get("/health/live"));
    assertStatus(200, get("/health/fit"));
  }

  @Test
  void onlyTheTokenShowsTheMessageOfAMachinesException() throws Exception {
    node.propose(5, NodeProcess.FATAL.getBytes(StandardCharsets.UTF_8)).get(30, TimeUnit.SECONDS);
    Await.seconds(30).until(() -> get("/state?since=0").contains("IllegalStateException"));
    List<String> paths =
        new ArrayList<>(
            List.of("/state", "/groups?node=1&search=&first=0", "/metrics", "/health/ready"));
    for (Operation operation : Operations.ALL) {
      if (operation.isReadOnly()) {
        boolean hasGroup = operation.parameters().stream().anyMatch(p -> p.name().equals("group"));
        paths.add("/operations/" + operation.name() + (hasGroup ? "?group=5&" : "?") + "node=1");
      }
    }

    int showing = 0;
    for (String path : paths) {
      String hidden = request("GET " + path, "Host: localhost", "Authorization: Bearer wrong");
      String shown = request("GET " + path, "Host: localhost", WITH_TOKEN);
      assertFalse((get(path) + hidden).contains("fail with"), path + ": " + hidden);
      assertEquals(shown.contains("Exception: fail with"), hidden.contains("Exception"), path);
      showing += shown.contains("fail with") ? 1 : 0;
    }
    assertTrue(showing >= 4, showing + " addresses show the message");
    assertEquals(0, json(get("/groups?node=1&search=onerror&first=0")).get("found").getAsInt());
  }

  @Test
  void aReplacedTokenFileTakesEffectAndCallersAreLogged() throws Exception {
    Path file = Files.writeString(directory.resolve("token"), TOKEN + "\n");
    server.close();
    server = AdminServer.start(node, AdminOptions.onLoopback(0).withTokenFile(file));
    String withNext = "Authorization: Bearer the-second-token-1";
    try (LogLines audit = new LogLines("io.github.skywalker.audit")) {
      assertStatus(200, request("POST /actions/check", "Host: localhost", WITH_TOKEN));
      Files.writeString(file, "\uFEFFthe-second-token-1\r\n");
      assertStatus(401, request("POST /backup/content", "Host: localhost", WITH_TOKEN));
      assertStatus(200, request("POST /operations/share-masters", "Host: localhost", withNext));
      assertStatus(200, request("GET /operations/status", "Host: localhost", withNext));

      assertEquals(1, audit.count("127.0.0.1 has a missing or wrong token for /backup/content"));
      assertEquals(1, audit.count("127.0.0.1 requests /operations/share-masters"));
      assertEquals(3, audit.count());
    }
  }

  private void restart(AdminOptions options) throws IOException {
    server.close();
    server = AdminServer.start(node, options);
  }

  @Test
  void aProtectedPortTellsACallerWithoutATokenOnlyTheStatusOfProbes() throws Exception {
    restart(AdminOptions.onLoopback(0).withToken(TOKEN).withReadToken(READ_TOKEN));
    node.propose(5, NodeProcess.FATAL.getBytes(StandardCharsets.UTF_8)).get(30, TimeUnit.SECONDS);

    assertTrue(
        awaitUnavailable("/health/ready")
            .endsWith("\r\nnot ready; a caller with a token gets the reason\n"));
    assertTrue(
        get("/health/stoppable")
            .endsWith("\r\nnot stoppable; a caller with a token gets the reason\n"));
    for (String open : List.of("/health/live", "/health/fit", "/operations", "/", "/admin.js")) {
      assertStatus(200, get(open));
    }
    assertTrue(request("GET /health/disputes", "Host: kubernetes").endsWith("\r\n0\n"));
    String reason = request("GET /health/ready", "Host: localhost", WITH_READ_TOKEN);
    assertTrue(reason.contains("group 5: halted") && !reason.contains("fail with"), reason);

    List<String> reads =
        new ArrayList<>(
            List.of(
                "/state",
                "/groups",
                "/layout",
                "/leaders",
                "/metrics",
                "/%6detrics",
                "/health/live/../../metrics"));
    Operations.ALL.stream()
        .filter(Operation::isReadOnly)
        .forEach(each -> reads.add("/operations/" + each.name()));
    for (String path : reads) {
      assertStatus(401, get(path));
      assertStatus(401, request("GET " + path, "Host: localhost", "Authorization: Bearer wrong"));
    }
  }

  @Test
  void theReadTokenAllowsReadsAndNoAction() throws Exception {
    restart(AdminOptions.onLoopback(0).withToken(TOKEN).withReadToken(READ_TOKEN));
    for (String path : List.of("/state?since=0", "/metrics", "/operations/status")) {
      assertStatus(200, request("GET " + path, "Host: localhost", WITH_READ_TOKEN));
      assertStatus(200, request("GET " + path, "Host: localhost", WITH_TOKEN));
    }

    List<String> actions =
        new ArrayList<>(
            List.of(
                "/actions/check",
                "/backup/content",
                "/import/step",
                "/feed/events",
                "/holders",
                "/data/rows"));
    Operations.ALL.stream()
        .filter(each -> !each.isReadOnly())
        .forEach(each -> actions.add("/operations/" + each.name()));
    for (String path : actions) {
      String answer = request("POST " + path, "Host: localhost", WITH_READ_TOKEN);
      assertStatus(403, answer);
      assertTrue(answer.contains("This token can only read"), answer);
    }
  }

  @Test
  void aRequestInProgressGetsNoResultAfterItsTokenWasDeleted() throws Exception {
    Path file = Files.writeString(directory.resolve("token"), TOKEN);
    AdminOptions options = AdminOptions.onLoopback(0).withTokenFile(file);
    var request =
        new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/backup/content");
    request.headers().set("Host", "localhost").set("Authorization", "Bearer " + TOKEN);
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    try {
      Routes routes =
          new Routes(
              node,
              new RequestGuard(options.hostNames()),
              new Tokens(options),
              new ClusterWatch(node, true, timer));
      assertEquals(200, routes.answer(request, "test", Runnable::run).get().status().code());

      BlockingQueue<Runnable> thread = new LinkedBlockingQueue<>();
      CompletableFuture<Response> answer = routes.answer(request, "test", thread::add);
      Files.delete(file);
      thread.take().run();
      assertEquals(401, answer.get().status().code());
    } finally {
      timer.shutdownNow();
    }
  }

  private SSLSocket connect(SSLContext tls) throws IOException {
    SSLSocket socket =
        (SSLSocket)
            tls.getSocketFactory()
                .createSocket(server.address().getAddress(), server.address().getPort());
    socket.setSoTimeout(30_000);
    socket.startHandshake();
    return socket;
  }

  /** Returns the certificate of a new connection; null if the server refuses the connection. */
  private @Nullable Certificate presented(SSLContext tls) {
    try (SSLSocket socket = connect(tls)) {
      return socket.getSession().getPeerCertificates()[0];
    } catch (IOException refused) {
      return null;
    }
  }

  private static boolean answers(Socket socket) {
    try {
      socket
          .getOutputStream()
          .write(
              "GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n"
                  .getBytes(StandardCharsets.US_ASCII));
      return socket.getInputStream().read() >= 0;
    } catch (IOException closed) {
      return false;
    }
  }

  @Test
  void aReplacedCertificateEndsItsConnectionsAndAnExpiredOneServesNobody() throws Exception {
    TestAuthority authority = new TestAuthority("shop");
    Path folder = directory.resolve("tls");
    TlsOptions files = authority.issueNode(folder, "shop", 1);
    SSLContext tls = TlsFiles.read(files).context();
    restart(AdminOptions.onLoopback(0).withTls(files));

    try (SSLSocket open = connect(tls)) {
      Certificate next = TlsFiles.read(authority.issueNode(folder, "shop", 1)).certificate();
      Await.seconds(30).until(() -> next.equals(presented(tls)));
      assertFalse(answers(open));
    }

    try (LogLines log = new LogLines("io.github.skywalker.paxos.admin.http.PortCertificate")) {
      Instant now = Instant.now();
      authority.issue(
          folder, List.of("skywalker://shop/node"), now.minusSeconds(600), now.minusSeconds(60));
      Await.seconds(30).until(() -> log.count("refuses all callers") == 1);
    }
    try (Socket plain = new Socket(server.address().getAddress(), server.address().getPort())) {
      plain.setSoTimeout(5_000); // Less than the time that the server waits for a request.
      assertEquals(-1, plain.getInputStream().read());
    }

    authority.issueNode(folder, "shop", 1);
    Await.seconds(30).until(() -> presented(tls) != null);
    try (SSLSocket renewed = connect(tls)) {
      assertTrue(answers(renewed));
    }
  }

  @Test
  void aNodeWhoseGroupsHaveAllHaltedIsNeitherLiveNorFit() throws Exception {
    // A node halts at its next write if another process has replaced this file.
    Path identity;
    try (Stream<Path> files = Files.walk(directory)) {
      identity = files.filter(file -> file.endsWith("node.meta")).findAny().orElseThrow();
    }
    Files.move(
        Files.copy(identity, identity.resolveSibling("copy")),
        identity,
        StandardCopyOption.ATOMIC_MOVE);
    Await.seconds(30).until(() -> node.propose(5, new byte[1]).join().status() == Status.HALTED);
    awaitUnavailable("/health/live");
    assertStatus(503, get("/health/fit"));
  }

  /** Waits until a probe fails, since callbacks can come before the group has halted. */
  private String awaitUnavailable(String probe) throws Exception {
    for (long end = System.nanoTime() + 30_000_000_000L; System.nanoTime() < end; ) {
      String answer = get(probe);
      if (answer.startsWith("HTTP/1.1 503 ")) {
        return answer;
      }
      LockSupport.parkNanos(20_000_000);
    }
    throw new AssertionError(probe + " did not fail within 30 s");
  }

  @Test
  void malformedRequestsAreRefused() throws Exception {
    assertStatus(400, get("/state?since=x"));
    assertStatus(400, get("/groups?node=99999999999&search=&first=0"));
    assertStatus(400, get("/groups?node=1&search=&first=-1"));
    assertStatus(400, get("/groups?node=1&first=0&search=" + "x".repeat(200)));
    assertStatus(400, raw("nonsense\r\n\r\n"));
    assertStatus(400, get("/" + "x".repeat(10_000)));
    assertStatus(400, request("GET /", "Host: localhost", "X: " + "x".repeat(100_000)));
    assertStatus(
        413,
        request(
            "POST /actions/balance",
            "Host: localhost",
            "Connection: close",
            "Content-Length: 5000"));
    assertStatus(200, get("/health/live"));
  }

  @Test
  void manyIdleConnectionsDoNotUseUpTheServer() throws Exception {
    Socket[] idle = new Socket[100];
    try {
      for (int i = 0; i < idle.length; i++) {
        idle[i] = new Socket(server.address().getAddress(), server.address().getPort());
      }
      // The server closes those above its limit at once, and the others after ten seconds.
      for (Socket each : idle) {
        each.setSoTimeout(30_000);
        assertEquals(-1, each.getInputStream().read());
      }
      assertStatus(200, get("/health/live"));
    } finally {
      for (Socket each : idle) {
        if (each != null) {
          each.close();
        }
      }
    }
  }

  @Test
  void errorsNameTheCauseAndTheRemedy() throws Exception {
    IOException inUse =
        assertThrows(IOException.class, () -> AdminServer.start(node, server.address().getPort()));
    assertTrue(inUse.getMessage().contains("Choose another port"), inUse.getMessage());
    InetSocketAddress address = server.address();
    var weak =
        assertThrows(
            IllegalArgumentException.class, () -> AdminOptions.at(address).withToken("short"));
    assertTrue(weak.getMessage().contains("openssl rand -hex 16"), weak.getMessage());
    Path file = Files.writeString(directory.resolve("token"), "also short\n");
    var named = assertThrows(IOException.class, () -> AdminOptions.at(address).withTokenFile(file));
    assertTrue(named.getMessage().startsWith(file + ": "), named.getMessage());
    Files.writeString(file, TOKEN + "\r\n");
    InetSocketAddress unknown = InetSocketAddress.createUnresolved("typo", 9001);
    var host = assertThrows(IllegalArgumentException.class, () -> AdminOptions.at(unknown));
    assertTrue(String.valueOf(host.getMessage()).contains("\"typo\""), host.getMessage());
    assertEquals(TOKEN, AdminOptions.at(address).withTokenFile(file).token());
    assertFalse(AdminOptions.at(address).withToken(TOKEN).toString().contains(TOKEN));
  }
}
