/**
 * Handles a replica whose state is in doubt: disputes, commands that have thrown, and rebuilds. It
 * carries out the decisions of {@code protocol.life}.
 */
@NullMarked
package io.github.skywalker.paxos.group.life;

import org.jspecify.annotations.NullMarked;
