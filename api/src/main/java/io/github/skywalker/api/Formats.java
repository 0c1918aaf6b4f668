package io.github.skywalker.api;

/**
 * The format versions of a node's data directory and messages.
 *
 * <p>After an upgrade of the library, a node uses the previous format until {@link
 * ClusterControl#finalizeUpgrade} is called. Before that call, the node can still be started with
 * the previous version of the library.
 *
 * @param used the format in which the data directory is written
 * @param newest the newest format that this version of the library supports
 * @param isFinalized whether all nodes of the cluster have switched to the newest format. Then the
 *     features that need it are available, and earlier versions of the library refuse the data
 *     directory. It is false again after an upgrade to a version with a newer format, so use {@code
 *     enabled} to check for a feature.
 * @param enabled the newest format to which all nodes of the cluster have switched. The features of
 *     this format and of all older ones are available. The number never falls. It is less than
 *     {@code used} only during a finalization, or after one that has failed.
 * @param isFounding whether this node is a founder of a new cluster that has not chosen its format
 *     yet. The cluster does so by itself when a majority of the founders runs. The node is not
 *     ready until then.
 */
public record Formats(int used, int newest, boolean isFinalized, int enabled, boolean isFounding) {

  /** Creates the formats of a cluster that is not being founded. */
  public Formats(int used, int newest, boolean isFinalized, int enabled) {
    this(used, newest, isFinalized, enabled, false);
  }

  /**
   * Creates formats in which {@code used} is enabled if it is finalized, and otherwise format 1.
   */
  public Formats(int used, int newest, boolean isFinalized) {
    this(used, newest, isFinalized, isFinalized ? used : 1);
  }
}
