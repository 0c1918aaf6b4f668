package io.github.skywalker.network.requests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Node 1 sends the outputs of three proposals slowly, and names node 2 as the master, which has
 * forgotten them. Rule E15.
 */
final class LostOutputsTest {
  private final ManualLoop loop = new ManualLoop();
  private final Map<Integer, List<GroupRequest>> sent = new HashMap<>();
  private final List<Boolean> areOutputsKnown = new ArrayList<>();
  private List<GroupRequest> first;

  private final Destinations<Integer> destinations =
      new Destinations<>() {
        @Override
        public Integer pick(GroupKey group, Integer preferred, Integer failed) {
          return preferred != null ? preferred : failed != null ? 3 - failed : 1;
        }

        @Override
        public Integer find(Member node) {
          return node.getNode();
        }

        @Override
        public void send(Integer node, GroupRequest request) {
          sent.computeIfAbsent(node, none -> new ArrayList<>()).addAll(Runs.divide(request));
        }

        @Override
        public String trouble() {
          return "";
        }
      };

  private final RequestRouter<Integer> router =
      new RequestRouter<>(loop, loop, destinations, loop, RequestRouter.Limits.NONE, 1);

  private List<GroupRequest> takeSent(int node) {
    loop.run();
    List<GroupRequest> requests = sent.remove(node);
    return requests == null ? List.of() : requests;
  }

  private void reply(int node, GroupReply.Builder reply) {
    router.received(node, List.of(Reply.of(reply.build())));
    loop.run();
  }

  private void sendOutput(int index) {
    reply(
        1,
        Replies.to(first.get(index), GroupReply.Kind.DONE)
            .addOutput(ByteString.copyFromUtf8("output"))
            .setBetter(Member.newBuilder().setNode(2)));
  }

  /** Answers the requests to node 2, until it gets no further ones. */
  private void forgetAll() {
    for (List<GroupRequest> all = takeSent(2); !all.isEmpty(); all = takeSent(2)) {
      all.forEach(request -> reply(2, Replies.to(request, GroupReply.Kind.FORGOTTEN)));
    }
  }

  @BeforeEach
  void sendThreeProposalsAndTheFirstOutput() {
    for (int i = 0; i < 3; i++) {
      router.propose(
          GroupKey.of("a"),
          new byte[0],
          ProposeOptions.DEFAULT,
          Duration.ofSeconds(10),
          result -> areOutputsKnown.add(result.isOutputKnown()));
    }
    reply(1, Replies.to(takeSent(1).get(0), GroupReply.Kind.OPENED).setOpened(7));
    first = takeSent(1);
    sendOutput(0);
    forgetAll();
  }

  @Test
  void theSenderWaitsForTheOutputsOfTheFirstNode() {
    sendOutput(1);
    sendOutput(2);
    assertEquals(List.of(true, true, true), areOutputsKnown);
  }

  @Test
  void theEndOfItsConnectionEndsTheWait() {
    router.unreachable(1, "closed");
    forgetAll();
    assertEquals(List.of(true, false, false), areOutputsKnown);
  }

  @Test
  void oneFurtherAttemptWithoutAResultEndsTheWait() {
    reply(1, Replies.to(takeSent(1).get(0), GroupReply.Kind.RETRY));
    forgetAll();
    assertEquals(List.of(true, false, false), areOutputsKnown);
  }
}
