package io.github.skywalker.examples.journey.store;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.examples.journey.keyspace.CommandClient;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stands for a client in the database of a managed group. The keys that it reads take another route
 * than its statistics, because they must be put in order with the events of the group.
 *
 * @param statistics null if no server needs them from this replica
 */
public record RelayedClient(
    long id, @Nullable CommandClient statistics, Consumer<List<byte[]>> reads)
    implements CommandClient {

  @Override
  public boolean isMetered() {
    return statistics != null;
  }

  @Override
  public void read(List<byte[]> keys) {
    reads.accept(keys);
  }

  @Override
  public void calledByScript(int database, byte[][] words) {
    requireNonNull(statistics).calledByScript(database, words);
  }

  @Override
  public void lookedUp(int hits, int misses) {
    requireNonNull(statistics).lookedUp(hits, misses);
  }

  @Override
  public void executed(String name, byte[][] words, long nanos, boolean hasFailed) {
    requireNonNull(statistics).executed(name, words, nanos, hasFailed);
  }
}
