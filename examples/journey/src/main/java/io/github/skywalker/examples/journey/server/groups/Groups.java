package io.github.skywalker.examples.journey.server.groups;

import io.github.skywalker.api.Node;
import io.github.skywalker.examples.journey.keyspace.Distribution;
import io.github.skywalker.examples.journey.store.Database;
import io.github.skywalker.examples.journey.store.Store;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The groups of this server. Thread: any.
 *
 * @param node hosts the groups 0, 1, 2, …
 * @param databases the state machines of these groups, in the same order
 * @param store assigns keys to the groups
 * @param availability tracks which nodes answer and which groups have a majority
 * @param readers run the reads that have to wait
 */
public record Groups(
    Node node,
    List<Database> databases,
    Store store,
    Availability availability,
    DiskReaders readers) {

  public int count() {
    return databases.size();
  }

  public Database database(int group) {
    return databases.get(group);
  }

  /** Returns the ids of all groups. */
  public List<Integer> all() {
    return IntStream.range(0, count()).boxed().toList();
  }

  /** Whether keys are assigned to groups by their hash slots, which cluster mode requires. */
  public boolean hasSlots() {
    return store.distribution() == Distribution.SLOTS;
  }

  /** Whether the logs must stay readable for version 0.1.0. */
  public boolean usesFormat1() {
    return store.distribution() == Distribution.FORMAT_1;
  }
}
