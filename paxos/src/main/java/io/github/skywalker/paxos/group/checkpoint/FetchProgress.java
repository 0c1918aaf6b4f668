package io.github.skywalker.paxos.group.checkpoint;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import io.github.skywalker.api.GroupReport;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * How far the groups of a node have fetched checkpoints, and the space that these still need. Rules
 * G8, C18. Thread: any.
 */
public final class FetchProgress {

  /** A refusal for lack of room is repeated within this time while its cause lasts. */
  private static final long REFUSAL_NANOS = 10_000_000_000L;

  private final Map<Integer, Long> bytes = new ConcurrentSkipListMap<>();
  private final Multiset<Integer> loads = ConcurrentHashMultiset.create();
  private final AtomicLong arrivingBytes = new AtomicLong();
  private volatile @Nullable Long refusedAt;

  /** Returns the bytes of a transfer that are done; 0 if there is no transfer. */
  public static long bytesOf(GroupReport.@Nullable Fetching transfer) {
    return transfer == null ? 0 : transfer.doneBytes();
  }

  void set(int group, GroupReport.@Nullable Fetching transfer) {
    long done = bytesOf(transfer);
    if (done == 0) {
      bytes.remove(group);
    } else {
      bytes.put(group, done);
    }
  }

  /** Notes that a group verifies or loads a checkpoint, until the returned task has run. */
  Runnable beginLoad(int group) {
    loads.add(group);
    return () -> loads.remove(group);
  }

  /** Returns a view of the groups that verify or load a received checkpoint. */
  public Set<Integer> loading() {
    return Collections.unmodifiableSet(loads.elementSet());
  }

  /** Returns the size that all transfers will still write. */
  public long arrivingBytes() {
    return arrivingBytes.get();
  }

  void addArriving(long more) {
    arrivingBytes.addAndGet(more);
  }

  void noteLackOfRoom(long nanos) {
    refusedAt = nanos;
  }

  /** Returns whether a checkpoint was just refused for lack of room. */
  public boolean lacksRoom(long nanos) {
    Long last = refusedAt;
    return last != null && nanos - last < REFUSAL_NANOS;
  }

  /** Returns a view of the values of {@link #bytesOf} that are not 0, by group. */
  public Map<Integer, Long> bytes() {
    return Collections.unmodifiableMap(bytes);
  }
}
