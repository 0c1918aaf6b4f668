package io.github.skywalker.paxos.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.ClusterControl.GroupSelection;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.FeedStatistics;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeReport;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.EffectsMachine;
import io.github.skywalker.paxos.FragileMachine;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.util.Await;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The page of a managed cluster in a real browser. Writes pictures to {@code target/pictures}. */
@Tag("extended")
@Tag("real-time")
final class ManagedPageTest {
  private static final String TOKEN = "0123456789abcdef";
  private static final String NAME = "<img src=x onerror=alert(1)> & co";
  private static final Path PICTURES =
      Path.of(System.getProperty("basedir", "."), "target", "pictures");

  @TempDir Path directory;

  private ManagedCluster cluster;
  private AdminServer server;
  private Browser browser;

  @BeforeEach
  void start() throws Exception {
    assumeTrue(
        Browser.find("chromium").isPresent() && Browser.find("chromedriver").isPresent(),
        "This test needs chromium and chromedriver; see AdminPageTest");
    cluster = new ManagedCluster(directory, 6);
    browser = new Browser(directory.resolve("profile"));
  }

  @AfterEach
  void close() throws Exception {
    if (server != null) {
      server.close();
    }
    if (cluster != null) {
      cluster.close();
    }
    if (browser != null) {
      browser.quit();
    }
  }

  private void open(Node node) throws Exception {
    server = AdminServer.start(node, AdminOptions.onLoopback(0).withToken(TOKEN));
    browser.setScreen(1280, 900, false, false);
    browser.open("http://127.0.0.1:" + server.address().getPort() + "/");
  }

  private void awaitText(String id, String text) throws Exception {
    browser.await(
        "$('" + id + "').checkVisibility() && $('" + id + "').innerText.includes('" + text + "')");
  }

  private void awaitCount(String selector, int count) throws Exception {
    browser.await("document.querySelectorAll('" + selector + "').length === " + count);
  }

  private void picture(String name, int width, int height) throws Exception {
    browser.takePicture(PICTURES.resolve("managed-" + name + ".png"), width, height);
  }

