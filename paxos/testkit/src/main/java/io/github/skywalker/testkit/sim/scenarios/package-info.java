/**
 * The runs of the simulator. It runs clusters of production nodes in virtual time, and a seed
 * determines a run completely.
 *
 * <p>{@code SimulatedRun} is one run: it builds the world, starts loads and faults or the script of
 * a scenario, and ends with a liveness phase. {@code ExperimentRunner} runs the machines of a user
 * in the same way.
 */
@NullUnmarked
package io.github.skywalker.testkit.sim.scenarios;

import org.jspecify.annotations.NullUnmarked;
