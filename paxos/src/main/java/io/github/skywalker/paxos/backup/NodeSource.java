package io.github.skywalker.paxos.backup;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.Node;
import io.github.skywalker.paxos.runtime.CallClock;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** A node in this process, as the source of a backup. */
final class NodeSource implements BackupSource, CallClock.Owner {

  /** The longest time for one checkpoint. Machines with much state take long. */
  private static final Duration CHECKPOINT_TIME = Duration.ofHours(1);

  private static final Duration READ_TIME = Duration.ofMinutes(1);

  private final Node node;
  private final Waits waits;

  /** The node that has taken the last checkpoint of each group. */
  private final Map<Integer, Integer> holders = new HashMap<>();

  NodeSource(Node node) {
    this.node = node;
    this.waits = Waits.of(node.control(), "backup");
  }

  @Override
  public CallClock callClock() {
    return waits.clock();
  }

  @Override
  public boolean isManaged() {
    return ClusterBackup.isManaged(node);
  }

  @Override
  public String clusterName() {
    return node.clusterName();
  }

  @Override
  public SortedSet<Integer> groups() throws IOException {
    Optional<String> refusal = ClusterBackup.whyNoSource(node);
    if (refusal.isPresent()) {
      throw new IOException(refusal.get());
    }
    return node.groups();
  }

  @Override
  public SortedSet<Integer> otherGroups() {
    return new TreeSet<>(node.control().otherGroups().keySet());
  }

  @Override
  public String stamp() throws IOException {
    // A witness of static groups is refused with a better reason.
    return ClusterBackup.whyNoSource(node).isPresent()
        ? ""
        : waits.await(node.control().backupStamp(), READ_TIME);
  }

  @Override
  public long checkpoint(int group) throws IOException {
    if (!isManaged()) {
      return waits.await(ClusterBackup.checkpoint(node, group), CHECKPOINT_TIME);
    }
    Catalog.Taken taken = waits.await(node.control().catalog().checkpoint(group), CHECKPOINT_TIME);
    holders.put(group, taken.nodeId());
    return taken.instance();
  }

  @Override
  public byte[] read(int group, long instance, int file, long offset, int length)
      throws IOException {
    ClusterControl control = node.control();
    Catalog.Taken taken = new Catalog.Taken(holders.getOrDefault(group, 0), instance);
    return waits.await(
        isManaged()
            ? control.catalog().readCheckpoint(group, taken, file, offset, length)
            : control.readCheckpoint(group, instance, file, offset, length),
        READ_TIME);
  }
}
