package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.AmplifyingMachine.content;
import static io.github.skywalker.paxos.AmplifyingMachine.request;
import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.await;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.github.skywalker.api.Address;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.TestAuthority;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.client.Client;
import io.github.skywalker.client.RemoteGroup;
import io.github.skywalker.proto.GroupReplies;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.GroupRequests;
import io.github.skywalker.proto.Hello;
import io.github.skywalker.proto.NodeCard;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.Checksum;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Good and bad clients of a managed cluster. */
@Tag("real-time")
final class ClientTest {
  @TempDir Path directory;
  private ManagedCluster cluster;

  @AfterEach
  void close() {
    cluster.close();
  }

  private void startWithGroup(int nodes) throws IOException {
    cluster.startFirst(nodes).catalog(0).createGroup("a", TYPE, nodes).join();
  }

  private Client.Builder client() {
    return Client.builder(cluster.address(0));
  }

  /** Answers each query with a number that no other replica has. */
  private record Numbered(int number) implements QueryMachine {
    @Override
    public byte[] execute(Execution execution) {
      return new byte[0];
    }

    @Override
    public byte[] query(byte[] question) {
      return new byte[] {(byte) number};
    }
  }

  @Test
  void clientsInDifferentZonesReadAtDifferentReplicas() throws Exception {
    cluster = new ManagedCluster(directory, 3);
    AtomicInteger replicas = new AtomicInteger();
    cluster.managedOptions =
        managed ->
            managed.groupType(
                "numbered", group -> group.machine(new Numbered(replicas.incrementAndGet())));
    cluster.startFirst(3).catalog(0).createGroup("a", "numbered", 3).join();
    try (Client first = client().zone("zone-0").connect();
        Client second = client().zone("zone-1").connect();
        Client third = client().zone("zone-2").connect()) {
      Await.seconds(30)
          .until(() ->
              Stream.of(first, second, third)
                      .map(each -> each.group("a").query(new byte[0], ReadConsistency.LOCAL))
                      .map(answer -> answer.join()[0])
                      .distinct()
                      .count()
                  == 3);
    }
    assertThrows(IllegalArgumentException.class, () -> client().zone(" "));
  }

  private static void assertRefused(Client.Builder client, String reason) {
    IOException refused =
        assertThrows(IOException.class, client.timeout(Duration.ofSeconds(2))::connect);
    assertTrue(refused.getMessage().contains(reason), refused.getMessage());
  }

  @Test
  void aCallbackThatThrowsAndAValueAboveThePendingBytesStopNoOtherProposal() throws IOException {
    cluster = new ManagedCluster(directory, 1);
    startWithGroup(1);
    try (Client client = client().maxPendingBytes(10_000).connect()) {
      RemoteGroup group = client.group("a");
      group.propose(
          bytes("first"),
          result -> {
            throw new AssertionError("thrown by the test");
          });
      assertEquals(Status.TOO_LARGE, group.propose(new byte[10_001]).join().status());
      assertEquals("2", ManagedCluster.text(group.propose(bytes("second")).join().output()));
    }
  }

  @Test
  void wrongRequestsAreRefusedInOrderAndTheOthersAreExecuted() throws IOException {
    cluster = new ManagedCluster(directory, 1);
    cluster.managedOptions = managed -> managed.maxClientValueBytes(100);
    startWithGroup(1);
    try (Client client = client().connect()) {
      RemoteGroup group = client.group("a");
      ProposeOptions once = ProposeOptions.DEFAULT.withRequestId(RequestId.create());
      List<CompletableFuture<ProposeResult>> results =
          List.of(
              group.propose(bytes("first")),
              group.propose(new byte[101]),
              group.propose(
                  bytes("fenced"), ProposeOptions.DEFAULT.withMasterVersion(Long.MAX_VALUE)),
              group.propose(bytes("once"), once),
              group.propose(bytes("once"), once),
              client.group("b").propose(bytes("lost")));

      assertEquals(
          List.of(
              Status.OK,
              Status.TOO_LARGE,
              Status.CONFLICT,
              Status.OK,
              Status.OK,
              Status.INVALID_NODE),
          results.stream().map(result -> result.join().status()).toList());
      assertEquals("first,once", text(group.query(new byte[0]).join()));
      Throwable failure = assertThrows(CompletionException.class, group.query(bytes("?"))::join);
      assertTrue(failure.getMessage().contains("unknown question"), failure.getMessage());
    }
  }

  @Test
  @Tag("extended")
  void withoutANodeRequestsAreBoundedAndCancelled() throws IOException {
    cluster = new ManagedCluster(directory, 1);
    assertRefused(client(), cluster.address(0));
    RemoteGroup group;
    try (Client client = client().maxPendingRequests(1).timeout(Duration.ofMillis(500)).start()) {
      group = client.group("a");
      CompletableFuture<ProposeResult> waiting = group.propose(bytes("waits"));
      ProposeResult second = group.propose(bytes("too many")).join();

      assertTrue(second.status() == Status.OVERLOADED || waiting.isDone(), second.toString());
      assertEquals(Status.CANCELLED, waiting.join().status());
      assertTrue(waiting.join().detail().contains("no node is connected"), waiting.join().detail());
    }
    assertEquals(Status.Fate.NEVER, group.propose(bytes("closed")).join().fate());
  }

