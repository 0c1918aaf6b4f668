package io.github.skywalker.examples.benchmark.store;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.machine.rocksdb.KeyValueStore;
import io.github.skywalker.machine.rocksdb.RocksDatabase;
import java.util.List;
import java.util.Optional;

/** A store that emits an event for each put. */
final class EmittingMachine extends StoreMachine {
  EmittingMachine(RocksDatabase database) {
    super(database);
  }

  @Override
  public Optional<FeedOptions> feedOptions() {
    return Optional.of(FeedOptions.DEFAULT);
  }

  @Override
  protected byte[] apply(List<Put> puts, KeyValueStore state, Execution execution) {
    puts.forEach(put -> execution.effects().emit(put.key(), put.value()));
    return super.apply(puts, state, execution);
  }
}
