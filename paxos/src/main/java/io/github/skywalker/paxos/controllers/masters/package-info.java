/**
 * Moves masters between nodes: to balance them, and away from a node that closes or has a wrong
 * clock.
 */
@NullMarked
package io.github.skywalker.paxos.controllers.masters;

import org.jspecify.annotations.NullMarked;