  @Test
  @Tag("extended")
  void aNodeAcceptsClientsOnlyIfItIsConfiguredTo() throws IOException {
    cluster = new ManagedCluster(directory, 1);
    cluster.managedOptions = managed -> managed.maxClients(0);
    cluster.start(0);
    assertRefused(client(), "ManagedOptions.maxClients");
  }

  @Test
  void aClientOfAnOldReleaseIsRefusedWithAdvice() throws IOException {
    cluster = new ManagedCluster(directory, 1);

    try (Stranger old = Stranger.at(cluster.start(0).self())) {
      String refusal = old.greet(hello().setClient(true).build());

      assertTrue(refusal.contains("older than version 0.8.0"), refusal);
    }
  }

  @Test
  @Tag("extended")
  void nodesShareOneCertificateAndAClientCannotJoinWithItsOwn() throws IOException {
    TestAuthority authority = new TestAuthority("test");
    TlsOptions ofNodes =
        authority.issue(
            Files.createDirectory(directory.resolve("nodes")),
            List.of(TlsOptions.nodeUri("skywalker")));
    TlsOptions ofClient =
        authority.issue(
            Files.createDirectory(directory.resolve("client")),
            List.of(TlsOptions.clientUri("skywalker")));
    cluster = new ManagedCluster(directory, 2);
    cluster.nodeOptions = node -> node.tls(ofNodes);
    cluster.managedOptions = managed -> managed.foundingDelay(Duration.ofSeconds(1));
    startWithGroup(2);

    try (Client client = client().tls(ofClient).connect()) {
      assertEquals(Status.OK, client.group("a").propose(bytes("secret")).join().status());
    }
    assertRefused(client(), cluster.address(0));
    assertRefused(client().tls(ofNodes), "skywalker://skywalker/client");
    Hello visit = hello().setCard(NodeCard.getDefaultInstance()).build();
    for (Hello asNode :
        List.of(
            visit,
            hello()
                .setNodeId(7)
                .setExpectedNode(cluster.id(0))
                .setHost("127.0.0.1")
                .setPort(1)
                .setDataId(ByteString.copyFromUtf8("x"))
                .build())) {
      Address node = Address.parse(cluster.address(0));
      try (Socket socket =
          TlsFiles.read(ofClient)
              .context()
              .getSocketFactory()
              .createSocket(node.host(), node.port())) {
        send(socket, asNode);
        String refusal = Hello.parseFrom(receive(socket)).getRefusal();
        assertTrue(refusal.startsWith("its certificate does not name"), refusal);
      }
    }
  }

  @Test
  void aQueryOfTheLastReleaseMayNameTheConsistencyMajority() throws IOException {
    cluster = new ManagedCluster(directory, 1);
    startWithGroup(1);
    GroupHandle group = cluster.node(0).group("a");
    assertEquals(Status.OK, group.propose(bytes("one")).join().status());
    try (Socket released = rawClient()) {
      GroupRequest.Builder query =
          GroupRequest.newBuilder()
              .setKind(GroupRequest.Kind.QUERY)
              .setName("a")
              .setConsistency("MAJORITY");
      send(released, GroupRequests.newBuilder().addRequests(query).build());

      GroupReply reply = GroupReplies.parseFrom(receive(released)).getReplies(0);
      assertEquals("one", reply.getOutput(0).toStringUtf8(), reply.toString());
    }
  }

  @Test
  @Tag("extended")
  void badClientsAreDisconnectedAndOthersContinue() throws IOException {
    cluster = new ManagedCluster(directory, 1);
    cluster.nodeOptions = node -> node.maxOutgoingBytes(1 << 20);
    startWithGroup(1);
    try (Client good = client().connect();
        Socket malformed = rawClient();
        Socket oversized = rawClient();
        Socket slow = rawClient()) {
      good.group("a").propose(new byte[100_000]).join();
      assertRefused(client(), "the limit of 4 clients");

      GroupRequest.Builder open =
          GroupRequest.newBuilder().setKind(GroupRequest.Kind.OPEN).setGroup(Catalog.GROUP);
      send(malformed, GroupRequests.newBuilder().addRequests(open).build());
      assertEquals(
          GroupReply.Kind.NO_GROUP,
          GroupReplies.parseFrom(receive(malformed)).getReplies(0).getKind());
      send(malformed, new byte[] {10, 100, 1});
      assertEquals(-1, malformed.getInputStream().read());

      oversized.getOutputStream().write(ByteBuffer.allocate(4).putInt(100 << 20).array());
      assertEquals(-1, oversized.getInputStream().read());

      long refused = cluster.node(0).statistics().connections().refused();
      GroupRequest query =
          GroupRequest.newBuilder()
              .setKind(GroupRequest.Kind.QUERY)
              .setName("a")
              .setConsistency("LOCAL")
              .build();
      send(
          slow, GroupRequests.newBuilder().addAllRequests(Collections.nCopies(300, query)).build());
      await(() -> cluster.node(0).statistics().connections().refused() > refused);

      assertEquals("2", text(good.group("a").propose(bytes("next")).join().output()));
    }
  }

