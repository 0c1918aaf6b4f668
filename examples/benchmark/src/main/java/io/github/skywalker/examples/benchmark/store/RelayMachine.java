package io.github.skywalker.examples.benchmark.store;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.machine.rocksdb.KeyValueStore;
import io.github.skywalker.machine.rocksdb.RocksDatabase;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Sends each command to the store, and counts the replies. The result is empty if the backlog is
 * full.
 */
final class RelayMachine extends StoreMachine {
  static final String GROUP = "relay";

  /** The key with the number of messages that the store has executed. */
  static final byte[] EXECUTED = {0};

  RelayMachine(RocksDatabase database) {
    super(database);
  }

  /** Reads the value of {@link #EXECUTED}. */
  static long count(byte[] value) {
    return value.length == 0 ? 0 : ByteBuffer.wrap(value).getLong();
  }

  @Override
  public Optional<FeedOptions> feedOptions() {
    return Optional.of(FeedOptions.DEFAULT);
  }

  @Override
  protected byte[] apply(List<Put> puts, KeyValueStore state, Execution execution) {
    return execution.effects().send(StoreNode.GROUP, execution.copyValue()) ? new byte[1] : EMPTY;
  }

  @Override
  protected void replied(MessageReply reply, KeyValueStore state, Execution execution) {
    if (reply.outcome() == MessageReply.Outcome.EXECUTED) {
      state.put(
          EXECUTED,
          ByteBuffer.allocate(Long.BYTES).putLong(count(answer(EXECUTED, state)) + 1).array());
    }
  }
}
