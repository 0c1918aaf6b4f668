package io.github.skywalker.network.feed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.github.skywalker.proto.EventPosition;
import io.github.skywalker.proto.StoredEvent;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SubscriberQueueTest {
  private final List<Long> received = new ArrayList<>();
  private final SubscriberQueue queue =
      new SubscriberQueue(event -> received.add(event.position().number()), Runnable::run);

  private void add(int bytes) {
    queue.add(
        "a",
        LongStream.of(1, 2, 3)
            .mapToObj(number ->
                StoredEvent.newBuilder()
                    .setNumber(number)
                    .setValue(ByteString.copyFrom(new byte[bytes]))
                    .build())
            .toList(),
        EventPosition.getDefaultInstance());
  }

  @Test
  void eventsFollowTheDemandAndAFailureFollowsTheEvents() {
    add(0);
    queue.fail(new IOException());
    queue.request(2);
    assertEquals(List.of(1L, 2L), received);
    assertFalse(queue.ended.isDone());
    queue.request(1);
    assertEquals(List.of(1L, 2L, 3L), received);
    assertTrue(queue.ended.isCompletedExceptionally());
  }

  @Test
  void aFullQueueTellsWhenItHasRoomAgain() {
    add(400_000);
    assertFalse(queue.hasRoom(() -> received.add(0L)));
    queue.request(Long.MAX_VALUE);
    assertEquals(List.of(1L, 2L, 3L, 0L), received);
  }

  @Test
  void nothingFollowsACancellation() {
    add(0);
    queue.cancel();
    queue.request(3);
    queue.request(0);
    assertEquals(List.of(), received);
    assertNull(queue.ended.join());
  }
}
