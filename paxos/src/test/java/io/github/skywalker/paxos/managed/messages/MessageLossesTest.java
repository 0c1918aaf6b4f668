package io.github.skywalker.paxos.managed.messages;

import static io.github.skywalker.api.MessageReply.Outcome.EXECUTED;
import static io.github.skywalker.api.MessageReply.Outcome.REPLY_LOST;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.LostMessages.Range;
import io.github.skywalker.api.LostMessages.Side;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.machine.feed.FeedState;
import io.github.skywalker.machine.feed.FullTargets;
import io.github.skywalker.machine.feed.HeldMessages;
import io.github.skywalker.paxos.managed.catalog.Lineage;
import io.github.skywalker.paxos.managed.messages.MessageLosses.Tables;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.FeedStep;
import io.github.skywalker.proto.MessageImage;
import io.github.skywalker.proto.MessageRange;
import io.github.skywalker.proto.MessageResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A sender is recovered from votes, which can differ from the values that were chosen. */
final class MessageLossesTest {
  private static final int FORMER = 1;
  private static final int TARGET = 2;
  private static final CatalogGroup RECOVERED =
      Lineage.copied(
          Lineage.begun(
              CatalogGroup.newBuilder().setId(3).setName("s").setRecoveredFrom(FORMER).build()),
          100);

  private final FeedState sender = new FeedState(() -> null);
  private final FeedState target = new FeedState(() -> null);

  private static MessageRange upTo(long number) {
    return MessageRange.newBuilder().setSender(FORMER).setUpTo(number).build();
  }

  /** The target executes messages, and forgets the results of the first ones. */
  private void chosen(int forgotten, String... commands) throws IOException {
    for (int i = 0; i < commands.length; i++) {
      FeedStep.Deliver step =
          FeedStep.Deliver.newBuilder()
              .setName("s")
              .setAnswered(upTo(Math.min(i, forgotten)))
              .setNumber(i + 1)
              .setCommand(ByteString.copyFromUtf8(commands[i]))
              .build();
      assertTrue(target.received().admit(step));
      target
          .received()
          .executed(
              step, target.received().hold(step, MessageResult.Outcome.EXECUTED, new byte[0]));
    }
  }

  private void voted(String... commands) throws IOException {
    for (int i = 0; i < commands.length; i++) {
      assertTrue(sender.begin(FullTargets.NONE).send("t", commands[i].getBytes(UTF_8)));
      sender.end(i + 1, 0, FeedOptions.DEFAULT);
    }
    sender.sent().bind(FeedStep.Bind.newBuilder().setTarget("t").setTo(TARGET).build());
  }

  private List<MessageReply.Outcome> replies(int count) throws IOException {
    List<MessageReply.Outcome> outcomes = new ArrayList<>();
    for (int number = 1; number <= count; number++) {
      FeedStep.Answer.Builder step =
          FeedStep.Answer.newBuilder()
              .setTarget("t")
              .setBound(TARGET)
              .setSender(FORMER)
              .setNumber(number)
              .setInstance(number)
              .setResult(target.received().resultsAfter(upTo(number - 1), 1, 1000).get(0));
      outcomes.add(sender.sent().answer(step.build()).outcome());
    }
    return outcomes;
  }

  private static MessageImage outline(FeedState feed) throws IOException {
    try (HeldMessages messages = feed.messages()) {
      return messages.outline();
    }
  }

  private List<Range> report() throws IOException {
    CatalogGroup row = CatalogGroup.newBuilder().setId(TARGET).setName("t").build();
    return MessageLosses.of(
        new Tables(RECOVERED, outline(sender)), List.of(new Tables(row, outline(target))));
  }

  @Test
  void aMessageDoesNotGetTheReplyToAnotherOneWithItsNumber() throws IOException {
    chosen(0, "same", "chosen", "same");
    voted("same", "voted", "same", "not delivered");
    List<Range> lost = List.of(new Range("s", FORMER, "t", 2, 2, Side.REPLY));
    assertEquals(lost, report());
    assertEquals(List.of(EXECUTED, REPLY_LOST, EXECUTED), replies(3));
    assertEquals(lost, report());
  }

  @Test
  void messagesThatTheTargetCannotCompareAreReportedBeforeAndAfterTheirReplies()
      throws IOException {
    chosen(2, "chosen", "same", "same", "lost");
    voted("voted", "same", "same");
    List<Range> lost =
        List.of(
            new Range("s", FORMER, "t", 4, 4, Side.SENDER),
            new Range("s", FORMER, "t", 1, 2, Side.REPLY));
    assertEquals(lost, report());
    assertEquals(List.of(REPLY_LOST), replies(1));
    assertEquals(lost, report());
  }
}
