package io.github.skywalker.examples.journey.store;

import io.github.skywalker.examples.journey.keyspace.CommandClient;
import java.util.List;
import java.util.function.Consumer;

/**
 * Stands for a client in the database of a managed group. The keys that it reads take another route
 * than its statistics, because they must be put in order with the events of the group.
 *
 * @param statistics {@link CommandClient#NONE} if no server needs them from this replica
 */
public record RelayedClient(long id, CommandClient statistics, Consumer<List<byte[]>> reads)
    implements CommandClient {

  @Override
  public void read(List<byte[]> keys) {
    reads.accept(keys);
  }

  @Override
  public void calledByScript(int database, byte[][] words) {
    statistics.calledByScript(database, words);
  }

  @Override
  public void lookedUp(int hits, int misses) {
    statistics.lookedUp(hits, misses);
  }

  @Override
  public void executed(String name, byte[][] words, long nanos, boolean hasFailed) {
    statistics.executed(name, words, nanos, hasFailed);
  }
}
