package io.github.skywalker.paxos.monitoring;

import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.NodeStatistics.Durations;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.runtime.DurationCounter;
import io.github.skywalker.paxos.runtime.Loops;
import io.github.skywalker.storage.LogWriter;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.atomic.LongAdder;

/**
 * Observes the log writer of a node. After each sync, it passes the completions to the group loops.
 * When the log fails, it halts all open groups, also those that write nothing at that moment (Rule
 * D7). A group that is being opened notices the failure at its first write.
 *
 * <p>Thread: log loop, unless a method says otherwise.
 */
public final class LogObserver implements LogWriter.Observer {

  private final Collection<Group> groups;
  private final Loops loops;
  private final NodeObserver observer;
  private final DurationCounter syncs = new DurationCounter();
  private final LongAdder records = new LongAdder();
  private final LongAdder bytes = new LongAdder();

  /**
   * Creates the observer of a node.
   *
   * @param groups a view of the groups that are open on the node
   */
  public LogObserver(Collection<Group> groups, Loops loops, NodeObserver observer) {
    this.groups = groups;
    this.loops = loops;
    this.observer = observer;
  }

  @Override
  public void synced(int moreRecords, long moreBytes, long nanos) {
    loops.batchSynced();
    syncs.add(nanos);
    records.add(moreRecords);
    bytes.add(moreBytes);
    observer.synced(moreRecords, moreBytes, Duration.ofNanos(nanos));
  }

  @Override
  public void failed(IOException why) {
    groups.forEach(group -> group.logFailed(why));
  }

  /** Returns the times for writing and syncing each batch. Thread: any. */
  Durations syncs() {
    return syncs.durations();
  }

  /** Returns the number of records that were synced. Thread: any. */
  long records() {
    return records.sum();
  }

  /** Returns the size of the records that were synced. Thread: any. */
  long bytes() {
    return bytes.sum();
  }
}
