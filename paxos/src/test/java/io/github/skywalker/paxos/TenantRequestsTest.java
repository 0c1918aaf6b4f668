package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.github.skywalker.api.Address;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.PrefixPolicy;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.TestAuthority;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.client.Client;
import io.github.skywalker.network.Dialer;
import io.github.skywalker.network.SocketLoop;
import io.github.skywalker.network.requests.ClientTransport;
import io.github.skywalker.proto.ConsumerChange;
import io.github.skywalker.proto.ConsumerPosition;
import io.github.skywalker.proto.CreateGroup;
import io.github.skywalker.proto.EventPosition;
import io.github.skywalker.proto.FeedCall;
import io.github.skywalker.proto.FeedPoll;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.Hello;
import io.github.skywalker.proto.MessageCall;
import io.github.skywalker.proto.RelayedRequests;
import io.github.skywalker.util.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends every kind of request with the certificate of another tenant. The switches have no default,
 * so this test does not compile until a new kind has a sample.
 */
@Tag("extended")
@Tag("real-time")
final class TenantRequestsTest {
  private static final String CLUSTER = "skywalker";
  private static final String OF_B = "b/secret";
  private static final String DENIED = "the policy of the cluster does not allow";

  /** The reply that another tenant must get. */
  private enum Expected {
    /** A refusal by the policy, which the owner does not get. */
    DENIAL,
    /** A refusal that every client gets. */
    REFUSAL,
    /** An answer that tells nothing about the group. */
    NOTHING
  }

  private record Sample(GroupRequest.Builder request, Expected expected) {}

  private final TestAuthority authority = new TestAuthority("test");
  @TempDir Path directory;
  private ManagedCluster cluster;
  private int group;
  private int certificates;

  @AfterEach
  void close() {
    cluster.close();
  }

  private TlsOptions issue(String... uris) {
    return authority.issue(directory.resolve("tls-" + ++certificates), List.of(uris));
  }

  private void start(int nodes, boolean hasPolicy) throws IOException {
    TlsOptions ofNodes = issue(TlsOptions.nodeUri(CLUSTER));
    PrefixPolicy policy =
        PrefixPolicy.builder()
            .grantAll("ä a+", "a/")
            .grantAll("b", "b/")
            .grantAll("ä a+", "shared/")
            .grantAll("b", "shared/")
            .build();
    cluster = new ManagedCluster(directory, nodes);
    // A test counts the instances of a group, and an election on a busy machine would add one.
    cluster.nodeOptions = node -> node.tls(ofNodes).lease(Duration.ofSeconds(5));
    cluster.managedOptions =
        managed ->
            (hasPolicy ? managed.clientPolicy(policy) : managed)
                .groupType(EmittingList.TYPE, each -> each.machine(new EmittingList()))
                .clientsMaySubscribe(true)
                .clientsMayCreate(EmittingList.TYPE, 10);
    cluster.startFirst(nodes);
  }

  @Test
  void noKindOfRequestReachesTheGroupOfAnotherTenantAtAnyNode() throws Exception {
    start(3, true);
    group = cluster.catalog(0).createGroup(OF_B, EmittingList.TYPE, 3).join();
    assertEquals(Status.OK, cluster.node(0).propose(group, bytes("secret")).join().status());
    var feed = cluster.node(0).feeds().group(OF_B);
    feed.commit("billing", feed.status().join().newest()).join();
    for (int place = 0; place < 3; place++) {
      cluster.catalog(place).findGroup(OF_B).join();
    }
    long chosen = cluster.node(0).propose(group, bytes("last")).join().instance();

    for (int place = 0; place < 3; place++) {
      try (Connection other = new Connection(place, "ä a+")) {
        for (Sample sample : samples()) {
          check(sample, other.ask(sample.request));
          for (int served = 0; served < 3; served++) {
            check(sample, other.ask(sample.request.clone().setRelayTo(cluster.id(served))));
          }
        }
      }
    }

    assertEquals("secret,last", text(cluster.node(0).group(OF_B).query(new byte[0]).join()));
    assertEquals(Set.of("billing"), feed.status().join().consumers().keySet());
    assertEquals(chosen + 1, cluster.node(0).propose(group, bytes("next")).join().instance());
    try (Connection owner = new Connection(0, "b")) {
      for (Sample sample : samples()) {
        String reply = owner.ask(sample.request).toString();
        assertFalse(reply.contains(DENIED), sample + reply);
        String relayed = owner.ask(sample.request.clone().setRelayTo(cluster.id(1))).toString();
        assertFalse(relayed.contains(DENIED), sample + relayed);
      }
    }
  }

