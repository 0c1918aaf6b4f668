/**
 * Compares the states of the machines between the nodes of a group. All nodes compute digests of
 * their states after the same instances, and send them to each other.
 */
@NullMarked
package io.github.skywalker.paxos.group.digest;

import org.jspecify.annotations.NullMarked;
