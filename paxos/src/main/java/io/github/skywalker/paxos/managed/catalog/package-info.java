/**
 * The catalog: its replicated state and commands, a node's access to it, and the view of the
 * cluster that combines it with the heartbeats. Its commands use {@code placement}.
 */
@NullMarked
package io.github.skywalker.paxos.managed.catalog;

import org.jspecify.annotations.NullMarked;
