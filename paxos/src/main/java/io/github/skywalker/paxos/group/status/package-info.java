/**
 * Describes the present state of one replica to other threads: its view of the group, and its phase
 * of life.
 */
@NullMarked
package io.github.skywalker.paxos.group.status;

import org.jspecify.annotations.NullMarked;
