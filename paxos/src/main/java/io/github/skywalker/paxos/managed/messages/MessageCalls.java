package io.github.skywalker.paxos.managed.messages;

import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.RequestRouter;
import io.github.skywalker.proto.MessageAnswer;
import io.github.skywalker.proto.MessageCall;
import io.github.skywalker.proto.MessageImage;
import io.github.skywalker.proto.SentMessages;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/**
 * Calls the {@link MessageReceiver} of a group, wherever that group is. Each call is repeated until
 * its timeout, and its future fails with a {@code NodeException}. Thread: any.
 *
 * @param routers returns the router for a group
 */
public record MessageCalls(IntFunction<RequestRouter<Integer>> routers, Duration timeout) {

  /** Delivers messages, and returns the results of the first ones. */
  public CompletableFuture<MessageAnswer> deliver(
      int group, MessageCall.Delivery.Builder delivery) {
    return call(group, MessageCall.newBuilder().setDeliver(delivery));
  }

  /** Returns both tables of a group, without commands and outputs. */
  CompletableFuture<MessageImage> tables(int group) {
    return call(group, MessageCall.newBuilder().setTables(true))
        .thenApply(MessageAnswer::getTables);
  }

  /** See {@link MessageReceiver#awaited}. A node of 0.8.0 answers with its tables. */
  public CompletableFuture<Optional<String>> awaited(int group, boolean seals) {
    return call(group, MessageCall.newBuilder().setTables(true).setSeals(seals))
        .thenApply(answer ->
            answer.hasAwaited()
                ? Optional.of(answer.getAwaited())
                : answer.getTables().getSentList().stream()
                    .filter(sent -> sent.getWaitingCount() > 0)
                    .map(SentMessages::getTarget)
                    .findFirst());
  }

  private CompletableFuture<MessageAnswer> call(int group, MessageCall.Builder call) {
    return routers
        .apply(group)
        .callFeed(
            GroupKey.of(group), call.build().toByteArray(), ReadConsistency.LINEARIZABLE, timeout)
        .thenApply(MessageCalls::parse);
  }

  private static MessageAnswer parse(byte[] bytes) {
    try {
      return MessageAnswer.parseFrom(bytes);
    } catch (InvalidProtocolBufferException malformed) {
      throw new IllegalStateException("The answer of a node cannot be read", malformed);
    }
  }
}
