package io.github.skywalker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.network.requests.ClientBacklog;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.GroupRequests;
import io.github.skywalker.proto.NodeCard;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClientConnectionTest {
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private long now;

  /** The senders of the requests with a value. The others are answered at once. */
  private final List<Requester> waiting = new ArrayList<>();

  private final Visitors node =
      new Visitors() {
        @Override
        public NodeCard card() {
          return NodeCard.getDefaultInstance();
        }

        @Override
        public void visited(NodeCard visitor) {}

        @Override
        public void received(Requester client, List<GroupRequest> requests) {
          for (GroupRequest request : requests) {
            if (request.getValue().isEmpty() && request.getValuesCount() == 0) {
              client.reply(GroupReply.getDefaultInstance());
            } else {
              waiting.add(client);
            }
          }
        }
      };

  private void receive(int count, int bytes) {
    receive(
        count, GroupRequest.newBuilder().setValue(ByteString.copyFrom(new byte[bytes])).build());
  }

  private void receive(int count, GroupRequest request) {
    GroupRequests frame =
        GroupRequests.newBuilder().addAllRequests(Collections.nCopies(count, request)).build();
    channel.writeInbound(
        new FrameDecoder.Payload(frame.toByteArray(), 0, frame.getSerializedSize()));
    channel.runPendingTasks();
  }

  @BeforeEach
  void connect() {
    channel
        .pipeline()
        .addLast(
            new ClientConnection(
                channel,
                "a client",
                "",
                node,
                new Reporter(new NodeObserver() {}),
                () -> now,
                1 << 20,
                1 << 20));
  }

  @AfterEach
  void close() {
    channel.finishAndReleaseAll();
  }

  @Test
  void aClientGetsSignsOfLifeWhileItsFrameKeepsArriving() {
    channel.pipeline().addFirst(new FrameDecoder(1 << 20));
    byte[] frame =
        FrameStream.frame(
            GroupRequests.newBuilder()
                .addRequests(GroupRequest.newBuilder().setValue(ByteString.copyFrom(new byte[99])))
                .build());
    for (int second = 0; second < 10; second++) {
      now += TimeUnit.SECONDS.toNanos(1);
      channel.writeInbound(Unpooled.wrappedBuffer(frame, second, 1));
      channel.runPendingTasks();
    }
    assertEquals(5, channel.outboundMessages().size());
  }

  private void letRequestsBecomeOverdue() {
    now += ClientBacklog.OVERDUE_NANOS;
    channel.advanceTimeBy(ClientBacklog.OVERDUE_NANOS, TimeUnit.NANOSECONDS);
    channel.runPendingTasks();
  }

  @ParameterizedTest
  @CsvSource({"1024, 1, 32", "1, 1048576, 8"})
  void requestsWithoutAnswersStopTheReadingOnlyBrieflyUpToALargerBound(
      int count, int bytes, int frames) {
    for (int round = 1; round <= 64 / frames; round++) {
      for (int frame = 0; frame < frames; frame++) {
        assertTrue(channel.config().isAutoRead());
        receive(count, bytes);
      }
      assertFalse(channel.config().isAutoRead());
      letRequestsBecomeOverdue();
    }
    assertFalse(channel.config().isAutoRead());

    waiting.get(0).reply(GroupReply.getDefaultInstance());
    channel.runPendingTasks();
    assertTrue(channel.config().isAutoRead());
  }

  @ParameterizedTest
  @CsvSource({
    "true, java.lang.Error with the message \"secret\"",
    "false, [[\tjava.lang.Error: secret]]"
  })
  private static GroupRequest run(int proposals) {
    return GroupRequest.newBuilder()
        .setKind(GroupRequest.Kind.PROPOSE_RUN)
        .addAllValues(Collections.nCopies(proposals, ByteString.EMPTY))
        .build();
  }

  @Test
  void eachProposalOfARunCountsTowardsTheBounds() {
    for (int frame = 0; frame < 32; frame++) {
      receive(1, run(1_024));
    }
    assertFalse(channel.config().isAutoRead());

    waiting.get(0).reply(GroupReply.newBuilder().setFurther(1_023).build());
    channel.runPendingTasks();
    receive(1, run(1_023));
    assertTrue(channel.config().isAutoRead());

    receive(2, run(513));
    assertFalse(channel.isOpen());
  }

  @Test
  void repliesToSmallRequestsMakeNoRoomForLargeOnes() {
    for (int i = 0; i < 20 && channel.config().isAutoRead(); i++) {
      receive(1, 1 << 20);
      receive(100, 0);
      receive(0, 0);
    }
    assertEquals(8, waiting.size());
    assertFalse(channel.config().isAutoRead());

    waiting.get(0).reply(GroupReply.getDefaultInstance());
    channel.runPendingTasks();
    assertTrue(channel.config().isAutoRead());
  }
}
