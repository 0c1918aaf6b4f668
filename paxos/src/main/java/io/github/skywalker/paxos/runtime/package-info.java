/**
 * The threads, clock, disk and limits that all groups of a node share.
 *
 * <p>{@code codec} encodes the messages and the log records of groups. {@code changes} passes the
 * ids of changed groups to the controllers.
 *
 * <p>Internal: programs use {@code api} and {@code PaxosNode}.
 */
@NullMarked
package io.github.skywalker.paxos.runtime;

import org.jspecify.annotations.NullMarked;
