package io.github.skywalker.network.requests;

import static io.github.skywalker.network.requests.ScriptedNodes.at;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.ScriptedNodes.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A client whose nodes and clock are played by the test. Rules E14, J5, J6. */
final class ClientDestinationsTest {
  private static final GroupKey GROUP = GroupKey.of("a");
  private static final Duration TIMEOUT = ofSeconds(10);

  enum Request {
    PROPOSAL,
    QUERY
  }

  private final ManualLoop loop = new ManualLoop();
  private final ScriptedNodes nodes = new ScriptedNodes(loop);
  private Executor callbacks = loop;
  private ClientDestinations client;

  private CompletableFuture<Void> connect(String clusterId) {
    client =
        new ClientDestinations(
            loop,
            loop,
            nodes,
            callbacks,
            new ClientDestinations.Options(
                List.of(at(1)), clusterId, "", RequestRouter.Limits.NONE, 1));
    client.start();
    CompletableFuture<Void> accepted = client.connectWithin(TIMEOUT.toNanos());
    loop.run();
    return accepted;
  }

  private void connect() {
    assertTrue(connect("").isDone());
  }

  private CompletableFuture<ProposeResult> propose() {
    CompletableFuture<ProposeResult> result = new CompletableFuture<>();
    client.router().propose(GROUP, new byte[1], ProposeOptions.DEFAULT, TIMEOUT, result::complete);
    return result;
  }

  /** Returns a future that tells whether a request has succeeded. */
  private CompletableFuture<Boolean> send(Request request) {
    return request == Request.PROPOSAL
        ? propose().thenApply(result -> result.status() == Status.OK)
        : client
            .router()
            .query(GROUP, OptionalInt.empty(), new byte[1], ReadConsistency.LINEARIZABLE, TIMEOUT)
            .handle((answer, failure) -> failure == null);
  }

  private void assertSucceedsWithin(Duration time, CompletableFuture<Boolean> request) {
    loop.advance(time);
    assertTrue(request.getNow(false));
  }

  @Test
  void aCallbackMayChangeTheValueOfARequestThatIsNotWrittenYet() {
    Node node = nodes.start(1, "own");
    callbacks = Runnable::run;
    connect();
    assertSucceedsWithin(ofSeconds(1), send(Request.PROPOSAL));

    byte[] value = {7};
    client.router().propose(GROUP, value, ProposeOptions.DEFAULT, TIMEOUT, result -> value[0] = 9);
    var _ = client.router().close("closed");
    loop.run();

    assertEquals(9, value[0]);
    assertEquals(7, node.served.get(1).getValue().byteAt(0));
  }

  /* Clusters. */

  @Test
  void anotherClusterAtAKnownAddressGetsNoRequestAndIsReported() {
    nodes.start(1, "own");
    nodes.start(2, "own");
    connect();
    nodes.stop(2);
    Node stranger = nodes.start(2, "other");
    nodes.stop(1);

    CompletableFuture<ProposeResult> result = propose();
    CompletableFuture<Boolean> answered = send(Request.QUERY);
    loop.advance(TIMEOUT.plusSeconds(1));

    assertEquals(List.of(), stranger.served);
    assertFalse(answered.getNow(true));
    assertEquals(Status.CANCELLED, result.getNow(null).status());
    String detail = result.getNow(null).detail();
    assertTrue(detail.contains("node:2: it belongs to the cluster other"), detail);
    assertEquals("own", client.clusterId());
    assertEquals(Map.of(at(2), "other"), client.otherClusters());
  }

  @Test
  void aNodeWithoutAClusterGetsNoRequestSinceItMayJoinAnother() {
    Node empty = nodes.start(1, "");
    connect();
    CompletableFuture<Boolean> request = send(Request.QUERY);
    loop.advance(ofSeconds(1));
    assertEquals(List.of(), empty.served);

    nodes.start(1, "own");
    assertSucceedsWithin(ofSeconds(1), request);
    assertEquals("own", client.clusterId());
  }

  @Test
  void aClientWithAClusterIdIsAcceptedOnlyByThatCluster() {
    nodes.start(1, "other");
    CompletableFuture<Void> accepted = connect("own");
    loop.advance(TIMEOUT);
    assertTrue(accepted.isCompletedExceptionally());
  }

