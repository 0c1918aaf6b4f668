/**
 * Protects the time of groups against clocks that jump, reports a time that is ahead, and resets
 * it. Rules T1, T2.
 */
@NullMarked
package io.github.skywalker.paxos.controllers.time;

import org.jspecify.annotations.NullMarked;
