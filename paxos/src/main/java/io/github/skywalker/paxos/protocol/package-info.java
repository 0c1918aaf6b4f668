/**
 * The rules of {@code paxos/PROTOCOL.md} as pure code: events and the time in, effects out. These
 * packages have no IO, threads, clocks or randomness of their own, and use no other package of this
 * module.
 *
 * <p>{@code core} is Paxos for one group. It reads the grants and the clocks that {@code
 * heartbeats} keeps for all groups of a node. {@code life} decides the state and the repair of a
 * replica. {@code space} divides a volume, and {@code budget} divides the time for background work.
 */
@NullMarked
package io.github.skywalker.paxos.protocol;

import org.jspecify.annotations.NullMarked;
