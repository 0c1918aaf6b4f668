package io.github.skywalker.paxos.group.checkpoint;

import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.protocol.space.VolumePlan;
import io.github.skywalker.paxos.runtime.Loops;
import io.github.skywalker.paxos.runtime.World;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.checkpoint.StagedCheckpoint;
import java.io.IOException;
import java.util.Objects;

/** Makes the fetchers of checkpoints for the groups of one node. */
public final class CheckpointTransport {

  /** A piece that has not arrived is asked for again after this many retry periods. */
  private static final int RETRY_PERIODS = 4;

  private final NodeOptions options;
  private final World world;
  private final Loops loops;
  private final Network network;
  private final PieceBudget budget;
  private final FetchProgress progress = new FetchProgress();

  public CheckpointTransport(NodeOptions options, World world, Loops loops, Network network) {
    this.options = options;
    this.world = world;
    this.loops = loops;
    this.network = network;
    this.budget = new PieceBudget(options.catchUpPieceBytes(), options.maxOutgoingBytes() / 2);
  }

  /**
   * Makes the part of a group that fetches checkpoints from other nodes.
   *
   * @param retryNanos the retry period of the group
   */
  public CheckpointFetcher fetcher(
      CheckpointReceiver group, GroupCheckpoints kept, long retryNanos) {
    return new CheckpointFetcher(
        group,
        kept,
        loops.slowTasks(),
        loops.ofCheckpoints(kept.group()),
        world.clock(),
        network,
        options.observer(),
        budget,
        progress,
        retryNanos * RETRY_PERIODS,
        staged -> fit(staged, kept));
  }

  public FetchProgress progress() {
    return progress;
  }

  private VolumePlan.Fit fit(StagedCheckpoint staged, GroupCheckpoints kept) {
    long older = Math.max(0, kept.instances().size() - 1);
    long copied = Math.min(kept.copiedBytes(), kept.newestBytes());
    try {
      return VolumePlan.fit(
          options.diskReserveBytes(),
          world.disk().usableBytes(options.dataDirectory().toAbsolutePath()),
          progress.arrivingBytes(),
          staged.lackedBytes(),
          Objects.requireNonNull(staged.manifest()).totalBytes(),
          kept.newestBytes() - copied,
          kept.newestBytes() + older * copied);
    } catch (IOException unknown) {
      return VolumePlan.Fit.NOWHERE;
    }
  }
}