  private String get(String path) throws IOException {
    try (InputStream in =
        URI.create("http://127.0.0.1:" + server.address().getPort() + path).toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private void assertMetric(String name, int value) throws IOException {
    String line = name + "{node_id=\"" + cluster.id(0) + "\"} " + value + ".0";
    assertTrue(get("/metrics").contains(line), line);
  }

  @Test
  void theLowerSearchFindsEachGroupByItsShownName() throws Exception {
    Node node = cluster.startFirst(4).node(0);
    node.group("tenant-42").create(ManagedCluster.TYPE, 3).get(30, TimeUnit.SECONDS);
    Layout layout = cluster.awaitSettled(0, all -> all.group("tenant-42").isPresent());
    Layout.Group group = layout.group("tenant-42").orElseThrow();
    open(
        cluster.runningNodes().stream()
            .filter(each -> !group.hasMember(each.self().nodeId()))
            .findFirst()
            .orElseThrow());
    browser.show("groups");

    for (List<String> search :
        List.of(
            List.of("Tenant-42", "tenant-42"),
            List.of("catalog", "(catalog)"),
            List.of("42", "tenant-42"))) {
      browser.run("$('search').value = '" + search.get(0) + "'; showFrom(0)");
      browser.await(
          "$('groups').tBodies[0].rows.length === 1 &&"
              + " $('groups').tBodies[0].rows[0].cells[0].innerText.trim() === '"
              + search.get(1)
              + "'");
    }
  }

  @Test
  void theAnswerToAMoveOfAMasterHasNamesAndAddresses() throws Exception {
    Node node = cluster.startFirst(3).node(0);
    node.group("orders").create(ManagedCluster.TYPE, 3).get(30, TimeUnit.SECONDS);
    cluster.awaitSettled(0, all -> all.group("orders").isPresent());
    open(node);
    browser.run("sessionStorage.setItem('token', '" + TOKEN + "'); $('search').value = 'orders'");
    browser.show("groups");
    browser.await("document.querySelectorAll('#groups .members button').length === 2");

    String address =
        browser.run(
            "const b = document.querySelector('#groups .members button'); b.click(); return"
                + " b.innerText");

    awaitText("message", "node " + address + " takes over group orders");
    awaitText("groups", address + " master");
  }

  @Test
  void theRateIsThatOfTheServicesWrites() throws Exception {
    long start = System.nanoTime();
    cluster.nodeOptions = node -> node.writeCount(() -> (System.nanoTime() - start) / 1_000_000);
    open(cluster.startFirst(3).node(0));

    browser.await("Math.abs($('rate').innerText.replace(',', '') - 3000) < 150");
  }

  @Test
  void theMembersOfAGroupAreOrderedByAddress() throws Exception {
    open(cluster.startFirst(3).node(0));
    browser.await("nodes.length === 3");
    String shown =
        browser.run(
            """
            const line = row($('groups'), 6);
            showGroup(line, {group: 1, members: nodes.map(node => node.id).reverse(), problem: '',
              chosenUpTo: 0, lag: 0, pending: 0});
            return String(nodes.every((node, i) =>
              line.querySelector('.members').children[i].textContent.includes(node.address)));
            """
                .replace('\n', ' '));
    assertTrue(shown.contains("true"), shown);
  }

  @Test
  void thePageShowsAFailedCommandWithALongException() throws Exception {
    cluster.managedOptions =
        managed ->
            managed.groupType(
                FragileMachine.TYPE,
                group -> group.machine(FragileMachine.atBad()).skipFailedCommands(false));
    Node node = cluster.startFirst(3).node(0);
    Await.seconds(30).until(() -> node.formats().isFinalized());
    int group = cluster.catalog(0).createGroup("g", FragileMachine.TYPE, 3).join();
    byte[] command = ("bad " + NAME + "x".repeat(2_000)).getBytes(StandardCharsets.UTF_8);
    assertEquals(Status.HALTED, node.propose(group, command).join().status());
    long instance = node.control().failedCommand(group).join().instance();

    open(node);
    awaitText("problems", "IllegalStateException, at instance " + instance);
    browser.await("!document.body.innerText.includes('cannot digest')");
    browser.run("sessionStorage.setItem('token', '" + TOKEN + "')");
    awaitText("problems", "IllegalStateException: cannot digest bad " + NAME);
    String shown = browser.run("return $('problems').innerText");
    assertTrue(shown.contains("at instance " + instance + ";"), shown);
    assertTrue(shown.contains("skywalker failed-command g"), shown);
    assertTrue(shown.contains("a restart alone does not help"), shown);
    awaitCount("#problems img", 0);
  }

  @Test
  void thePageShowsTheConsumersAndMessagesOfOtherNodes() throws Exception {
    EffectsMachine.start(cluster, 3);
    Node node = cluster.node(0);
    cluster.catalog(0).drain(cluster.id(1)).join();
    int group = cluster.catalog(0).createGroup("shop", EffectsMachine.TYPE, 2).join();
    cluster.catalog(0).createGroup(NAME, EffectsMachine.TYPE, 1).join();
    open(cluster.node(1));
    browser.show("groups");
    awaitText("placement", "shop");
    browser.show("activity");
    browser.await("$('consumers').parentElement.hidden && $('targets').parentElement.hidden");

    GroupFeed feed = node.feeds().group("shop");
    feed.commit(NAME, FeedPosition.START).join();
    EffectsMachine.run(node, group, "k=1", "k=2", "k=3", "to " + NAME, "to " + NAME);
    awaitFirstRow("consumers", NAME + ",shop,3");
    awaitFirstRow("targets", NAME + ",shop,2");

    FeedPosition third = feed.status().join().newest();
    for (int i = 0; i < FeedStatistics.MAX_REPORTED; i++) {
      feed.commit(i + "x".repeat(100), third).join();
    }
    EffectsMachine.overflow(node, group);
    awaitText("consumers", "already deleted");
    awaitCount("#consumers tbody tr", FeedStatistics.MAX_REPORTED);
    awaitCount(".backlogs img", 0);
    Await.seconds(30)
        .untilAsserted(() -> {
          FeedStatistics sent =
              cluster
                  .node(1)
                  .control()
                  .report(cluster.id(0), GroupSelection.NONE)
                  .join()
                  .statistics()
                  .feeds();
          assertEquals(6 + 3 * FeedStatistics.MAX_REPORTED, sent.consumerLag());
          assertEquals(2, sent.unanswered());
          assertEquals(
              node.statistics().feeds().consumers().subList(0, FeedStatistics.MAX_REPORTED),
              sent.consumers());
        });
    picture("feeds", 1280, 3600);
    browser.setScreen(390, 844, true, false);
    browser.await("document.documentElement.scrollWidth <= 390");
    assertEquals("[]", browser.errors());
  }

  private void awaitFirstNames(String table, List<String> names) throws Exception {
    String cells = "[...document.querySelectorAll('#" + table + " tbody th > span > span')]";
    browser.await(
        cells
            + ".slice(0, "
            + names.size()
            + ").map(name => name.textContent).join() === '"
            + String.join(",", names)
            + "'");
  }

  @Test
  void theGroupsAreOrderedByNameAcrossPages() throws Exception {
    Node node = cluster.startFirst(3).node(0);
    node.shards("tenants").create(ManagedCluster.TYPE, 24, 3).get(60, TimeUnit.SECONDS);
    node.group("ledger").create(ManagedCluster.TYPE, 3).get(30, TimeUnit.SECONDS);
    cluster.awaitSettled(0, layout -> true);
    open(node);
    browser.show("groups");
    List<String> names = new ArrayList<>(List.of("(catalog)", "ledger"));
    names.addAll(new Shard("tenants", 0, 24).allGroups());

    for (String table : List.of("placement", "groups")) {
      awaitFirstNames(table, names.subList(0, 20));
    }
    picture("groups", 1280, 1400);
    browser.run("$('placement-next').click(); $('next').click()");
    for (String table : List.of("placement", "groups")) {
      awaitFirstNames(table, names.subList(20, 26));
    }
  }

  @Test
  void thePageTellsSinceWhenANodeIsDownAndWhenItsReplicasAreReplaced() throws Exception {
    cluster.managedOptions = managed -> managed.replaceAfter(Duration.ofMinutes(20));
    Node node = cluster.startFirst(3).node(0);
    node.group("tenant-1").create(ManagedCluster.TYPE, 3).get(30, TimeUnit.SECONDS);
    open(node);
    long before = System.currentTimeMillis();

    cluster.stop(1);

    awaitText("problems", cluster.address(1) + " has been down since ");
    awaitText("problems", "Its replicas cannot be replaced, because no spare node is running.");
    awaitText("nodes", "down since ");
    String down = "nodes.find(node => node.downSince)";
    long since = Long.parseLong(browser.run("return String(" + down + ".downSince)"));
    assertTrue(before <= since && since <= System.currentTimeMillis(), before + ", " + since);

    cluster.start(3);
    awaitText("problems", "Its replicas will be replaced at ");
    String wait = browser.run("return " + down + ".replacedAt - " + down + ".downSince");
    assertEquals(20 * 60_000.0, Double.parseDouble(wait), 2);
    assertEquals("false", browser.run("return document.body.innerText.includes('replaceAfter')"));
    picture("down", 1280, 1400);
    browser.setScreen(390, 844, true, true);
    browser.await("document.documentElement.scrollWidth <= 390");
    picture("down-phone", 390, 1100);

    node.group("wide").create(ManagedCluster.TYPE, 4).get(30, TimeUnit.SECONDS);
    awaitText("problems", "2 of its 3 replicas will be replaced at ");
    awaitText("problems", "1 of its 3 replicas cannot be replaced, because no spare node");
    assertEquals("false", browser.run("return document.body.innerText.includes('or earlier')"));

    browser.open("about:blank"); // Otherwise the page logs that its server is gone.
    server.close();
    cluster.stop(0);
    open(cluster.start(0));
    awaitText("problems", " or earlier. 2 of its 3 replicas will be replaced at ");
    picture("down-after-restart", 1280, 1400);

    cluster.start(1);
    browser.await("!document.body.innerText.includes('down since')");
    assertEquals("[]", browser.errors());
  }

  @Test
  void aGroupThatHasHaltedOnAllNodesIsNotListedForEachNode() throws Exception {
    StateMachine throwing =
        execution -> {
          throw new IllegalStateException("a bug");
        };
    cluster.managedOptions =
        managed ->
            managed.groupType(
                "throwing", group -> group.machine(throwing).skipFailedCommands(false));
    Node node = cluster.startFirst(3).node(0);
    int group = node.group("jobs").create("throwing", 3).get(30, TimeUnit.SECONDS);
    open(node);

    node.propose(group, new byte[1]).get(30, TimeUnit.SECONDS);

    awaitText("problems", "1 group halted on 3 nodes.");
    awaitText("problems", "3 nodes report a warning.");
    awaitCount("#problems li", 2);
    picture("halted", 1280, 900);
    assertEquals("[]", browser.errors());
  }

  private void awaitFirstRow(String table, String cells) throws Exception {
    browser.await("!$('" + table + "').parentElement.hidden");
    browser.await(
        "[...$('"
            + table
            + "').rows[1].cells].map(cell => cell.innerText).join() === '"
            + cells
            + "'");
  }

  @Test
  void thePageDrawsADrainAndALostNode() throws Exception {
    cluster.nodeOptions = node -> node.catchUpBytesPerSecond(64 << 10);
    cluster.groupOptions = group -> group.keptInstances(0).keptCheckpoints(1);
    cluster.startFirst(3);
    Catalog catalog = cluster.catalog(0);
    int large = catalog.createGroup("tenant-1", ManagedCluster.TYPE, 3).get(30, TimeUnit.SECONDS);
    // More than a replica keeps in memory, so the move needs the checkpoint.
    for (int i = 0; i < 10; i++) {
      byte[] value = "x".repeat(500 << 10).getBytes(StandardCharsets.UTF_8);
      assertEquals(
          Status.OK, cluster.node(0).propose(large, value).get(30, TimeUnit.SECONDS).status());
    }
    for (int place = 0; place < 3; place++) {
      cluster
          .node(place)
          .query(large, new byte[0], ReadConsistency.LINEARIZABLE)
          .get(30, TimeUnit.SECONDS);
      cluster.node(place).control().local().checkpoint(large).get(30, TimeUnit.SECONDS);
    }
    cluster.start(3);
    cluster.start(4);
    cluster.start(5);
    cluster.awaitSettled(0, layout -> layout.nodes().size() == 6);
    for (int i = 2; i <= 4; i++) {
      catalog.createGroup("tenant-" + i, ManagedCluster.TYPE, 3).get(30, TimeUnit.SECONDS);
    }
    open(cluster.node(0));
    browser.show("zones");
    awaitCount(".zone", 3);
    awaitCount(".host", 6);
    awaitCount("#placement .master", 5);
    awaitCount("#placement .missing", 0);
    awaitText("moving", "No move is in progress.");
    awaitCount(".disk:not([hidden])", 6);
    awaitText("zones", " free\\ngroups 4.88 MiB");
    awaitText("round-trips", " ms");
    browser.show("groups");
    awaitText("placement", "4.88 MiB");
    browser.show("operations");

    browser.run(
        "sessionStorage.setItem('token', '"
            + TOKEN
            + "'); $('operation').value = 'drain'; showOperation(); $('argument-target').focus()");
    browser.type(cluster.address(2) + "\uE007");
    awaitText("result", "is draining.");
    browser.show("zones");
    awaitText("moves", cluster.address(2) + " → " + cluster.address(5));
    browser.await(
        "/ [1-9]\\d?% of a checkpoint of 4.88 MiB/.test(' ' + $('moves').innerText.replaceAll('\\n"
            + "', ' '))");
    awaitCount("#moves li", 1);
    awaitCount(".host.leaving", 1);
    picture("drain", 1280, 940);
    browser.show("groups");
    awaitText("placement", cluster.address(5) + "\\nzone-2, arriving");
    assertTrue(get("/operations/moves").contains("% of a checkpoint of 5,000 KiB"));
    assertMetric("skywalker_groups_moving", 1);
    browser.show("overview");

    catalog.pauseMoves().get(30, TimeUnit.SECONDS);
    catalog.createGroup(NAME, ManagedCluster.TYPE, 5).get(30, TimeUnit.SECONDS);
    int lost = cluster.id(1);
    int lacking = 1 + (int) ManagedCluster.replicasOn(catalog.layout(), lost);
    cluster.stop(1);
    awaitText("problems", cluster.address(1) + " was stopped in order.");
    awaitText("problems", "Moves are paused.");
    awaitText("problems", "One more failure stops ");
    awaitText("problems", "Its replicas cannot be replaced, because moves are paused.");
    browser.show("groups");
    awaitText("placement", NAME);
    awaitCount(".host.down", 1);
    awaitCount("#placement .missing", lacking);
    awaitCount("#placement .absent", lacking);
    assertMetric("skywalker_groups_lacking_replicas", lacking);
    picture("lost", 1280, 1400);
    browser.setScreen(390, 844, true, true);
    browser.await("document.documentElement.scrollWidth <= 390");
    picture("phone", 390, 2600);

    browser.show("operations");
    browser.run(
        "$('operation').value = 'placement'; showOperation(); $('argument-lacking').click();"
            + " $('run').click()");
    awaitText("result", "lacks 1");
    assertEquals(
        1 + lacking + 1,
        browser.run("return $('result').textContent").lines().count(),
        "A heading, the groups, and the pause");
    assertEquals("1", browser.run("return document.images.length"), "Only the icon");
    assertEquals("[]", browser.errors());
  }

  @Test
  void thePageStaysSmallWithAHundredNodesAndTenThousandGroups() throws Exception {
    open(withLayout(cluster.startFirst(3).node(0), largeLayout()));
    awaitText("problems", "33 nodes are down in zone <b>c</b>.");
    awaitText("charts", "highest 12 of 100 nodes");
    awaitFirstNames("nodes", List.of("db1:7001", "db2:7001", "db3:7001"));
    browser.show("zones");
    awaitCount(".host", 100);
    awaitCount(".host.down", 33);
    awaitCount(".disk.filling", 16);
    awaitCount("#moves li", 20);
    awaitCount("#placement tbody tr", 20);
    awaitText("moving", "250 moves in progress");
    awaitText("zones", "<b>c</b>");
    assertEquals(
        "Zone,a,b,<b>c</b>,a,0.18 ms,31.4 ms,–,b,31.4 ms,0.21 ms,–,<b>c</b>,–,–,–",
        browser.run(
            "return [...$('round-trips').querySelectorAll('th, td')].map(cell =>"
                + " cell.textContent).join()"));
    browser.show("groups");
    awaitText("placement-range", "1 to 20 of 10,000");
    awaitCount("#background tbody tr", 12);
    assertTrue(Integer.parseInt(browser.run("return $('problems').children.length")) < 10);
    assertTrue(
        Integer.parseInt(browser.run("return document.querySelectorAll('*').length")) < 7_000);
    assertTrue(get("/layout?search=&lacking=false&node=0&first=0").length() < 40_000);
    picture("large", 1280, 2900);

    browser.run("$('lacking').click()");
    awaitText("placement-range", "1 to 20 of 9,000");
    browser.run("$('placement-next').click()");
    awaitText("placement-range", "21 to 40 of 9,000");
    browser.run("$('lacking').click()");
    browser.show("zones");
    browser.run("document.querySelector('.host').click()");
    awaitText("placement-range", "1 to 20 of 304");
    browser.run("$('all-nodes').click()");
    browser.type("TENANT-9999");
    awaitText("placement-range", "1 to 1 of 1");
    awaitText("placement", "tenant-9999");
    assertEquals("[]", browser.errors());
  }

  /** Returns a layout in which the third zone is down. Each tenth group has no replica there. */
  private static Layout largeLayout() {
    List<Layout.Group> groups = new ArrayList<>();
    for (int i = 0; i < 10_000; i++) {
      List<Layout.Replica> replicas = new ArrayList<>();
      for (int zone = 0; zone < (i % 10 == 0 ? 2 : 3); zone++) {
        replicas.add(new Layout.Replica(1 + 3 * (i % 33) + zone, zone < 2, 1000));
      }
      Optional<Layout.Move> move =
          i % 40 == 1
              ? Optional.of(new Layout.Move(replicas.get(2).nodeId(), 100, i % 997, 1000))
              : Optional.empty();
      groups.add(
          new Layout.Group(
              Catalog.GROUP + 1 + i,
              "tenant-" + i,
              "ledger",
              replicas.size(),
              replicas,
              replicas.get(i % 2).nodeId(),
              move,
              0,
              false,
              Optional.empty()));
    }
    List<Layout.Host> hosts = new ArrayList<>();
    for (int zone = 0; zone < 3; zone++) {
      for (int id = 1 + zone; id <= 100; id += 3) {
        hosts.add(
            new Layout.Host(
                new Member(id, "db" + id, 7001),
                List.of("a", "b", "<b>c</b>").get(zone),
                Layout.State.ACTIVE,
                zone < 2,
                id == 100 ? 250 : 303,
                Optional.of(new Layout.Volume(100L << 30, (104L - id) << 29, 30L << 30, id > 84)),
                false,
                Optional.empty()));
      }
    }
    List<Layout.RoundTrip> roundTrips =
        List.of(
            new Layout.RoundTrip("a", "a", Duration.ofNanos(180_000)),
            new Layout.RoundTrip("a", "b", Duration.ofNanos(31_400_000)),
            new Layout.RoundTrip("b", "b", Duration.ofNanos(210_000)));
    return new Layout("large", hosts, groups, false, List.of(), roundTrips);
  }

  /**
   * Returns a node that seems to be in another cluster. The nodes that are up there send the report
   * of the real node.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // The proxy returns the future as an Object.
  private static Node withLayout(Node real, Layout layout) {
    Catalog catalog =
        replacing(
            Catalog.class,
            real.control().catalog(),
            Map.of(
                "layout",
                none -> layout,
                "overview",
                none -> layout,
                "excerpt",
                first -> Layout.Excerpt.of(layout)));
    SortedSet<Member> members = new TreeSet<>(real.control().nodes().comparator());
    layout.nodes().forEach(host -> members.add(host.member()));
    ClusterControl control =
        replacing(
            ClusterControl.class,
            real.control(),
            Map.of(
                "catalog", none -> catalog,
                "nodes", none -> members,
                "on", id -> real.control().local(),
                "report",
                    given ->
                        report(real, (int) given[0], (ClusterControl.GroupSelection) given[1])));
    return replacing(
        Node.class, real, Map.of("control", none -> control, "self", none -> members.first()));
  }

  private static CompletableFuture<NodeReport> report(
      Node real, int id, ClusterControl.GroupSelection shown) {
    return id % 3 == 0
        ? CompletableFuture.failedFuture(new NodeException(Status.UNAVAILABLE, "not connected"))
        : real.control()
            .report(real.self().nodeId(), shown)
            .thenApply(own ->
                new NodeReport(
                    new Member(id, "db" + id, 7001),
                    own.libraryVersion(),
                    own.uptime(),
                    false,
                    0,
                    0,
                    0,
                    own.statistics(),
                    List.of(),
                    own.foundGroups(),
                    own.shownGroups(),
                    List.of(),
                    List.of()));
  }

  private static <T> T replacing(
      Class<T> type, T real, Map<String, Function<Object[], Object>> methods) {
    InvocationHandler handler =
        (self, method, arguments) ->
            methods.containsKey(method.getName())
                ? methods.get(method.getName()).apply(arguments)
                : method.invoke(real, arguments);
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
