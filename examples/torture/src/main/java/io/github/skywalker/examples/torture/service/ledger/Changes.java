package io.github.skywalker.examples.torture.service.ledger;

import io.github.skywalker.examples.torture.cluster.BrokenCluster;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Each new balance that a teller has caused, in order. Those after the rise of the tenant's version
 * must have events. Thread: one at a time.
 */
final class Changes {
  private final List<String> lines = new ArrayList<>();

  /** The number of changes that were certainly made in version 0. */
  private int leastSilent;

  /** The number of changes that may have been made in version 0. */
  private int mostSilent;

  /** Adds the changes of a command, with the stages before it was sent and after its end. */
  void add(List<String> balances, Releases.Stage before, Releases.Stage after) {
    lines.addAll(balances);
    leastSilent = after == Releases.Stage.OLD ? lines.size() : leastSilent;
    mostSilent = before != Releases.Stage.NEW ? lines.size() : mostSilent;
  }

  /** Requires that the events are exactly the changes from the rise on. */
  void requireEvents(String tenant, List<String> events) {
    int silent = lines.size() - events.size();
    if (silent < leastSilent || silent > mostSilent) {
      throw new BrokenCluster(
          "%s: the teller has made %d to %d changes in version 1, but there are %d events"
              .formatted(
                  tenant, lines.size() - mostSilent, lines.size() - leastSilent, events.size()));
    }
    int first = Arrays.mismatch(lines.subList(silent, lines.size()).toArray(), events.toArray());
    if (first >= 0) {
      throw new BrokenCluster(
          "%s: the %d events differ from the changes of the teller, first at index %d"
              .formatted(tenant, events.size(), first));
    }
  }
}
