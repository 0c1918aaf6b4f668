package io.github.skywalker.paxos.backup;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Node;
import io.github.skywalker.paxos.runtime.CallClock;
import io.github.skywalker.util.ExceptionText;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** A node in this process, as the source of a backup. */
final class NodeSource implements BackupSource, CallClock.Owner {

  /** The longest time for one checkpoint. Machines with much state take long. */
  private static final long CHECKPOINT_SECONDS = 3600;

  private static final long READ_SECONDS = 60;

  private final Node node;

  /** The node that has taken the last checkpoint of each group. */
  private final Map<Integer, Integer> holders = new HashMap<>();

  NodeSource(Node node) {
    this.node = node;
  }

  @Override
  public CallClock callClock() {
    return CallClock.of(node.control());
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
        : await(node.control().backupStamp(), READ_SECONDS);
  }

  @Override
  public long checkpoint(int group) throws IOException {
    if (!isManaged()) {
      return await(ClusterBackup.checkpoint(node, group), CHECKPOINT_SECONDS);
    }
    Catalog.Taken taken = await(node.control().catalog().checkpoint(group), CHECKPOINT_SECONDS);
    holders.put(group, taken.nodeId());
    return taken.instance();
  }

  @Override
  public byte[] read(int group, long instance, int file, long offset, int length)
      throws IOException {
    return await(
        isManaged()
            ? node.control()
                .catalog()
                .readCheckpoint(
                    group,
                    new Catalog.Taken(holders.getOrDefault(group, 0), instance),
                    file,
                    offset,
                    length)
            : node.control().readCheckpoint(group, instance, file, offset, length),
        READ_SECONDS);
  }

  private <T> T await(CompletableFuture<T> future, long seconds) throws IOException {
    try {
      if (!callClock().await(future, TimeUnit.SECONDS.toNanos(seconds))) {
        throw new IOException("The node has not answered within " + seconds + " seconds");
      }
      return future.get();
    } catch (ExecutionException failed) {
      Throwable why = failed.getCause() == null ? failed : failed.getCause();
      throw new IOException(ExceptionText.rawMessage(why), why);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("The backup was interrupted");
    }
  }
}
