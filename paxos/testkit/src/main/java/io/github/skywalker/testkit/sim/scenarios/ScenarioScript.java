package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.testkit.sim.world.SimProcess;
import java.util.function.BiFunction;

/**
 * The part of a run that differs between scenarios.
 *
 * @param nodes completes the options for each start of a node
 * @param steps starts the nodes, and plays the scenario to its end
 */
record ScenarioScript(
    BiFunction<SimProcess, NodeOptions.Builder, NodeOptions> nodes, Runnable steps) {}
