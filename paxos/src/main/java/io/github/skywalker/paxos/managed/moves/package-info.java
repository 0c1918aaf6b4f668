/**
 * Moves of replicas. The master of the catalog starts and cancels them, and the master of each
 * group changes its members.
 */
@NullMarked
package io.github.skywalker.paxos.managed.moves;

import org.jspecify.annotations.NullMarked;