  private static void check(Sample sample, GroupReply reply) {
    String both = sample + " has got " + reply;
    assertEquals(sample.expected == Expected.DENIAL, reply.toString().contains(DENIED), both);
    assertTrue(sample.expected != Expected.REFUSAL || reply.getStatus().equals("CONFLICT"), both);
    assertFalse(reply.getKind() == GroupReply.Kind.WORKING, both);
    assertTrue(
        sample.request.toString().contains(OF_B) || !reply.toString().contains("secret"), both);
  }

  private List<Sample> samples() {
    List<Sample> samples = new ArrayList<>();
    for (GroupRequest.Kind kind : GroupRequest.Kind.values()) {
      samples.addAll(samplesOf(kind));
    }
    return samples;
  }

  private List<Sample> samplesOf(GroupRequest.Kind kind) {
    GroupRequest.Builder request = GroupRequest.newBuilder().setConsistency("LINEARIZABLE");
    request.setKindValue(kind == GroupRequest.Kind.UNRECOGNIZED ? 999 : kind.getNumber());
    ByteString value = ByteString.copyFromUtf8("of A");
    return switch (kind) {
      case OPEN, QUERY, QUERY_MACHINE, VERSION, DESCRIBE, MASTER ->
          toGroup(request, Expected.DENIAL);
      case PROPOSE, PROPOSE_IN_VERSION, CANCEL ->
          toGroup(request.setSequence(1).setValue(value), Expected.DENIAL);
      case PROPOSE_RUN -> toGroup(request.setSequence(1).addValues(value), Expected.DENIAL);
      case QUERY_RUN -> toGroup(request.addValues(value).addValues(value), Expected.DENIAL);
      case PROBE -> toGroup(request.setSequence(-1), Expected.NOTHING);
      case NODES -> toGroup(request, Expected.NOTHING);
      case NO_KIND, UNRECOGNIZED, LIST_NODES -> toGroup(request, Expected.REFUSAL);
      case RELAYED -> {
        RelayedRequests.Builder asOwner = RelayedRequests.newBuilder().setClientName("b");
        asOwner.addRequestsBuilder().setKind(GroupRequest.Kind.OPEN).setGroup(group);
        yield toGroup(request.setValue(asOwner.build().toByteString()), Expected.REFUSAL);
      }
      case CREATE_GROUP ->
          toCatalog(
              request,
              CreateGroup.newBuilder().setName(OF_B).setType(EmittingList.TYPE).setReplicas(3),
              Expected.DENIAL);
      case FEED_POLL ->
          List.of(watch(request, OF_B), watch(request, ""), watch(request, "shared/pretended"));
      case FEED_CALL -> {
        List<Sample> all = new ArrayList<>();
        for (FeedCall.CallCase call : FeedCall.CallCase.values()) {
          all.addAll(samplesOf(call, request.clone()));
        }
        yield all;
      }
    };
  }

  private List<Sample> samplesOf(FeedCall.CallCase kind, GroupRequest.Builder request) {
    FeedCall.Builder call = FeedCall.newBuilder();
    return switch (kind) {
      case STATUS -> denied(request, call.setStatus(true));
      case QUERY ->
          denied(request, call.setQuery(FeedCall.Query.newBuilder().setConsistency("LOCAL")));
      case COMMIT -> denied(request, call.setCommit(ConsumerPosition.newBuilder().setName("a")));
      case REGISTER -> denied(request, call.setRegister("a"));
      case REMOVE -> denied(request, call.setRemove("billing"));
      case TRIM -> denied(request, call.setTrim(EventPosition.getDefaultInstance()));
      case CALL_NOT_SET ->
          toGroup(
              request.setValue(MessageCall.newBuilder().setTables(true).build().toByteString()),
              Expected.REFUSAL);
      case LIST -> {
        List<Sample> all = new ArrayList<>();
        for (String type : List.of("", EmittingList.TYPE)) {
          call.setList(FeedCall.Listing.newBuilder().setType(type));
          all.addAll(toCatalog(request, call, Expected.NOTHING));
        }
        yield all;
      }
      case CONSUMER -> {
        List<Sample> all = new ArrayList<>();
        for (ConsumerChange.ChangeCase change : ConsumerChange.ChangeCase.values()) {
          all.addAll(samplesOf(change, request));
        }
        yield all;
      }
    };
  }

