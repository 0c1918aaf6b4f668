package io.github.skywalker.examples.saber.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.Closer;
import io.github.skywalker.examples.saber.testing.Await;
import io.github.skywalker.examples.saber.testing.Call;
import io.github.skywalker.examples.saber.testing.LocalCluster;
import io.github.skywalker.examples.saber.testing.RawClient;
import io.github.skywalker.examples.saber.wire.Encoder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.MultiResponse;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ErrorResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends bad input to a server, while another client writes and reads without a pause. */
@Tag("extended")
@Tag("real-time")
class BadInputTest {

  private static final int MAX_BUFFER = 0xfffff;
  private static final byte[] LARGE = new byte[1_000_000];

  private static LocalCluster cluster;

  private final AtomicBoolean ended = new AtomicBoolean();
  private FutureTask<Void> bystander;
  private RawClient client;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    cluster =
        LocalCluster.start(
            directory, 1, LocalCluster.LONG_LEASE, "minSessionTimeout=500", "maxClientCnxns=20");
    try (RawClient first = RawClient.open(cluster.address(1))) {
      first.succeed(Call.create("/large", LARGE));
    }
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  @BeforeEach
  void connect() throws IOException {
    client = RawClient.open(cluster.address(1));
    RawClient other = RawClient.open(cluster.address(1));
    bystander =
        new FutureTask<>(() -> {
          try (other) {
            while (!ended.get()) {
              other.succeed(Call.set("/", null));
              other.succeed(Call.get("/"));
            }
            other.succeed(Call.CLOSE);
          }
          return null;
        });
    new Thread(bystander).start();
  }

  @AfterEach
  void theOtherClientHasNoticedNothing() throws Exception {
    ended.set(true);
    bystander.get();
    client.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {MAX_BUFFER + 1, Integer.MAX_VALUE, -1, 0, 7})
  void anInvalidLengthClosesTheConnection(int length) throws IOException {
    try (RawClient withoutSession = new RawClient(cluster.address(1))) {
      for (RawClient each : List.of(client, withoutSession)) {
        each.sendBytes(new Encoder().putInt(length).toArray());
        each.expectEnd();
      }
    }
  }

  @Test
  void aRequestOfTheLargestLengthIsExecuted() throws IOException {
    int overhead =
        Request.HEADER_BYTES + new Encoder().put(Call.create("/full", null).body()).size();
    client.succeed(Call.create("/full", new byte[MAX_BUFFER - overhead]));
  }

  @ParameterizedTest
  @ValueSource(
      ints = {
        OpCode.create,
        OpCode.multi,
        OpCode.getData,
        OpCode.multiRead,
        OpCode.setWatches,
        OpCode.sync
      })
  void aLengthBeyondTheEndOfItsFrameIsAMarshallingError(int type) throws IOException {
    assertEquals(
        Code.MARSHALLINGERROR,
        client.call(new Call(type, new ErrorResponse(Integer.MAX_VALUE))).code());
    client.succeed(Call.PING);
  }

  @Test
  void halfAFrameWaitsForItsRestUntilTheSessionEnds() throws IOException {
    byte[] ping = new Encoder().putInt(8).putInt(-2).putInt(OpCode.ping).toArray();
    client.sendBytes(Arrays.copyOf(ping, 6));
    try (RawClient stalled = RawClient.open(cluster.address(1), 500)) {
      stalled.sendBytes(Arrays.copyOf(ping, 6));
      stalled.expectEnd();
    }
    client.sendBytes(Arrays.copyOfRange(ping, 6, ping.length));
    assertEquals(-2, client.receive().header().getXid());
  }

