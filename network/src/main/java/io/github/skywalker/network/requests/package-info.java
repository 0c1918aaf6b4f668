/**
 * The requests of nodes and clients to managed groups, on the side of their sender.
 *
 * <p>The {@link io.github.skywalker.network.requests.RequestRouter} keeps a session with each
 * group. It numbers the proposals, and repeats them at any member until the group's log has decided
 * them. The package has no sockets or threads of its own, so it also runs in the simulator.
 */
@NullMarked
package io.github.skywalker.network.requests;

import org.jspecify.annotations.NullMarked;
