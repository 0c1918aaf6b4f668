/**
 * Routes the requests of this node to their groups, and serves those of all senders. {@code
 * RequestServer} has the table of their kinds. {@code RequestRelay} passes on the requests of
 * clients that cannot reach another node.
 */
@NullMarked
package io.github.skywalker.paxos.managed.requests;

import org.jspecify.annotations.NullMarked;
