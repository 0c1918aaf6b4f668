package io.github.skywalker.paxos.tool;

import static io.github.skywalker.paxos.tool.WitnessCluster.await;
import static io.github.skywalker.paxos.tool.WitnessCluster.expect;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Status;
import io.github.skywalker.api.TestAuthority;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Jvm;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the operations of the command against static clusters with witnesses. */
@Tag("extended")
@Tag("real-time")
class WitnessOperationsTest {

  @TempDir Path directory;

  private static String get(int port, String path) throws IOException {
    try (InputStream in = URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  @Test
  void theCommandRunsAWitnessWithTlsThroughWhichTheClusterIsOperated() throws Exception {
    TestAuthority authority = new TestAuthority("shop");
    IntFunction<TlsOptions> tls =
        id -> authority.issueNode(directory.resolve("tls-" + id), "shop", id);
    try (WitnessCluster cluster = new WitnessCluster(directory, "shop", 3)) {
      cluster.nodeOptions = (id, options) -> options.tls(tls.apply(id));
      int port = FreePorts.find();
      String line =
          "witness --stop-at-end-of-input --lease-ms 1000 --segment-mb 4 --admin-port " + port;
      List<String> words =
          new ArrayList<>(
              List.of((line + cluster.flags(3) + WitnessCluster.tokenFile(directory)).split(" ")));
      words.addAll(TlsFlags.words(tls.apply(3)));
      Path output = directory.resolve("witness.log");
      Process witness =
          Jvm.of(Main.class, words.toArray())
              .options("-Xmx256m", "-XX:TieredStopAtLevel=1")
              .start(output);
      try {
        // A busy machine can take a minute to start a JVM.
        Await.seconds(150).until(() -> Files.readString(output, ISO_8859_1).contains("admin page"));
        cluster.start(1, 2);
        cluster.awaitReady();
        operateThroughWitness(cluster, port);
        witness.getOutputStream().close();
        assertTrue(witness.waitFor(60, SECONDS));
        assertEquals(0, witness.exitValue());
      } finally {
        witness.destroyForcibly().waitFor();
      }
    }
  }

  private void operateThroughWitness(WitnessCluster cluster, int port) throws IOException {
    String access = " --admin 127.0.0.1:" + port + WitnessCluster.tokenFile(directory);
    cluster.write(1, "a");
    await(0, "status" + access, " 2 0 witness");
    Await.slowly(60, "no warnings")
        .untilAsserted(() ->
            assertEquals(
                List.of("node ready role problem", "1 true full", "2 true full", "3 true witness"),
                expect(0, "health" + access, "").lines().map(String::strip).toList()));
    await(0, "report" + access, "0 3 witness");
    await(0, "members" + access, "witnesses");
    assertTrue(get(port, "/metrics").contains("skywalker_"));
    Await.seconds(60).until(() -> get(port, "/state?since=0").contains("\"witness\":true"));

    for (String operation : List.of("checkpoint 0", "versions", "update-addresses")) {
      await(0, operation + " --json" + access, "\"node\"");
      String rows = expect(0, operation + " --json" + access, "").replace(" ", "");
      assertFalse(rows.contains("\"node\":3"), rows);
    }
    expect(1, "checkpoint --node 3" + access, "node 3 is a witness");
    await(0, "move-master 0 2" + access, "node 2 "); // It may lead already.
    await(1, "move-master 0 3" + access, "never leads");

    await(0, "can-stop 1" + access, "can be stopped");
    await(0, "can-stop 3" + access, "can be stopped");
    cluster.stop(2);
    await(1, "health" + access, "node 1 is the only working full member");
    await(1, "can-stop 1" + access, "Do not stop");
    await(1, "can-stop 3" + access, "Do not stop");
  }

  @Test
  void aClusterGetsReplacesAndLosesWitnessesButKeepsItsLastFullMember() throws Exception {
    try (WitnessCluster cluster = new WitnessCluster(directory, "shop", 2)) {
      cluster.start(3, 1);
      // The witness is connected when the founders choose their format.
      Await.seconds(60).until(() -> cluster.node(1).control().isWitness(3));
      cluster.start(2, 4, 5);
      cluster.write(1, "a");
      assertEquals(Status.OK, cluster.node(1).propose(1, new byte[1]).join().status());
      cluster.awaitReady();
      String access = " --yes" + cluster.access(3);
      await(0, "add-member " + cluster.member(3) + access, "OK");
      await(0, "replace-member 2 " + cluster.member(4) + access, "OK");

      await(1, "can-stop 1" + access, "node 1 is the last full member");
      await(0, "health" + access, "node 1 is the only working full member");
      await(1, "remove-member 1" + access, "only witnesses");

      await(0, "replace-member 4 " + cluster.member(5) + access, "OK");
      await(0, "add-member " + cluster.member(2) + access, "OK");
      await(0, "remove-member 3" + access, "OK");
      cluster.stop(3, 4, 1);
      cluster.write(2, "b");
      assertEquals("a,b", cluster.read(2));
    }
  }

  @Test
  void aFullMemberCannotStopWhileTheOtherOneLacksAFewOfItsValues() throws Exception {
    try (WitnessCluster cluster = new WitnessCluster(directory, "shop", 3)) {
      // Node 2 needs minutes for the values that it misses.
      cluster.nodeOptions = (id, options) -> options.catchUpBytesPerSecond(64 << 10);
      cluster.start(1, 3);
      cluster.awaitReady();
      for (int i = 0; i < 24; i++) {
        cluster.write(1, "x".repeat(1_000_000));
      }
      cluster.start(2);
      await(1, "can-stop 1" + cluster.access(1), "node 2 has not caught up");
    }
  }
}
