package io.github.skywalker.examples.journey.server.managed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.store.EventTopic;
import io.github.skywalker.examples.journey.store.GroupEvents.Event;
import io.github.skywalker.examples.journey.store.GroupEvents.Kind;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The slot of the name "foo" moves from one group to another, and that of "bar" stays. */
@Tag("real-time")
class MessageOrderTest implements MessageOrder.Groups {
  private static final int SOURCE = 10;
  private static final int TARGET = 11;
  private static final SlotPlan BEFORE = SlotPlan.first(3);
  private static final SlotPlan AFTER = BEFORE.next(2).done();

  private final FakeAudience clients = new FakeAudience();
  private final MessageOrder order = new MessageOrder(this, clients, Runnable::run);
  private final Queue<CompletableFuture<Boolean>> questions = new ArrayDeque<>();
  private SlotMap map = new SlotMap(BEFORE, List.of(SOURCE), Map.of());
  private boolean haveMajorities = true;

  @Override
  public SlotMap map() {
    return map;
  }

  @Override
  public CompletableFuture<Boolean> catchUp() {
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    questions.add(answer);
    return answer;
  }

  @Override
  public boolean haveMajorities() {
    return haveMajorities;
  }

  @BeforeEach
  void subscribe() {
    order.tick(System.nanoTime());
    clients.wanted = Set.of(EventTopic.MESSAGES);
  }

  private void publish(int group, Kind kind, String channel, String message) {
    order.publish(group, new Event(0, kind, Bytes.of(channel), Bytes.of(message)));
  }

  private void publish(int group, String message) {
    publish(group, Kind.SHARD_MESSAGE, "foo", message);
  }

  private void learnMove() {
    map = new SlotMap(AFTER, List.of(SOURCE, TARGET), Map.of());
    questions.remove().complete(true);
  }

  @ParameterizedTest
  @CsvSource({
    "SHARD_MESSAGE, foo, 1, foo, 2",
    "MESSAGE, __keyspace@0__:foo, set, __keyspace@0__:foo, del",
    "MESSAGE, __keyevent@0__:set, foo, __keyevent@0__:del, foo"
  })
  void theNewOwnerWaitsForTheFormerOne(
      Kind kind, String firstChannel, String first, String secondChannel, String second) {
    publish(TARGET, kind, secondChannel, second);
    publish(TARGET, Kind.MESSAGE, "script", "3");
    learnMove();
    assertEquals(List.of(), clients.told);
    assertFalse(order.released().isDone());
    publish(SOURCE, kind, firstChannel, first);
    questions.remove().complete(true);
    assertTrue(order.released().isDone());
    publish(TARGET, "4");
    publish(SOURCE, Kind.SHARD_MESSAGE, "bar", "5");

    String prefix = kind == Kind.SHARD_MESSAGE ? "shard " : "";
    assertEquals(
        List.of(
            prefix + firstChannel + " " + first,
            prefix + secondChannel + " " + second,
            "script 3",
            "shard foo 4",
            "shard bar 5"),
        clients.told);
    order.tick(System.nanoTime() + 1_000_000_000);
    assertEquals(0, questions.size());
  }

  @Test
  void subscribersAreDisconnectedIfTheFormerOwnerDoesNotCatchUp() {
    publish(TARGET, "2");
    learnMove();
    questions.remove().complete(false);
    assertEquals(List.of("lost"), clients.told);
    assertTrue(order.released().isDone());
  }

  @Test
  void aLateMessageOfAGroupWithoutAMajorityDisconnectsThem() {
    haveMajorities = false;
    publish(TARGET, "2");
    learnMove();
    questions.remove().complete(true);
    publish(SOURCE, "1");
    learnMove();
    questions.remove().complete(true);
    assertEquals(List.of("shard foo 2", "lost"), clients.told);
  }

  @Test
  void tooManyWaitingBytesDisconnectThem() {
    for (int i = 0; i < 16; i++) {
      assertEquals(List.of(), clients.told);
      publish(TARGET, "x".repeat(1 << 20));
    }
    assertEquals(List.of("lost"), clients.told);
  }

  @Test
  void aMessageThatOnlyLooksLikeTheEventOfAnotherGroupIsDelivered() {
    map = new SlotMap(AFTER, List.of(SOURCE, TARGET), Map.of());
    order.tick(System.nanoTime());
    learnMove();
    questions.remove().complete(true);
    publish(SOURCE, Kind.MESSAGE, "__keyspace@0__:foo", "set");
    learnMove();
    questions.remove().complete(true);
    assertEquals(List.of("__keyspace@0__:foo set"), clients.told);
  }
}
