/**
 * Receives the messages between groups, cuts logs at their causes for backups, and finds those that
 * a recovery has lost.
 */
@NullMarked
package io.github.skywalker.paxos.managed.messages;

import org.jspecify.annotations.NullMarked;
