package io.github.skywalker.paxos.group;

import io.github.skywalker.machine.feed.FeedFiles;
import io.github.skywalker.machine.feed.FeedState;
import io.github.skywalker.paxos.group.services.NodeServices;
import io.github.skywalker.paxos.group.status.LifeLoop;
import io.github.skywalker.storage.checkpoint.FeedDirectory;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.SpillStore;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Connects the events and messages of a replica with its node. Thread: any.
 *
 * @param kept null if the node keeps its data in memory only
 */
record FeedHost(int group, NodeServices services, @Nullable GroupCheckpoints kept, LifeLoop life)
    implements FeedState.Host {

  @Override
  public @Nullable FeedFiles newFiles() {
    return kept == null
        ? null
        : new FeedFiles(new FeedDirectory(kept), services.resources().eventBlocks(), life::damaged);
  }

  @Override
  public void onSent(long bytes) {
    services.limits().backlogs().onSent(bytes);
  }

  @Override
  public void onSealed() {
    services.facts().onSealed(group);
  }

  @Override
  public SpillStore results() {
    return services.limits().results();
  }

  @Override
  public SpillStore messages() {
    return services.resources().storage().messages();
  }

  @Override
  public List<String> expectedConsumers() {
    return services.facts().consumersOf(group);
  }
}