  @Test
  void onlyRequestsAfterTheCallFollowToAnotherCluster() {
    Node former = nodes.start(1, "own");
    nodes.start(2, "own");
    connect();
    nodes.stop(2);
    Node restored = nodes.start(2, "restored");
    former.delay = ofSeconds(1);
    CompletableFuture<ProposeResult> sent = propose();
    loop.advance(ofMillis(100));

    CompletableFuture<ProposeResult> justBefore = propose();
    client.follow("restored");
    assertSucceedsWithin(ofSeconds(1), send(Request.PROPOSAL));

    assertEquals(Status.STOPPED, sent.getNow(null).status());
    assertEquals(Status.STOPPED, justBefore.getNow(null).status());
    assertEquals(1, restored.served.size());
    assertEquals(1, restored.served.get(0).getSequence());
    assertEquals("restored", client.clusterId());
  }

  /* New nodes. */

  @Test
  void anIdleClientLearnsOfNewNodesWithOneConnection() {
    nodes.start(1, "own");
    connect();
    nodes.start(2, "own");
    loop.advance(ofSeconds(1));
    assertEquals(1, nodes.openConnections());

    nodes.stop(1);
    assertSucceedsWithin(ofMillis(100), send(Request.PROPOSAL));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anIdleClientOutlivesSeveralGenerationsOfNodes(boolean endSilently) {
    Node last = nodes.start(1, "own");
    connect();
    for (int port = 2; port <= 4; port++) {
      Node next = nodes.start(port, "own");
      loop.advance(ofSeconds(5));
      if (endSilently) {
        last.isSilent = true;
      } else {
        nodes.stop(port - 1);
      }
      loop.advance(ofSeconds(5));
      last = next;
    }
    assertSucceedsWithin(TIMEOUT, send(Request.QUERY));
  }

  /* Slowness and loss. */

  /** Starts two nodes, and connects to the first one. */
  private List<Node> twoNodes() {
    List<Node> both = List.of(nodes.start(1, "own"), nodes.start(2, "own"));
    connect();
    return both;
  }

  @ParameterizedTest
  @EnumSource
  void aSlowRequestIsSentOnce(Request request) {
    List<Node> both = twoNodes();
    both.forEach(node -> node.delay = ofSeconds(3));
    assertSucceedsWithin(ofMillis(3_010), send(request));
    assertEquals(1, both.get(0).served.size() + both.get(1).served.size());
  }

  @ParameterizedTest
  @EnumSource
  void aLostReplyIsNoticedAtOnceAlsoAfterSlowRequests(Request request) {
    Node node = twoNodes().get(0);
    node.delay = ofSeconds(3);
    for (int i = 0; i < 5; i++) {
      assertSucceedsWithin(ofMillis(3_010), send(request));
    }
    node.delay = Duration.ZERO;
    node.repliesToLose = 1;
    assertSucceedsWithin(ofMillis(220), send(request));
  }

  @Test
  void aNodeThatIsTooOldIsRefusedWithAdvice() {
    nodes.start(1, "own").isOld = true;
    CompletableFuture<Void> connected = connect("");
    loop.advance(TIMEOUT.plusSeconds(1));

    String why = assertThrows(CompletionException.class, () -> connected.getNow(null)).getMessage();
    assertTrue(why.contains("upgrade the nodes"), why);
  }

  @ParameterizedTest
  @EnumSource
  void aSilentNodeIsLeftAtOnce(Request request) {
    twoNodes().get(0).isSilent = true;
    assertSucceedsWithin(ofMillis(430), send(request));
  }

  @ParameterizedTest
  @EnumSource
  void aNodeThatFallsSilentDuringASlowRequestIsLeftSoon(Request request) {
    Node node = twoNodes().get(0);
    node.delay = ofSeconds(4);
    CompletableFuture<Boolean> slow = send(request);
    loop.advance(ofSeconds(1));
    node.isSilent = true;
    assertSucceedsWithin(ofMillis(1_500), slow);
  }

  @ParameterizedTest
  @EnumSource
  void aNodeThatAnswersNoProbeIsLeftOnlyWhenItsLargeFrameStopsArriving(Request request) {
    List<Node> both = twoNodes();
    both.get(0).isSilent = true;
    both.get(0).sendsFrame = true;
    CompletableFuture<Boolean> result = send(request);
    loop.advance(ofSeconds(3));
    assertEquals(List.of(), both.get(1).served);

    both.get(0).sendsFrame = false;
    assertSucceedsWithin(ofMillis(1_500), result);
  }

  @ParameterizedTest
  @EnumSource
  void aNodeWhoseMachinesHangIsLeftBeforeTheTimeout(Request request) {
    twoNodes().get(0).delay = Duration.ofDays(1);
    assertSucceedsWithin(ofSeconds(6), send(request));
  }
}
