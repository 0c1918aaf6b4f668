package io.github.skywalker.machine.feed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Effects;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.proto.FeedStep;
import io.github.skywalker.proto.MessageResult;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SentTableTest {
  private static final byte[] LARGE = new byte[Effects.MAX_MESSAGE_BYTES];

  private final FeedState feed = new FeedState(() -> null);

  private static int fill(Effects effects, String target) {
    int sent = 0;
    while (effects.send(target, LARGE)) {
      sent++;
    }
    return sent;
  }

  private void send(long instance) throws IOException {
    assertTrue(feed.begin(FullTargets.NONE).send("b", new byte[1]));
    feed.end(instance, 0, FeedOptions.DEFAULT);
  }

  private MessageReply noGroup(long instance) {
    return feed.sent()
        .answer(
            FeedStep.Answer.newBuilder()
                .setTarget("b")
                .setNumber(1)
                .setInstance(instance)
                .setResult(MessageResult.newBuilder().setOutcome(MessageResult.Outcome.NO_GROUP))
                .build());
  }

  @Test
  void fullBacklogsLeaveRoomForOtherTargetsAndARollBackFreesThem() {
    Effects effects = feed.begin(FullTargets.NONE);
    assertEquals(
        List.of(63, 63, 63, 63, 3, 1, 1),
        IntStream.range(0, 7).mapToObj(i -> fill(effects, "t" + i)).toList());
    effects.rollBack(0);
    assertEquals(63, fill(effects, "t6"));
  }

  @Test
  void aLateAnswerDoesNotEndALaterMessageWithTheSameNumber() throws IOException {
    send(5);
    assertEquals(MessageReply.Outcome.NO_GROUP, noGroup(5).outcome());
    assertEquals(List.of(), feed.sent().targets());
    send(9);
    assertNull(noGroup(5));
  }

  @Test
  void aMessageThatWasEverBoundIsNeverReportedAsUndeliveredNorBoundAgain() throws IOException {
    send(5);
    feed.sent().bind(FeedStep.Bind.newBuilder().setTarget("b").setTo(7).build());
    assertNull(noGroup(5));
    feed.sent().bind(FeedStep.Bind.newBuilder().setTarget("b").setFrom(7).build());
    feed.sent().bind(FeedStep.Bind.newBuilder().setTarget("b").setTo(8).build());
    assertEquals(MessageReply.Outcome.TARGET_DELETED, noGroup(5).outcome());
  }

  @Test
  void effectsAreRefusedAfterTheirValue() throws IOException {
    Effects effects = feed.begin(FullTargets.NONE);
    feed.end(1, 0, FeedOptions.DEFAULT);
    assertThrows(IllegalStateException.class, () -> effects.send("b", LARGE));
  }
}
