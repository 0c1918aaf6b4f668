package io.github.skywalker.paxos.runtime;

import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.RepairCause;
import io.github.skywalker.api.Status;
import io.github.skywalker.util.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the events of a node for its statistics, and passes them to the observer of the user.
 * Thread: any.
 */
public final class CountingObserver implements NodeObserver {

  public final LongAdder elections = new LongAdder();
  public final LongAdder electionsWon = new LongAdder();
  public final LongAdder refusals = new LongAdder();
  public final LongAdder commands = new LongAdder();
  public final LongAdder checkpoints = new LongAdder();
  public final LongAdder failedCheckpoints = new LongAdder();
  public final DurationCounter syncs = new DurationCounter();
  public final LongAdder syncedRecords = new LongAdder();
  public final LongAdder syncedBytes = new LongAdder();
  public final Map<RepairCause, Long> repairs = new ConcurrentHashMap<>();
  public final SkippedCommands skipped;

  private final NodeObserver users;

  public CountingObserver(NodeObserver users, Clock clock) {
    this.skipped = new SkippedCommands(clock);
    this.users = users;
  }

  /* Events that are counted. */

  @Override
  public void preparing(int group, long round) {
    elections.increment();
    users.preparing(group, round);
  }

  @Override
  public void prepared(int group, boolean prepared) {
    if (prepared) {
      electionsWon.increment();
    }
    users.prepared(group, prepared);
  }

  @Override
  public void refused(String peer, String reason) {
    refusals.increment();
    users.refused(peer, reason);
  }

  @Override
  public void checkpointed(int group, long instance, long bytes, Duration time) {
    checkpoints.increment();
    users.checkpointed(group, instance, bytes, time);
  }

  @Override
  public void checkpointFailed(int group, String reason) {
    failedCheckpoints.increment();
    users.checkpointFailed(group, reason);
  }

  @Override
  public void repairing(int group, RepairCause cause, String detail) {
    repairs.merge(cause, 1L, Long::sum);
    users.repairing(group, cause, detail);
  }

  @Override
  public void commandSkipped(int group, long instance, String problem) {
    skipped.add(group, instance, problem);
    users.commandSkipped(group, instance, problem);
  }

  @Override
  public void decided(int group, long instance, int entries) {
    commands.add(entries);
    users.decided(group, instance, entries);
  }

  @Override
  public void synced(int records, long bytes, Duration time) {
    syncs.add(time.toNanos());
    syncedRecords.add(records);
    syncedBytes.add(bytes);
    users.synced(records, bytes, time);
  }

  /* Other events. */

  @Override
  public void answered(int group, Status status, Duration time) {
    users.answered(group, status, time);
  }

  @Override
  public void dropped(int toNode, String reason) {
    users.dropped(toNode, reason);
  }

  @Override
  public void refusedBy(String peer, String reason) {
    users.refusedBy(peer, reason);
  }

  @Override
  public void checkpointReceived(int group, int fromNode, long instance, long bytes) {
    users.checkpointReceived(group, fromNode, instance, bytes);
  }

  @Override
  public void restored(int group, long instance) {
    users.restored(group, instance);
  }

  @Override
  public void statesDiffer(int group, long instance, Set<Integer> nodes) {
    users.statesDiffer(group, instance, nodes);
  }

  @Override
  public void cleaned(int group, long upToInstance) {
    users.cleaned(group, upToInstance);
  }

  @Override
  public void machineBlocked(int group, int machineId, Duration time) {
    users.machineBlocked(group, machineId, time);
  }

  @Override
  public void clockDiffers(Duration ahead) {
    users.clockDiffers(ahead);
  }
}
