package io.github.skywalker.paxos.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.operations.Operations;
import io.github.skywalker.util.FreePorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The page in a real browser, with a cluster of three nodes, one of which is a process that can be
 * killed. Writes pictures of the page to {@code target/pictures}.
 */
@Tag("extended")
@Tag("real-time")
final class AdminPageTest {

  private static final String TOKEN = "0123456789abcdef";
  private static final String CLUSTER = "shop <img src=x onerror=alert(1)>";
  private static final String TAB = "\uE004";
  private static final String ENTER = "\uE007";
  private static final Path PICTURES =
      Path.of(System.getProperty("basedir", "."), "target", "pictures");

  @TempDir Path directory;

  /** Closes everything in reverse order. */
  private final List<AutoCloseable> resources = new ArrayList<>();

  private final List<Member> members = new ArrayList<>();
  private final List<Node> nodes = new ArrayList<>();
  private Process third;
  private final ScheduledThreadPoolExecutor load = new ScheduledThreadPoolExecutor(1);
  private Browser browser;

  @BeforeEach
  void start() throws Exception {
    assumeTrue(
        Browser.find("chromium").isPresent() && Browser.find("chromedriver").isPresent(),
        "This test needs chromium and chromedriver, from Debian's packages chromium and"
            + " chromium-driver, or named by -Dchromium=… and -Dchromedriver=…");
    for (int id = 1; id <= 3; id++) {
      members.add(new Member(id, "127.0.0.1", FreePorts.find()));
    }
    for (int id = 1; id <= 2; id++) {
      Node node = NodeProcess.startHere(CLUSTER, id, members, directory);
      nodes.add(node);
      resources.add(node);
    }
    startThird();
    resources.add(() -> third.destroyForcibly().waitFor());
    for (Node node : nodes) {
      node.ready().get(60, TimeUnit.SECONDS);
    }
    var _ = load.scheduleAtFixedRate(this::propose, 0, 25, TimeUnit.MILLISECONDS);
    resources.add(load::shutdownNow);
    browser = new Browser(directory.resolve("profile"));
    resources.add(browser::quit);
  }

  private void startThird() throws Exception {
    third = NodeProcess.start(CLUSTER, 3, members, directory);
  }

  /** Proposes a few values. Their results do not matter here. */
  private void propose() {
    int group = (int) (System.nanoTime() >>> 10) % NodeProcess.GROUPS;
    for (Node node : nodes) {
      var _ = node.propose(Math.abs(group), new byte[100]);
    }
  }

  @AfterEach
  void close() throws Exception {
    for (int i = resources.size() - 1; i >= 0; i--) {
      resources.get(i).close();
    }
  }

  private String open(Node node) throws Exception {
    return open(node, AdminOptions.onLoopback(0).withToken(TOKEN));
  }

  private String open(Node node, AdminOptions options) throws Exception {
    AdminServer server = AdminServer.start(node, options);
    resources.add(server);
    String address = "http://127.0.0.1:" + server.address().getPort() + "/";
    browser.setScreen(1280, 900, false, false);
    browser.open(address);
    return address;
  }

  private static String textOf(String id) {
    return "document.getElementById('" + id + "').innerText";
  }

  private void awaitHealthy() throws Exception {
    browser.await(textOf("answering") + " === '3 of 3' && " + textOf("health") + " === 'Good'");
  }

  private void picture(String name, int width, int height) throws Exception {
    browser.takePicture(PICTURES.resolve(name + ".png"), width, height);
  }

