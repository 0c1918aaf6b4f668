package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.paxos.AnyLibrary.Sender;
import io.github.skywalker.util.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * A client that proposes numbered values to some groups all the time, and reads after each round.
 * Any status other than {@code OK}, and any stale read, ends the load.
 */
final class UpgradeLoad implements AutoCloseable {

  private static final int VALUES_IN_ROUND = 3;

  private final Sender client;
  private final String prefix;
  private final List<String> groups;
  private final AtomicInteger rounds = new AtomicInteger();
  private final CompletableFuture<Void> task;
  private volatile boolean isStopped;

  /** Starts the load. It closes the client at the end. */
  UpgradeLoad(Sender client, String name, List<String> groups) {
    this.client = client;
    this.prefix = name + " ";
    this.groups = groups;
    this.task = CompletableFuture.runAsync(this::run, load -> new Thread(load, name).start());
  }

  private void run() {
    for (int first = 0; !isStopped; first += VALUES_IN_ROUND) {
      for (String group : groups) {
        int before = count(group);
        List<CompletableFuture<Void>> results = new ArrayList<>();
        for (int number = first; number < first + VALUES_IN_ROUND; number++) {
          results.add(client.propose(group, prefix + number));
        }
        results.forEach(CompletableFuture::join);
        int after = count(group);
        assertTrue(after >= before + VALUES_IN_ROUND, after + " values after " + before);
      }
      rounds.incrementAndGet();
    }
  }

  private int count(String group) {
    return Integer.parseInt(client.query(group, ReleasedNodes.COUNT));
  }

  /** Waits for more rounds. Throws the failure of the load if it has ended. */
  void awaitRounds() {
    int goal = rounds.get() + 3;
    Await.slowly(180, "the load").until(() -> rounds.get() >= goal || task.isDone());
    if (task.isDone()) {
      task.join();
    }
  }

  /** Ends the load after its present round. Throws its failure, if any. */
  void stop() {
    isStopped = true;
    task.join();
  }

  /** Checks that the values of a group contain each value of this load once, and in order. */
  void assertAllAreIn(List<String> values) {
    assertIterableEquals(
        IntStream.range(0, rounds.get() * VALUES_IN_ROUND).mapToObj(n -> prefix + n).toList(),
        values.stream().filter(value -> value.startsWith(prefix)).toList());
  }

  @Override
  public void close() {
    isStopped = true;
    client.close();
  }
}
