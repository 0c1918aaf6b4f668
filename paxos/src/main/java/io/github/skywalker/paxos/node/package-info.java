/** Builds a node in stages, connects its groups with the network, and closes it. */
@NullMarked
package io.github.skywalker.paxos.node;

import org.jspecify.annotations.NullMarked;
