/** The entry point of the library: {@link io.github.skywalker.paxos.PaxosNode} starts a node. */
@NullMarked
package io.github.skywalker.paxos;

import org.jspecify.annotations.NullMarked;
