package io.github.skywalker.paxos.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.skywalker.paxos.ManagedCluster;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The page of a managed cluster with a witness, in a real browser. */
@Tag("extended")
@Tag("real-time")
final class WitnessPageTest {

  @TempDir Path directory;

  @Test
  void thePageShowsTheRoleOfAWitness() throws Exception {
    assumeTrue(
        Browser.find("chromium").isPresent() && Browser.find("chromedriver").isPresent(),
        "This test needs chromium and chromedriver");
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      cluster.witnesses = Set.of(2);
      cluster.startFirst(3);
      Browser browser = new Browser(directory.resolve("profile"));
      try (AdminServer server = AdminServer.start(cluster.node(2), 0)) {
        browser.open("http://127.0.0.1:" + server.address().getPort() + "/");
        browser.await(textOf("nodes") + ".includes('Witness " + cluster.id(2) + "')");
        browser.show("zones");
        browser.await(textOf("zones") + ".includes('witness')");
        browser.show("groups");
        browser.await(textOf("placement") + ".includes('zone-2, witness')");
        assertEquals("[]", browser.errors());
      } finally {
        browser.quit();
      }
    }
  }

  private static String textOf(String id) {
    return "document.getElementById('" + id + "').textContent";
  }
}
