package io.github.skywalker.paxos.checkpoint;

import io.github.skywalker.api.GroupReport;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** How far the groups of a node have fetched checkpoints, for Rule G8. Thread: any. */
public final class FetchProgress {

  private final Map<Integer, Long> mebibytes = new ConcurrentSkipListMap<>();

  /** Returns the whole mebibytes of a transfer that are done; 0 if there is no transfer. */
  public static long mebibytesOf(GroupReport.@Nullable Fetching transfer) {
    return transfer == null ? 0 : transfer.doneBytes() >> 20;
  }

  void set(int group, GroupReport.@Nullable Fetching transfer) {
    long done = mebibytesOf(transfer);
    if (done == 0) {
      mebibytes.remove(group);
    } else {
      mebibytes.put(group, done);
    }
  }

  /** Returns a view of the values of {@link #mebibytesOf} that are not 0, by group. */
  public Map<Integer, Long> mebibytes() {
    return Collections.unmodifiableMap(mebibytes);
  }
}
