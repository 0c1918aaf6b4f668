/**
 * Serves the queries and read barriers of one replica, each with the consistency that its caller
 * has asked for.
 */
@NullMarked
package io.github.skywalker.paxos.group.reads;

import org.jspecify.annotations.NullMarked;