  @Test
  void thePageFollowsANodeThatIsKilledAndRestarted() throws Exception {
    String address = open(nodes.get(0));
    awaitHealthy();
    browser.await("samples.length >= 5");
    browser.show("activity");
    browser.await("document.querySelectorAll('#background .bar').length === 21");
    browser.await("/\\d of \\d+ %/.test(" + textOf("background") + ")");
    browser.show("overview");
    picture("1-wide", 1280, 1000);

    third.destroyForcibly().waitFor();
    long killed = System.currentTimeMillis();
    browser.await(textOf("problems") + ".includes('Node 3 does not answer.')");
    browser.await(textOf("problems") + ".includes('has been down since ')");
    browser.await(textOf("problems") + ".includes('One more failure stops 24 groups.')");
    assertEquals(
        (double) killed, Double.parseDouble(browser.run("return nodes[2].downSince")), 2000);
    picture("2-risk", 1280, 800);
    browser.await(textOf("answering") + " === '2 of 3'");
    browser.await(textOf("nodes") + ".includes('No answer')");
    browser.show("groups");
    browser.await("document.querySelectorAll('#groups .down').length === 20");
    browser.await(textOf("groups") + ".includes('3 no answer')");
    browser.await(
        "/^[1-9][\\d,]*\\s+on node 3/.test($('groups').tBodies[0].rows[0].cells[3].innerText)");
    picture("2-killed", 1280, 1500);
    browser.setScreen(390, 844, true, false);
    browser.await("document.documentElement.scrollWidth <= 390");
    picture("3-phone", 390, 2600);
    browser.setScreen(1280, 900, false, true);
    picture("4-dark", 1280, 1500);

    startThird();
    browser.await(textOf("answering") + " === '3 of 3'");
    browser.await("document.querySelectorAll('#problems .error').length === 0");
    browser.await("document.querySelectorAll('#groups .down').length === 0");
    String kept = browser.run("return samples.length");
    browser.open("about:blank");
    browser.open(address);
    browser.await("samples.length >= " + kept);
    browser.setScreen(390, 844, true, true);
    picture("5-restarted", 390, 1600);

    List<String> requests = browser.requests(address);
    assertTrue(requests.contains(address + "admin.js"), requests.toString());
    for (String request : requests) {
      assertTrue(request.startsWith(address), "The page has loaded " + request);
    }
    assertEquals("[]", browser.errors());

    resources.remove(resources.size() - 1).close();
    browser.await(textOf("live") + ".startsWith('No answer since')");
    browser.await("$('stale').checkVisibility() && " + textOf("health") + " === 'Unknown'");
    assertEquals("grayscale(1)", browser.run("return getComputedStyle($('groups-view')).filter"));
  }

  @Test
  void aRestartInOrderIsOnlyANote() throws Exception {
    load.shutdown(); // On a busy computer, the new process could not catch up, which is a warning.
    open(nodes.get(0));
    awaitHealthy();
    browser.run(
        "window.alarms = new Set(); new MutationObserver(() => document.querySelectorAll("
            + "'#problems :is(.error, .warning)').forEach(each => alarms.add(each.innerText)))"
            + ".observe($('problems'), {childList: true})");

    third.getOutputStream().close();
    browser.await(textOf("problems") + ".includes('Node 3 was stopped in order.')");
    browser.await(textOf("problems") + ".includes('One more failure stops 24 groups.')");
    picture("11-stopped", 1280, 800);
    third.waitFor();
    startThird();

    browser.await(textOf("answering") + " === '3 of 3' && $('well').checkVisibility()");
    assertEquals("[]", browser.run("return [...alarms]"));
  }

  @Test
  void aGroupWithoutAMajorityHasNoMaster() throws Exception {
    open(nodes.get(0));
    awaitHealthy();
    browser.show("groups");
    browser.await("document.querySelectorAll('#groups .master').length === 20");

    third.destroyForcibly().waitFor();
    nodes.get(1).close();

    browser.await("document.querySelectorAll('#groups :is(.down, .stopped)').length === 40");
    browser.await(
        "![...document.querySelectorAll('.members')].some(each =>"
            + " each.innerText.includes('master'))");
  }

  @Test
  void eachOperationHasItsOwnResultAndEachFieldItsLabel() throws Exception {
    open(nodes.get(0));
    awaitHealthy();
    browser.show("operations");
    browser.await("$('operation').options.length > 0");
    submit("formats", "node", "2");
    browser.await(textOf("result") + ".includes('finalized')");

    select("create-shards");
    assertEquals("false", browser.run("return $('result').checkVisibility()"));
    browser.setScreen(390, 844, true, false);
    browser.await("document.documentElement.scrollWidth <= 390");
    browser.await(
        "[...$('arguments').querySelectorAll('input')].every(input =>"
            + " input.labels[0].innerText.startsWith(input.name) &&"
            + " input.getBoundingClientRect().top - input.labels[0].getBoundingClientRect().top <"
            + " 30)");
    browser.await(
        "[...$('operation').children].every(task => task.label && task.children.length <= 15)");
    picture("12-operations-phone", 390, 1000);

    select("formats");
    assertTrue(browser.run("return " + textOf("result")).contains("finalized"));
  }

  @Test
  void aWrongTokenIsExplainedWithThePlaceOfTheRightOne() throws Exception {
    Path file = Files.writeString(directory.resolve("admin-token"), TOKEN);
    open(nodes.get(0), AdminOptions.onLoopback(0).withTokenFile(file));
    browser.await("$('token').checkVisibility()");

    browser.run("$('token').value = 'Schl\u00fcssel \u20ac'; $('unlock').requestSubmit()");

    browser.await("$('token-error').checkVisibility()");
    assertEquals(
        "This is not the token of this node. It is the first line of the file " + file + ".",
        browser.run("return " + textOf("token-error")));
  }

