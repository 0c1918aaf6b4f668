package io.github.skywalker.examples.saber.server;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.Closer;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.examples.saber.testing.Await;
import io.github.skywalker.examples.saber.testing.Call;
import io.github.skywalker.examples.saber.testing.LocalCluster;
import io.github.skywalker.examples.saber.testing.ProcessCluster;
import io.github.skywalker.examples.saber.testing.RawClient;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests slow clients, slow servers, and watches that exceed the heap. */
@Tag("extended")
@Tag("real-time")
class OverloadTest {

  private static final int TIMEOUT = 5000;
  private static final String LONG_PATH = "/" + "x".repeat(400_000);

  @TempDir Path directory;

  @Test
  void pingsKeepTheSessionOfAClientThatIsBehindWithItsEvents() throws Exception {
    int events = 30; // More bytes than the buffers of the sockets hold.
    try (LocalCluster cluster = LocalCluster.start(directory, 1, LocalCluster.LONG_LEASE);
        RawClient writer = RawClient.open(cluster.address(1));
        RawClient slow = RawClient.open(cluster.address(1), TIMEOUT)) {
      slow.succeed(Call.watchAll("/"));
      for (int i = 0; i < events; i++) {
        writer.succeed(Call.create(LONG_PATH + i, null));
        slow.send(Call.PING);
        slow.flush();
      }
      try (RawClient silent = RawClient.open(cluster.address(1), TIMEOUT)) {
        Await.until(
            "a silent client is disconnected",
            () -> {
              slow.send(Call.PING);
              slow.flush();
              return !cluster.hasSession(1, silent.session().getSessionId());
            });
      }
      assertTrue(cluster.hasSession(1, slow.session().getSessionId()));
    }
  }

  @Test
  void sessionsDoNotExpireWhileNoServerAcceptsClients() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(directory, 1);
        RawClient client = RawClient.open(cluster.address(1), TIMEOUT)) {
      client.succeed(Call.ephemeral("/lock"));
      // Delays the execution, as a long replay does. Heartbeats are still chosen.
      FutureTask<Boolean> delay =
          new FutureTask<>(() -> {
            client.expectEnd();
            MILLISECONDS.sleep(TIMEOUT + 2000);
            return true;
          });
      var _ =
          LocalReplica.of(cluster.node(1), 0)
              .read(ReadConsistency.LOCAL, Executors.callable(delay));
      delay.get();
      cluster.awaitServing();
      try (RawClient again = RawClient.resume(cluster.address(1), client.session(), 0)) {
        assertEquals(TIMEOUT, again.session().getTimeOut());
        again.succeed(Call.get("/lock"));
      }
    }
  }

  @Test
  void theWatchesOfManyClientsDoNotFillTheHeap() throws Exception {
    List<String> heap =
        List.of(
            "-Xmx128m",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:+ExitOnOutOfMemoryError");
    try (ProcessCluster cluster =
            ProcessCluster.saber(directory, 1, heap, LocalCluster.LONG_LEASE);
        RawClient modest = RawClient.open(cluster.address(1));
        Closer closer = Closer.create()) {
      modest.succeed(Call.watch("/"));
      // 158 MB in total. Each client has fewer watches than the one before, so it stays connected.
      for (int watches = 44; watches > 34; watches--) {
        RawClient client = RawClient.open(cluster.address(1));
        closer.register(client::close);
        for (int i = 0; i < watches; i++) {
          client.succeed(Call.watchAll(LONG_PATH + i));
        }
        modest.succeed(Call.PING);
      }
      assertTrue(modest.call(Call.set("/", null)).isEvent());
      assertTrue(cluster.metric(1, "watch_count") >= 35 + 36, "the last two clients fit");
    }
  }
}
