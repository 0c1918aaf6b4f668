/** Decides which peers a node admits, and in which format the cluster works. Rules S1 to S5. */
@NullMarked
package io.github.skywalker.paxos.admission;

import org.jspecify.annotations.NullMarked;
