/**
 * The cluster as one node knows it: the peers that it admits, their addresses, and the format in
 * which they work. Rules S1 to S5.
 */
@NullMarked
package io.github.skywalker.paxos.node.peers;

import org.jspecify.annotations.NullMarked;
