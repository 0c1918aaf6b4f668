/** Checks and queues the proposals to one replica, and returns their results to the callers. */
@NullMarked
package io.github.skywalker.paxos.group.proposals;

import org.jspecify.annotations.NullMarked;
