package io.github.skywalker.paxos.managed;

import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.proto.NodeCard;
import io.github.skywalker.storage.node.NodeDirectory;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The managed cluster that the data directory belongs to. Rule J2. Thread: any. */
public final class JoinedCluster {
  private final NodeDirectory directory;
  private volatile @Nullable NodeCard card;

  /**
   * Reads the data directory.
   *
   * @throws IOException if it belongs to a managed cluster, and the node lacks the options for that
   */
  public JoinedCluster(NodeDirectory directory, NodeOptions options) throws IOException {
    this.directory = directory;
    byte[] stored = directory.cluster();
    if (stored != null && options.managed().isEmpty()) {
      throw new IOException(
          options.dataDirectory()
              + " belongs to a managed cluster. Start the node with NodeOptions.managed.");
    }
    this.card = stored == null ? null : NodeCard.parseFrom(stored);
  }

  /** Returns the id of the cluster; empty if the node has joined none. */
  public String id() {
    NodeCard present = card;
    return present == null ? "" : present.getClusterId();
  }

  /** Returns the card by which the node has joined; null if it has not. */
  @Nullable NodeCard card() {
    return card;
  }

  /** Joins a cluster for good. Thread: the one that writes the data directory. */
  void join(NodeCard of) throws IOException {
    directory.finalizeFormat(Math.max(Joining.LEAST_FORMAT, directory.finalizedFormat()));
    directory.noteCluster(of.toByteArray());
    card = of;
  }
}
