package io.github.skywalker.paxos.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.skywalker.coordination.Candidacy;
import io.github.skywalker.coordination.Coordination;
import io.github.skywalker.coordination.CoordinationOptions;
import io.github.skywalker.coordination.Hold;
import io.github.skywalker.paxos.ManagedCluster;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Leaders and holders in a real browser. Writes pictures to {@code target/pictures}. */
@Tag("extended")
@Tag("real-time")
final class HoldersPageTest {
  private static final String TOKEN = "0123456789abcdef";
  private static final String NAME = "<img src=x onerror=alert(1)> & co";
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Path PICTURES =
      Path.of(System.getProperty("basedir", "."), "target", "pictures");

  @TempDir Path directory;
  private Browser browser;

  @Test
  void thePageFollowsTheLeaderAndShowsLocksOnlyWithTheToken() throws Exception {
    assumeTrue(
        Browser.find("chromium").isPresent() && Browser.find("chromedriver").isPresent(),
        "This test needs chromium and chromedriver; see AdminPageTest");
    browser = new Browser(directory.resolve("profile"));
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      cluster.managedOptions =
          managed -> managed.groupType(Coordination.TYPE, Coordination.groupType(Duration.ZERO));
      try (AdminServer server =
          AdminServer.start(
              cluster.startFirst(3).node(0), AdminOptions.onLoopback(0).withToken(TOKEN))) {
        browser.setScreen(1280, 900, false, false);
        browser.open("http://127.0.0.1:" + server.address().getPort() + "/");
        browser.show("activity");
        browser.await("$('live').innerText === 'Live' && $('holders').parentElement.hidden");
        cluster.node(0).group("jobs").create(Coordination.TYPE, 3).join();
        awaitText("holders-note", "Nobody leads.");
        try (Coordination a = open(cluster, 1);
            Coordination b = open(cluster, 2)) {
          followHolders(a, b);
        }
        assertEquals("[]", browser.errors());
        cluster.stop(1);
        cluster.stop(2);
        awaitText("holders-missing", "The group jobs does not answer");
      }
    } finally {
      browser.quit();
    }
  }

  private static Coordination open(ManagedCluster cluster, int place) {
    return Coordination.open(
        cluster.node(place).group("jobs"),
        "worker-" + place,
        CoordinationOptions.DEFAULT.withLease(MINUTE));
  }

  private void awaitText(String id, String text) throws Exception {
    browser.await("$('" + id + "').innerText.includes('" + text + "')");
  }

  private void followHolders(Coordination a, Coordination b) throws Exception {
    Hold lock = a.lock(NAME, MINUTE);
    Candidacy first = a.campaign("reports");
    awaitText("holders", "worker-1");
    b.campaign("reports");
    first.close();
    awaitText("holders", "worker-2");
    assertFalse(browser.run("return $('holders').innerText").contains("lock in"));

    browser.run("$('token').value = '" + TOKEN + "'; $('unlock').requestSubmit(); return ''");
    awaitText("holders", NAME);
    awaitText("holders", Long.toString(lock.token()));
    browser.await("!document.querySelector('#holders img')");
    browser.takePicture(PICTURES.resolve("holders.png"), 1280, 900);
    browser.setScreen(390, 844, true, true);
    browser.await("document.documentElement.scrollWidth <= 390");
    browser.takePicture(PICTURES.resolve("holders-phone.png"), 390, 1400);
  }
}
