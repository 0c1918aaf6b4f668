package io.github.skywalker.paxos.managed;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.proto.NodeCard;
import io.github.skywalker.storage.node.NodeDirectory;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The managed cluster that the data directory belongs to. Rule J2. Thread: any. */
public final class JoinedCluster {
  private final NodeDirectory directory;
  private volatile @Nullable NodeCard card;

  /**
   * The image that the catalog must begin with; null unless a restore or a recovery has left one.
   */
  private volatile @Nullable ByteString replacement;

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
    NodeCard read = stored == null ? null : NodeCard.parseFrom(stored);
    this.replacement =
        read != null && read.hasReplacement() ? read.getReplacement().getImage() : null;
    this.card = read != null && read.hasReplacement() ? read.getReplacement().getCard() : read;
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

  /**
   * Joins a cluster for good. Thread: the one that writes the data directory.
   *
   * @param format the format to finalize, unless the directory has a newer one
   */
  void join(NodeCard of, int format) throws IOException {
    directory.finalizeFormat(format);
    write(of);
  }

  private void write(NodeCard next) throws IOException {
    directory.noteCluster(next.toBuilder().clearReplacement().build().toByteArray());
    card = next;
  }

  /** Whether the node has joined an existing cluster, and has never taken over its replicas. */
  boolean isNew() {
    NodeCard present = card;
    return present != null && present.getIsNew();
  }

  /** Stores that the node has taken over its replicas. Thread: as for {@link #join}. */
  void tookOver() throws IOException {
    write(Objects.requireNonNull(card).toBuilder().clearIsNew().build());
  }

  /** Returns the image that must replace the catalog before it is opened; null if there is none. */
  @Nullable ByteString replacement() {
    return replacement;
  }

  /** Stores that the catalog was replaced. Thread: the one that writes the data directory. */
  void replaced() throws IOException {
    write(Objects.requireNonNull(card));
    replacement = null;
  }
}
