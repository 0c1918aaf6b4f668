package io.github.skywalker.paxos.group.checkpoint;

import io.github.skywalker.api.GroupReport;
import org.jspecify.annotations.Nullable;

/**
 * The parts of one group that deal with checkpoints. A group that is kept in memory only has none.
 * Thread: any.
 */
public final class GroupCheckpointing {

  /** Creates the parts for transfers, which most replicas never need. */
  public interface Transfers {
    CheckpointSender newSender(LogCleaner cleaner);

    CheckpointFetcher newFetcher();

    /** Returns whether a node may get the checkpoints of this replica. Rules H8, H15. */
    boolean offersStateTo(int node);
  }

  private final CheckpointScheduler checkpoints;
  private final CheckpointLoader loading;
  private final LogCleaner cleaner;
  private final Transfers transfers;
  private @Nullable CheckpointSender sending;
  private volatile @Nullable CheckpointFetcher fetching;

  public GroupCheckpointing(
      CheckpointScheduler checkpoints,
      CheckpointLoader loading,
      LogCleaner cleaner,
      Transfers transfers) {
    this.checkpoints = checkpoints;
    this.loading = loading;
    this.cleaner = cleaner;
    this.transfers = transfers;
  }

  /** Takes checkpoints. */
  public CheckpointScheduler checkpoints() {
    return checkpoints;
  }

  /** Makes the machines load checkpoints. */
  public CheckpointLoader loading() {
    return loading;
  }

  /** Deletes the part of the log that checkpoints cover. */
  public LogCleaner cleaner() {
    return cleaner;
  }

  /** See {@link Transfers#offersStateTo}. */
  public boolean offersStateTo(int node) {
    return transfers.offersStateTo(node);
  }

  /** Sends checkpoints to other nodes. */
  public synchronized CheckpointSender sending() {
    if (sending == null) {
      sending = transfers.newSender(cleaner);
    }
    return sending;
  }

  /** Fetches checkpoints from other nodes. */
  public synchronized CheckpointFetcher fetching() {
    if (fetching == null) {
      fetching = transfers.newFetcher();
    }
    return fetching;
  }

  /** See {@link CheckpointFetcher#isArriving}. */
  public boolean isArriving() {
    return fetching != null && fetching.isArriving();
  }

  /** See {@link CheckpointFetcher#progress}. */
  public GroupReport.@Nullable Fetching fetchProgress() {
    return fetching == null ? null : fetching.progress();
  }
}
