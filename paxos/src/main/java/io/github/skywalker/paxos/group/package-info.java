/**
 * Runs one group on one node. {@link io.github.skywalker.paxos.group.Group} builds the parts of a
 * replica, and takes the requests of users.
 *
 * <p>Each subpackage has one job. {@code proposals} and {@code reads} take the calls. {@code loop}
 * steps the replica, and passes chosen values to the state machines. {@code log} and {@code
 * checkpoint} store them, and {@code versions} raises the group's version. {@code survey} and
 * {@code digest} compare the state with that of other nodes, and {@code life} handles a state that
 * is in doubt. {@code feed} serves events to subscribers. {@code copy} writes the state into a new
 * group. All of them read {@code status}, and reach their node through {@code services}.
 *
 * <p>Internal: programs use {@code api} and {@code PaxosNode}.
 */
@NullMarked
package io.github.skywalker.paxos.group;

import org.jspecify.annotations.NullMarked;
