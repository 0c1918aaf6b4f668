package io.github.skywalker.network.requests;

import static io.github.skywalker.network.requests.ScriptedNodes.at;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.Status;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Proposals that a client repeats until their outcome is known. It has room for one request. */
final class RepetitionsTest {
  private static final byte[] VALUE = {7};

  private final ManualLoop loop = new ManualLoop();
  private final ScriptedNodes nodes = new ScriptedNodes(loop);
  private final ScriptedNodes.Node node = nodes.start(1, "cluster");
  private final ClientDestinations client =
      new ClientDestinations(
          loop,
          loop,
          nodes,
          loop,
          new ClientDestinations.Options(
              List.of(at(1)), "", "", new RequestRouter.Limits(1, 100), 1));

  @BeforeEach
  void connect() {
    client.start();
    loop.run();
  }

  private CompletableFuture<ProposeResult> propose(ProposeOptions how) {
    CompletableFuture<ProposeResult> result =
        client.router().proposeUntilKnown(GroupKey.of("a"), VALUE, how, ofSeconds(10));
    loop.run();
    return result;
  }

  private CompletableFuture<ProposeResult> propose() {
    return propose(ProposeOptions.DEFAULT);
  }

  private void replyWith(GroupReply.Kind kind) {
    node.nextReplies.add(reply -> reply.setKind(kind));
  }

  /** A session cancels a refused proposal. */
  private void refuseWith(Status status) {
    node.nextReplies.add(reply -> reply.setKind(GroupReply.Kind.REFUSED).setStatus(status.name()));
    replyWith(GroupReply.Kind.CANCELLED);
  }

  private List<RequestId> attempts() {
    return node.served.stream()
        .filter(request -> request.getKind() == GroupRequest.Kind.PROPOSE)
        .map(request -> new RequestId(request.getRequestMillis(), request.getRequestRandom()))
        .toList();
  }

  @Test
  void allAttemptsHaveOneIdAndTheNextProposalHasAnother() {
    replyWith(GroupReply.Kind.EXPIRED);
    refuseWith(Status.UNAVAILABLE);
    replyWith(GroupReply.Kind.FORGOTTEN);
    CompletableFuture<ProposeResult> result = propose();
    loop.advance(ofSeconds(1));

    assertArrayEquals(VALUE, (byte[]) result.join().output());
    RequestId id = attempts().get(0);
    assertEquals(List.of(id, id, id, id), attempts());

    CompletableFuture<ProposeResult> next = propose();
    loop.advance(ofSeconds(1));
    assertEquals(Status.OK, next.join().status());
    assertNotEquals(id, attempts().get(4));
  }

  @Test
  void theIdOfTheCallerIsKeptAndNotRepeatedIfItIsTooOld() {
    RequestId id = new RequestId(5, 6);
    replyWith(GroupReply.Kind.UNKNOWN);
    CompletableFuture<ProposeResult> result = propose(ProposeOptions.DEFAULT.withRequestId(id));
    loop.advance(ofSeconds(1));

    assertEquals(Status.TIMEOUT, result.join().status());
    assertEquals(List.of(id), attempts());
  }

  @Test
  void aRefusalAfterAnUnknownOutcomeLeavesItUnknown() {
    replyWith(GroupReply.Kind.EXPIRED);
    refuseWith(Status.CONFLICT);
    CompletableFuture<ProposeResult> result = propose();
    loop.advance(ofSeconds(1));

    assertEquals(Status.TIMEOUT, result.join().status());
    assertTrue(result.join().detail().contains("CONFLICT"), result.join().detail());
  }

  @Test
  void aSkippedCommandIsNotRepeated() {
    replyWith(GroupReply.Kind.CANCELLED);
    CompletableFuture<ProposeResult> result = propose();
    loop.advance(ofSeconds(1));

    assertEquals(Status.CANCELLED, result.join().status());
    assertEquals(1, attempts().size());
  }

  @Test
  void refusalsUntilTheDeadlineLeaveTheFateNever() {
    for (int i = 0; i < 100; i++) {
      refuseWith(Status.UNAVAILABLE);
    }
    CompletableFuture<ProposeResult> result = propose();
    loop.advance(ofSeconds(9));
    assertFalse(result.isDone());
    assertEquals(Status.OVERLOADED, propose().join().status(), "it keeps its place");

    loop.advance(ofMillis(1100));
    assertEquals(Status.UNAVAILABLE, result.join().status());
  }

  @Test
  void aSilentGroupEndsTheWaitAtTheDeadline() {
    node.delay = ofSeconds(60);
    CompletableFuture<ProposeResult> result = propose();
    loop.advance(ofSeconds(10));
    assertFalse(result.isDone());

    loop.advance(ofMillis(100));
    assertEquals(Status.TIMEOUT, result.join().status());
  }

  @Test
  void aCloseEndsAProposalThatPauses() {
    replyWith(GroupReply.Kind.EXPIRED);
    CompletableFuture<ProposeResult> result = propose();
    loop.advance(ofMillis(1));
    var unused = client.router().close("closed");
    loop.run();
    assertEquals(Status.STOPPED, result.join().status());

    loop.advance(ofSeconds(1));
    assertEquals(1, attempts().size());
  }
}
