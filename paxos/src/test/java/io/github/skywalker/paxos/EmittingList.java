package io.github.skywalker.paxos;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.QueryMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Keeps the executed values, and emits an event for each. Its answer is their list. */
final class EmittingList implements QueryMachine {
  static final String TYPE = "emitting";

  private final List<String> values = new ArrayList<>();

  @Override
  public byte[] execute(Execution command) {
    values.add(ManagedCluster.text(command.copyValue()));
    command.effects().emit(new byte[1], command.copyValue());
    return new byte[0];
  }

  @Override
  public byte[] query(byte[] question) {
    return TestCluster.bytes(String.join(",", values));
  }

  @Override
  public Optional<FeedOptions> feedOptions() {
    return Optional.of(FeedOptions.DEFAULT);
  }
}
