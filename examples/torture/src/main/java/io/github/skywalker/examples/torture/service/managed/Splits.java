package io.github.skywalker.examples.torture.service.managed;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.node.Json;
import io.github.skywalker.examples.torture.node.NodeRequest;
import io.github.skywalker.examples.torture.service.Retry;
import java.io.IOException;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Doubles the shards that hold half of the history's keys, during the faults. Thread: one at a
 * time.
 */
final class Splits {
  private static final int MAX_SHARDS = 8;
  private static final int PAUSE_MILLIS = 5000;

  private final Operator operator;
  private final Results results;

  /** The number of shards after the last split that has ended. */
  private int count = 1;

  Splits(Operator operator, Results results) {
    this.operator = operator;
    this.results = results;
  }

  /** Doubles the shards after a pause, in which the clients use the present ones. */
  void doubleOnce() throws IOException, InterruptedException {
    Thread.sleep(PAUSE_MILLIS);
    if (count < MAX_SHARDS) {
      splitTo(2 * count);
    }
  }

  /** Ends the doubling that the end of the faults may have interrupted. */
  void check() throws IOException, InterruptedException {
    int duringFaults = count;
    splitTo(Math.min(MAX_SHARDS, 2 * count));
    results.note(
        "1 shard was split into " + duringFaults + " during the faults, and " + count + " in all");
  }

  private void splitTo(int wanted) throws IOException, InterruptedException {
    Retry.untilDone(
        "split into " + wanted + " shards",
        () -> {
          String answer =
              operator.ask(
                  operator.anyNode(ThreadLocalRandom.current()),
                  NodeRequest.of(NodeRequest.Verb.SPLIT, wanted));
          Catalog.Split progress = Json.GSON.fromJson(answer, Catalog.Split.class);
          if (!progress.isDone()) {
            throw new IOException("the progress is " + progress);
          }
        });
    count = wanted;
  }
}
