/**
 * Tests state machines on a simulated cluster. {@link io.github.skywalker.testkit.Simulation} runs
 * them on production nodes in virtual time, causes faults, and compares all replicas. {@link
 * io.github.skywalker.testkit.Replay} executes the log of a real group on them.
 */
@NullMarked
package io.github.skywalker.testkit;

import org.jspecify.annotations.NullMarked;