  private List<Sample> samplesOf(ConsumerChange.ChangeCase kind, GroupRequest.Builder request) {
    FeedCall.Builder call = FeedCall.newBuilder();
    ConsumerChange.Builder change = call.getConsumerBuilder().setConsumer("billing");
    Expected expected =
        switch (kind) {
          case JOIN -> {
            change.setJoin(EmittingList.TYPE);
            yield Expected.NOTHING;
          }
          case ATTACH -> {
            change.setAttach(group);
            yield Expected.DENIAL;
          }
          case DETACH -> {
            change.setDetach(group);
            yield Expected.DENIAL;
          }
          case TOLD -> {
            change.getToldBuilder().addGroups(group);
            yield Expected.DENIAL;
          }
          case CHANGE_NOT_SET -> Expected.REFUSAL;
        };
    return toCatalog(request, call, expected);
  }

  private Sample watch(GroupRequest.Builder request, String name) {
    FeedPoll.Watch.Builder watch = FeedPoll.Watch.newBuilder().setName(name).setGroup(group);
    return new Sample(
        request.clone().setSequence(1).setPoll(FeedPoll.newBuilder().addAdded(watch)),
        Expected.DENIAL);
  }

  private List<Sample> denied(GroupRequest.Builder request, FeedCall.Builder call) {
    return toGroup(request.setValue(call.build().toByteString()), Expected.DENIAL);
  }

  /** Addresses a request by the name and by the id of the group. */
  private List<Sample> toGroup(GroupRequest.Builder request, Expected expected) {
    return List.of(
        new Sample(request.clone().setName(OF_B), expected),
        new Sample(request.clone().setGroup(group), expected));
  }

  private static List<Sample> toCatalog(
      GroupRequest.Builder request, Message.Builder value, Expected expected) {
    return List.of(
        new Sample(
            request.clone().setGroup(Catalog.GROUP).setValue(value.build().toByteString()),
            expected));
  }

  /** Sends single requests to one node. */
  private final class Connection implements ClientTransport.Listener, AutoCloseable {
    private final SocketLoop loop = new SocketLoop("tenant", Clock.SYSTEM);
    private final CompletableFuture<Hello> opened = new CompletableFuture<>();
    private final BlockingQueue<GroupReply> replies = new LinkedBlockingQueue<>();
    private final Dialer dialer;
    private final ClientTransport.Line line;
    private long attempts;

    Connection(int place, String name) throws Exception {
      dialer = Dialer.ofClient(loop, CLUSTER, issue(TlsOptions.clientUri(CLUSTER, name)));
      Address node = Address.parse(cluster.address(place));
      line = CompletableFuture.supplyAsync(() -> dialer.connect(node, this), loop).get();
      opened.get(30, SECONDS);
    }

    GroupReply ask(GroupRequest.Builder request) throws InterruptedException {
      GroupRequest sent = request.clone().setAttempt(++attempts).setSession(attempts).build();
      loop.execute(() -> line.send(List.of(sent)));
      GroupReply reply = replies.poll(30, SECONDS);
      assertNotNull(reply, sent.toString());
      assertEquals(attempts, reply.getAttempt());
      return reply;
    }

    @Override
    public void opened(Hello answer) {
      opened.complete(answer);
    }

    @Override
    public void received(List<GroupReply> all) {
      replies.addAll(all);
    }

    @Override
    public void closed(String reason) {
      opened.completeExceptionally(new IOException(reason));
    }

    @Override
    public void close() {
      CompletableFuture.runAsync(dialer::close, loop).join();
      loop.close();
    }
  }

  private Client connect(String... uris) throws IOException {
    return Client.builder(cluster.address(0))
        .tls(issue(uris))
        .timeout(Duration.ofSeconds(3))
        .connect();
  }

  @Test
  void theNameComesFromTheCertificateAndMustBeUnique() throws Exception {
    start(1, true);
    String common = TlsOptions.clientUri(CLUSTER);
    try (Client named = connect(common, TlsOptions.clientUri(CLUSTER, "ä a+"));
        Client nameless = connect(common)) {
      named.createGroup("a/1", EmittingList.TYPE, 1).join();
      assertEquals(Status.OK, named.group("a/1").propose(bytes("x")).join().status());
      assertEquals(Status.CONFLICT, nameless.group("a/1").propose(bytes("x")).join().status());
    }
    IOException refused =
        assertThrows(IOException.class, () -> connect(common + "/a", common + "/b"));
    assertTrue(refused.getMessage().contains("only one name"), refused.getMessage());
  }

  @Test
  void aNodeWithoutAPolicyRefusesACertificateThatHasOnlyAName() throws Exception {
    start(1, false);
    String named = TlsOptions.clientUri(CLUSTER, "b");
    try (Client client = connect(named, TlsOptions.clientUri(CLUSTER))) {
      client.createGroup("any", EmittingList.TYPE, 1).join();
    }
    IOException refused = assertThrows(IOException.class, () -> connect(named));
    assertTrue(refused.getMessage().contains("ManagedOptions.clientPolicy"), refused.getMessage());
  }
}
