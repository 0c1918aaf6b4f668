package io.github.skywalker.examples.saber.server;

import io.github.skywalker.api.Master;
import io.github.skywalker.api.MasterListener;
import io.github.skywalker.api.NodeObserver;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Counts the events of the node under the names that ZooKeeper has for them. Thread: any. */
final class NodeEvents implements NodeObserver, MasterListener {

  /** The default of ZooKeeper's {@code fsync.warningthresholdms}. */
  private static final Duration SLOW_SYNC = Duration.ofSeconds(1);

  private final Durations syncs = new Durations();
  private final Durations checkpoints = new Durations();
  private final Durations elections = new Durations();
  private long slowSyncs;
  private long commits;
  private long receivedCheckpoints;
  private long mismatches;
  private long masterChanges;
  private long masterVersion;
  private long masterSince = System.nanoTime();
  private long preparingSince = System.nanoTime();

  @Override
  public synchronized void synced(int records, long bytes, Duration time) {
    syncs.add(TimeUnit.MICROSECONDS.convert(time));
    slowSyncs += time.compareTo(SLOW_SYNC) > 0 ? 1 : 0;
  }

  @Override
  public synchronized void decided(int group, long instance, int entries) {
    commits += entries;
  }

  @Override
  public synchronized void preparing(int group, long round) {
    preparingSince = System.nanoTime();
  }

  @Override
  public synchronized void prepared(int group, boolean prepared) {
    if (prepared) {
      elections.add((System.nanoTime() - preparingSince) / 1000);
    }
  }

  @Override
  public synchronized void checkpointed(int group, long instance, long bytes, Duration time) {
    checkpoints.add(TimeUnit.MICROSECONDS.convert(time));
  }

  @Override
  public synchronized void checkpointReceived(int group, int fromNode, long instance, long bytes) {
    receivedCheckpoints++;
  }

  @Override
  public synchronized void statesDiffer(int group, long instance, Set<Integer> nodes) {
    mismatches++;
  }

  @Override
  public synchronized void masterChanged(int group, Optional<Master> master) {
    if (master.isPresent() && master.get().version() != masterVersion) {
      masterVersion = master.get().version();
      masterSince = System.nanoTime();
      masterChanges++;
    }
  }

  /** The time since this node has learned of the present master, in milliseconds. */
  synchronized long masterMillis() {
    return (System.nanoTime() - masterSince) / 1_000_000;
  }

  synchronized void report(Map<String, Object> values) {
    syncs.report("fsynctime", values);
    checkpoints.report("snapshottime", values);
    elections.report("election_time", values);
    values.put("fsync_threshold_exceed_count", slowSyncs);
    values.put("commit_count", commits);
    values.put("snap_count", receivedCheckpoints);
    values.put("digest_mismatches_count", mismatches);
    values.put("looking_count", masterChanges);
  }
}
