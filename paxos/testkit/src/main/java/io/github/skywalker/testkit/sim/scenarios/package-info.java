/**
 * The runs of the simulator. It runs clusters of production nodes in virtual time, and a seed
 * determines a run completely.
 *
 * <p>{@code SimulatedRun} is one run: it builds the world, and plays a {@code ScenarioScript} in
 * it. {@code ExperimentRunner} runs the machines of a user with the script of {@code RandomRun} or
 * {@code ManagedExperiment}. The scripts of the library's own scenarios are in the tests of this
 * module, where {@code Scenarios} selects them.
 */
@NullUnmarked
package io.github.skywalker.testkit.sim.scenarios;

import org.jspecify.annotations.NullUnmarked;
