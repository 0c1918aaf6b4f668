/**
 * The knowledge that a node has of its peers, for all its groups together. Like the core of the
 * protocol, which reads it, the package has no IO, threads, clocks or randomness of its own.
 *
 * <p>{@link io.github.skywalker.paxos.protocol.heartbeats.Heartbeats} makes and answers the
 * heartbeats. They renew the {@link io.github.skywalker.paxos.protocol.heartbeats.Grants} on which
 * leases rest, carry the time of day for {@link
 * io.github.skywalker.paxos.protocol.heartbeats.WallClocks}, and measure the {@link
 * io.github.skywalker.paxos.protocol.heartbeats.RoundTrips}.
 */
@NullMarked
package io.github.skywalker.paxos.protocol.heartbeats;

import org.jspecify.annotations.NullMarked;
