package io.github.skywalker.network.feed;

import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.FeedStatus;
import io.github.skywalker.proto.EventPosition;
import io.github.skywalker.proto.FeedAnswer;
import io.github.skywalker.proto.StoredEvent;
import java.time.Instant;
import java.util.SortedMap;
import java.util.TreeMap;

/** Converts between the types of the API and their messages. */
public final class FeedCodec {
  private FeedCodec() {}

  static FeedPosition read(EventPosition position) {
    return new FeedPosition(position.getNumber(), position.getChecksum());
  }

  static EventPosition positionOf(StoredEvent event) {
    return EventPosition.newBuilder()
        .setNumber(event.getNumber())
        .setChecksum(event.getChecksum())
        .build();
  }

  static FeedEvent read(String group, StoredEvent event) {
    return new FeedEvent(
        group,
        new FeedPosition(event.getNumber(), event.getChecksum()),
        event.getInstance(),
        Instant.ofEpochMilli(event.getMillis()),
        event.getKey().toByteArray(),
        event.getValue().toByteArray());
  }

  static FeedStatus read(FeedAnswer status) {
    SortedMap<String, FeedPosition> consumers = new TreeMap<>();
    status
        .getConsumersList()
        .forEach(each -> consumers.put(each.getName(), read(each.getPosition())));
    SortedMap<String, Integer> unanswered = new TreeMap<>();
    status
        .getUnansweredList()
        .forEach(each -> unanswered.put(each.getTarget(), each.getMessages()));
    return new FeedStatus(
        read(status.getOldest()),
        read(status.getNewest()),
        status.getBytes(),
        consumers,
        unanswered);
  }

  static EventPosition write(FeedPosition position) {
    return EventPosition.newBuilder()
        .setNumber(position.number())
        .setChecksum(position.checksum())
        .build();
  }

  /** Returns the answer to a call for the status. */
  public static FeedAnswer write(FeedStatus status) {
    FeedAnswer.Builder answer =
        FeedAnswer.newBuilder()
            .setOldest(write(status.oldest()))
            .setNewest(write(status.newest()))
            .setBytes(status.bytes());
    status
        .consumers()
        .forEach((name, position) ->
            answer.addConsumersBuilder().setName(name).setPosition(write(position)));
    status
        .unanswered()
        .forEach((name, count) -> answer.addUnansweredBuilder().setTarget(name).setMessages(count));
    return answer.build();
  }
}