  @Test
  void theKeyboardIsEnough() throws Exception {
    open(nodes.get(1));
    awaitHealthy();
    browser.type(TAB + TAB + ENTER); // A static cluster has no entry for zones.
    browser.await("$('groups').checkVisibility() && !$('nodes').checkVisibility()");
    browser.await("document.querySelectorAll('#groups tbody tr').length === 20");
    focusWithTab("token");
    browser.type(TOKEN + ENTER);
    browser.await("document.activeElement.id === 'lock'");
    assertFalse(
        browser.run("return getComputedStyle(document.activeElement).outlineStyle").equals("none"));

    // The page is refreshed meanwhile, so a button may vanish before the key reaches it.
    String label = "";
    for (int i = 0; i < 40 && browser.run("return " + textOf("message")).isEmpty(); i++) {
      browser.type(TAB);
      label = browser.run("return document.activeElement.title");
      if (label.startsWith("Make node")) {
        browser.type(ENTER);
      }
    }
    assertTrue(label.matches("Make node \\d master of group \\d+"), label);
    String group = label.substring(label.indexOf("group"));
    browser.await(textOf("message") + ".endsWith('takes over " + group + "')");
    picture("6-actions", 1280, 1900);

    browser.await("samples.length >= 5"); // The names of the buttons stay when figures change.
    assertEquals("true", browser.run("return Boolean(document.activeElement.closest('.members'))"));

    // Groups with a problem come first, so rows can move.
    String reverseRowsTwice =
        """
        const focused = document.activeElement;
        const body = focused.closest('tbody');
        for (let i = 0; i < 2; i++) {
          const keys = [...body.rows].map(line => line.dataset.key).reverse();
          match(body, keys, key => key, null, () => {});
        }
        return document.activeElement === focused;
        """;
    assertEquals("true", browser.run(reverseRowsTwice));
    String names = "[...document.querySelectorAll('#groups button')].filter(b => !b.innerText)";
    assertEquals("0", browser.run("return " + names + ".length"));

    browser.run("document.getElementById('search').focus()");
    browser.type("Group 23");
    browser.await("document.querySelectorAll('#groups tbody tr').length === 1");

    browser.run("history.back()");
    browser.await("$('charts').checkVisibility()");
    browser.run("document.querySelector('.chart svg').focus()");
    browser.type("\uE012"); // Left arrow.
    browser.await("document.querySelector('.chart h3 span').innerText !== ''");
  }

  @Test
  void theFormRunsEveryOperationAndAsksBeforeADestructiveOne() throws Exception {
    open(nodes.get(0));
    awaitHealthy();
    browser.show("operations");
    browser.await("$('operation').options.length === " + Operations.ALL.size());
    assertEquals("false", browser.run("return document.body.textContent.includes('journey')"));
    submit("check-stop", "id", "2");
    browser.await(textOf("result") + " === 'Node 2 can be stopped.'");

    browser.run("window.confirm = text => { window.asked = text; return window.agrees; }");
    browser.run("window.agrees = true");
    submit("remove-member", "id", "3");
    browser.await(textOf("result") + ".startsWith('This operation needs the token.')");

    browser.run("sessionStorage.setItem('token', '" + TOKEN + "'); agrees = false; asked = ''");
    submit("remove-member", "id", "3");
    browser.await("asked.startsWith('Node 3 will no longer be a member')");
    assertTrue(browser.run("return " + textOf("result")).startsWith("This operation needs"));

    browser.run("agrees = true");
    submit("remove-member", "id", "3");
    browser.await(textOf("result") + ".startsWith('group  status')");
    assertFalse(
        LocalReplica.of(nodes.get(0), 0).membership().contains(3),
        browser.run("return " + textOf("result")));
    picture("8-operations", 1280, 2600);
  }

