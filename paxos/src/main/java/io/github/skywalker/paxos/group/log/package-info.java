/** Reads and writes the log of one replica, and serves it to replicas that lag. */
@NullMarked
package io.github.skywalker.paxos.group.log;

import org.jspecify.annotations.NullMarked;
