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
 *     this format and of all older ones are available. It is at least the format of the last
 *     release, and never falls. It is less than {@code used} only during a finalization, or after
 *     one that has failed.
 */
public record Formats(int used, int newest, boolean isFinalized, int enabled) {}
