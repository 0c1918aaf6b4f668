package io.github.skywalker.paxos.controllers.health;

import io.github.skywalker.util.LabelingLogger;
import java.util.function.LongSupplier;

/** Warns once after a start if the cluster has two nodes. Thread: one loop. */
public final class SizeCheck {
  private static final LabelingLogger log = new LabelingLogger(SizeCheck.class);

  private boolean isDone;

  /** Counts the nodes, only at the first call. */
  public void check(LongSupplier nodes) {
    if (!isDone && nodes.getAsLong() == 2) {
      log.warn(
          "The cluster has two nodes, and survives no failure: a majority of two needs both. Add a"
              + " third node, which can be a witness.");
    }
    isDone = true;
  }
}
