/**
 * The simulator. It runs clusters of production nodes in virtual time, causes faults, and checks
 * the invariants of the protocol. A seed determines a run completely.
 *
 * <p>{@link io.github.skywalker.testkit.sim.SimulatedRun} is one run. It draws the configuration, a
 * {@code Swarm}, from the seed. {@code Clients} make calls to the nodes while the {@code
 * FaultInjector} causes faults, and the {@code Oracle} checks the invariants after each event. A
 * liveness phase ends the run.
 *
 * <p>A {@code Host} is a computer with its clock, its disk and a {@code SimProcess}. The {@code
 * Fabric} connects the hosts, and the {@code Scheduler} orders all events. Checks such as {@code
 * GroupOracle}, {@code Bounds} and {@code EarlyVotes} report to the {@code Judge}. The hosts call
 * the checks, and the checks inspect the hosts, so both are in one package.
 *
 * <p>{@link io.github.skywalker.testkit.sim.ExperimentRunner} runs the machines of a user in the
 * same way. {@code HostedMachine} compares them after each call.
 */
@NullUnmarked
package io.github.skywalker.testkit.sim;

import org.jspecify.annotations.NullUnmarked;
