/**
 * Takes checkpoints of one group, deletes the part of the log that they cover, and exchanges them
 * with other nodes. Also knows which machines a checkpoint contains, and which machines the nodes
 * of the group have.
 *
 * <p>Internal: programs use {@code api} and {@code PaxosNode}.
 */
@NullMarked
package io.github.skywalker.paxos.group.checkpoint;

import org.jspecify.annotations.NullMarked;
