/**
 * Backups of running clusters, and new clusters that are made from a backup or from the data
 * directories of the surviving nodes.
 *
 * <p>{@link io.github.skywalker.paxos.backup.ClusterBackup} copies a checkpoint of each group.
 * {@link io.github.skywalker.paxos.backup.Restore} writes the data directories of a new cluster,
 * which has its own name, members and data ids. The new cluster begins with the state of each
 * group, and with no membership change, master or ballot of the former cluster.
 *
 * <p>For a managed cluster, {@link io.github.skywalker.paxos.backup.ManagedRestore} takes the place
 * of {@code Restore}, and {@link io.github.skywalker.paxos.backup.CatalogRecovery} replaces a
 * catalog that has lost its majority.
 */
@NullMarked
package io.github.skywalker.paxos.backup;

import org.jspecify.annotations.NullMarked;
