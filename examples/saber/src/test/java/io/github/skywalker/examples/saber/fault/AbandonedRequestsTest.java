package io.github.skywalker.examples.saber.fault;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.examples.saber.testing.Await;
import io.github.skywalker.examples.saber.testing.Call;
import io.github.skywalker.examples.saber.testing.ProcessCluster;
import io.github.skywalker.examples.saber.testing.ProcessCluster.Fault;
import io.github.skywalker.examples.saber.testing.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A client leaves a request at the master, which is paused or cut off, and continues at another
 * server.
 */
@Tag("extended")
@Tag("real-time")
class AbandonedRequestsTest {
  /** Longer than the lease of a server, and shorter than the timeout of a proposal. */
  private static final Duration ABSENCE = Duration.ofSeconds(5);

  private static ProcessCluster cluster;
  private int away;
  private int other;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    cluster = ProcessCluster.withRelays(directory, "");
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  @BeforeEach
  void findMaster() throws Exception {
    cluster.awaitServing();
    away = cluster.master();
    other = cluster.after(away);
  }

  private RawClient create(String path) throws IOException {
    RawClient client = RawClient.open(cluster.address(away));
    client.succeed(Call.create(path, new byte[0]));
    return client;
  }

  private static void abandon(RawClient client, String path) throws IOException {
    client.send(Call.set(path, "pending".getBytes(UTF_8)));
    client.flush();
    client.close();
  }

  /** Ends the fault, and reads after everything that the server proposes at its return. */
  private void assertPaidAfter(Fault fault, RawClient client, String path) throws Exception {
    cluster.end(fault, away);
    create(path + "-after").close();
    client.succeed(Call.SYNC);
    assertEquals("paid", new String(client.call(Call.get(path)).data().getData(), UTF_8));
  }

  @ParameterizedTest
  @EnumSource(names = {"PAUSE", "DISCONNECT"})
  void aWriteHasNoEffectAfterItsSessionHasMoved(Fault fault) throws Exception {
    String path = "/moved-" + fault;
    RawClient first = create(path);
    cluster.begin(fault, away);
    abandon(first, path);
    try (RawClient second = RawClient.resume(cluster.address(other), first.session(), 0)) {
      second.succeed(Call.set(path, "paid".getBytes(UTF_8)));
      assertPaidAfter(fault, second, path);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"PAUSE", "DISCONNECT"})
  void aWriteOfAnotherSessionHasNoEffectAfterTheLease(Fault fault) throws Exception {
    String path = "/left-" + fault;
    RawClient first = create(path);
    cluster.begin(fault, away);
    long end = System.nanoTime() + ABSENCE.toNanos();
    abandon(first, path);
    try (RawClient second = RawClient.open(cluster.address(other))) {
      second.succeed(Call.set(path, "paid".getBytes(UTF_8)));
      Await.until("the end of the lease", () -> System.nanoTime() - end > 0);
      assertPaidAfter(fault, second, path);
    }
  }

  @Test
  void aConnectRequestInTheAcceptQueueDoesNotTakeTheSessionBack() throws Exception {
    try (RawClient client = RawClient.open(cluster.address(other))) {
      client.succeed(Call.create("/queued", "paid".getBytes(UTF_8)));
      ConnectResponse session = client.session();
      cluster.begin(Fault.PAUSE, away);
      for (int i = 0; i < 20; i++) {
        try (RawClient earlier = new RawClient(cluster.address(away))) {
          earlier.connect(
              new ConnectRequest(
                  0, 0, session.getTimeOut(), session.getSessionId(), session.getPasswd(), false));
        }
      }
      assertPaidAfter(Fault.PAUSE, client, "/queued");
    }
  }
}
