package io.github.skywalker.network.feed;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;

/** Bounds the pages that the groups of one mirror hold in memory. Thread: the loop. */
final class PageTurns {

  private static final int MAX_PAGES = 8;

  private final Set<PageLoader> holding = new HashSet<>();
  private final SequencedMap<PageLoader, Runnable> waiting = new LinkedHashMap<>();

  /** Runs a task as soon as a loader may hold a page. */
  void take(PageLoader loader, Runnable task) {
    waiting.put(loader, task);
    next();
  }

  /** Ends the turn of a loader, or its wait. */
  void release(PageLoader loader) {
    waiting.remove(loader);
    holding.remove(loader);
    next();
  }

  private void next() {
    while (holding.size() < MAX_PAGES && !waiting.isEmpty()) {
      Map.Entry<PageLoader, Runnable> first = waiting.pollFirstEntry();
      holding.add(first.getKey());
      first.getValue().run();
    }
  }
}
