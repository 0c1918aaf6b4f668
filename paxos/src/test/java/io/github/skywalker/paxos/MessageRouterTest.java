package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.paxos.node.HeldHandlers;
import io.github.skywalker.paxos.node.MessageRouter;
import io.github.skywalker.paxos.runtime.Mailbox;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Envelope.MessageCase;
import io.github.skywalker.proto.Learn;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
final class MessageRouterTest {

  private static final long BOUND = 10_000;

  private final List<String> events = new ArrayList<>();
  private final NodeObserver observer =
      new NodeObserver() {
        @Override
        public void refused(String peer, String reason) {
          events.add(peer + ": " + reason);
        }
      };
  private final MessageRouter router = new MessageRouter(observer);

  /** Rule Q3. */
  @Test
  void messagesBeforeTheOpeningOfTheNodeAreBounded() {
    Envelope message =
        Envelope.newBuilder().setGroup(7).setLearn(Learn.getDefaultInstance()).build();
    HeldHandlers held = new HeldHandlers(router, observer, BOUND);
    held.handle((node, boot, each) -> events.add("passed"), MessageCase.LEARN);
    int fit = (int) (BOUND / Mailbox.cost(message));
    for (int i = 0; i < 1_000; i++) {
      router.received(2, 1, message);
    }
    String refusal =
        "node 2: its messages exceeded " + BOUND + " bytes before this node had opened its groups";
    assertEquals(Collections.nCopies(1_000 - fit, refusal), events);
    events.clear();
    held.release();
    assertEquals(Collections.nCopies(fit, "passed"), events);
  }

  @Test
  void aLateListenerGetsTheNodesThatAreStillConnected() {
    router.connected(new Member(2, "127.0.0.1", 7002), 1);
    router.connected(new Member(3, "127.0.0.1", 7003), 1);
    router.disconnected(2);
    router.listen(peer -> events.add("+" + peer.nodeId()), node -> events.add("-" + node));
    router.disconnected(3);
    assertEquals(List.of("+3", "-3"), events);
  }

  @Test
  void aNodeHasAHandlerForEachKindThatTheNetworkPassesOn(@TempDir Path directory)
      throws IOException {
    String address = "127.0.0.1:" + FreePorts.find();
    NodeOptions options =
        NodeOptions.builder()
            .self(Member.parse("1=" + address))
            .managed(ManagedOptions.builder().join(address).build())
            .dataDirectory(directory)
            .storage(NodeOptions.Storage.MEMORY)
            .build();
    try (PaxosNode node = (PaxosNode) PaxosNode.start(options)) {
      assertEquals(
          "[LINK_PROBE, LINK_ECHO, BULK_MARK, BULK_RECEIPT, FRAGMENT, MESSAGE_NOT_SET]",
          Stream.of(MessageCase.values())
              .filter(kind -> node.peers.router.handlersOf(kind).isEmpty())
              .toList()
              .toString());
    }
  }
}
