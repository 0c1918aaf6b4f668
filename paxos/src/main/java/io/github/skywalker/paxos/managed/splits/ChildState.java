package io.github.skywalker.paxos.managed.splits;

import io.github.skywalker.api.Shard;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.machine.MachineVersions;
import io.github.skywalker.machine.feed.ShardSplit;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.checkpoint.LastValueMark;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.FeedImage;
import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.checkpoint.FeedDirectory;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.checkpoint.SharedCheckpoint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;

/**
 * Gives a new shard the state of its parent's replica on the same node, as if it had received it
 * from another node. Rule Z2. Thread: the loop that writes the checkpoints of the child.
 */
record ChildState(ClusterView view, CatalogGroup row, Group child, Group parent) {

  void install() throws IOException {
    if (child.equals(view.local(child.id())) && child.view().awaitsState()) {
      child.groupLoop().post(new Event.Install(0, write(), OptionalInt.empty()));
    }
  }

  private GroupImage write() throws IOException {
    GroupCheckpoints source = Objects.requireNonNull(parent.checkpoints());
    CheckpointManifest whole = source.manifest(source.newest());
    source.verify(whole, file -> file.name().equals(FeedDirectory.STATE));
    FeedImage feed =
        FeedDirectory.readState(
            view.resources().world().disk(),
            source.directoryOf(whole.instance()),
            FeedImage::parseFrom);
    long sealedAt = row.getAncestorsList().getLast().getSealedAt();
    if (feed.getSplit().getSealedAt() != sealedAt) {
      throw new IOException("the checkpoint of its parent lacks the seal at instance " + sealedAt);
    }
    GroupImage image =
        GroupImage.ofFounders(
            sealedAt,
            child.view().founding(),
            feed.getSplit().getSealedTime(),
            MachineVersions.decode(feed.getSplit().getSealedVersions().asReadOnlyByteBuffer()));
    GroupCheckpoints target = Objects.requireNonNull(child.checkpoints());
    if (target.newest() == 0) {
      List<CheckpointManifest.Item> files = new ArrayList<>(whole.files());
      files.removeAll(LastValueMark.only(whole).files());
      long before = view.catalog().consumers().historyOf(parent.id());
      long after = view.catalog().consumers().historyOf(child.id());
      FeedImage own =
          ShardSplit.feedOfChild(
              feed,
              Shard.ofGroup(row.getName()).orElseThrow(),
              history -> history == before ? after : history);
      new SharedCheckpoint(
              source, new CheckpointManifest(whole.group(), whole.instance(), whole.state(), files))
          .writeTo(target, sealedAt, image.encode(), own.toByteArray());
    }
    if (!target.instances().contains(sealedAt)) {
      throw new IOException("it has received a later checkpoint, and not loaded it yet");
    }
    return image;
  }
}