  @Test
  void anUnknownOperationEndsTheConnectionAfterTheEarlierRequests() throws IOException {
    client.send(Call.create("/earlier", null));
    client.send(new Call(4711, null));
    client.send(Call.create("/later", null));
    assertEquals(Code.OK, client.receive().code());
    assertEquals(Code.UNIMPLEMENTED, client.receive().code());
    client.expectEnd();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a", "//a", "/large/", "/.", "/..", "/a\0", "/a\n", "/\uFFFD"})
  void anInvalidPathIsABadArgument(String path) throws IOException {
    assertEquals(Code.BADARGUMENTS, client.call(Call.create(path, null)).code());
    assertEquals(Code.BADARGUMENTS, client.call(Call.set(path, null)).code());
  }

  @Test
  void theRequestsOfAClientThatDoesNotReadWaitUntilItReads() throws Exception {
    for (int i = 0; i < 100; i++) {
      client.send(Call.create("/unread-" + i, null));
      client.send(Call.get("/large"));
    }
    client.flush();
    try (RawClient other = RawClient.open(cluster.address(1))) {
      for (int i = 0; i < 200; i++) {
        other.succeed(Call.set("/", null));
      }
      other.succeed(Call.get("/unread-0"));
      assertEquals(Code.NONODE, other.call(Call.get("/unread-99")).code());
    }
    for (int i = 0; i < 200; i++) {
      assertEquals(Code.OK, client.receive().code());
    }
  }

  @Test
  void aClientThatNeverReadsItsRepliesLosesItsSession() throws Exception {
    try (RawClient deaf = RawClient.open(cluster.address(1), 1000)) {
      for (int i = 0; i < 3000; i++) {
        deaf.send(Call.get("/large"));
      }
      deaf.flush();
      Await.until(
          "the client is disconnected",
          () -> !cluster.hasSession(1, deaf.session().getSessionId()));
    }
  }

  @Test
  void clientsThatNeverReadTheirEventsAreDisconnected() throws Exception {
    String path = "/" + "x".repeat(500_000);
    client.succeed(Call.create(path, null));
    try (Closer closer = Closer.create()) {
      for (int i = 0; i < 10; i++) {
        RawClient deaf = RawClient.open(cluster.address(1));
        closer.register(deaf::close);
        deaf.succeed(Call.watchAll(path));
      }
      for (int i = 0; i < 100; i++) {
        client.succeed(Call.set(path, null));
      }
      assertTrue(cluster.metric(1, "watch_count") < 10);
    }
  }

  @Test
  void aMultiWithTenThousandPartsIsExecutedCompletelyOrNotAtAll() throws IOException {
    client.succeed(Call.create("/many", null));
    List<Op> parts =
        new ArrayList<>(
            Collections.nCopies(
                10_000,
                Op.create("/many/", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL)));
    assertEquals(10_000, client.succeed(Call.multi(parts)).body().read(new MultiResponse()).size());
    Stat after = client.call(Call.get("/many")).data().getStat();
    assertEquals(10_000, after.getNumChildren());

    parts.set(9999, Op.delete("/many", -1));
    assertEquals(
        new OpResult.ErrorResult(Code.NOTEMPTY.intValue()),
        client
            .succeed(Call.multi(parts))
            .body()
            .read(new MultiResponse())
            .getResultList()
            .get(9999));
    assertEquals(after, client.call(Call.get("/many")).data().getStat());
  }

  @Test
  void aMultiReadOfTenGigabytesIsRefused() throws IOException {
    Record parts = new MultiOperationRecord(Collections.nCopies(10_000, Op.getData("/large")));
    assertEquals(Code.MARSHALLINGERROR, client.call(new Call(OpCode.multiRead, parts)).code());
  }

  @Test
  void aWrongPasswordDoesNotTakeOverASession() throws IOException {
    client.session().setPasswd(new byte[16]);
    try (RawClient other = RawClient.resume(cluster.address(1), client.session(), 0)) {
      assertEquals(0, other.session().getTimeOut());
    }
    client.succeed(Call.set("/", null));
  }

  @Test
  void aClientWithNewerDataThanTheClusterIsRefused() throws IOException {
    try (RawClient other = new RawClient(cluster.address(1))) {
      other.connect(new ConnectRequest(0, 1L << 50, 4000, 0, new byte[16], false)).expectEnd();
    }
  }

  @Test
  void connectionsBeyondTheLimitOfAHostAreClosed() throws Exception {
    try (Closer closer = Closer.create()) {
      assertThrows(
          IOException.class,
          () -> {
            for (int i = 0; i < 19; i++) {
              closer.register(RawClient.open(cluster.address(1))::close);
            }
          });
    }
    cluster.awaitServing();
    Await.until(
        "the connections are closed", () -> cluster.metric(1, "num_alive_connections") == 3);
  }
}
