package io.github.skywalker.machine.feed;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Adds up the unanswered messages of all replicas on a node, and finds the {@link FullTargets}.
 * Rule O9.
 *
 * <p>Thread: one loop, unless a method says otherwise.
 */
public final class BacklogBudget {
  /** One target may use this fraction of the budget. */
  private static final int SHARES = 4;

  /** One target may use this fraction while more than half of the budget is used. */
  private static final int CROWDED_SHARES = 32;

  private final long bytes;
  private final Iterable<SentTable> tables;
  private final Executor loop;
  private final Consumer<FullTargets> report;

  /** The size of all backlogs at the last survey. */
  private long surveyed;

  /** The size of the messages that were sent since the last survey. Thread: any. */
  private final AtomicLong growth = new AtomicLong();

  private volatile List<String> fullNames = List.of();
  private volatile FullTargets full = FullTargets.NONE;

  /**
   * Creates an unused budget.
   *
   * @param bytes at least 1 KiB
   * @param tables a view of the tables of the open replicas
   * @param report gets the result of each survey
   */
  public BacklogBudget(
      long bytes, Iterable<SentTable> tables, Executor loop, Consumer<FullTargets> report) {
    this.bytes = bytes;
    this.tables = tables;
    this.loop = loop;
    this.report = report;
  }

  /** Notes a new message. A burst is checked before the next heartbeat. Thread: any. */
  public void onSent(long size) {
    long step = bytes / CROWDED_SHARES;
    long before = growth.getAndAdd(size);
    if ((before + size) / step != before / step) {
      loop.execute(this::check);
    }
  }

  /** Reads the tables if a target can be full. Called with each heartbeat. */
  public void check() {
    if (surveyed + growth.get() > bytes / SHARES) {
      growth.set(0);
      Map<String, Long> byTarget = new HashMap<>();
      tables.forEach(table -> table.addBacklogTo(byTarget));
      surveyed = byTarget.values().stream().mapToLong(size -> size).sum();
      judge(byTarget);
    }
  }

  private void judge(Map<String, Long> byTarget) {
    // A target can exceed its share before the marks take effect. That must not stop the others.
    long used = byTarget.values().stream().mapToLong(size -> Math.min(size, bytes / SHARES)).sum();
    long share = bytes / (used > bytes / 2 ? CROWDED_SHARES : SHARES);
    boolean isUsedUp = used > bytes;
    List<String> names =
        byTarget.entrySet().stream()
            .filter(target -> isUsedUp || target.getValue() > share)
            .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
            .map(Map.Entry::getKey)
            .toList();
    fullNames = names;
    full = isUsedUp ? FullTargets.ALL : FullTargets.of(names);
    report.accept(full);
  }

  /** Whether each target is full, also one without messages. Thread: any. */
  public boolean isUsedUp() {
    return full.isAll();
  }

  /** Returns the full targets that have messages, the largest backlog first. Thread: any. */
  public List<String> fullNames() {
    return fullNames;
  }
}
