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

/** The parts that the fetchers of checkpoints of all groups on one node share. */
public final class CheckpointTransport {

  final NodeOptions options;
  final World world;
  final Loops loops;
  final Network network;
  final PieceBudget budget;
  private final FetchProgress progress = new FetchProgress();

  public CheckpointTransport(NodeOptions options, World world, Loops loops, Network network) {
    this.options = options;
    this.world = world;
    this.loops = loops;
    this.network = network;
    this.budget = new PieceBudget(options.catchUpPieceBytes(), options.maxOutgoingBytes() / 2);
  }

  public FetchProgress progress() {
    return progress;
  }

  /** Returns how the lacked files of a checkpoint fit on the disk. */
  VolumePlan.Fit fit(StagedCheckpoint staged, GroupCheckpoints kept) {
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
