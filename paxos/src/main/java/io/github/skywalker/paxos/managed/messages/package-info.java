/**
 * Receives the messages between groups, pauses them for backups, and finds those that a recovery
 * has lost.
 */
@NullMarked
package io.github.skywalker.paxos.managed.messages;

import org.jspecify.annotations.NullMarked;