  /** A client that has stopped reading holds the whole heap for results. Rule Q13. */
  @Test
  @Tag("extended")
  void aClientThatPausesStopsNoOtherAndGetsAllItsOutputs() throws IOException {
    int count = 40;
    int bytes = 700_000;
    cluster = new ManagedCluster(directory, 1);
    cluster.nodeOptions = node -> node.maxResultBytes(2 << 20).maxOutgoingBytes(1 << 20);
    cluster.managedOptions =
        managed ->
            managed.groupType(
                AmplifyingMachine.TYPE, group -> group.machine(new AmplifyingMachine()));
    cluster.startFirst(1).catalog(0).createGroup("a", AmplifyingMachine.TYPE, 1).join();
    try (Client good = client().connect();
        Socket paused = rawClient()) {
      good.group("a").propose(request("output", 0, 1)).join();
      GroupRequest.Builder next = GroupRequest.newBuilder().setName("a");
      send(
          paused,
          GroupRequests.newBuilder().addRequests(next.setKind(GroupRequest.Kind.OPEN)).build());
      next.setSession(GroupReplies.parseFrom(receive(paused)).getReplies(0).getOpened());
      GroupRequests.Builder burst = GroupRequests.newBuilder();
      for (int i = 1; i <= count; i++) {
        burst.addRequests(
            next.setKind(GroupRequest.Kind.PROPOSE)
                .setSequence(i)
                .setValue(ByteString.copyFrom(request("output", i, bytes))));
      }
      send(paused, burst.build());
      await(() -> Files.exists(cluster.dataDirectory(0).resolve("waiting-results")));

      // Single replies are read in between, so that a slow computer does not end the connection.
      List<Integer> sizesOfOther = List.of(10, 5_000, 1_000_000);
      for (int i = 1; i <= count; i++) {
        if (i <= sizesOfOther.size()) {
          byte[] request = request("output", 0, sizesOfOther.get(i - 1));
          byte[] expected = content(0, sizesOfOther.get(i - 1));
          assertArrayEquals(expected, good.group("a").query(request).join());
          assertArrayEquals(expected, (byte[]) good.group("a").propose(request).join().output());
        }
        GroupReply reply = GroupReplies.parseFrom(receive(paused)).getReplies(0);
        assertEquals(i, reply.getSequence());
        assertArrayEquals(content(i, bytes), reply.getOutput(0).toByteArray());
      }
    }
  }

  @Test
  @Tag("extended")
  void aClientThatOpensManySessionsEndsNoneOfAnother() throws IOException {
    cluster = new ManagedCluster(directory, 1);
    startWithGroup(1);
    GroupRequest open =
        GroupRequest.newBuilder().setKind(GroupRequest.Kind.OPEN).setName("a").build();
    GroupRequests batch =
        GroupRequests.newBuilder().addAllRequests(Collections.nCopies(500, open)).build();
    try (Client good = client().connect();
        Socket greedy = rawClient()) {
      assertEquals(Status.OK, good.group("a").propose(bytes("before")).join().status());

      for (int sent = 500, opened = 0; opened <= 10_000; sent += 500) {
        send(greedy, batch);
        while (opened < sent) {
          for (GroupReply reply : GroupReplies.parseFrom(receive(greedy)).getRepliesList()) {
            assertEquals(GroupReply.Kind.OPENED, reply.getKind(), reply.getDetail());
            opened++;
          }
        }
      }

      ProposeResult after = good.group("a").propose(bytes("after")).join();
      assertEquals(Status.OK, after.status(), after.detail());
    }
  }

  private static Hello.Builder hello() {
    return Hello.newBuilder().setOldestVersion(1).setNewestVersion(1).setClusterName("skywalker");
  }

  private Socket rawClient() throws IOException {
    Address node = Address.parse(cluster.address(0));
    Socket socket = new Socket(node.host(), node.port());
    send(socket, hello().setClient(true).setKeepsAlive(true).build());
    assertEquals("", Hello.parseFrom(receive(socket)).getRefusal());
    return socket;
  }

  private static void send(Socket socket, MessageLite message) throws IOException {
    send(socket, message.toByteArray());
  }

  private static void send(Socket socket, byte[] payload) throws IOException {
    ByteBuffer frame =
        ByteBuffer.allocate(12 + payload.length)
            .putInt(payload.length)
            .putInt(Checksum.of(payload));
    socket
        .getOutputStream()
        .write(frame.putInt(Checksum.of(frame.array(), 8)).put(payload).array());
  }

  private static byte[] receive(Socket socket) throws IOException {
    InputStream in = socket.getInputStream();
    return in.readNBytes(ByteBuffer.wrap(in.readNBytes(12)).getInt());
  }
}