  @Test
  void aProtectedPageWorksWithEitherTokenUntilThatIsDeleted() throws Exception {
    String readToken = "the-token-for-viewers";
    Path file = Files.writeString(directory.resolve("read-token"), readToken);
    open(nodes.get(0), AdminOptions.onLoopback(0).withToken(TOKEN).withReadTokenFile(file));
    awaitSignIn();
    picture("10-sign-in", 1280, 400);
    browser.type("a-wrong-token" + ENTER);
    browser.await(textOf("token-error") + ".includes('the file that the node was started with')");

    browser.run("$('any-token').value = ''");
    browser.type(readToken + ENTER);
    awaitHealthy();
    browser.show("groups");
    browser.await("document.querySelectorAll('#groups tbody tr').length === 20");
    assertEquals("0", browser.run("return document.querySelectorAll('#groups button').length"));
    browser.show("operations");
    browser.await("$('operation').options.length > 0");
    submit("check-stop", "id", "2");
    browser.await(textOf("result") + " === 'Node 2 can be stopped.'");
    browser.run("$('token').value = '" + readToken + "'; $('unlock').requestSubmit()");
    browser.await(textOf("token-error") + ".startsWith('This token can only read.')");

    Files.delete(file);
    awaitSignIn();
    browser.type(TOKEN + ENTER);
    browser.await("$('lock').checkVisibility()");
    browser.show("groups");
    browser.await("document.querySelectorAll('#groups button').length > 0");
    browser.run("$('lock').click()");
    awaitSignIn();
  }

  private void awaitSignIn() throws Exception {
    browser.await("document.activeElement?.id === 'any-token'");
    assertEquals("false", browser.run("return document.body.textContent.includes('shop')"));
  }

  private void select(String operation) throws Exception {
    browser.run(
        "$('operation').value = '"
            + operation
            + "'; $('operation').dispatchEvent(new Event('change'))");
  }

  private void submit(String operation, String parameter, String value) throws Exception {
    select(operation);
    browser.run("$('argument-" + parameter + "').focus()");
    browser.type(value + ENTER);
  }

  private void focusWithTab(String id) throws Exception {
    for (int i = 0; i < 20; i++) {
      browser.type(TAB);
      if (browser.run("return document.activeElement.id").equals(id)) {
        return;
      }
    }
    throw new AssertionError(id + " cannot be reached with the tab key");
  }

  private static String attributesOf(String node) {
    return "owner: " + NodeProcess.OWNER + "\nservice: db" + node + ":8080";
  }

  @Test
  void textsOfUsersAreShownAsText() throws Exception {
    String host = "<img src=x onerror=alert(2)>";
    String reason = "<script>alert(3)</script> & \"more\"";
    byte[] fatal = NodeProcess.FATAL.getBytes(StandardCharsets.UTF_8);
    assertEquals(Status.HALTED, nodes.get(0).propose(7, fatal).get(30, TimeUnit.SECONDS).status());

    Node node = nodes.get(0);
    Throwable why = new NodeException(Status.UNAVAILABLE, reason);
    open(MissingMember.addTo(node, new Member(9, host, 1), why));

    browser.await(textOf("cluster") + " === '" + CLUSTER + "'");
    browser.await(textOf("problems") + ".includes('IllegalStateException')");
    browser.await(
        "$('attributes').checkVisibility() && $('attributes').tBodies[0].rows.length === 3");
    String ofNode3 = "return $('attributes').tBodies[0].rows[2].cells[1].innerText";
    assertEquals(attributesOf("3"), browser.run(ofNode3).strip());
    picture("9-attributes", 1280, 1400);
    browser.setScreen(390, 844, true, false);
    browser.await("document.documentElement.scrollWidth <= 390");
    browser.setScreen(1280, 900, false, false);
    browser.show("groups");
    browser.await("document.querySelector('#groups .master') !== null");
    String master =
        browser.run(
            "const m = document.querySelector('#groups .master'); return m.innerText[0] + m.title");
    assertEquals(attributesOf(master.substring(0, 1)), master.substring(1));
    browser.await(textOf("groups") + ".includes('IllegalStateException')");
    assertEquals("false", browser.run("return document.body.innerText.includes('fail with')"));
    browser.run("sessionStorage.setItem('token', '" + TOKEN + "')");
    browser.await(textOf("problems") + ".includes('" + NodeProcess.FATAL + "')");
    browser.await(textOf("problems") + ".includes('" + reason + "')");
    browser.await(textOf("nodes") + ".includes('" + host + "')");
    browser.await(textOf("groups") + ".includes('" + NodeProcess.FATAL + "')");
    assertEquals("1", browser.run("return document.images.length"), "Only the icon");
    assertEquals("5", browser.run("return document.scripts.length"));
    assertEquals(
        "true", browser.run("return !$('placement').checkVisibility()"), "The cluster is static");
    assertEquals("[]", browser.errors());
    picture("7-halted", 1280, 1900);
  }
}
