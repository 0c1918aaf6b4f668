/**
 * Runs one group on one node. {@link io.github.skywalker.paxos.group.Group} takes the requests of
 * users. {@link io.github.skywalker.paxos.group.GroupLoop} steps the replica of the group, and
 * connects it with the log and the network. {@link io.github.skywalker.paxos.group.OutcomeHandler}
 * passes decided values to the state machines.
 *
 * <p>A group uses {@code checkpoint} for its checkpoints, and {@code digest} to compare its state
 * with that of other nodes. {@code feed} serves its events to subscribers. {@code copy} writes its
 * state into a new group.
 *
 * <p>Internal: programs use {@code api} and {@code PaxosNode}.
 */
@NullMarked
package io.github.skywalker.paxos.group;

import org.jspecify.annotations.NullMarked;
