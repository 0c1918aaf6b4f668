/**
 * Lets the work of a controller follow the changes of groups, and not their number.
 *
 * <p>Replicas, the catalog and the heartbeats publish the ids of groups in the {@link
 * io.github.skywalker.paxos.runtime.changes.ChangedGroups} of their node. A controller has a {@link
 * io.github.skywalker.paxos.runtime.changes.WorkList} with one condition, and visits only the
 * groups that meet it. It keeps its sums in a {@link
 * io.github.skywalker.paxos.runtime.changes.Tally}.
 */
@NullMarked
package io.github.skywalker.paxos.runtime.changes;

import org.jspecify.annotations.NullMarked;
