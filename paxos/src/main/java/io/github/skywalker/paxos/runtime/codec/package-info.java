/**
 * Encodes and decodes the messages of groups and the records of their logs. Internal: programs use
 * {@code api} and {@code PaxosNode}.
 */
@NullMarked
package io.github.skywalker.paxos.runtime.codec;

import org.jspecify.annotations.NullMarked;
