package io.github.skywalker.machine.feed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Effects;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.LogFormat;
import io.github.skywalker.api.MessageKeys;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.Shard;
import io.github.skywalker.proto.FeedStep;
import io.github.skywalker.proto.MessageResult;
import io.github.skywalker.proto.SentMessages;
import io.github.skywalker.proto.WaitingMessage;
import io.github.skywalker.storage.disk.SpillStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The messages for keys in the state of their sender. Rule O20. */
final class MessageRoutesTest {
  // Their indexes among 4 shards are 2 and 3, and among 8 shards 2 and 7.
  private static final String A = "a";
  private static final String B = "hello";

  private FeedState feed = new FeedState(() -> null);
  private long instance;

  private void value(Consumer<Effects> machine) throws IOException {
    machine.accept(feed.begin(FullTargets.NONE));
    feed.end(++instance, 0, FeedOptions.DEFAULT);
  }

  private static MessageKeys keys(String key) {
    return new MessageKeys(key.getBytes(UTF_8), Optional.of(new byte[] {7}));
  }

  private void send(String key, String command, int version) throws IOException {
    value(effects ->
        assertTrue(effects.sendToKey("s", keys(key), command.getBytes(UTF_8), version, false)));
  }

  private void forward(String target, int count) throws IOException {
    value(
        _ -> feed.forward(FeedStep.Forward.newBuilder().setTarget(target).setCount(count).build()));
  }

  private static String shard(int count, String key) {
    return Shard.of("s", count, key).group();
  }

  private SentMessages row(String target) {
    return feed.sent().first(target, 100, 1 << 20);
  }

  private Map<String, List<String>> queues() {
    Map<String, List<String>> all = new TreeMap<>();
    for (String target : feed.unanswered().keySet()) {
      all.put(
          target,
          row(target).getWaitingList().stream()
              .map(each -> each.getCommand().toStringUtf8())
              .toList());
    }
    return all;
  }

  private Map<String, Long> backlog() {
    Map<String, Long> sizes = new TreeMap<>();
    feed.sent().addBacklogTo(sizes);
    return sizes;
  }

  @Test
  void messagesFollowTheRoutesInTheirOrderAndKeepTheirVersions() throws IOException {
    send(A, "1", 0);
    value(effects -> effects.send("s", "plain".getBytes(UTF_8)));
    send(B, "2", 0);
    send(B, "3", 5);
    value(effects -> {
      feed.forward(FeedStep.Forward.newBuilder().setTarget("s").setCount(4).build());
      effects.sendToKey("s", keys(B), "4".getBytes(UTF_8), 0, false);
    });
    forward(shard(4, B), 8);
    send(B, "5", 0);

    assertEquals(
        Map.of(
            "s",
            List.of("plain"),
            shard(4, A),
            List.of("1"),
            shard(8, B),
            List.of("2", "3", "4", "5")),
        queues());
    SentMessages moved = row(shard(8, B));
    assertEquals(
        List.of(3L, 4L, 5L, 7L),
        moved.getWaitingList().stream().map(WaitingMessage::getInstance).toList());
    assertEquals(0, SentTable.requiredVersion(moved, 1));
    assertEquals(5, SentTable.requiredVersion(moved, 2));
    assertEquals(0, row("s").getRequiredCount());
  }

  @Test
  void aMessageThatAGroupMayHaveGotIsNeverMoved() throws IOException {
    send(A, "1", 0);
    forward("s", 4);
    feed.sent().bind(FeedStep.Bind.newBuilder().setTarget(shard(4, A)).setTo(7).build());
    for (int round = 0; round < 2; round++) {
      forward(shard(4, A), 8);
      forward("s", 0);
      assertEquals(Map.of(shard(4, A), List.of("1")), queues());
      feed.sent().bind(FeedStep.Bind.newBuilder().setTarget(shard(4, A)).setFrom(7).build());
    }
  }

  @Test
  void shardsThatWereCreatedAgainGetTheWaitingMessages() throws IOException {
    send(A, "1", 0);
    forward("s", 4);
    send(B, "2", 0);
    forward(shard(4, A), 3);
    forward("s", 3);
    assertEquals(Map.of(shard(4, A), List.of("1"), shard(4, B), List.of("2")), queues());

    forward("s", 0);
    send(A, "3", 0);
    forward("s", 1);

    assertEquals(Map.of(shard(1, A), List.of("1", "2", "3")), queues());
  }

  @Test
  void aCheckpointHasTheKeysTheRoutesAndTheSameBacklog() throws IOException {
    send(A, "1", 0);
    value(effects -> effects.send("other", new byte[3]));
    forward("s", 4);
    Map<String, Long> backlog = backlog();
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try (HeldMessages held = feed.messages()) {
      held.writeTo(file);
    }

    feed = new FeedState(() -> null);
    try (HeldMessages read = new HeldMessages()) {
      var _ =
          FeedStateReader.read(
              new ByteArrayInputStream(file.toByteArray()), SpillStore.onHeap(), read);
      feed.sent().restore(read);
    }

    assertEquals(backlog, backlog());
    send(B, "2", 0);
    assertEquals(List.of("2"), queues().get(shard(4, B)));
    MessageReply reply =
        feed.sent()
            .answer(
                FeedStep.Answer.newBuilder()
                    .setTarget(shard(4, A))
                    .setNumber(1)
                    .setInstance(1)
                    .setResult(
                        MessageResult.newBuilder().setOutcome(MessageResult.Outcome.NO_GROUP))
                    .build());
    assertArrayEquals("1".getBytes(UTF_8), reply.command());
    assertArrayEquals(new byte[] {7}, reply.keys().orElseThrow().sender().orElseThrow());
    assertFalse(backlog().containsKey(shard(4, A)));
  }

  @Test
  void onlyAReplyPassesAFullBacklogAndFormat8TakesNoKeys() {
    Effects effects = feed.begin(FullTargets.ALL);
    byte[] large = new byte[2_000];

    assertFalse(effects.sendToKey("s", keys(A), large, 0, false));
    assertTrue(effects.sendToKey("s", keys(A), large, 0, true));
    assertFalse(effects.sendToKey(shard(4, A), keys(A), large, 0, true));
    assertFalse(LogFormat.call(8, () -> effects.sendToKey("s", keys(A), large, 0, true)));
  }
}
