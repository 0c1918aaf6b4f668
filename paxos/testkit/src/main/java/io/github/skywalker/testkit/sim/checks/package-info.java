/**
 * The invariants of groups and machines. The {@code Oracle} checks the replicas after each event,
 * and {@code HostedMachine} compares the machines of a user after each call.
 */
@NullUnmarked
package io.github.skywalker.testkit.sim.checks;

import org.jspecify.annotations.NullUnmarked;
