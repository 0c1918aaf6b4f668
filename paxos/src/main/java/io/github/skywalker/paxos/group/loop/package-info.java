/**
 * Steps one replica, connects it with the log and the network, and passes chosen values to the
 * state machines.
 */
@NullMarked
package io.github.skywalker.paxos.group.loop;

import org.jspecify.annotations.NullMarked;
