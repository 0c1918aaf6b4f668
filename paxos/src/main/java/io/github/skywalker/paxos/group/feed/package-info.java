/**
 * Serves the feeds of the replicas of a node: the calls of single groups, and the polls of
 * subscribers.
 */
@NullMarked
package io.github.skywalker.paxos.group.feed;

import org.jspecify.annotations.NullMarked;
